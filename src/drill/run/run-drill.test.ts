/** Runs drills on fakes: checks the order of steps, and that no fault is left after any failure. */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type FakeDrill, type FakeOptions, fakeDrill, interrupted, powerOff } from '../../../test/fake-drill/fake-drill.ts';
import { everyVariant } from '../../../test/parts/every-point.ts';
import { Failure } from '../../model/failure.ts';
import type { Drill } from '../drills/drill.ts';
import { drillNamed } from '../drills/drills.ts';
import { readRecording } from '../recording/read-recording.ts';
import { planDrill } from './plan-drill.ts';
import { type DrillResult, runDrill } from './run-drill.ts';

const options = { id: 'd1', budgets: new Map<string, number>(), connectionTimeouts: { idleMs: 3000, pingMs: 3000 } };

async function run(fake: FakeDrill, drill: Drill = powerOff()): Promise<DrillResult> {
  const plan = await planDrill(
    drill,
    fake.context,
    fake.status,
    { victim: undefined, holdSeconds: undefined, allowDowntime: true },
    fake.tools,
  );
  return runDrill(plan, fake.context, options, fake.tools);
}

async function failed(fake: FakeDrill, drill?: Drill): Promise<unknown> {
  return run(fake, drill).then(
    () => undefined,
    (error: unknown) => error,
  );
}

const twoDown = powerOff({
  name: 'two-masters-down',
  group: 'quorum',
  expects: 'no-writes',
  choose: ({ cluster }) => ({ victims: cluster.hosts.slice(0, 2), because: 'are two of three' }),
});
const rolling = powerOff({
  name: 'rolling-update',
  group: 'application',
  act: { kind: 'exercise', exercise: 'rolling-update', masterDown: false },
  holdSeconds: 0,
  choose: () => ({ victims: [], because: 'all hosts stay up' }),
});
const rollingWithoutMaster = {
  ...rolling,
  act: { kind: 'exercise', exercise: 'rolling-update', masterDown: true },
  choose: powerOff().choose,
} as const;

