/** Runs complete operations on fake hosts, also with crashes at any point. */

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Clock } from '../../../src/engine/clock.ts';
import { type RunOperationInput, runOperation } from '../../../src/engine/run-operation.ts';
import type { Check } from '../../../src/model/check.ts';
import type { Connection } from '../../../src/model/connection.ts';
import type { EventBody } from '../../../src/model/event.ts';
import type { Fact } from '../../../src/model/fact.ts';
import { Failure } from '../../../src/model/failure.ts';
import { type Operation, parallel, rolling, type Stage } from '../../../src/model/operation.ts';
import type { PlanInput } from '../../../src/model/phase.ts';
import { receiptPath } from '../../../src/model/receipt.ts';
import { crashing } from '../../fake-host/crash.ts';
import { connectTo, type FakeMachine, fakeHost, fakeMachine } from '../../fake-host/fake-machine.ts';
import { digest } from '../../fake-host/machine-state.ts';
import { phase, smallCluster, smallMachine, smallOperation } from '../../fake-host/small-operation.ts';
import { runsOf } from '../../parts/every-point.ts';

let directory = '';
let operation: Operation;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-engine-'));
  const source = join(directory, 'thing');
  await writeFile(source, 'the binary');
  operation = smallOperation({ source, sha256: digest('the binary'), bytes: 10 });
});

afterAll(() => rm(directory, { recursive: true }));

const hastyClock = (): Clock => {
  let now = 0;
  return {
    now: () => now,
    sleep: async (milliseconds) => {
      now += milliseconds;
    },
  };
};

async function run(machines: readonly Connection[], more: Partial<RunOperationInput> = {}) {
  const events: EventBody[] = [];
  const outcome = await runOperation({
    operation,
    cluster: smallCluster(machines.map((machine) => machine.host)),
    connect: connectTo(...machines),
    emit: (event) => events.push(event),
    signal: new AbortController().signal,
    mode: 'apply',
    operator: 'tester@here',
    clock: hastyClock(),
    ...more,
  }).catch((error: unknown) => error);
  return { outcome, events, steps: (state: string) => events.flatMap((e) => (e.kind === 'step' && e.state === state ? [e.step] : [])) };
}

/** The state of a host without the engine's own records. */
function visible(machine: FakeMachine) {
  const files = [...machine.files].filter(([path]) => !path.startsWith('/var/lib/trivet'));
  return {
    files: Object.fromEntries(files.map(([path, { content, mode, owner, target }]) => [path, { content, mode, owner, target }])),
    units: Object.fromEntries([...machine.units].map(([name, { enabled, active }]) => [name, { enabled, active }])),
  };
}

