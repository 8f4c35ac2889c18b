/** One minor behind haproxy and a virtual IP, with a broken release, rollbacks and 20 kills: about 25 minutes. TRIVET_SEED repeats the kills. */

import { expect, test } from 'vitest';
import { versionsToBuild } from '../../../src/versions/versions.ts';
import { healthyStatus, outputOf, trivet, trivetOk } from '../../lab/on-lab.ts';
import { runKilledAfter } from '../../lab/parts/kill-often.ts';
import { seededRandom } from '../../parts/seeded-random.ts';
import { plantCrashingImage } from './crashing-image.ts';
import { upgradeSuite } from './upgrade-suite.ts';

const { name, file, unnoticed, expectMinor, testOutcome } = upgradeSuite({
  name: 'troubles',
  minors: ['1.35', '1.36'],
  variant: { scheme: 'vip-on-masters', proxy: 'haproxy' },
  masters: 3,
  workers: 1,
});
const upgrade = ['upgrade', '1.36', '-f', file];
const masters = ['m1', 'm2', 'm3'];
const seed = Number(process.env.TRIVET_SEED ?? Date.now() % 1_000_000);

async function refusal(...args: readonly string[]): Promise<string> {
  const { code, stderr } = await trivet([...args, '-y']);
  expect(code).not.toBe(0);
  return stderr;
}

test('an unhealthy cluster is refused', async () => {
  await outputOf(name, 'w1', 'systemctl stop kubelet');
  const said = await refusal(...upgrade).finally(() => outputOf(name, 'w1', 'systemctl start kubelet'));
  expect(said).toMatch(/w1.*kubelet/);
  await healthyStatus(file);
});

test('an exceeded budget stops the upgrade', async () => {
  // Shorter than the pause between two writes.
  expect(await refusal(...upgrade, '--budget', 'writes=100')).toContain('was stopped: writes from this computer');
  await expectMinor('1.35');
});

test('a release that crashes stops the upgrade at the first node, which goes back', async () => {
  await trivetOk(...upgrade, '--prepare', '-y');
  const repair = await plantCrashingImage(name, masters, versionsToBuild('1.36').kubernetes);
  const others = () => Promise.all(['m2', 'm3'].map((host) => outputOf(name, host, 'pidof kube-apiserver')));
  const before = await others();
  await unnoticed('a broken release', async () =>
    expect(await refusal(...upgrade)).toMatch(/this release is broken.*runs with its former settings again/s),
  ).finally(repair);
  expect(await others()).toEqual(before);
  await expectMinor('1.35');
  expect(await refusal('up', '-f', file)).toContain('trivet upgrade');
});

test('a rollback repairs an apiserver that crashes only later', async () => {
  await unnoticed('rolled back', async () => {
    expect(await runKilledAfter(name, upgrade, { phase: 'upgrade-apiservers', events: 2, delayMs: 0 })).toMatchObject({ killed: true });
    const repair = await plantCrashingImage(name, ['m1'], versionsToBuild('1.36').kubernetes);
    await outputOf(name, 'm1', 'kill $(pidof kube-apiserver); while pidof kube-apiserver; do sleep 1; done');
    console.log(await trivetOk('upgrade', '--rollback', '-f', file, '-y').finally(repair));
  });
  await expectMinor('1.35');
});

test('a rollback also takes back new controllers, kube-proxy and a new kubelet', { timeout: 20 * 60_000 }, async () => {
  await unnoticed('rolled back late', async () => {
    expect(await runKilledAfter(name, upgrade, { phase: 'uncordon-nodes', events: 1, delayMs: 0 })).toMatchObject({ killed: true });
    expect(await outputOf(name, 'm1', 'kubelet --version')).toContain('v1.36.');
    await trivetOk('upgrade', '--rollback', '-f', file, '-y');
  });
  await expectMinor('1.35');
});

test('killed 20 times, the same command goes on, and no request fails', { timeout: 40 * 60_000 }, async () => {
  console.log(`seed: TRIVET_SEED=${seed}`);
  const random = seededRandom(seed);
  await unnoticed('killed 20 times', async () => {
    for (let kill = 1; kill <= 20; kill += 1) {
      // A step causes two events, and there are about 30 that take a while.
      const { killed, last } = await runKilledAfter(name, upgrade, { events: 1 + Math.floor(random() * 4), delayMs: random() * 1500 });
      console.log(`kill ${kill}: ${last}`);
      expect(killed).toBe(true);
    }
    console.log(await trivetOk(...upgrade, '-y'));
  });
});

testOutcome();
