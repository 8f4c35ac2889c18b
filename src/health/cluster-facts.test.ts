/** Runs clusterChecks on a cluster whose hosts print the output of real ones. */

import { describe, expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../test/fake-host/rehearsal.ts';
import { runChecks } from '../model/check.ts';
import type { Fact, ReadFact } from '../model/fact.ts';
import { Failure } from '../model/failure.ts';
import type { Host } from '../model/host.ts';
import { clusterChecks } from './checks.ts';

const cluster = bind(specOf(clusterFile({ masters: 3, workers: 1 })), undefined);
const names = cluster.hosts.map(({ name }) => name);

const nodes = names.map((name) => ({ metadata: { name }, status: { conditions: [{ type: 'Ready', status: 'True' }] } }));
const ids = [1, 2, 3];
const leases = ['kube-controller-manager', 'kube-scheduler'].map((name) => ({
  metadata: { name },
  spec: { holderIdentity: 'm1_x', renewTime: new Date(1795257620_000).toISOString() },
}));
const members = JSON.stringify({ members: ids.map((ID) => ({ ID: String(ID), name: `m${ID}` })) });
const statuses = ids.map((id) => JSON.stringify({ header: { member_id: String(id) }, version: '3.6.5', leader: '1' })).join('\n');

function output({ name }: Host, fact: string): string {
  const section = (title: string, text: string) => `\n==section ${title}\n${text}\n`;
  if (fact.startsWith('host-health')) {
    const serves = section('requests', `endpoint 200\napiserver ${name === 'w1' ? '000' : '200'}`);
    const addresses = section('addresses', name === 'm2' ? '192.0.2.100' : '');
    return serves + section('units', 'active\nactive\nactive') + addresses + section('kernel', 'active');
  }
  if (fact.startsWith('apiserver-view')) {
    return `1795257621.5\n${JSON.stringify({ kind: 'NodeList', items: nodes })}\n==list listed\n${JSON.stringify({ kind: 'LeaseList', items: leases })}\n==list listed\n`;
  }
  if (fact.startsWith('etcd-view')) return `${members}\n${statuses}\n`;
  return '';
}

function reading(down: readonly string[] = [], errors: readonly string[] = []) {
  const reads: string[] = [];
  const read: ReadFact = async <T>(host: Host, fact: Fact<T>) => {
    reads.push(`${host.name} ${fact.name}`);
    if (down.includes(host.name)) throw new Failure('CONNECTION_TIMEOUT', 'no route to host');
    return fact.parse({
      code: 0,
      stdout: output(host, fact.name).replaceAll('"leader":', `"errors":${JSON.stringify(errors)},"leader":`),
      stderr: '',
    });
  };
  return { reads, read };
}

describe('clusterChecks', () => {
  test('no problem in a healthy cluster; all checks share one read of each fact', async () => {
    const { reads, read } = reading();
    expect(await runChecks(clusterChecks, { cluster, hosts: cluster.hosts, read })).toEqual([]);
    expect(reads.filter((line) => line.includes('host-health'))).toHaveLength(4);
    expect(reads.filter((line) => /apiserver-view|etcd-view/.test(line))).toHaveLength(2);
  });

  test.each(['NOSPACE', 'CORRUPT'])("etcd's alarm %s is an error", async (alarm) => {
    const { read } = reading([], [`memberID:2 alarm:${alarm} `]);
    expect(await runChecks(clusterChecks, { cluster, hosts: cluster.hosts, read })).toMatchObject([
      {
        severity: 'error',
        message: expect.stringContaining(alarm),
        remedy: expect.stringContaining(alarm === 'NOSPACE' ? 'trivet etcd defrag' : 'alarm disarm'),
      },
    ]);
  });

  test('an unreachable control-plane node is a problem; nodes and members are read from another', async () => {
    const { read } = reading(['m1']);
    expect(await runChecks(clusterChecks, { cluster, hosts: cluster.hosts, read })).toMatchObject([{ check: 'reachable', host: 'm1' }]);
  });

  test('hosts outside the selection are neither read nor reported', async () => {
    const { reads, read } = reading(['m1']);
    const hosts = cluster.hosts.filter(({ name }) => name !== 'm1');
    expect(await runChecks(clusterChecks, { cluster, hosts, read })).toEqual([]);
    expect(reads.some((line) => line.startsWith('m1 '))).toBe(false);
  });
});
