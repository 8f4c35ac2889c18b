/** A filled cluster stays up while pods take all they can, under a VIP and under the default scheme: about 40 minutes each. */

import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { beforeAll, describe, expect, test } from 'vitest';
import { loadSchema } from '../../bench/parts/load-result.ts';
import { loadResult, saveResult } from '../../bench/parts/results.ts';
import { surroundings } from '../../bench/parts/surroundings.ts';
import { type Variant, variantFile, variantName } from '../../bench/parts/variant.ts';
import { faultNamed } from '../../src/drill/faults/faults.ts';
import { faultTimes } from '../../src/drill/judge/lanes.ts';
import { monotonicMs } from '../../src/drill/probes/monotonic.ts';
import type { ProbeEvent } from '../../src/drill/probes/probe-event.ts';
import { readRecording } from '../../src/drill/recording/read-recording.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import { requireLab } from '../../src/lab/lab-file.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { bind, specOf } from '../fake-host/rehearsal.ts';
import { emit, expectNothingToChange, healthyStatus, onHost, outputOf, testBundle, trivet, until } from '../lab/on-lab.ts';
import { addonLab } from '../lab/parts/addon-lab.ts';
import { drillRow } from '../lab/parts/drill-rows.ts';
import { endLabAfterAll, keptLab } from '../lab/parts/end-lab.ts';
import { drillFlags } from '../lab/parts/expect-drill.ts';
import { fill, harmingNothing } from '../lab/parts/in-use.ts';
import { startSteadyClients } from '../lab/parts/steady-clients.ts';

const masters = ['m1', 'm2', 'm3'];
const hosts = [...masters, 'w1'];
const holdSeconds = Number(process.env.TRIVET_LOAD_SECONDS_ONLY ?? 300);

/** Prints `UNIT TICKS` for each process of the kubelet and of trivet's units, with the children that it has waited for. */
const ticks = `for unit in /sys/fs/cgroup/systemd/system.slice/trivet-*.service /sys/fs/cgroup/systemd/system.slice/kubelet.service; do
  for pid in $(cat $unit/cgroup.procs); do sed 's/.*) //' /proc/$pid/stat | awk -v unit=\${unit##*/} '{ print unit, $12 + $13 + $14 + $15 }'; done
done 2> /dev/null; true`;

function summary(writes: readonly ProbeEvent[]) {
  const times = writes.map(({ startedMs, endedMs }) => endedMs - startedMs).toSorted((one, other) => one - other);
  return { writes: writes.length, failed: writes.filter(({ ok }) => !ok).length, p99Ms: times[Math.ceil(times.length * 0.99) - 1] };
}

