/** Judges a user-provided etcd by the answers of its endpoints. */

import { describe, expect, test } from 'vitest';
import type { UserEtcdState } from '../../components/etcd/user-etcd-state.ts';
import type { ForeignEtcd } from '../../model/cluster-spec.ts';
import { testCluster } from './healthy-survey.ts';
import { type EndpointAnswer, type EndpointReply, judgeUserEtcd } from './user-etcd.ts';

const files = { caFile: '/ca', certFile: '/cert', keyFile: '/key' };
const url = (n: number) => `https://192.0.2.3${n}:2379`;
const etcdOf = (count: number): ForeignEtcd => ({
  kind: 'foreign',
  endpoints: Array.from({ length: count }, (_, index) => url(index + 1)),
  ...files,
});
const unrecorded: readonly UserEtcdState[] = [{ completed: false, clusterId: undefined }];
const recorded = [{ completed: false, clusterId: '77' }];

const list = (count: number) =>
  Array.from({ length: count }, (_, index) => ({ id: String(index + 1), name: `e${index + 1}`, learner: false }));

function reply(n: number, more: Partial<EndpointReply> = {}): EndpointAnswer {
  const answer = { clusterId: '77', memberId: String(n), members: list(3), healthy: true, registryKeys: 0, version: '3.6.5', ...more };
  return { from: 'm1', endpoint: url(n), answer: { kind: 'etcd', ...answer } };
}

const failure = (n: number, answer: EndpointAnswer['answer']): EndpointAnswer => ({ from: 'm1', endpoint: url(n), answer });
const judge = (answers: readonly EndpointAnswer[], states = unrecorded, count = 3) =>
  judgeUserEtcd(testCluster, etcdOf(count), answers, states);

describe('judgeUserEtcd', () => {
  test('three healthy, empty members of one cluster: no problem', () => {
    expect(judge([reply(1), reply(2), reply(3)])).toEqual([]);
  });

  test.each([
    [{ kind: 'silent' }, 'does not answer'],
    [{ kind: 'refused' }, 'refuses connections'],
    [{ kind: 'untrusted', detail: 'self-signed' }, 'caFile did not sign (self-signed)'],
    [{ kind: 'rejected', detail: 'bad certificate' }, 'refuses the client certificate (bad certificate)'],
    [{ kind: 'not-etcd', detail: 'no JSON' }, 'is not an etcd endpoint'],
  ] as const)('an endpoint that is %o is an error, even if the others are a quorum', (answer, message) => {
    const [finding] = judge([reply(1), reply(2), failure(3, answer)]);
    expect(finding).toMatchObject({ severity: 'error', host: 'm1', message: expect.stringContaining(message) });
    expect(finding?.message).toContain(url(3));
  });

  test('in a running cluster one member that is down is a warning, and a lost quorum an error', () => {
    expect(judge([reply(1), reply(2), failure(3, { kind: 'silent' })], recorded)).toMatchObject([{ severity: 'warning' }]);
    const few = judge([reply(1, { healthy: false }), failure(2, { kind: 'silent' }), failure(3, { kind: 'silent' })], recorded);
    expect(few.map(({ severity }) => severity)).toEqual(['error', 'error', 'error']);
    expect(few.at(-1)?.message).toContain("0 of etcd's 3 voting members are healthy among the endpoints; the quorum of 3 is 2");
  });

  test('an sshd that forwards no connections is a warning: etcd is checked later', () => {
    expect(judge([failure(1, { kind: 'no-tunnel' })])).toMatchObject([{ severity: 'warning' }]);
  });

  test('refuses an etcd with keys of another Kubernetes cluster, and shows the command that deletes them', () => {
    const full = [1, 2, 3].map((n) => reply(n, { registryKeys: 412 }));
    expect(judge(full)).toMatchObject([
      {
        check: 'foreign-cluster',
        code: 'FOREIGN_CLUSTER',
        message: expect.stringContaining('412 keys'),
        remedy: expect.stringContaining('del /registry/'),
      },
    ]);
    expect(judge(full, recorded)).toEqual([]);
    expect(judge(full, [{ completed: true, clusterId: undefined }])).toEqual([]);
    expect(judge(full, [{ completed: false, clusterId: '78' }])).toHaveLength(1);
  });

  test('refuses endpoints of two clusters, and names them', () => {
    const [finding] = judge([reply(1), reply(2), reply(3, { clusterId: '78' })]);
    expect(finding?.message).toContain(`2 different etcd clusters (77: ${url(1)}, ${url(2)}; 78: ${url(3)})`);
  });

  test('refuses an even number of members, unless the file lists an even number of endpoints', () => {
    const four = [1, 2, 3, 4].map((n) => reply(n, { members: list(4) }));
    expect(judge(four.slice(0, 3))).toEqual(
      expect.arrayContaining([
        expect.objectContaining({
          severity: 'error',
          message: 'etcd has 4 voting members: quorum 3, so it tolerates 1 failures, no more than 3 members would',
        }),
      ]),
    );
    expect(judge(four, unrecorded, 4)).toMatchObject([{ severity: 'warning' }]);
  });

  test('a single member is a warning, and so are members that the file does not list', () => {
    expect(judge([reply(1, { members: list(1) })], unrecorded, 1)).toMatchObject([{ severity: 'warning' }]);
    expect(judge([reply(1), reply(2)], unrecorded, 2)).toMatchObject([
      { severity: 'warning', remedy: expect.stringContaining('list all') },
    ]);
  });

  test.each([
    ['3.5.23', 1],
    ['3.4.37', 1],
    ['3.5.24', 0],
    ['3.6.0', 0],
  ])('etcd %s: %i findings for Kubernetes 1.34', (version, findings) => {
    expect(judge([1, 2, 3].map((n) => reply(n, { version })))).toHaveLength(findings);
  });
});
