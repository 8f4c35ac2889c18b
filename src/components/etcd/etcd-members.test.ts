import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { etcdMembers, parseMembers } from './etcd-members.ts';

test('parseMembers: the gateway prints an object for the list and one for each member that answers', () => {
  const stdout = `{"header":{"cluster_id":"1","member_id":"10276657743932975437"},"members":[{"ID":"10276657743932975437","name":"m1","peerURLs":["https://192.0.2.11:2380"],"clientURLs":["https://192.0.2.11:2379"]},{"ID":"255","name":"m2","peerURLs":["https://192.0.2.12:2380"],"clientURLs":["https://192.0.2.12:2379"],"isLearner":true}]}

{"header":{"member_id":"10276657743932975437"},"version":"3.6.5","dbSize":"4096000","leader":"10276657743932975437","dbSizeInUse":"2048000","errors":["memberID:1 alarm:NOSPACE"],"dbSizeQuota":"2147483648"}
`;
  expect(parseMembers(stdout)).toEqual([
    {
      id: '8e9e05c52164694d',
      name: 'm1',
      clientUrl: 'https://192.0.2.11:2379',
      peerUrl: 'https://192.0.2.11:2380',
      learner: false,
      healthy: true,
      leader: true,
      version: '3.6.5',
      dbBytes: 4_096_000,
      dbBytesInUse: 2_048_000,
      quotaBytes: 2_147_483_648,
      errors: ['memberID:1 alarm:NOSPACE'],
    },
    expect.objectContaining({ id: 'ff', name: 'm2', learner: true, healthy: false, leader: false, dbBytes: 0 }),
  ]);
});

test('parseMembers: etcdctl prints ids as numbers, and one list of states', () => {
  const stdout = `{"header":{"cluster_id":1},"members":[{"ID":10276657743932975437,"name":"e1","clientURLs":["https://192.0.2.31:2379"]}]}

[{"Endpoint":"https://192.0.2.31:2379","Status":{"header":{"member_id":10276657743932975437},"version":"3.5.21","leader":10276657743932975437}}]
`;
  expect(parseMembers(stdout)).toMatchObject([{ id: '8e9e05c52164694d', name: 'e1', healthy: true, leader: true, version: '3.5.21' }]);
});

test('parseMembers: two answers on one line', () => {
  const member = (id: string) => `{"ID":"${id}","name":"e${id}","clientURLs":["https://192.0.2.3${id}:2379"]}`;
  const state = (id: string) => `{"header":{"member_id":"${id}"},"version":"3.6.5","leader":"1"}`;
  const stdout = `{"header":{},"members":[${['1', '2', '3'].map(member).join()}]}\n${state('2')}${state('1')}\n\n${state('3')}\n`;
  expect(parseMembers(stdout).map(({ healthy }) => healthy)).toEqual([true, true, true]);
});

test('parseMembers: empty if etcd does not answer', () => {
  expect(parseMembers('Error: context deadline exceeded\n')).toEqual([]);
});

/** Runs the command with shell functions in place of curl and etcdctl. */
function membersWith(curl: string) {
  const { argv } = etcdMembers({ endpoints: ['https://e1:2379', 'https://e2:2379'], caFile: 'ca', certFile: 'crt', keyFile: 'key' });
  const functions = `curl() { ${curl}; }; etcdctl() { case $* in *list*) echo '{"members":[{"ID":1,"name":"by-etcdctl"}]}' ;; *) echo '[{"Status":{"header":{"member_id":1}}}]' ;; esac; }`;
  const stdout = execFileSync('sh', ['-c', `${functions}\n${argv[2]}\ntrue`, ...argv.slice(3)], { encoding: 'utf8' });
  return parseMembers(stdout);
}

function namesWith(curl: string): string {
  return membersWith(curl)
    .map(({ name }) => name)
    .join();
}

test('etcdMembers: asks one member after another for the list that a quorum agrees on', () => {
  const second = `case $* in *'"linearizable":true'*e2:2379*) echo '{"members":[{"ID":"2","name":"by-e2"}]}' ;; *) return 7 ;; esac`;
  expect(namesWith(second)).toBe('by-e2');
});

test('etcdMembers: uses etcdctl without a gateway, but not after a timeout', () => {
  expect(namesWith("echo '404 page not found'")).toBe('by-etcdctl');
  expect(namesWith('return 28')).toBe('');
});

test('etcdMembers: a member whose gateway fails is not dead', () => {
  const list = `echo '{"members":[{"ID":"1","name":"e1","clientURLs":["https://e1:2379"]}]}'`;
  const healthy = (status: string) => membersWith(`case $* in *member/list*) ${list} ;; *) echo ${status} ;; esac`)[0]?.healthy;
  expect([healthy('http=503'), healthy(''), healthy('http=000')]).toEqual([true, true, false]);
});
