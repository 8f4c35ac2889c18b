/** The life of a large fake cluster. Its machines refuse an argument that the kernel would refuse. */

import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { batchingFactReader } from '../../src/engine/fact-reader.ts';
import { doctorChecks } from '../../src/health/checks.ts';
import { runChecks } from '../../src/model/check.ts';
import { readStatus } from '../../src/operations/inspect/read-status.ts';
import { decideRemove } from '../../src/operations/members/decide-remove.ts';
import { decideUp } from '../../src/operations/up/decide.ts';
import { decideUpgrade } from '../../src/operations/upgrade/decide.ts';
import { versionsToBuild } from '../../src/versions/versions.ts';
import { carryOut, largeBundle, largeCluster } from './large-cluster.ts';

/** Runs up, join, status, doctor, upgrade and remove, and limits the commands that each one needs for a host. */
export async function liveWith(hosts: number): Promise<void> {
  const [from = '', to = ''] = ['1.35', '1.36'].map((minor) => versionsToBuild(minor).kubernetes);
  const directory = await mkdtemp(join(tmpdir(), 'trivet-large-'));
  let commands = 0;
  const { fake, site, powerOff } = largeCluster([await largeBundle(directory, from), await largeBundle(directory, to)], (argv, run) => {
    // The fakes leave most of its lists to commands of their own, which count.
    if (argv[3] !== 'short-lists') commands += 1;
    return run();
  });
  const within = async <T>(name: string, forEachHost: number, work: () => Promise<T>): Promise<T> => {
    commands = 0;
    const result = await work();
    expect(commands, `commands of ${name}`).toBeLessThan(500 + forEachHost * hosts);
    expect(process.memoryUsage().heapUsed, `heap after ${name}`).toBeLessThan(1e9 + 2e6 * hosts);
    return result;
  };
  const drainSeconds = 60;
  const [first, all, upgraded] = [site(hosts * 0.8), site(hosts), site(hosts, to)];
  await within('up', 124, async () => carryOut(first, await decideUp(first, { drainSeconds })));
  await within('join', 100, async () => carryOut(all, await decideUp(all, { drainSeconds })));
  expect(fake.nodes.size).toBe(hosts);

  expect((await within('status', 2, () => readStatus(all.cluster, all.connect))).problems).toEqual([]);
  const input = { cluster: all.cluster, hosts: all.cluster.hosts, read: batchingFactReader(all) };
  const findings = await within('doctor', 3, () => runChecks(doctorChecks, input));
  expect(findings.filter(({ check }) => check === 'reachable' || check === 'nodes')).toEqual([]);

  const request = { wanted: to, statesVersion: true, drainSeconds, allowRemovedApis: false, prepare: false, run: 'first' } as const;
  await within('upgrade', 150, async () => carryOut(all, await decideUpgrade(all, request)));
  expect([...fake.kubelets.values()].filter((version) => version === to)).toHaveLength(hosts);

  const names = all.cluster.hosts.slice(-hosts / 10).map(({ name }) => name);
  for (const name of names) powerOff(name);
  await within('remove', 100, async () => carryOut(upgraded, await decideRemove(upgraded, { names, drainSeconds })));
  expect(fake.nodes.size).toBe(hosts - names.length);
}
