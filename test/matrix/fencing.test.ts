/**
 * A StatefulSet on a shared disk never has two writers, in 100 seeded faults: about 100 minutes. The power switch and the watchdogs are
 * stand-ins. TRIVET_SEED repeats a run; each ten faults are a test, so `-t` can continue one.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { fencingSchema } from '../../bench/parts/data-results.ts';
import { powerOn } from '../../src/lab/power.ts';
import { emit, expectNothingToChange, onHost, outputOf, trivet, until } from '../lab/on-lab.ts';
import { apply, dataLab, file, hosts, kubectl, lab, postgresImage, refusal, run, set } from '../lab/parts/data-lab.ts';
import { fenceRig, powerCommand, sharedDisk, watchdog } from '../lab/parts/fence-rig.ts';
import { runKilledAfter } from '../lab/parts/kill-often.ts';
import { storedFigures } from '../lab/parts/measured-lab.ts';
import { seededRandom } from '../parts/seeded-random.ts';

dataLab();
const seed = Number(process.env.TRIVET_SEED ?? Math.floor(Math.random() * 1e6));
let rig: Awaited<ReturnType<typeof fenceRig>>;

const metadata = { name: 'writer', namespace: 'default' };
const labels = { app: 'writer' };
const storage = { accessModes: ['ReadWriteOnce'], storageClassName: '' };
const script = `id=$RANDOM$RANDOM; trap exit TERM; while :; do echo "$id $NODE $(( \${EPOCHREALTIME/./} / 1000 ))" >> /disk; sleep 0.2; done`;

beforeAll(async () => {
  rig = await fenceRig(lab, hosts);
  const container = {
    ...{ name: 'writer', image: postgresImage(), command: ['bash', '-c', script.replaceAll('$(', '$$$$(')] },
    env: [{ name: 'NODE', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } }],
    volumeMounts: [{ name: 'disk', mountPath: '/disk' }],
  };
  const pod = { containers: [container], volumes: [{ name: 'disk', persistentVolumeClaim: { claimName: 'writer' } }] };
  await apply(
    {
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: 'writer' },
      spec: { ...storage, capacity: { storage: '1Gi' }, hostPath: { path: sharedDisk, type: 'File' } },
    },
    {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata,
      spec: { ...storage, volumeName: 'writer', resources: { requests: { storage: '1Gi' } } },
    },
    {
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata,
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } },
    },
  );
});

// An agent whose watchdog is gone could not feed it.
afterAll(async () => {
  set('fencing', 'none');
  await run('up').finally(rig.close);
});

// After that hook, so that the figures are stored before it runs.
const figures = storedFigures(lab, fencingSchema, 'fencing');

const status = async () => (await trivet(['status', '-f', file], { env: { TRIVET_TEST_QUIET: '1' } })).stdout;
const last = () => rig.records().at(-1) ?? { writer: '', node: '', at: 0 };
const fencedNodes = (except = '') => kubectl("get nodes -l trivet.dev/fenced -o 'jsonpath={.items[*].metadata.name}'", except);

/** The writers that have written again after another one, since then. */
function secondWriters(sinceMs: number): readonly string[] {
  const turns = rig
    .records()
    .filter(({ at }) => at >= sinceMs)
    .map(({ writer }) => writer)
    .filter((one, index, all) => one !== all[index - 1]);
  return [...new Set(turns.filter((one, index) => turns.indexOf(one) < index))];
}

/** Returns the seconds from `sinceMs` to the first record of another writer. */
async function takeOver(former: string, sinceMs: number): Promise<number> {
  const first = () => rig.records().find(({ writer, at }) => at > sinceMs && writer !== former);
  await until('another pod writes', 40, async () => first() !== undefined);
  return ((first()?.at ?? 0) - sinceMs) / 1000;
}

/** Returns the writer once every node is Ready, in service and, with fencing, has pledged with all three witnesses. */
async function settled(isPledged: boolean) {
  await rig.heal();
  for (const machine of hosts) await powerOn({ lab, machine, emit });
  await until(
    'all nodes are back',
    90,
    async () => {
      const { items } = JSON.parse(await kubectl('get nodes -o json'));
      // biome-ignore lint/suspicious/noExplicitAny: the JSON of kubectl
      const isBack = ({ metadata: { annotations }, spec, status: { nodeInfo, conditions } }: any) => {
        const { boot, witnesses } = JSON.parse(annotations['trivet.dev/fencing'] ?? '{}');
        const isReady = conditions.some(({ type, status: is }: Record<string, string>) => type === 'Ready' && is === 'True');
        return isReady && spec.taints === undefined && (!isPledged || (boot === nodeInfo.bootID && witnesses.length === 3));
      };
      const serving = await Promise.all(hosts.slice(0, 3).map((host) => onHost(lab, host, 'curl -skf -m 3 https://127.0.0.1:6443/readyz')));
      return items.every(isBack) && serving.every(({ code }) => code === 0) && Date.now() - last().at < 2000;
    },
    2000,
  );
  rig.state.stopped.length = 0;
  return last();
}

