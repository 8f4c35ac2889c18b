/** Which containerd and CNI plugins hosts run: those of the bundle, or those that they have. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Bundle } from '../../../src/model/bundle.ts';
import type { Cluster } from '../../../src/model/cluster.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import type { FakeCluster } from '../../fake-host/fake-cluster.ts';
import { livingCluster } from '../../fake-host/living-cluster.ts';
import { clusterFile } from '../../fake-host/rehearsal.ts';

let directory = '';
const bundles: Partial<Record<'debian' | 'withoutPlugins' | 'lts' | 'next', Bundle>> = {};

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-containerd-'));
  bundles.debian = await fakeBundle(join(directory, 'debian'));
  bundles.lts = await fakeBundle(join(directory, 'lts'), undefined, { containerd: '2.3.8', runc: '1.5.4', cni: '1.9.1' });
  bundles.next = await fakeBundle(join(directory, 'next'), undefined, { containerd: '2.3.10', runc: '1.5.4', cni: '1.10.0' });
  bundles.withoutPlugins = await fakeBundle(join(directory, 'without'), undefined, { containerd: '2.3.8', runc: '1.5.4' });
});
afterAll(() => rm(directory, { recursive: true }));

function living(bundle: keyof typeof bundles) {
  const found = bundles[bundle];
  if (found === undefined) throw new Error('no bundle');
  return livingCluster(clusterFile({ masters: 3, workers: 1, name: bundle.toLowerCase() }), found);
}

/** By host: the directory of the containerd that its unit starts, or Debian's package. */
function running({ machines }: FakeCluster): readonly string[] {
  return [...machines.values()].map(({ files, packages }) => {
    const unit = files.get('/etc/systemd/system/containerd.service')?.content ?? '';
    return /^ExecStart=\/opt\/trivet\/(\S+)\/containerd$/m.exec(unit)?.[1] ?? (packages.has('containerd') ? 'package' : 'none');
  });
}

/** By host: the file behind the CNI plugin bridge; undefined if the link leads nowhere. */
function bridges({ machines }: FakeCluster): readonly (string | undefined)[] {
  return [...machines.values()].map(({ files }) => {
    const path = files.get('/opt/cni/bin/bridge')?.target || '/opt/cni/bin/bridge';
    return files.has(path) ? path : undefined;
  });
}

const everywhere = (what: string) => Array.from({ length: 4 }, () => what);

/** The hosts whose containerd has restarted, in this order. */
const restarted = (steps: readonly string[]) => steps.flatMap((step) => /^(\S+) runtime\/containerd$/.exec(step)?.[1] ?? []);

test('new hosts run the containerd of the bundle, without the packages; then up has nothing to change', async () => {
  const { fake, cluster, run } = await living('lts');
  expect(running(fake)).toEqual(everywhere('containerd-2.3.8-runc-1.5.4'));
  const { files, packages } = fake.machines.get('m1') ?? {};
  expect([packages?.has('containerd'), packages?.has('runc'), packages?.has('containernetworking-plugins')]).toEqual([false, false, false]);
  expect(bridges(fake)).toEqual(everywhere('/opt/trivet/cni-plugins-1.9.1/bridge'));
  expect(files?.has('/usr/local/bin/bridge')).toBe(false);
  expect(files?.get('/etc/containerd/config.toml')?.content).toContain('version = 3\n');
  expect(files?.get('/usr/local/bin/ctr')?.target).toBe('/opt/trivet/containerd-2.3.8-runc-1.5.4/ctr');
  expect((await run(up, cluster)).steps('changed')).toEqual([]);
});

test('up replaces it by a newer one, on one node after another, and never by an older one', async () => {
  const { fake, cluster, run } = await living('lts');
  const next = { ...cluster, openBundle: bundles.next };
  const { error, steps } = await run(up, next);
  expect(error).toBeUndefined();
  expect(running(fake)).toEqual(everywhere('containerd-2.3.10-runc-1.5.4'));
  expect(restarted(steps('changed'))).toEqual(['m1', 'm2', 'm3', 'w1']);
  for (const openBundle of [bundles.next, bundles.lts, bundles.debian, undefined]) {
    expect(restarted((await run(up, { ...cluster, openBundle })).steps('changed'))).toEqual([]);
    expect(running(fake)).toEqual(everywhere('containerd-2.3.10-runc-1.5.4'));
    expect(bridges(fake)).toEqual(everywhere('/opt/trivet/cni-plugins-1.10.0/bridge'));
    expect(fake.machines.get('m1')?.packages.has('containernetworking-plugins')).toBe(false);
  }
});

test('nodes with another one keep it until the cluster file says otherwise', async () => {
  const { fake, cluster, run } = await living('debian');
  const with2: Cluster = { ...cluster, openBundle: bundles.lts };
  for (const containerd of [undefined, 'host'] as const) expect((await run(up, { ...with2, containerd })).steps('changed')).toEqual([]);
  expect(running(fake)).toEqual(everywhere('package'));
  const { steps } = await run(up, { ...with2, containerd: 'bundled' });
  expect(restarted(steps('changed'))).toEqual(['m1', 'm2', 'm3', 'w1']);
  expect(running(fake)).toEqual(everywhere('containerd-2.3.8-runc-1.5.4'));
  expect((await run(up, { ...with2, containerd: 'bundled' })).steps('changed')).toEqual([]);
  // The choice only matters while another one runs.
  expect((await run(up, { ...with2, containerd: 'host' })).steps('changed')).toEqual([]);
});

test("nodes keep the CNI plugins of their distribution until the cluster file says otherwise, and the user's files always", async () => {
  const { fake, cluster, run } = await living('withoutPlugins');
  fake.machines.get('w1')?.files.delete('/opt/cni/bin/bridge');
  fake.machines.get('w1')?.put('/opt/cni/bin/bridge', { mode: 0o755 });
  const withPlugins: Cluster = { ...cluster, openBundle: bundles.lts };
  expect((await run(up, withPlugins)).steps('changed')).toEqual([]);
  expect(bridges(fake)).toEqual(everywhere('/usr/lib/cni/bridge').with(3, '/opt/cni/bin/bridge'));
  await run(up, { ...withPlugins, containerd: 'bundled' });
  expect(bridges(fake)).toEqual(everywhere('/opt/trivet/cni-plugins-1.9.1/bridge').with(3, '/opt/cni/bin/bridge'));
});
