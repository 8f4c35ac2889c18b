/** Which programs hosts run: those of the bundle's private root, or those of their distribution. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { up } from '../../../src/operations/up/stages.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { livingCluster } from '../../fake-host/living-cluster.ts';
import { clusterFile } from '../../fake-host/rehearsal.ts';

const directory = mkdtempSync(join(tmpdir(), 'trivet-tools-'));
afterAll(() => rmSync(directory, { recursive: true }));

const bundle = (tools?: string) =>
  fakeBundle(join(directory, tools ?? 'none'), undefined, { containerd: '2.3.8', runc: '1.5.4', cni: '1.9.1', ...(tools && { tools }) });
const [none, first, second] = await Promise.all([bundle(), bundle('tools-111111111111'), bundle('tools-222222222222')]);
const file = (name: string) => clusterFile({ masters: 3, workers: 1, name });

test('new hosts get the private root and no package, and keep it whatever the bundle or the key', async () => {
  const { fake, cluster, run } = await livingCluster(file('bundled'), first);
  for (const { packages } of fake.machines.values()) expect([...packages]).toEqual(['dpkg', 'perl-base']);
  expect(fake.machines.get('m1')?.files.get('/etc/systemd/system/keepalived.service')?.content).toContain('/opt/trivet/tools/bin/');
  for (const change of [{}, { openBundle: none }, { programs: 'host' } as const]) {
    const { error, steps } = await run(up, { ...cluster, ...change });
    expect([error, steps('changed')]).toEqual([undefined, []]);
  }
});

test('a refreshed bundle restarts the programs on one host after another', async () => {
  const { cluster, run } = await livingCluster(file('bundled'), first);
  const { steps } = await run(up, { ...cluster, openBundle: second });
  expect(steps('changed').slice(-4)).toEqual(['m1', 'm2', 'm3', 'w1'].map((host) => `${host} replaced-tools/retire`));
  expect((await run(up, { ...cluster, openBundle: second })).steps('changed')).toEqual([]);
});

test('hosts with the packages of their distribution do not change with a bundle that has a private root', async () => {
  const { cluster, run } = await livingCluster(file('packaged'), none);
  const { error, steps } = await run(up, { ...cluster, openBundle: first });
  expect([error, steps('changed')]).toEqual([undefined, []]);
});
