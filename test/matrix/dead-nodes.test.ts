/** How soon a dead node leaves Services on a cluster in use, with both choices of nodeFailover; and that no living node is taken for dead: about 80 minutes. */

import { setTimeout as delay } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { etcdctl } from '../../bench/parts/cluster-state.ts';
import { deadNodesSchema } from '../../bench/parts/routine-results.ts';
import { defaultKubernetesVersion } from '../../src/versions/versions.ts';
import { expectNothingToChange, healthyStatus, outputOf, trivet } from '../lab/on-lab.ts';
import { addonLab } from '../lab/parts/addon-lab.ts';
import { drillFlags, expectDrill } from '../lab/parts/expect-drill.ts';
import { fill } from '../lab/parts/in-use.ts';
import { measuredLab } from '../lab/parts/measured-lab.ts';
import { olderPatch } from '../lab/parts/two-patches.ts';

const name = 'dead-nodes';
const { file, set, run, kubectl } = addonLab(name);
const figures = measuredLab(name, deadNodesSchema, { 'kubernetes.version': olderPatch });

async function drill(...args: string[]) {
  await healthyStatus(file);
  const [row] = JSON.parse(
    await expectDrill(async () => (await trivet(['drill', 'run', ...args, '-f', file, ...drillFlags])).stdout),
  ).drills;
  // The aggregated API that is down keeps deleted namespaces, which must not pile up.
  expect((await kubectl('get namespaces -l trivet.dev/drill -o name')).split('\n').length).toBeLessThanOrEqual(4);
  await healthyStatus(file);
  return row;
}

/** `work` returns the nodes that it has cut off. */
async function expectOthersReady(work: () => Promise<string[]>) {
  const since = async () =>
    (
      await kubectl(
        `get nodes -l kubernetes.io/os -o 'jsonpath={range .items[*]}{.metadata.name} {.status.conditions[?(@.type=="Ready")].lastTransitionTime}{"\\n"}{end}'`,
      )
    ).split('\n');
  await healthyStatus(file);
  const before = await since();
  expect(before).toHaveLength(4);
  const dead = await work();
  expect((await since()).filter((line) => !before.includes(line) && !dead.includes(line.slice(0, 2)))).toEqual([]);
}

async function measure(off: number) {
  await fill(name);
  const revision = async () => ({
    at: Date.now(),
    count: Number(JSON.parse(await outputOf(name, 'm1', `${etcdctl} get none -w json`)).header.revision),
  });
  const death = async (victim: string) => {
    let result = { failing: 0, replaced: 0, off };
    await expectOthersReady(async () => {
      const { application } = await drill('machine-power-off', '--victim', victim, '--application', '--hold', String(off));
      result = { failing: application.failedUntilMs / 1000, replaced: application.replicas.backMs / 1000, off };
      return [victim];
    });
    expect(result.failing).toBeGreaterThan(0);
    return result;
  };
  // Before the drills, whose objects take long to be deleted.
  await delay(15_000);
  const [first, last] = [await revision(), await delay(30_000).then(revision)];
  const worker = await death('w1');
  const leader = await death((await healthyStatus(file)).leaders[0].holder);
  return { worker, leader, writesPerSecond: (1000 * (last.count - first.count)) / (last.at - first.at) };
}

const choose = (value: string) => () =>
  expectOthersReady(async () => {
    set('nodeFailover', value);
    await run('up');
    await expectNothingToChange(file);
    return [];
  });

test('without the key, the pod of a dead node waits for its return', async () => {
  const standard = await measure(80);
  figures.standard = standard;
  expect(standard.worker.replaced).toBeGreaterThan(standard.worker.off);
});

test('no node becomes NotReady on the way to fast', choose('fast'));

test('with fast, the pod is replaced while its node is off', async () => {
  const fast = await measure(60);
  figures.fast = fast;
  for (const { replaced, off } of [fast.worker, fast.leader]) expect(replaced).toBeLessThan(off);
});

// The power-off is above. Multicast, netem, a load balancer, a disk and a clock of its own are not part of this lab.
const cutOff = ['machine-frozen', 'machine-isolated', 'machine-deaf', 'machine-mute', 'master-cut-off'];
const alive = [
  'packet-loss',
  'vip-drift',
  ...['kubelet', 'keepalived', 'etcd', 'apiserver', 'controller-manager'].map((one) => `${one}-frozen`),
];

test.for([...alive, ...cutOff])('no living node becomes NotReady in %s', (one) =>
  expectOthersReady(async () => {
    const { victims } = await drill(one, '--hold', '20');
    return cutOff.includes(one) ? victims : [];
  }),
);

test.for(['etcd-killed', 'apiserver-killed', 'apiserver-restarted'])('no node becomes NotReady in %s', (one) =>
  expectOthersReady(() => drill(one).then(() => [])),
);

test('no node becomes NotReady after a minute without a quorum', () =>
  expectOthersReady(async () => {
    const { victims } = await drill('two-masters-down', '--allow-downtime', '--hold', '60');
    // A new leader of the controllers judges only after that.
    return delay(15_000, victims);
  }));

test('no node becomes NotReady in an upgrade', () => expectOthersReady(() => run('upgrade', defaultKubernetesVersion).then(() => [])));

test('no node becomes NotReady on the way back to standard', choose('standard'));
