/** Runs `trivet restore` on fake hosts, also after crashes. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { noObjects } from '../../../src/components/backup/lost-objects.ts';
import type { LocalBackup } from '../../../src/components/backup/read-backup.ts';
import type { Restore } from '../../../src/components/backup/restore-steps.ts';
import type { Connection } from '../../../src/model/connection.ts';
import type { Host } from '../../../src/model/host.ts';
import { remove } from '../../../src/operations/members/stages.ts';
import { restoreMembers } from '../../../src/operations/restore/stages.ts';
import { defaultKubernetesVersion } from '../../../src/versions/versions.ts';
import { crashing } from '../../fake-host/crash.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { copyCluster, fakeCluster } from '../../fake-host/fake-cluster.ts';
import { type FakeMachine, fakeMachine } from '../../fake-host/fake-machine.ts';
import { kubernetesMachine } from '../../fake-host/kubernetes-answers.ts';
import { livingCluster, machineIdOf } from '../../fake-host/living-cluster.ts';
import { digest } from '../../fake-host/machine-state.ts';
import { bind, clusterFile, rehearse, specOf } from '../../fake-host/rehearsal.ts';
import { restoreAnswers } from '../../fake-host/restore-answers.ts';

const id = '20261218T170000Z';
const directory = '/var/lib/trivet-backup';
const cluster = bind(specOf(clusterFile({ masters: 3, workers: 1 })), undefined);
const hosts = cluster.hosts.filter((host) => host.roles.includes('master'));
const source = import.meta.filename;

async function backup(): Promise<LocalBackup> {
  const { readFile } = await import('node:fs/promises');
  const content = await readFile(source, 'utf8');
  const manifest = {
    formatVersion: 1 as const,
    name: '20261218T165003Z-m1',
    cluster: 'rehearsal',
    host: 'm1',
    at: '2026-12-18T16:50:03Z',
    reason: 'timer',
    revision: 1000,
    keys: 800,
    bytes: 20_480,
    caSha256: 'ca',
    kubernetesVersion: defaultKubernetesVersion,
  };
  return { path: source, sha256: digest(content), bytes: Buffer.byteLength(content), manifest, files: [] };
}

/** `order`: what happened on which host: `m1 stop`. */
function machinesOf(order: string[]): readonly FakeMachine[] {
  const answers = [restoreAnswers({ id, order, hosts })];
  return cluster.hosts.map((host) =>
    fakeMachine({
      host,
      answers: [...answers, ([, path, , name]) => (path?.endsWith('revoked-access') || name === 'ca-hashes' ? { code: 1 } : undefined)],
      units: { 'trivet-fence.service': {} },
      files: { [`${directory}/snapshots/20261218T165003Z-m1.tar.gz`]: 'x', '/etc/machine-id': `${machineIdOf(host.name)}\n` },
    }),
  );
}

async function restoring(members: readonly Host[]): Promise<Restore> {
  const stored = members.slice(0, 1);
  return { id, backup: await backup(), stored, members, hosts: members, forgotten: [], objects: noObjects, removals: undefined };
}

async function restore(machines: readonly Connection[]) {
  return rehearse(restoreMembers(await restoring(hosts)), cluster, machines);
}