describe('runDrill', () => {
  it.each([false, true])('a practice host boots at a low priority, which ends with the drill; failed: %s', async (fails) => {
    const fake = fakeDrill();
    const afterwards: string[] = [];
    const aside = async (host: string, is: boolean) => {
      if (fake.calls.includes('recover m1')) afterwards.push(`${is ? 'low' : 'usual'} ${host}`);
    };
    const readStatus = fails ? () => Promise.reject(new Error('broken')) : fake.context.readStatus;
    await failed({ ...fake, context: { ...fake.context, readStatus, power: { act: () => expect.fail(), aside } } });
    expect(afterwards).toEqual(['low m1', 'usual m1']);
  });

  it.each([
    ['done', []],
    ['waiting', ['m1 has not repaired it: words']],
    ['failed', ['m1 has not repaired it: words']],
    [undefined, ['m1 has not repaired it: it has not begun within 180 s']],
  ] as const)('a repair that is %s after 20 s', async (state, reasons) => {
    const fake = fakeDrill({ repair: (ms) => (state && ms > 20_000 ? { state, detail: 'words' } : undefined) });
    const { judged } = await run(fake, drillNamed('kubelet-hung'));
    expect(judged.verdict.reasons.filter(({ verdict }) => verdict !== 'note').map(({ text }) => text)).toEqual(reasons);
    const { injectedMs = 0, healedMs = 0 } = judged.verdict.fault;
    expect(healedMs - injectedMs < 30_000).toBe(state === 'done' || state === 'failed');
  });

  it('passes, and runs its steps in order', async () => {
    const fake = fakeDrill();
    const { judged, recording, victims } = await run(fake);
    expect(judged.verdict.reasons.filter(({ verdict }) => verdict !== 'note')).toEqual([]);
    expect(judged.verdict.result).toBe('pass');
    expect(victims).toEqual(['m1']);
    expect(fake.calls).toEqual([
      'list namespaces',
      'create namespaces',
      'agent m1',
      'agent m2',
      'agent m3',
      'agent w1',
      'probes',
      'inject m1',
      'recover m1',
      'status',
      'stop probes',
      'stop m1',
      'stop m2',
      'stop m3',
      'stop w1',
      'read back',
      'delete namespace',
    ]);
    expect(readdirSync(fake.context.recordings)).toEqual([recording.slice(fake.context.recordings.length + 1)]);
  });

  it('records the fault and the clock errors, and nothing from before the start', async () => {
    const { recording } = await run(fakeDrill());
    const { header, lines, defects, footer } = await readRecording(recording);
    expect(defects).toEqual([]);
    expect(footer).toMatchObject({ complete: true });
    expect(header).toMatchObject({
      drill: 'machine-power-off',
      fault: 'machine-power-off of m1',
      clocks: [{ from: 'm1' }, { from: 'm2' }, { from: 'm3' }, { from: 'w1' }],
    });
    // No clients on the victim, as its power is off.
    expect(header.probes.some(({ from }) => from === 'm1')).toBe(false);
    expect(header.probes).toContainEqual({ probe: 'watch', from: 'w1' });
    expect(lines.flatMap(({ event }) => (event.kind === 'fault' ? [`${event.state} ${event.host}`] : []))).toEqual([
      'injected m1',
      'healed m1',
    ]);
    expect(lines.every(({ event }) => (event.kind === 'probe' ? event.startedMs : event.atMs) >= 0)).toBe(true);
    expect(lines[0]?.event).toMatchObject({ kind: 'health', healthy: true });
  });

  it('gives no client admin credentials; clients on hosts may only watch', async () => {
    const fake = fakeDrill();
    await run(fake);
    expect(JSON.stringify(fake.probes)).not.toContain('ADMIN-');
    expect(fake.probes.map(({ from, api }) => [from, api.token])).toEqual([
      ['m2', 'token of on-hosts'],
      ['m3', 'token of on-hosts'],
      ['w1', 'token of on-hosts'],
      ['outside', 'token of outside'],
    ]);
  });

  it('fails after a lost write', async () => {
    const { judged } = await run(fakeDrill({ losesWrites: true }));
    expect(judged.verdict.result).toBe('fail');
    expect(judged.verdict.reasons[0]?.text).toContain('acknowledged writes from outside lost');
  });

  it('fails if a gap exceeds its budget, and applies the user’s budget', async () => {
    expect((await run(fakeDrill({ outageMs: 3000 }))).judged.verdict.result).toBe('fail');
    const fake = fakeDrill();
    const plan = await planDrill(
      powerOff(),
      fake.context,
      fake.status,
      { victim: undefined, holdSeconds: undefined, allowDowntime: false },
      fake.tools,
    );
    const strict = await runDrill(plan, fake.context, { ...options, budgets: new Map([['new-connections', 100]]) }, fake.tools);
    expect(strict.judged.verdict.result).toBe('fail');
  });

  it('waits until the cluster is healthy, and fails if it never is', async () => {
    const fake = fakeDrill({ problems: [['node m1 is NotReady'], ['node m1 is NotReady'], []] });
    expect((await run(fake)).judged.verdict.result).toBe('pass');
    expect(fake.calls.filter((call) => call === 'status')).toHaveLength(3);
    const broken = await run(fakeDrill({ problems: [['node m1 is NotReady']] }));
    expect(broken.judged.verdict.reasons.map(({ rule }) => rule)).toContain('broken-after');
  });

  it('ends the clients while an overloaded cluster recovers, and is inconclusive then', async () => {
    const problems = [...Array.from({ length: 30 }, () => ['m2: the apiserver is not ready (no answer)']), []];
    const fake = fakeDrill({ problems, tasksPerCore: 20, outageMs: 3000 });
    const { judged } = await run(fake);
    expect(fake.calls.filter((call) => call.startsWith('rest'))).toEqual(['rest m1', 'rest m2', 'rest m3', 'rest w1']);
    expect(judged.verdict.result).toBe('inconclusive');
    expect(judged.verdict.reasons[0]?.text).toMatch(/^(m2|m3|w1) was overloaded: 20\.0 runnable tasks for each core/);
    expect(fake.emitted).toContainEqual(
      expect.objectContaining({ message: 'waiting until the cluster is healthy: m2: the apiserver is not ready (no answer)' }),
    );
    const idle = fakeDrill({ problems, tasksPerCore: 2 });
    expect((await run(idle)).judged.verdict.result).toBe('pass');
    expect(idle.calls).not.toContain('rest m2');
  });

  it('ends the clients within seconds if writes stall while an overloaded cluster recovers', async () => {
    const problems = [...Array.from({ length: 10 }, () => ['m2: the apiserver is not ready (no answer)']), []];
    const { lines } = (await run(fakeDrill())).judged.recording;
    const [healedMs = 0] = lines.flatMap(({ event }) => (event.kind === 'fault' && event.state === 'healed' ? [event.atMs] : []));
    const outcome = async (tasksPerCore: number) => {
      const fake = fakeDrill({ problems: [...problems], tasksPerCore, diesAfterMs: healedMs + 7000 });
      return [(await run(fake)).judged.verdict.result, fake.calls.includes('rest w1')];
    };
    expect(await outcome(20)).toEqual(['inconclusive', true]);
    expect(await outcome(2)).toEqual(['fail', false]);
  });

  it('injects no fault if clients are no longer served shortly before it', async () => {
    const fake = fakeDrill({ diesAfterMs: 6000, tasksPerCore: 20 });
    expect(await failed(fake)).toMatchObject({
      code: 'DRILL_NOT_SERVED',
      findings: expect.arrayContaining([expect.stringContaining('was overloaded')]),
    });
    expect(fake.calls).not.toContain('inject m1');
  });

  it('two-masters-down: recovers one host, waits for writes, then recovers the other', async () => {
    const fake = fakeDrill();
    const { judged } = await run(fake, twoDown);
    expect(judged.verdict.reasons.filter(({ verdict }) => verdict !== 'note')).toEqual([]);
    expect(fake.calls.filter((call) => /^(inject|recover)/.test(call))).toEqual(['inject m1', 'inject m2', 'recover m1', 'recover m2']);
    const faults = judged.recording.lines.flatMap(({ event }) => (event.kind === 'fault' ? [event] : []));
    const healed = faults.filter(({ state }) => state === 'healed');
    expect((healed[1]?.atMs ?? 0) - (healed[0]?.atMs ?? 0)).toBeGreaterThan(1000);
  });

  it('two-masters-down: undoes the first fault if the second cannot be injected', async () => {
    const fake = fakeDrill({ failures: { 'inject m2': new Error('no switch') } });
    expect(await failed(fake, twoDown)).toMatchObject({ message: 'no switch' });
    expect(fake.inside.size).toBe(0);
  });

  it('exercise: installs the application before the clients start, and removes it after they stop', async () => {
    const fake = fakeDrill();
    const { judged } = await run(fake, rolling);
    expect(judged.verdict.reasons.filter(({ verdict }) => verdict !== 'note')).toEqual([]);
    const order = fake.calls.filter((call) => /install|agent w1|exercise|stop w1|remove|inject/.test(call));
    expect(order).toEqual(['install', 'agent w1', 'exercise rolling-update', 'stop w1', 'remove application']);
    expect(judged.recording.header.probes).toContainEqual({ probe: 'dns', from: 'w1', everyMs: 50 });
  });

  it('exercise with a node down: injects the fault before the exercise, and recovers after it', async () => {
    const fake = fakeDrill();
    await run(fake, rollingWithoutMaster);
    expect(fake.calls.filter((call) => /inject|exercise|recover/.test(call))).toEqual([
      'inject m1',
      'exercise rolling-update',
      'recover m1',
    ]);
  });

  it('injects no fault if clients are not served', async () => {
    const fake = fakeDrill({ dead: true });
    expect(await failed(fake)).toMatchObject({ code: 'DRILL_NOT_SERVED' });
    expect(fake.calls).not.toContain('inject m1');
    expect(fake.calls).toContain('stop w1');
    expect(fake.calls.at(-1)).toBe('delete namespace');
  });

  it('undoes the fault at once if the clients’ process dies, and is inconclusive', async () => {
    const fake = fakeDrill();
    let die: (value: unknown) => void = () => undefined;
    const startProbes: typeof fake.tools.startProbes = (plan) => {
      const probes = fake.tools.startProbes(plan);
      const ended = new Promise((resolve) => {
        die = resolve;
      });
      return {
        get events() {
          return probes.events;
        },
        ended,
        stop: probes.stop,
      };
    };
    const inject: typeof fake.tools.inject = (input) => {
      die(1);
      return fake.tools.inject(input);
    };
    expect(await failed({ ...fake, tools: { ...fake.tools, startProbes, inject } })).toMatchObject({ code: 'INTERNAL' });
    expect(fake.inside.size).toBe(0);
  });

  it('retries to undo a fault, and reports a failure of that before any other', async () => {
    const left = new Failure('DRILL_HEAL', 'still there');
    const fake = fakeDrill({ failures: { 'recover m1': left } });
    expect(await failed(fake)).toBe(left);
    expect(fake.calls.filter((call) => call === 'recover m1')).toHaveLength(3);
  });

  const moments: readonly (readonly [Drill, FakeOptions['abortAt'] | undefined])[] = [
    ...['list namespaces', 'create namespaces', 'agent m2', 'inject m1', 'recover m1', 'status', 'stop m2'].map(
      (at) => [powerOff(), at] as const,
    ),
    ...[500, 2000, 6000, 12_000, 15_000].map((at) => [powerOff(), at] as const),
    ...['inject m2', 'recover m1', 8000, 16_000].map((at) => [twoDown, at] as const),
    ...['install', 'exercise rolling-update', 'inject m1', 5000].map((at) => [rollingWithoutMaster, at] as const),
  ];

  it.each(everyVariant(moments))('%o leaves no fault after Ctrl-C at %s', async (drill, abortAt) => {
    const fake = fakeDrill(abortAt === undefined ? {} : { abortAt });
    const error = await failed(fake, drill);
    expect(fake.inside.size).toBe(0);
    expect(fake.calls.filter((call) => call.startsWith('inject')).length).toBeLessThanOrEqual(
      fake.calls.filter((call) => call.startsWith('recover')).length,
    );
    expect(fake.agents.size).toBe(0);
    expect(fake.calls).toContain('delete namespace');
    // After the fault is undone and the clients are stopped, the drill completes.
    if (abortAt !== 'stop m2') expect(error).toBe(interrupted);
    for (const name of readdirSync(fake.context.recordings)) {
      expect(name).toMatch(/\.ndjson\.gz$/);
      if (error === interrupted) {
        const { footer, defects } = await readRecording(join(fake.context.recordings, name));
        expect(footer?.complete).toBe(false);
        expect(defects).toHaveLength(1);
      }
    }
  });

  it.each(['agent m3', 'inject m1', 'exercise rolling-update', 'read back', 'status', 'stop m2', 'stop probes'])(
    'undoes the fault and cleans up after a failure of %s',
    async (call) => {
      const fake = fakeDrill({ failures: { [call]: new Failure('KUBERNETES_UNREACHABLE', 'broken') } });
      await failed(fake, rollingWithoutMaster);
      expect(fake.inside.size).toBe(0);
      expect(fake.calls).toContain('remove application');
      expect(fake.calls.at(-1)).toBe('delete namespace');
    },
  );
});
