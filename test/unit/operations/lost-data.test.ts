/** Members of etcd that have lost their data, on fake hosts: one joins again, a majority needs a restore. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, assert, beforeAll, describe, expect, test } from 'vitest';
import type { Bundle } from '../../../src/model/bundle.ts';
import { returningHosts } from '../../../src/operations/members/returning-hosts.ts';
import { membershipAfterUp } from '../../../src/operations/members/safe-membership.ts';
import { replace } from '../../../src/operations/members/stages.ts';
import { skippedHosts } from '../../../src/operations/skipped-hosts.ts';
import { confirmMembers, decideUp } from '../../../src/operations/up/decide.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { defaultKubernetesVersion } from '../../../src/versions/versions.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { memberData, memberLog } from '../../fake-host/fake-cluster.ts';
import { carryOut, largeBundle, largeCluster, largeClusterFile } from '../../fake-host/large-cluster.ts';
import { livingCluster } from '../../fake-host/living-cluster.ts';
import { clusterFile } from '../../fake-host/rehearsal.ts';

let directory = '';
let bundle: Bundle;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-lost-data-'));
  bundle = await fakeBundle(directory);
});
afterAll(() => rm(directory, { recursive: true }));

const living = (masters = 3) => livingCluster(clusterFile({ masters, workers: 1 }), bundle);

describe('up on a cluster whose hosts can all be reached', () => {
  const problemsOf = async ({ cluster, read }: Awaited<ReturnType<typeof living>>) =>
    (await skippedHosts(cluster, up, read())).problems.map(({ check, message, remedy }) => `${check}: ${message}. ${remedy}`);

  test('refuses if a majority has lost its data: the founder would create an empty cluster', async () => {
    const two = await living();
    for (const name of ['m1', 'm2']) two.loseData(name);
    expect((await returningHosts(two.cluster, two.read())).hosts).toEqual([]);
    expect(await problemsOf(two)).toEqual([
      expect.stringMatching(
        /^etcd-data: 2 of 3 etcd members have lost their data \(m1, m2\), and the quorum is 2.*trivet restore .*the data on m3/,
      ),
    ]);
    const single = await living(1);
    single.loseData('m1');
    expect(await problemsOf(single)).toEqual([expect.stringMatching(/^etcd-data: 1 of 1 .*trivet restore/)]);
  });

  test('refuses as well once these members have tried to start, and have left empty databases', async () => {
    const two = await living();
    for (const name of ['m2', 'm3']) two.fake.machines.get(name)?.put(memberLog, { content: 'missing\n' });
    expect(await problemsOf(two)).toEqual([expect.stringMatching(/^etcd-data: 2 of 3 .*m2, m3.*the data on m1/)]);
  });

  test('refuses if a majority was reinstalled: the member that is left knows the others', async () => {
    const whole = await living();
    for (const name of ['m1', 'm2']) whole.reinstall(name);
    expect(await problemsOf(whole)).toEqual([expect.stringMatching(/^etcd-data: 2 of 3 .*m1, m2/)]);
  });

  test('starts one that was off, and one to which control-plane nodes were about to join', async () => {
    const whole = await living();
    const stop = () => {
      for (const { units } of whole.fake.machines.values()) Object.assign(units.get('kubelet.service') ?? {}, { active: false });
    };
    stop();
    expect(await problemsOf(whole)).toEqual([]);
    expect((await whole.run(up, whole.cluster)).error).toBeUndefined();
    const growing = await living(1);
    const { cluster } = await living();
    for (const host of cluster.hosts) growing.machineOf(host);
    Object.assign(growing.fake.machines.get('m1')?.units.get('kubelet.service') ?? {}, { active: false });
    expect(await problemsOf({ ...growing, cluster })).toEqual([]);
  });
});

test('up that has to start the cluster first does not succeed while a member lacks its data', async () => {
  const { fake, siteOfFile } = largeCluster([await largeBundle(join(directory, 'large'), defaultKubernetesVersion)]);
  const site = siteOfFile(largeClusterFile(4));
  const setKubelets = (active: boolean) => {
    for (const { units } of fake.machines.values()) Object.assign(units.get('kubelet.service') ?? {}, { active });
  };
  await carryOut(site, await decideUp(site, { drainSeconds: 60 }));
  setKubelets(false);
  const { outcome } = await decideUp(site, { drainSeconds: 60 });
  assert(outcome.kind === 'up');
  setKubelets(true);
  await confirmMembers(site, outcome);
  fake.machines.get('m3')?.files.delete(memberData);
  Object.assign(fake.machines.get('m3')?.units.get('kubelet.service') ?? {}, { active: false });
  await expect(confirmMembers(site, outcome)).rejects.toMatchObject({
    message: 'the cluster answers again, but m3 has lost the data of its etcd member',
    remedy: expect.stringContaining('run trivet up again'),
  });
});

describe('returningHosts', () => {
  test.each([
    ['m1', false],
    ['m3', false],
    ['m3', true],
  ])('%s has lost the data of its stacked member (started since: %s): it leaves, and joins again', async (name, restarted) => {
    const { fake, cluster, run, read, loseData } = await living();
    loseData(name, { restarted });
    const { hosts: leaving, members } = await returningHosts(cluster, read());
    expect(leaving).toMatchObject([{ host: { name }, state: 'serving', reason: 'has lost the data of its etcd member' }]);
    expect(membershipAfterUp(cluster, members, leaving)).toMatchObject({
      before: { voters: 3, tolerated: 0 },
      during: { voters: 2, tolerated: 0 },
      after: { voters: 3, tolerated: 1 },
    });
    expect((await run(replace, { ...cluster, leaving })).error).toBeUndefined();
    expect([...fake.members.keys()].toSorted()).toEqual(['m1', 'm2', 'm3']);
    expect(fake.founders).toEqual(['m1']);
    expect((await returningHosts(cluster, read())).hosts).toEqual([]);
    expect((await run(up, cluster)).result?.changed).toBe(0);
  });

  test('a member that is merely stopped stays', async () => {
    const { fake, cluster, read } = await living();
    Object.assign(fake.machines.get('m3')?.units.get('kubelet.service') ?? {}, { active: false });
    expect((await returningHosts(cluster, read())).hosts).toEqual([]);
  });

  test.each([
    ['lists its nodes', []],
    ['refuses admin.conf', [(argv: readonly string[]) => (argv[3] === 'nodes-at' ? { stdout: '==list refused HTTP 403\n' } : undefined)]],
  ])('names the last host with the data, while a founder without them serves an empty cluster that %s', async (_, answers) => {
    const { fake, cluster, read } = await livingCluster(clusterFile({ masters: 3, workers: 1 }), bundle, answers);
    for (const [name, machine] of fake.machines) machine.put(memberData, { content: name === 'm3' ? 'revision 5000\n' : 'revision 7\n' });
    for (const name of ['m2', 'm3']) fake.members.delete(name);
    await expect(returningHosts(cluster, read())).rejects.toMatchObject({
      code: 'PREFLIGHT',
      message: expect.stringMatching(/etcd on m1 has lost its data.*m3 still has/),
      remedy: expect.stringContaining('trivet restore'),
    });
  });
});

describe('membershipAfterUp', () => {
  test('counts new control-plane nodes; undefined if nothing changes, and for a new cluster', async () => {
    const { cluster, read } = await living();
    const { members } = await returningHosts(cluster, read());
    expect(membershipAfterUp(cluster, members, [])).toBeUndefined();
    expect(membershipAfterUp(cluster, [], [])).toBeUndefined();
    const { cluster: larger } = await living(5);
    expect(membershipAfterUp(larger, members, [])).toMatchObject({ before: { tolerated: 1 }, after: { voters: 5, tolerated: 2 } });
  });

  test('refuses to let a host join again that the quorum cannot do without', async () => {
    const { cluster, read } = await living();
    const { members } = await returningHosts(cluster, read());
    const leaving = cluster.hosts.filter(({ name }) => name === 'm2').map((host) => ({ host }));
    const degraded = members.map((member) => ({ ...member, healthy: member.name !== 'm3' }));
    expect(() => membershipAfterUp(cluster, degraded, leaving)).toThrow(/without m2, etcd would have 1 healthy of 2 members/);
  });
});