describe('restoreMembers', () => {
  test('no host starts with the restored data before all have stopped', async () => {
    const order: string[] = [];
    const machines = machinesOf(order);
    const { error } = await restore(machines);
    expect(error).toBeUndefined();
    const verbs = order.map((line) => line.split(' ')[1]);
    expect(verbs).toEqual([...['prepare', 'stop', 'switch'].flatMap((verb) => [verb, verb, verb]), 'leases', 'removed-hosts']);
    for (const { files } of machines) expect([...files.keys()].filter((path) => path.startsWith(`${directory}/restore/`))).toEqual([]);
    expect(machines[0]?.changes.some((change) => change.startsWith('upload'))).toBe(false);
    expect(machines[1]?.changes).toContain(`upload ${directory}/restore/backup.tar.gz`);
  });

  test('each member disarms the alarms of the backup, before anything is written', async () => {
    const order: string[] = [];
    const plain = await restoring(hosts);
    const backup = { ...plain.backup, manifest: { ...plain.backup.manifest, alarms: 'NOSPACE' } };
    expect((await rehearse(restoreMembers({ ...plain, backup }), cluster, machinesOf(order))).error).toBeUndefined();
    expect(order.filter((line) => line.endsWith(' disarm')).toSorted()).toEqual(['m1 disarm', 'm2 disarm', 'm3 disarm']);
    expect(order.slice(-2)).toEqual(['m1 leases', 'm1 removed-hosts']);
  });

  test('the time limits grow with the data', async () => {
    const plain = await restoring(hosts);
    const backup = { ...plain.backup, manifest: { ...plain.backup.manifest, bytes: 2e9 } };
    const [host] = hosts;
    const read = () => Promise.reject(new Error('no facts'));
    const steps = host && (await restoreMembers({ ...plain, backup }).stages[0]?.phases[0]?.plan({ cluster, host, read }));
    expect(steps?.at(-1)?.action).toMatchObject({ timeoutSeconds: 2600 });
  });

  test('restores adopted and joined control-plane nodes together, and installs nothing on the adopted one', async () => {
    const order: string[] = [];
    const machines = machinesOf(order);
    const mixed = hosts.map((host) => (host.name === 'm1' ? { ...host, adopted: true as const } : host));
    const network = { ...cluster.network, podNetwork: { kind: 'existing' } } as const;
    const usersFiles = () => [...(machines[0]?.files.keys() ?? [])].filter((path) => !/^\/(var\/(lib|log)|run)\/trivet/.test(path));
    const before = usersFiles();
    const { error } = await rehearse(restoreMembers(await restoring(mixed)), { ...cluster, network, hosts: mixed }, machines);
    expect(error).toBeUndefined();
    expect(order.filter((line) => line.endsWith(' switch')).toSorted()).toEqual(['m1 switch', 'm2 switch', 'm3 switch']);
    expect(usersFiles()).toEqual(before);
  });

  test('continues after a crash at any call, and never replaces the data of a host twice', async () => {
    for (let call = 1; call < 40; call += 1) {
      const order: string[] = [];
      const machines = machinesOf(order);
      const [first, second, ...others] = machines;
      if (first === undefined || second === undefined) throw new Error('no machines');
      const broken = await restore([first, crashing(second, call, call % 2 === 0 ? 'before' : 'after'), ...others]);
      const { error } = await restore(machines);
      expect([call, error]).toEqual([call, undefined]);
      expect(order.filter((line) => line.endsWith(' switch')).toSorted()).toEqual(['m1 switch', 'm2 switch', 'm3 switch']);
      if (broken.error === undefined) return;
    }
    throw new Error('the restore needs more calls than expected');
  });

  test('with an external etcd: a host that was removed while it was off stays out of service after a restore of the backup before', async () => {
    const scratch = await mkdtemp(join(tmpdir(), 'trivet-restore-removed-'));
    onTestFinished(() => rm(scratch, { recursive: true }));
    const text = clusterFile({ masters: 3, workers: 0 }).replace('  hosts:\n', '  etcd: external\n  hosts:\n');
    const living = await livingCluster(text.replaceAll('[master]', '[master, etcd]'), await fakeBundle(scratch));
    const before = fakeCluster();
    copyCluster(living.fake, before);
    living.powerOff('m3');
    expect((await living.run(remove, (await living.plan(['m3'])).cluster)).error).toBeUndefined();

    const left = living.cluster.hosts.slice(0, 2);
    const now = fakeCluster();
    const restored = () => {
      for (const [name, node] of before.nodes) now.nodes.set(name, node);
      now.applied.clear();
    };
    const answers = [restoreAnswers({ id, order: [], hosts: left, restored })];
    const machines = left.map((host) => kubernetesMachine({ cluster: now, host, answers }));
    copyCluster(living.fake, now);
    machines[0]?.put(`${directory}/snapshots/20261218T165003Z-m1.tar.gz`, {});
    const { error } = await rehearse(restoreMembers(await restoring(left)), { ...living.cluster, hosts: left }, machines);
    expect(error).toBeUndefined();
    expect([...now.applied]).toEqual([`trivet-removed-m3-${machineIdOf('m3')}`]);
    expect([...now.nodes.keys()]).toEqual(['m1', 'm2']);
  });
});