describe('without spec.fencing', () => {
  test('pods that are deleted by force give two writers', async () => {
    const [{ node, writer }, since] = [await settled(false), Date.now()];
    await rig.cut(node, 'both');
    await expect.poll(() => kubectl(`get node ${node}`, node), { timeout: 120_000, interval: 2000 }).toContain('NotReady');
    expect(await refusal('fence', node)).toContain(`${node} is running`);
    await kubectl('delete pod writer-0 --force --grace-period=0', node);
    await takeOver(writer, since);
    await delay(2000);
    expect(secondWriters(since)).toContain(writer);
    await settled(false);
    await until(
      'the first writer has ended',
      30,
      async () => !rig.records().some((one) => one.writer === writer && one.at > Date.now() - 3000),
    );
  });

  test('status names the StatefulSet first, trivet fence frees it, and the node returns after its boot', async () => {
    const [{ node, writer }, since] = [await settled(false), Date.now()];
    await kubectl(`run bare --image ${postgresImage()} --overrides '{"spec":{"nodeName":"${node}"}}' --command -- sleep 1d`);
    await rig.powerOff(node);
    await expect
      .poll(status, { timeout: 120_000, interval: 2000 })
      .toMatch(
        new RegExp(
          `is unhealthy:\\n(  ${node}: their data.*\\n.*\\n)?  ${node}: they start elsewhere only .*StatefulSet default/writer\\n.*trivet fence ${node}`,
        ),
      );
    console.log(await status());
    expect(await run('fence', node, '--dry-run')).toContain('the pod default/bare: no controller starts it again');
    const killed = await runKilledAfter(lab, ['fence', node, '-f', file], { phase: 'fence', events: 1, delayMs: 0 });
    expect(killed.killed).toBe(true);
    await run('fence', node);
    await takeOver(writer, since);
    expect(await status()).toContain(`${node}: fenced`);
    expect(JSON.parse(await run('fence', node, '-o', 'json')).changed).toBe(0);
    await settled(false);
    expect(secondWriters(since)).toEqual([]);
  });
});

const apiRule = "nft 'table ip no-api { chain in { type filter hook input priority -10; tcp dport 6443 drop; }; }'";
const signalAgent = (host: string, signal: string) => outputOf(lab, host, `systemctl kill --kill-whom=main -s ${signal} trivet-fencing`);
const kinds = ['power', 'both', 'deaf', 'mute', 'frozen agent', 'full load', 'no API'] as const;

/** Returns the seconds until another pod writes, if one must. */
async function fault(kind: (typeof kinds)[number], mode: 'power' | 'watchdog'): Promise<number | undefined> {
  const { node, writer } = await settled(true);
  const since = Date.now();
  let seconds: number | undefined;
  if (kind === 'full load') await onHost(lab, node, 'for i in $(seq 32); do timeout 30 sh -c "while :; do :; done" & done; wait');
  else if (kind === 'no API')
    await Promise.all(hosts.slice(0, 3).map((host) => outputOf(lab, host, `${apiRule}; sleep 30; nft delete table ip no-api`)));
  else if (kind === 'frozen agent') {
    await signalAgent(node, 'STOP');
    await (mode === 'power' ? delay(25_000).then(() => signalAgent(node, 'CONT')) : takeOver(writer, since));
  } else {
    await (kind === 'power' ? rig.powerOff(node) : rig.cut(node, kind));
    seconds = await takeOver(writer, since);
  }
  const isAlive = kind === 'full load' || kind === 'no API' || (kind === 'frozen agent' && mode === 'power');
  console.log(`${mode}: ${kind} on ${node}: ${isAlive ? 'nothing is fenced' : `${seconds ?? 'some'} s`}`);
  expect(
    rig.state.stopped.filter((host) => isAlive || host !== node),
    kind,
  ).toEqual([]);
  expect(await fencedNodes(isAlive ? '' : node), kind).toBe(isAlive ? '' : node);
  if (isAlive) expect(last().writer, kind).toBe(writer);
  await settled(true);
  expect(secondWriters(since), kind).toEqual([]);
  return seconds;
}