describe('runOperation on one host', () => {
  test('executes every kind of step, in order', async () => {
    const machine = smallMachine();
    const { outcome, steps } = await run([machine]);
    expect(outcome).toMatchObject({ changed: 9 });
    expect(steps('changed')).toEqual([
      'runtime/unit',
      'runtime/config',
      'runtime/key',
      'runtime/hosts',
      'runtime/binary',
      'runtime/alias',
      'runtime/old',
      'runtime/service',
      'bootstrap/init',
    ]);
    expect(visible(machine)).toMatchSnapshot();
  });

  test('a second run changes nothing', async () => {
    const machine = smallMachine();
    await run([machine]);
    machine.changes.length = 0;
    const { outcome, steps } = await run([machine]);
    expect(outcome).toMatchObject({ changed: 0 });
    expect(steps('unchanged')).toHaveLength(10);
    expect(machine.changes).toEqual([]);
  });

  test('plan mode: reports what apply would do, and changes nothing', async () => {
    const machine = smallMachine();
    const { outcome, steps } = await run([machine], { mode: 'plan' });
    expect(machine.changes).toEqual([]);
    expect(steps('planned')).toHaveLength(10);
    expect(outcome).toMatchObject({ changed: 0, planned: steps('planned').map((id) => ({ id })) });
  });

  test('records every change in the receipt before making it', async () => {
    const machine = smallMachine();
    await run([machine]);
    const at = (line: string) => machine.changes.indexOf(line);
    for (const path of ['/etc/thing.conf', '/etc/thing.key', '/etc/systemd/system/thing.service']) {
      expect(at(`record ${path}`)).toBeGreaterThanOrEqual(0);
      expect(at(`record ${path}`)).toBeLessThan(at(`write ${path}`));
    }
    expect(at('record /usr/local/bin/thing')).toBeLessThan(at('upload /usr/local/bin/thing'));
    expect(at('record thing.service')).toBeLessThan(at('systemctl enable thing.service'));
    expect(at('record bootstrap/init')).toBeLessThan(at('command thingadm init --yes'));
    expect(machine.files.get(receiptPath)?.content.trim().split('\n')).toHaveLength(8);
    expect(machine.files.get(receiptPath)?.content).not.toContain('hush-hush');
  });

  test('keeps the original of an existing file, and never overwrites it with trivet’s version', async () => {
    const machine = smallMachine();
    await run([machine]);
    machine.put('/etc/thing.conf', { content: 'edited by hand\n' });
    const { steps } = await run([machine]);
    expect(steps('changed')).toEqual(['runtime/config', 'runtime/service']);
    expect(machine.files.get(`/var/lib/trivet/originals/${digest('/etc/thing.conf')}`)?.content).toBe('old\n');
  });

  test('a changed file restarts its unit once, even if the run was killed in between', async () => {
    const machine = smallMachine();
    await run([machine]);
    machine.put('/etc/thing.conf', { content: 'edited by hand\n' });
    const before = machine.units.get('thing.service')?.starts ?? 0;
    const writes = machine.calls.length;
    const probe = smallMachine();
    await run([probe]);
    probe.put('/etc/thing.conf', { content: 'edited by hand\n' });
    probe.calls.length = 0;
    await run([probe]);
    const untilWritten = probe.calls.indexOf('write /etc/thing.conf') + 1;
    await run([crashing(machine, untilWritten, 'after')]);
    expect(machine.calls.length).toBeGreaterThan(writes);
    expect(machine.units.get('thing.service')?.starts).toBe(before);
    const { steps } = await run([machine]);
    expect(steps('changed')).toEqual(['runtime/service']);
    expect(machine.units.get('thing.service')?.starts).toBe(before + 1);
  });

  test('after crashes at any calls, the next run produces the same host as without a crash', async () => {
    const reference = smallMachine();
    await run([reference]);
    const calls = reference.calls.length;
    const point = fc.record({ n: fc.integer({ min: 1, max: calls }), when: fc.constantFrom('before' as const, 'after' as const) });
    await fc.assert(
      fc.asyncProperty(fc.array(point, { minLength: 1, maxLength: 4 }), async (points) => {
        const machine = smallMachine();
        for (const { n, when } of points) await run([crashing(machine, n, when)]);
        await run([machine]);
        expect(visible(machine)).toEqual(visible(reference));
        machine.changes.length = 0;
        expect((await run([machine])).outcome).toMatchObject({ changed: 0 });
        expect(machine.changes).toEqual([]);
      }),
      { numRuns: runsOf(150) },
    );
  });
});

