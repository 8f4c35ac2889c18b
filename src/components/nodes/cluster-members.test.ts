/** clusterMembers refuses a cluster file that lacks or changes a member of the running cluster. */

import { describe, expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { clusterMembers } from './cluster-members.ts';

const file = clusterFile({ masters: 3, workers: 1 });
const complete = ['/var/lib/trivet/completed', '/etc/kubernetes/admin.conf', '/etc/kubernetes/manifests/kube-apiserver.yaml'];

interface Living {
  readonly nodes?: readonly (readonly [name: string, address: string, role: 'control-plane' | 'worker'])[];
  readonly members?: readonly string[];
  /** No apiserver answers. */
  readonly silent?: boolean;
  /** What kubernetes-state lists on a host. */
  readonly files?: Readonly<Record<string, readonly string[]>>;
}

const nodes = [
  ['m1', '192.0.2.11', 'control-plane'],
  ['m2', '192.0.2.12', 'control-plane'],
  ['m3', '192.0.2.13', 'control-plane'],
  ['w1', '192.0.2.21', 'worker'],
] as const;

async function problems(text: string, living: Living = {}, missing?: string): Promise<readonly string[]> {
  const bound = bind(specOf(text), undefined);
  const cluster = { ...bound, hosts: bound.hosts.filter(({ name }) => name !== missing) };
  const read: ReadFact = async <T>({ name }: Host, fact: Fact<T>) => fact.parse(answer(name, fact.name, living));
  const found = await clusterMembers.run({ cluster, hosts: cluster.hosts, read });
  return found.map(({ severity, message, remedy }) => `${severity}: ${message}. ${remedy}`);
}

function answer(host: string, fact: string, living: Living) {
  const output = (stdout: string, code = 0) => ({ code, stdout, stderr: '' });
  if (fact === 'kubernetes-state') return output((living.files?.[host] ?? complete).join('\n'));
  if (fact === 'hosts-file') {
    const lines = nodes.map(([name, address]) => `${address} ${name}\n`).join('');
    return output(`127.0.0.1 localhost\n# BEGIN trivet cluster\n192.0.2.100 apiserver.cluster.local\n${lines}# END trivet cluster\n`);
  }
  if (fact.startsWith('nodes-at')) return living.silent === true ? output('', 1) : output(nodeList(living.nodes ?? nodes));
  const members = (living.members ?? ['m1', 'm2', 'm3']).map((name, ID) => ({ ID, name, clientURLs: [`https://192.0.2.1${ID + 1}:2379`] }));
  return output(`${JSON.stringify({ members })}\n`);
}

function nodeList(list: NonNullable<Living['nodes']>): string {
  const items = list.map(([name, address, role]) => ({
    metadata: { name, labels: role === 'worker' ? {} : { 'node-role.kubernetes.io/control-plane': '' } },
    status: { addresses: [{ type: 'InternalIP', address }] },
  }));
  return `${JSON.stringify({ items })}\n==list listed\n`;
}

const without = (name: string, living: Living = {}) => problems(file, living, name);

describe('clusterMembers', () => {
  test('no problem if the file lists all members, and hosts that join', async () => {
    expect(await problems(file)).toEqual([]);
    expect(await problems(clusterFile({ masters: 3, workers: 3 }))).toEqual([]);
    expect(await problems(file, { files: { m1: [], m2: [], m3: [] } })).toEqual([]);
  });

  test('refuses a missing control-plane node: it would hold the VIP too once it boots', async () => {
    const [first, ...others] = await without('m3');
    expect(first).toBe(
      'error: m3 (192.0.2.13) is a control-plane node of this cluster, but is not in the cluster file. to keep it, restore its line: { name: m3, address: 192.0.2.13, roles: [master] } (up skips a host that is off); to remove it: trivet remove m3',
    );
    expect(others).toEqual([]);
  });

  test('only warns of a missing worker: autoscalers add their own', async () => {
    expect(await without('w1')).toEqual([expect.stringMatching(/^warning: w1 is a node of this cluster, but not in the cluster file/)]);
  });

  test('without an apiserver, uses the entries of /etc/hosts', async () => {
    expect(await without('m3', { silent: true })).toEqual([expect.stringContaining('m3 (192.0.2.13) is a host of this cluster')]);
    expect(await problems(file, { silent: true })).toEqual([]);
  });

  test('reports the etcd member of a deleted node', async () => {
    const left = nodes.filter(([name]) => name !== 'm3');
    expect(await without('m3', { nodes: left })).toEqual([expect.stringContaining('m3 (192.0.2.13) is an etcd member')]);
    expect(await without('m3', { nodes: left, members: ['m1', 'm2'] })).toEqual([]);
  });

  test('ignores a host that this run removes', async () => {
    const bound = bind(specOf(file), undefined);
    const hosts = bound.hosts.filter(({ name }) => name !== 'm3');
    const leaving = bound.hosts
      .filter(({ name }) => name === 'm3')
      .map((host) => ({ host, state: 'unreachable' as const, drainSeconds: 0 }));
    const read: ReadFact = async <T>({ name }: Host, fact: Fact<T>) => fact.parse(answer(name, fact.name, {}));
    expect(await clusterMembers.run({ cluster: { ...bound, hosts, leaving }, hosts, read })).toEqual([]);
    // With another address, its etcd member would stay, and count for the quorum.
    const moved = leaving.map((one) => ({ ...one, host: { ...one.host, internalAddress: '192.0.2.14' } }));
    const problem = { message: 'm3 has the address 192.0.2.13, and the cluster file says 192.0.2.14' };
    expect(await clusterMembers.run({ cluster: { ...bound, hosts, leaving: moved }, hosts, read })).toMatchObject([problem]);
  });

  test('refuses a changed name, address or role', async () => {
    expect(await problems(file.replace('name: m3', 'name: x3'))).toEqual([expect.stringContaining('m3 (192.0.2.13) is named x3')]);
    expect(await problems(file.replace('192.0.2.13', '192.0.2.14'))).toEqual([expect.stringContaining('restore 192.0.2.13')]);
    const worker = clusterFile({ masters: 1, workers: 0 }).replace(
      /( *- ).*\n$/,
      '$1{ name: m1, address: 192.0.2.11, roles: [master] }\n$1{ name: m2, address: 192.0.2.12, roles: [worker] }\n',
    );
    expect(await problems(worker, { nodes: nodes.slice(0, 2), members: [] })).toEqual([
      expect.stringContaining('m2 is a control-plane node, and the cluster file gives it another role'),
    ]);
    const promoted = {
      files: { m3: ['/var/lib/trivet/completed'] },
      nodes: [...nodes.slice(0, 2), ['m3', '192.0.2.13', 'worker'] as const, ...nodes.slice(3)],
    };
    expect(await problems(file, promoted)).toEqual([
      'error: m3 is a worker, and the cluster file gives it another role. restore its role: roles: [worker]. To change it: trivet remove m3, then add its line again with the new role, and run trivet up',
    ]);
  });
});