describe.for<Variant & { name: string }>([
  { name: 'load-vip', scheme: 'vip-on-masters', proxy: 'none', nodeFailover: 'fast' },
  { name: 'load-care', scheme: 'local-care', backend: 'nft', nodeFailover: 'fast' },
])('$scheme', ({ name, ...variant }) => {
  const { file, set, run, kubectl, refusal } = addonLab(name);

  beforeAll(async () => {
    if ((await keptLab(name)) !== undefined) return;
    await labDown(name, { emit });
    await labUp({ name, shape: { masters: 3, workers: 1, etcd: 0, lb: 0 }, bundle: await testBundle(), vip: true, emit });
    writeFileSync(file, variantFile(readFileSync(file, 'utf8'), variant));
    await run('up');
  });
  endLabAfterAll(name, file);

  async function store(figures: object, drill: object = {}) {
    console.log(JSON.stringify({ ...figures, ...drill }));
    const all = loadSchema.parse((await loadResult('load')) ?? {});
    const former = all[variantName(variant)];
    const own = { ...former, ...figures, drills: { ...former?.drills, ...drill }, on: await surroundings() };
    await saveResult('load', loadSchema.parse({ ...all, [variantName(variant)]: own }));
  }

  async function drill(...args: string[]) {
    const row = drillRow((await trivet(['drill', 'run', ...args, '-f', file, '--half-rate', ...drillFlags])).stdout);
    console.log(JSON.stringify(row));
    expect(row).toMatchObject({ writesLost: 0 });
    return row;
  }

  /** The pods of the drill pods-take-cpu. */
  async function underCpuLoad<T>(work: () => Promise<T>): Promise<T> {
    const cluster = bind(specOf(readFileSync(file, 'utf8')), undefined);
    const id = `/run/load-${Date.now()}`;
    const onMasters = (part: 'inject' | 'recover', before: string) =>
      Promise.all(
        cluster.hosts
          .slice(0, 3)
          .map((host) =>
            outputOf(
              name,
              host.name,
              `drill=${id}; effect() { :; }; ${before}\n${faultNamed('pods-take-cpu')?.scripts(host, cluster)[part]}`,
            ),
          ),
      );
    await onMasters('inject', `mkdir ${id}; echo - $(($(cut -d . -f 1 /proc/uptime) + 600)) > ${id}/due`);
    try {
      return await work();
    } finally {
      // As a drill does: with the key off, the API returns only some time after the load has ended.
      await until('the load is removed', 30, async () => (await onMasters('recover', '')).length > 0);
    }
  }

  const restarts = () =>
    Promise.all(hosts.map((host) => outputOf(name, host, 'systemctl show -p MainPID kubelet containerd keepalived trivet-care')));
  const weights = () =>
    outputOf(
      name,
      'm1',
      'cd /sys/fs/cgroup/cpu && cat system.slice/cpu.shares kubepods.slice/*burstable*/*/cpu.shares | sort -n | tail -n 4 | xargs',
    );
  const first = /^131072 262144 262144 262144$/;

  test('idle daemons are cheap', async () => {
    await healthyStatus(file);
    // The fence asks more often in its first minute.
    await delay(45_000);
    const read = async () => ({
      at: Date.now(),
      lines: (await Promise.all(hosts.map((host) => outputOf(name, host, ticks)))).join('\n').split('\n'),
    });
    const [before, after] = [await read(), await delay(60_000).then(read)];
    const idle: Record<string, number> = {};
    for (const [sign, { lines }] of [[-1, before] as const, [1, after] as const])
      for (const [unit = '', count] of lines.map((line) => line.replace(/^trivet-|\.service/g, '').split(' ')))
        idle[unit] = (idle[unit] ?? 0) + (sign * Number(count) * 1000) / (after.at - before.at);
    await store({ idle });
    expect(Object.keys(idle)).toEqual(expect.arrayContaining(['kubelet', 'priority', 'node-lease', 'fence', 'etcd-watch']));
  });

  test('a reservation without room is refused; another one changes the running nodes', async () => {
    await fill(name);
    const allocatable = async () => Number.parseInt(await kubectl("get node m1 -o 'jsonpath={.status.allocatable.memory}'"), 10) / 1024;
    const total = Number(await outputOf(name, 'm1', "awk '/MemTotal/ { print int($2 / 1024) }' /proc/meminfo"));
    expect(total - (await allocatable())).toBeGreaterThan(400);
    set('reservedMemory', `${total - 200}Mi`);
    expect(await refusal('up')).toContain('would leave its pods less than');
    // The hosts share the memory of this computer.
    set('reservedMemory', `${total - 2600}Mi`);
    await harmingNothing(name, () => run('up'));
    expect(await allocatable()).toBeCloseTo(2500, -1);
    await expectNothingToChange(file);
  });

  test.for([
    ['pods-take-cpu', /lacks CPU time: the pod trivet-load-/],
    ['pods-take-disk', /lacks disk bandwidth: the pod trivet-load-/],
    ['api-flooded', /flooded: system:serviceaccount:trivet-load-/],
    ['pods-take-memory', /lacks memory: the pod trivet-load-/],
  ] as const)('%s fails no write, restarts nothing and evicts nobody, and status names the cause', async ([load, cause]) => {
    await healthyStatus(file);
    const before = await restarts();
    let named = '';
    let ended = false;
    const asking = async () => {
      while (!ended && !cause.test(named))
        named = await delay(25_000).then(async () => (await trivet(['status', '-f', file, '-o', 'json'])).stdout);
    };
    const asked = asking();
    const row = await drill(load, '--hold', String(holdSeconds)).finally(() => (ended = true));
    await asked;
    const recording = await readRecording(row.recording ?? '');
    const { injectedMs = 0, healedMs = 0 } = faultTimes(recording);
    const writes = recording.lines.flatMap(({ event }) =>
      event.kind === 'probe' && event.probe === 'writes' && event.startedMs >= injectedMs && event.startedMs <= healedMs ? [event] : [],
    );
    await store({}, { [load]: { ...summary(writes), seconds: holdSeconds, result: row.result } });
    expect({ result: row.result, reasons: row.reasons }).toMatchObject({ result: 'pass' });
    expect(await restarts()).toEqual(before);
    expect(named).toMatch(cause);
  });

  test('a power-off during the CPU load loses no write, and the weights return with the host', async () => {
    const gap = async () => {
      await healthyStatus(file);
      const { recoverMs, newConnectionsGapMs = Number.NaN } = await drill('machine-power-off');
      expect(recoverMs, 'the time until the cluster was healthy again').toBeGreaterThan(0);
      return newConnectionsGapMs / 1000;
    };
    // The drill must not take the pods of the load for leftovers.
    const beside = () => kubectl('label namespaces -l trivet.dev/drill trivet.dev/drill-').then(gap);
    await store({ powerOff: { quiet: await gap(), loaded: await underCpuLoad(beside) } });
    for (const host of masters)
      expect(await onHost(name, host, '/usr/local/lib/trivet/priority check')).toMatchObject({ code: 0, stdout: '' });
  });

  test('uploads and backups run on one control-plane node at a time, without a failed write', async () => {
    await healthyStatus(file);
    const onMasters = (script: string) => Promise.all(masters.map((host) => outputOf(name, host, script)));
    /** Each host notes when it first and last has such a file. They share a clock. */
    const expectTurns = async (pattern: string, work: () => Promise<unknown>) => {
      const script = `has() { compgen -G '${pattern}' > /dev/null; }; until has; do [ $SECONDS -lt 110 ] || exit 1; sleep 0.1; done
while now=$EPOCHREALTIME; has; do echo $now; sleep 0.1; done`;
      const [seen] = await Promise.all([onMasters(script), delay(2000).then(work)]);
      const turns = seen.map((text) => text.split('\n').map(Number)).toSorted(([one = 0], [other = 0]) => one - other);
      expect(Math.min(...turns.flat())).toBeGreaterThan(0);
      expect(turns.flat()).toEqual(turns.flat().toSorted((one, other) => one - other));
    };
    const clients = await startSteadyClients(await requireLab(name), variant, { namespace: `clients-${Date.now()}` });
    try {
      await onMasters('rm "$(readlink /usr/local/bin/crictl)"');
      await expectTurns('/opt/trivet/bin/*/.crictl.*', () => run('up'));
      await expectTurns('/var/lib/trivet-backup/work.*/content/etcd.db*', () => onMasters('systemctl start trivet-backup'));
      expect(summary(clients.writes())).toMatchObject({ failed: 0, p99Ms: expect.any(Number) });
    } finally {
      await clients.stop();
    }
  });

  test('the key turns the weights off and on again, without a failed write', async () => {
    await healthyStatus(file);
    const clients = await startSteadyClients(await requireLab(name), variant, { namespace: `clients-${Date.now()}` });
    const during = async (work: () => Promise<unknown>) => {
      const start = monotonicMs();
      await work();
      const end = monotonicMs();
      // Until the last one has been answered, or has timed out.
      await delay(5000);
      return summary(clients.writes().filter(({ startedMs }) => startedMs >= start && startedMs <= end));
    };
    const minute = () => during(() => delay(60_000));
    const choose = (value: boolean) => {
      set('controlPlaneFirst', value);
      return during(() => run('up'));
    };
    try {
      const [quiet, loaded] = [await minute(), await underCpuLoad(minute)];
      expect([quiet.failed, loaded.failed, (await choose(false)).failed]).toEqual([0, 0, 0]);
      expect(await weights()).not.toMatch(first);
      await store({ latency: { quiet, loaded, keyOff: await underCpuLoad(minute) } });
      await healthyStatus(file);
      expect((await choose(true)).failed).toBe(0);
      await until('the weights are back', 5, async () => first.test(await weights()));
    } finally {
      await clients.stop();
    }
  });
});
