/** reboot, maintenance, stop, start and etcd defrag on fake hosts: the decision, the stages and their gates. */

import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, beforeEach, expect, test } from 'vitest';
import { maintenancePath } from '../../../src/components/host/maintenance-record.ts';
import { Secret } from '../../../src/model/secret.ts';
import type { Decision, Site } from '../../../src/operations/decision.ts';
import { decideDefrag } from '../../../src/operations/defrag/decide.ts';
import { decideMaintenance, decideReboot, decideReturn } from '../../../src/operations/maintenance/decide.ts';
import { decideStart, decideStop } from '../../../src/operations/maintenance/decide-power.ts';
import { decideUp } from '../../../src/operations/up/decide.ts';
import { defaultKubernetesVersion } from '../../../src/versions/versions.ts';
import { killedAt } from '../../fake-host/crash.ts';
import { carryOut, largeBundle, largeCluster } from '../../fake-host/large-cluster.ts';
import { maintenanceAnswers } from '../../fake-host/maintenance-answers.ts';
import { everyPoint } from '../../parts/every-point.ts';

const all = ['m1', 'm2', 'm3', 'worker-4', 'worker-5'];
const leave = { drainSeconds: 60, allowDowntime: false, returnSeconds: 60 };
const acts: string[] = [];
let living: ReturnType<typeof largeCluster>;
let calls = 0;

beforeAll(async () => {
  const bundle = await largeBundle(mkdtempSync(join(tmpdir(), 'trivet-routine-')), defaultKubernetesVersion);
  const counted = <T>(_: unknown, work: () => T) => {
    calls += 1;
    return work();
  };
  living = largeCluster([bundle], counted, [maintenanceAnswers(() => living.fake, acts)]);
  await run((site) => decideUp(site, leave));
});
beforeEach(() => void acts.splice(0));

const run = async (decide: (site: Site) => Promise<Decision<unknown>>, site: Site = living.site(5)) => carryOut(site, await decide(site));
const reboot = (site: Site, hosts: string[] = []) => decideReboot(site, { ...leave, hosts, command: new Secret(''), ifRequired: false });
const did = (verb: string) => acts.filter((act) => act.startsWith(`${verb} `)).map((act) => act.split(' ')[1]);

function expectAllInService() {
  const { machines, cordoned } = living.fake;
  const absent = [...machines].filter(([, { files, units }]) => files.has(maintenancePath) || !units.get('kubelet.service')?.active);
  expect([absent.map(([name]) => name), [...cordoned]]).toEqual([[], []]);
}

test('reboot: one drained host at a time, workers first, the holder of the VIP last', async () => {
  await run(reboot);
  const turn = (host: string) => ['leave', 'halt', 'restart'].map((verb) => `${verb} ${host} drained`);
  expect(acts).toEqual(['worker-4', 'worker-5', 'm2', 'm3', 'm1'].flatMap(turn));
  expectAllInService();
});

test('reboot: stops at a disruption budget, and continues', async () => {
  living.fake.badSettings.add('drain worker-5');
  await expect(run(reboot).finally(() => living.fake.badSettings.clear())).rejects.toThrow('evict 1 pod on worker-5');
  expect(did('leave')).toEqual(['worker-4']);
  await run(reboot);
  expect(did('restart').toSorted()).toEqual(all);
});

test('reboot: killed at any point, it continues and reboots no host twice', async () => {
  const decide = (site: Site) => reboot(site, ['m2']);
  calls = 0;
  await run(decide);
  for (const point of everyPoint(Array.from({ length: Math.floor(calls / 3) }, (_, index) => 3 * index + 1))) {
    acts.length = 0;
    const [site, kill] = [living.site(5), killedAt(point, 'after')];
    await run(decide, { ...site, connect: async (host) => kill(await site.connect(host)) }).catch(() => undefined);
    // Without its record, the reboot is complete, and the same command is a new one.
    if (did('restart').length === 0 || living.fake.machines.get('m2')?.files.has(maintenancePath)) await run(decide);
    expect(did('restart'), `killed at call ${point}`).toEqual(['m2']);
    expectAllInService();
  }
});

test('maintenance: no other control-plane node may reboot until it ends', async () => {
  await run((site) => decideMaintenance(site, { ...leave, host: 'm2' }));
  expect(acts).toEqual(['leave m2 drained', 'halt m2 drained']);
  await expect(reboot(living.site(5), ['m3'])).rejects.toThrow('cannot spare');
  await run((site) => decideReturn(site, { ...leave, hosts: ['m2'] }));
  expectAllInService();
});

test('stop ends controllers, applications, apiservers and etcd in turn; start begins with the workers', async () => {
  await run((site) => decideStop(site, { days: 30 }));
  const verbs = acts.map((act) => act.split(' ')[0]);
  expect(verbs.filter((verb, index) => verb !== verbs[index - 1])).toEqual(['freeze', 'stop_containers', 'end', 'halt']);
  expect(did('halt').toSorted()).toEqual(all);
  await run((site) => decideStart(site, { ...leave, without: [] }));
  expect(did('release').slice(0, 2).toSorted()).toEqual(['worker-4', 'worker-5']);
  expect(acts.join()).not.toContain('drained');
  expectAllInService();
});

test('etcd defrag: every member once, the leader last', async () => {
  const site = living.site(5);
  const decision = await decideDefrag(site, undefined);
  await carryOut(site, decision);
  expect(did('defragment').toSorted()).toEqual(['m1', 'm2', 'm3']);
  expect(did('defragment').at(-1)).toBe(decision.outcome.find(({ leader }) => leader)?.name);
});