describe('runOperation on several hosts', () => {
  const names = ['m1', 'm2', 'm3'];
  const touch = (path: string) => ({ kind: 'file', path, content: 'x', mode: 0o644, owner: 'root:root' }) as const;
  const failing = { kind: 'command', argv: ['fail'], check: ['check'], timeoutSeconds: 5, hint: 'Try again.' } as const;
  const machine = (name: string, failsWith?: string) =>
    fakeMachine({
      host: { name },
      answers: [
        ([program], self) => {
          if (program === 'check') return { code: self.files.has('/made') ? 0 : 1 };
          if (program !== 'fail') return undefined;
          if (failsWith !== undefined) return { code: 7, stderr: failsWith };
          self.put('/made', {});
          return {};
        },
      ],
    });
  const operationOf = (...stages: readonly Stage[]): Operation => ({ name: 'test', summary: '', needs: 'every-host', stages });
  const twoStages = operationOf(
    parallel(phase('first', { fail: failing, after: touch('/after') })),
    parallel(phase('second', { touch: touch('/second') })),
  );

  test('after a failure on one host, the others finish the phase, no further stage starts, and all failures are reported', async () => {
    const machines = [machine('m1'), machine('m2', 'token abcdef.0123456789abcdef is bad'), machine('m3', 'broken')];
    const { outcome, events } = await run(machines, { operation: twoStages });
    expect(outcome).toBeInstanceOf(Failure);
    expect(outcome).toMatchObject({
      code: 'STEP_FAILED',
      host: 'm2',
      remedy: 'Try again.',
      log: 'm2:/var/log/trivet/first-fail.log',
      findings: ['token «secret» is bad', expect.stringContaining('m3: fail: fail failed with exit status 7')],
    });
    expect(machines.map((m) => m.files.has('/after'))).toEqual([true, false, false]);
    expect(machines.map((m) => m.files.has('/second'))).toEqual([false, false, false]);
    expect(events.at(-1)).toMatchObject({ kind: 'run', state: 'failed', changed: 2 });
  });

  test('waits in the end until the cluster is quiet, if something was changed, and reports what is left', async () => {
    const settledAfter = (rounds: number) => {
      let round = 0;
      const check: Check = {
        name: 'balancers',
        run: async () => (++round <= rounds ? [{ severity: 'error', check: 'balancers', message: 'm1 is held back', remedy: 'wait' }] : []),
      };
      return { ...operationOf(parallel(phase('first', { touch: touch('/after') }))), settled: [check] };
    };
    const one = machine('m1');
    const left = async (operation: Operation) => {
      const { outcome } = await run([one], { operation });
      expect(outcome).not.toBeInstanceOf(Error);
      return Object(outcome).unsettled?.message;
    };
    expect(await left(settledAfter(20))).toBeUndefined();
    one.files.delete('/after');
    expect(await left(settledAfter(999))).toBe('all changes are made, but m1 is held back');
    expect(await left(settledAfter(999))).toBeUndefined();
  });

  test('reports a lasting problem in the end, such as two holders of the virtual IP', async () => {
    const split = { severity: 'error', check: 'virtual-ip', message: 'two hold it', remedy: 'admit VRRP', lasting: true } as const;
    const settled = [{ name: 'virtual-ip', run: async () => [split] }];
    const operation = { ...operationOf(parallel(phase('first', { touch: touch('/after') }))), settled };
    const { outcome } = await run([machine('m1')], { operation });
    expect(outcome).toMatchObject({ unsettled: { code: 'WAIT_EXPIRED', message: 'all changes are made, but two hold it' } });
  });

  test('plan: a wait alone is no change', async () => {
    const wait = { kind: 'wait', argv: ['check'], everySeconds: 1, deadlineSeconds: 9, hint: '' } as const;
    const planned = async (actions: Parameters<typeof phase>[1]) => {
      const { outcome } = await run([machine('m1')], { operation: operationOf(parallel(phase('first', actions))), mode: 'plan' });
      return outcome;
    };
    expect(await planned({ wait })).toMatchObject({ planned: [] });
    expect(await planned({ touch: touch('/after'), wait })).toMatchObject({ planned: [{ id: 'first/touch' }, { id: 'first/wait' }] });
  });

  test('repeats a command, and the planning of a phase, while the API does not answer; not a command that may run only once', async () => {
    let refusals = 0;
    const busy = (name: string) =>
      fakeMachine({
        host: { name },
        answers: [
          ([program], self) => {
            if (program === 'check') return { code: self.files.has('/made') ? 0 : 1 };
            if (program !== 'fail') return undefined;
            refusals += 1;
            if (refusals % 3 !== 0) return { code: 1, stderr: 'dial tcp 192.0.2.11:6443: connect: connection refused' };
            self.put('/made', {});
            return {};
          },
        ],
      });
    let plans = 0;
    const late = {
      ...phase('late', {}),
      plan: async () => {
        plans += 1;
        if (plans < 3) throw new Failure('KUBERNETES_UNREACHABLE', 'the nodes cannot be listed');
        return [];
      },
    };
    const patient = await run([busy('m1')], { operation: operationOf(parallel(phase('first', { fail: failing })), parallel(late)) });
    expect(patient.outcome).toMatchObject({ changed: 1 });
    expect([refusals, plans]).toEqual([3, 3]);
    const hasty = await run([busy('m1')], { operation: operationOf(parallel(phase('first', { fail: { ...failing, once: true } }))) });
    expect(hasty.outcome).toMatchObject({ code: 'STEP_FAILED' });
    expect(refusals).toBe(4);
  });

  test('rolling: finishes a host before planning the next one; a failure ends the stage', async () => {
    const order: string[] = [];
    const slow = {
      ...phase('slow', {}),
      plan: async ({ host }: PlanInput) => {
        order.push(host.name);
        return [{ id: 'slow/fail', host: host.name, title: 'fail', action: failing }];
      },
    };
    const machines = [machine('m1'), machine('m2', 'broken'), machine('m3')];
    const { outcome, events } = await run(machines, { operation: operationOf(rolling([slow], [])) });
    expect(outcome).toMatchObject({ host: 'm2' });
    expect(order).toEqual(['m1', 'm2']);
    expect(events.filter((event) => event.kind === 'phase').map(({ state }) => state)).toEqual(['started', 'failed']);
  });

  describe('the gate of a rolling stage', () => {
    const problem = { severity: 'error', check: 'apiserver', message: 'it does not serve', remedy: 'look at it' } as const;
    /** Fails `times` times after each change, then passes. */
    const settling = (machines: readonly FakeMachine[], times: number, log: string[]): Check => {
      const checks = new Map<number, number>();
      return {
        name: 'apiserver',
        run: async () => {
          const changes = machines.filter((each) => each.files.has('/rolled')).length;
          checks.set(changes, (checks.get(changes) ?? 0) + 1);
          const passes = changes === 0 || (checks.get(changes) ?? 0) > times;
          log.push(`${changes} changed: ${passes ? 'passes' : 'waits'}`);
          return passes ? [] : [problem];
        },
      };
    };
    const roll = (check: Check) =>
      operationOf(rolling([phase('roll', { file: touch('/rolled') })], [check], 30), parallel(phase('then', {})));

    test('is passed before the first change on each host and after the last one', async () => {
      const machines = names.map((name) => machine(name));
      const log: string[] = [];
      const { outcome } = await run(machines, { operation: roll(settling(machines, 1, log)) });
      expect(outcome).toMatchObject({ changed: 3 });
      expect(log).toEqual([
        '0 changed: passes',
        ...['1 changed: waits', '1 changed: passes'],
        ...['2 changed: waits', '2 changed: passes'],
        ...['3 changed: waits', '3 changed: passes'],
      ]);
    });

    test.each([
      [0, 'gate cordon drain gate roll gate'],
      [6000, 'gate cordon gate drain gate roll gate'],
    ])('with %i ms between a cordon and its drain: %s', async (ms, order) => {
      const [log, clock] = [[] as string[], hastyClock()];
      const logged = (name: string) => ({
        ...phase(name, { file: touch(`/${name}`) }),
        awaits: async () => {
          log.push(name);
          await clock.sleep(ms, new AbortController().signal);
          return undefined;
        },
      });
      const delegate = async ({ host }: PlanInput) => host;
      const phases = [{ ...logged('cordon'), delegate }, { ...logged('drain'), delegate, follows: true as const }, logged('roll')];
      const gate = {
        name: 'gate',
        run: async () => {
          log.push('gate');
          return [];
        },
      };
      await run([machine('m1')], { operation: operationOf(rolling(phases, [gate])), clock });
      expect(log.join(' ')).toBe(order);
    });

    test('is skipped if nothing has to be changed, and in plan mode', async () => {
      const machines = names.map((name) => machine(name));
      const log: string[] = [];
      await run(machines, { operation: roll(settling(machines, 0, log)), mode: 'plan' });
      expect(log).toEqual([]);
      for (const each of machines) each.put('/rolled', { content: 'x' });
      expect((await run(machines, { operation: roll(settling(machines, 99, log)) })).outcome).toMatchObject({ changed: 0 });
      expect(log).toEqual([]);
    });

    test('fails with the problems after its timeout, and the next hosts are not changed', async () => {
      const machines = names.map((name) => machine(name));
      const { outcome, events } = await run(machines, { operation: roll(settling(machines, 99, [])) });
      expect(outcome).toMatchObject({
        code: 'WAIT_EXPIRED',
        message: 'the cluster did not become healthy within 30 s; m2 was not started',
        findings: ['apiserver: it does not serve. Remedy: look at it'],
      });
      expect(machines.map((each) => each.files.has('/rolled'))).toEqual([true, false, false]);
      expect(events.filter((event) => event.kind === 'progress')).toHaveLength(1);
    });

    test('treats a Failure thrown by a check as a temporary problem, and ignores warnings', async () => {
      const machines = [machine('m1')];
      let checks = 0;
      const check: Check = {
        name: 'api',
        run: async () => {
          checks += 1;
          if (checks < 3) throw new Failure('KUBERNETES_UNREACHABLE', 'no apiserver answers');
          return [{ ...problem, severity: 'warning' }];
        },
      };
      expect((await run(machines, { operation: roll(check) })).outcome).toMatchObject({ changed: 1 });
    });
  });

  test('an operation that needs every host changes none if one is unreachable', async () => {
    const machines = names.map((name) => machine(name));
    const connect = connectTo(...machines);
    const off = new Failure('CONNECTION_TIMEOUT', 'm3 is off', { host: 'm3' });
    const { outcome } = await run(machines, {
      operation: twoStages,
      connect: (host) => (host.name === 'm3' ? Promise.reject(off) : connect(host)),
    });
    expect(outcome).toMatchObject({ code: 'CONNECTION_TIMEOUT', host: 'm3' });
    expect(machines.flatMap((each) => each.changes)).toEqual([]);
  });

  test('does not connect to a skipped host, and lists it in the result', async () => {
    const [m1, m2] = [machine('m1'), machine('m2')];
    const cluster = smallCluster([m1.host, m2.host]);
    const { outcome, events } = await run([m1], { operation: twoStages, cluster: { ...cluster, skipped: [m2.host] } });
    expect(outcome).toMatchObject({ skipped: ['m2'] });
    expect(m2.calls).toEqual([]);
    expect(events.at(-1)).toMatchObject({ kind: 'run', state: 'finished', skipped: ['m2'] });
  });

  test('reads a fact once per phase, and uses `instead` in plan mode', async () => {
    const reader = machine('m1');
    reader.put('/token', { content: 'real' });
    const token = { name: 'token', argv: ['check'], parse: () => 'real', instead: 'none yet' };
    const seen: string[] = [];
    const asking = operationOf(
      parallel({
        ...phase('ask', {}),
        plan: async ({ read }) => {
          seen.push(...(await Promise.all([read(fakeHost('m1'), token), read(fakeHost('m1'), token)])));
          return [];
        },
      }),
    );
    const machines = [reader, machine('m2'), machine('m3')];
    await run(machines, { operation: asking });
    expect(seen).toEqual(Array(6).fill('real'));
    expect(reader.calls).toEqual(['run check']);
    seen.length = 0;
    await run(machines, { operation: asking, mode: 'plan' });
    expect(seen).toEqual(Array(6).fill('none yet'));
    expect(reader.calls).toEqual(['run check']);
  });

  describe('facts in several phases', () => {
    const lasting = { name: 'lasting', argv: ['check'], parse: () => undefined, lasting: true } as const;
    const { lasting: _, ...fleeting } = { ...lasting, name: 'fleeting' };
    const asking = (name: string, fact: Fact<undefined>, actions: Parameters<typeof phase>[1] = {}) => {
      const changing = phase(name, actions);
      return {
        ...changing,
        plan: async (input: PlanInput) => {
          await input.read(fakeHost('m1'), fact);
          return changing.plan(input);
        },
      };
    };
    const reads = async (...stages: readonly Stage[]) => {
      const machines = [machine('m1')];
      await run(machines, { operation: operationOf(...stages) });
      return machines.flatMap(({ calls }) => calls.filter((call) => call === 'run check')).length;
    };

    test('a lasting fact is read once until a step begins; any other fact by every phase', async () => {
      const three = (fact: Fact<undefined>) => [
        parallel(asking('one', fact), asking('two', fact)),
        rolling([asking('three', fact)], []),
        parallel(asking('four', fact)),
      ];
      expect(await reads(...three(lasting))).toBe(1);
      expect(await reads(...three(fleeting))).toBe(4);
    });

    test('after a step of a parallel or a rolling stage, a lasting fact is read again', async () => {
      const change = asking('change', lasting, { file: touch('/changed') });
      expect(await reads(parallel(change), parallel(asking('next', lasting)), parallel(asking('last', lasting)))).toBe(2);
      expect(await reads(rolling([change], []), parallel(asking('next', lasting)))).toBe(2);
      expect(await reads(rolling([change, asking('next', lasting)], []))).toBe(2);
    });

    test('a fact that was read during a step is not used by the next stage', async () => {
      const { promise: begun, resolve: begin } = Promise.withResolvers<void>();
      const m1 = machine('m1');
      const slow: Connection = {
        ...m1,
        run: async (argv, options) => {
          const result = await m1.run(argv, options);
          if (m1.changes.length === 0) return result;
          begin();
          // The step ends after the other phase has read its fact.
          await new Promise(setImmediate);
          return result;
        },
      };
      const during = asking('during', lasting);
      const late = { ...during, plan: (input: PlanInput) => begun.then(() => during.plan(input)) };
      const stages = [parallel(phase('change', { file: touch('/changed') }), late), parallel(asking('next', lasting))];
      await run([slow], { operation: operationOf(...stages) });
      expect(m1.calls.filter((call) => call === 'run check')).toHaveLength(2);
    });
  });

  describe('planned ahead', () => {
    const created = { name: 'created', argv: ['check'], parse: () => 'real', instead: 'none yet' };
    const joining = {
      ...phase('join', {}),
      plan: async ({ read }: PlanInput) => {
        await read(fakeHost('m1'), created);
        return [];
      },
    };

    test('stages before the first change are not planned again; later ones see what it made', async () => {
      const plans: string[] = [];
      const planned = (name: string, file: string) => {
        const touching = phase(name, { file: touch(file) });
        const plan = async (input: PlanInput) => {
          plans.push(name);
          return touching.plan(input);
        };
        return { ...touching, plan };
      };
      const stages = [parallel(planned('one', '/there')), rolling([planned('two', '/missing')], []), parallel(planned('three', '/there'))];
      const m1 = machine('m1');
      m1.put('/there', { content: 'x' });
      const { outcome, steps } = await run([m1], { operation: operationOf(...stages), ahead: true });
      expect(outcome).toMatchObject({ changed: 1 });
      expect(plans).toEqual(['one', 'two', 'three', 'two', 'three']);
      expect([steps('unchanged'), steps('changed')]).toEqual([['one/file', 'three/file'], ['two/file']]);
    });

    test('a fact that creates something is read only in its turn', async () => {
      const m1 = machine('m1');
      const stages = [parallel(phase('first', { file: touch('/first') })), parallel(joining)];
      await run([m1], { operation: operationOf(...stages), ahead: true });
      expect(m1.calls.filter((call) => call === 'run check')).toHaveLength(1);
      expect(m1.calls.indexOf('run check')).toBeGreaterThan(m1.calls.indexOf('write /first'));
    });

    test('a failure is reported by the stage in which it happens', async () => {
      const broken = { ...phase('broken', {}), plan: () => Promise.reject(new Failure('KUBERNETES_UNREACHABLE', 'no answer')) };
      for (const mode of ['apply', 'plan'] as const) {
        const { outcome, events } = await run([machine('m1')], {
          operation: operationOf(parallel(phase('fine', {})), parallel(broken)),
          ahead: true,
          mode,
        });
        expect(outcome).toMatchObject({ code: 'KUBERNETES_UNREACHABLE', host: 'm1' });
        expect(events.flatMap((event) => (event.kind === 'phase' ? [`${event.phase} ${event.state}`] : []))).toEqual([
          'fine started',
          'fine finished',
          'broken started',
          'broken failed',
        ]);
      }
    });
  });

  test('--from and --only select phases; an unknown phase is a USAGE error with the list', async () => {
    const machines = names.map((name) => machine(name));
    const { steps } = await run(machines, { operation: twoStages, from: 'second' });
    expect(new Set(steps('changed'))).toEqual(new Set(['second/touch']));
    expect((await run(machines, { operation: twoStages, only: ['third'] })).outcome).toMatchObject({
      code: 'USAGE',
      remedy: 'Its phases are: first, second.',
    });
  });

  test('throws INTERRUPTED after an abort', async () => {
    const { outcome } = await run([machine('m1')], { operation: twoStages, signal: AbortSignal.abort() });
    expect(outcome).toMatchObject({ code: 'INTERRUPTED', remedy: expect.stringContaining('again') });
  });

  test('a wait that times out fails with WAIT_EXPIRED and its hint, after progress every five seconds', async () => {
    const waiting = operationOf(
      parallel(phase('wait', { api: { kind: 'wait', argv: ['check'], everySeconds: 1, deadlineSeconds: 12, hint: 'Look there.' } })),
    );
    const { outcome, events } = await run([machine('m1')], { operation: waiting });
    expect(outcome).toMatchObject({ code: 'WAIT_EXPIRED', remedy: 'Look there.', host: 'm1' });
    expect(events.filter((event) => event.kind === 'progress')).toHaveLength(2);
  });

  test('fails if the check of a command still fails afterwards', async () => {
    const idle = fakeMachine({ answers: [([program]) => (program === 'check' ? { code: 1 } : { stdout: 'all fine' })] });
    const { outcome } = await run([idle], { operation: twoStages });
    expect(outcome).toMatchObject({
      code: 'STEP_FAILED',
      message: 'fail: fail ran, but its check still fails: check',
      findings: ['all fine'],
    });
  });

  test('reports other errors as INTERNAL', async () => {
    const { outcome } = await run([fakeMachine({})], { operation: twoStages });
    expect(outcome).toMatchObject({ code: 'INTERNAL', message: 'fake machine m1 does not understand: check', host: 'm1' });
  });
});