describe.for(['power', 'watchdog'] as const)('with the %s', (mode) => {
  test(`up arms the ${mode} fence`, async () => {
    set('fencing', mode === 'power' ? { powerOff: powerCommand } : { watchdog });
    const { stdout: plan } = await trivet(['plan', '-f', file]);
    expect(plan).toMatch(mode === 'power' ? /rig\/requests.*pods\s+without\s+a\s+controller\s+end/s : /watchdog/);
    await run('up');
    await settled(true);
    await expectNothingToChange(file);
    expect(await status()).not.toContain('fenced');
  });

  test(`${mode}: five power cuts`, async () => {
    const times = [];
    while (times.length < 5) times.push(await fault('power', mode));
    figures[mode] = times;
  });

  test.for([10, 20, 30, 40, 50])(
    `${mode}: faults up to %i give no second writer, and stop no node that reaches its peers`,
    async (end, { task }) => {
      task.meta.seed = seed;
      console.log(`TRIVET_SEED=${seed}`);
      const random = seededRandom(seed + mode.length);
      const round = () => kinds.map((kind) => ({ kind, place: random() })).toSorted((one, other) => one.place - other.place);
      for (const { kind } of Array.from({ length: 8 }, round)
        .flat()
        .slice(end - 10, end))
        await fault(kind, mode);
    },
  );

  test(`${mode}: a host that is shut down in order has not failed`, async () => {
    await settled(true);
    await onHost(lab, 'w1', 'systemctl --no-block poweroff');
    await expect.poll(() => kubectl('get node w1'), { timeout: 120_000, interval: 2000 }).toContain('NotReady');
    await delay(25_000);
    expect([rig.state.stopped, await fencedNodes()]).toEqual([[], '']);
    await rig.powerOff('w1');
  });

  test.runIf(mode === 'power').for([
    ['fails', 'the power command has failed with exit status 1'],
    ['hangs', 'the power command has not ended within 60 s'],
  ] as const)('a power command that %s fences nothing, and status says why', async ([power, why]) => {
    await settled(true);
    rig.state.power = power;
    await rig.cut('w1', 'both');
    await expect.poll(status, { timeout: 180_000, interval: 5000 }).toContain(`w1: not fenced: ${why}`);
    expect(await fencedNodes()).toBe('');
    await rig.heal();
    await delay(5000);
    rig.state.power = 'works';
  });

  test.runIf(mode === 'power')('a power command that reports a node as off that answers again fences nothing', async () => {
    await settled(true);
    rig.state.power = 'lies';
    await signalAgent('w1', 'STOP');
    await rig.cut('w1', 'both');
    const log = () => outputOf(lab, 'm1', 'journalctl -u trivet-fencing --since -2min');
    await expect.poll(log, { timeout: 90_000, interval: 2000 }).toContain('the power command has reported it off, but');
    expect([await fencedNodes(), await status()]).toEqual(['', expect.stringContaining('w1: not fenced: ')]);
    await signalAgent('w1', 'CONT');
    rig.state.power = 'works';
  });

  test.runIf(mode === 'watchdog')('stop and start reset no host', async () => {
    await settled(true);
    await run('stop');
    for (const host of hosts.slice(0, 3)) await rig.powerOff(host);
    await delay(25_000);
    expect(rig.state.stopped).toEqual([]);
    for (const machine of hosts) await powerOn({ lab, machine, emit });
    await run('start');
    await settled(true);
  });

  test.runIf(mode === 'watchdog')('without a watchdog nothing is fenced, and status says why; a missing line ends nothing', async () => {
    await settled(true);
    writeFileSync(file, readFileSync(file, 'utf8').replace(/^ {2}fencing:\n.*\n/m, ''));
    expect(await refusal('up')).toContain('the cluster file lacks spec.fencing');
    set('fencing', 'watchdog');
    await run('up');
    await expect.poll(status, { timeout: 60_000 }).toContain('it cannot be fenced: /dev/watchdog does not exist');
    await rig.powerOff('w1');
    await delay(30_000);
    expect([await fencedNodes(), await status()]).toEqual(['', expect.stringContaining('w1: not fenced: its agent was not armed')]);
    await settled(false);
  });
});
