/** Runs the program that keeps removed hosts out of service after a restore, with a fake kubectl. */

import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { runProgram } from '../../../test/fake-host/run-program.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { portableClusterFile } from '../../spec/portable-cluster-file.ts';
import { type FencedAgain, keepFenced } from './keep-fenced.ts';

const balancer = (n: number) => `    - { name: l${n}, address: 203.0.113.${n}, internalAddress: 192.0.2.3${n}, roles: [lb] }\n`;
const file = clusterFile({ masters: 3, workers: 1 }).replace('  hosts:\n', '  scheme: external-pair\n  hosts:\n');
const before = specOf(`${file}${balancer(1)}${balancer(2)}`);
const after = bind({ ...before, hosts: before.hosts.filter(({ name }) => !['m3', 'l2'].includes(name)) }, undefined);
const external: Cluster = { ...after, etcd: { ...after.etcd, name: 'hosted' } };

const idOf = (name: string) => name.replace(/\D/g, '').repeat(32);
const read: ReadFact = async ({ name }, fact) => fact.parse({ code: 0, stdout: `${idOf(name)}\n`, stderr: '' });
const at = Date.parse('2026-12-18T17:00:00Z');

interface Restored {
  readonly records?: readonly string[];
  /** NAME=MACHINE. */
  readonly nodes?: readonly string[];
  readonly annotations?: string;
}

/** Returns the changes, and the status. */
async function run(
  verb: string,
  { records = [], nodes = [], annotations = '{}' }: Restored,
  more: Partial<FencedAgain> = {},
  cluster = after,
) {
  const [host] = cluster.hosts;
  if (host === undefined) throw new Error('no host');
  const program = await keepFenced(cluster, host, read, { removals: undefined, lost: [], at, ...more });
  const kept = Buffer.from(portableClusterFile(before)).toString('base64');
  const kubectl = `case $* in
*' get configmaps -o name') printf '%s\\n' ${['coredns', ...records].map((name) => `configmap/${name}`).join(' ')} ;;
*' get nodes '*) printf '%s\\n' ${nodes.join(' ')} ;;
*' get secret trivet-cluster '*) printf %s ${kept} ;;
*' get configmap cluster-info '*) echo '${annotations}' ;;
esac`;
  const { status, calls, stderr } = runProgram(program, [verb], { kubectl });
  expect(stderr).toBe('');
  const changes = calls.map((call) => call.replace(/^.*--tls-server-name=\S+ /, '')).filter((call) => !/(^| )get /.test(call));
  return { status, changes };
}

const complete: Restored = {
  records: [`trivet-removed-m3-${idOf('m3')}`],
  nodes: ['m1', 'm2'].map((name) => `${name}=${idOf(name)}`),
  annotations: `"trivet.dev/removed-balancer-192.0.2.32": "${at / 1000}"`,
};

test('keep-fenced.sh: a control-plane node and a load balancer that were removed since the backup stay out of service', async () => {
  const restored = { nodes: ['m1', 'm2', 'm3'].map((name) => `${name}=${idOf(name)}`) };
  expect(await run('run', restored)).toEqual({
    status: 0,
    changes: [
      `-n kube-system create configmap trivet-removed-m3-${idOf('m3')} --from-literal=host=m3`,
      'delete node m3 --ignore-not-found',
      `-n kube-public annotate --overwrite configmap cluster-info trivet.dev/removed-balancer-192.0.2.32=${at / 1000}`,
    ],
  });
  expect(await run('check', restored)).toEqual({ status: 1, changes: [] });
  for (const verb of ['run', 'check']) expect(await run(verb, complete)).toEqual({ status: 0, changes: [] });
});

test('keep-fenced.sh: so do hosts that joined after the backup and were removed before the restore, but no member', async () => {
  const records = [`trivet-removed-m-4-${idOf('m4')}`, `trivet-removed-m2-${idOf('m2')}`, 'trivet-removed-m1-unknown'];
  const removals = { records, balancers: ['192.0.2.31', '192.0.2.39'] };
  expect((await run('run', complete, { removals })).changes).toEqual([
    `-n kube-system create configmap ${records[0]} --from-literal=host=m-4`,
    expect.stringContaining('removed-balancer-192.0.2.39='),
  ]);
});

test('keep-fenced.sh: the former machine of a host that was reinstalled stays out of service, and the node remains', async () => {
  const { changes } = await run('run', { ...complete, nodes: ['m1=old', 'w1=other'] });
  expect(changes).toEqual(['-n kube-system create configmap trivet-removed-m1-old --from-literal=host=m1']);
});

test('keep-fenced.sh: with an external etcd, a member that is off returns by itself, although the backup has a record of it', async () => {
  const away = { ...external, skipped: external.hosts.filter(({ name }) => name === 'm2') };
  const outdated = `trivet-removed-m2-${idOf('m2')}`;
  const restored = { ...complete, records: [...(complete.records ?? []), outdated] };
  const removals = { records: [], balancers: [] };
  const deletion = `-n kube-system delete configmap ${outdated} --ignore-not-found`;
  expect((await run('run', restored, { removals }, away)).changes).toEqual([deletion]);
  // Unknown, given up, removed in the meantime, or with a stacked etcd, where it must join again.
  expect((await run('run', restored, {}, away)).changes).toEqual([]);
  expect((await run('run', restored, { removals, lost: ['m2'] }, away)).changes).toEqual([]);
  expect((await run('run', restored, { removals: { ...removals, records: [outdated] } }, away)).changes).toEqual([]);
  expect((await run('run', restored, { removals }, { ...away, etcd: after.etcd })).changes).toEqual([]);
});

test('keep-fenced.sh: an API that does not answer is no proof', async () => {
  const [host] = after.hosts;
  if (host === undefined) throw new Error('no host');
  const program = await keepFenced(after, host, read, { removals: undefined, lost: [], at });
  expect(runProgram(program, ['check'], { kubectl: 'exit 1' }).status).not.toBe(0);
});
