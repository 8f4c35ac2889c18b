import { describe, expect, test } from 'vitest';
import type { RecordedEvent } from '../../model/event.ts';
import type { Recording } from '../recording/recording.ts';
import { excuseOverload, overloadedTasksPerCore, overloadOf } from './overload.ts';
import { reason } from './reason.ts';

const header: Recording['header'] = {
  kind: 'recording',
  format: 1,
  trivet: '0.1.0',
  cluster: 'lab',
  scheme: 'local-care/nft',
  drill: 'machine-power-off',
  fault: 'machine-power-off of m1',
  machines: [],
  probes: [],
  startedAt: '2026-12-18T12:00:00.000Z',
  budgets: {},
};

function recordingOf(loads: readonly (readonly [atMs: number, tasksPerCore: number, host?: string])[]): Recording {
  const events = loads.map(([atMs, tasksPerCore, host]): RecordedEvent => ({ kind: 'load', atMs, ...(host && { host }), tasksPerCore }));
  const lines = events.map((event, index) => ({ line: index + 2, event }));
  return { name: 'test', header, lines, endMs: 20_000, footer: undefined, defects: [], unknownLines: 0 };
}

describe('overloadOf', () => {
  const busy = overloadedTasksPerCore * 2;
  const fault = { injectedMs: 5000, victims: ['m1'] };
  const overload = (...loads: Parameters<typeof recordingOf>[0]) => overloadOf(recordingOf(loads), fault, 20_000);

  test('is the mean since the fault, and undefined without a measurement or with a usual load', () => {
    expect(overload()).toBeUndefined();
    expect(overload([1000, busy], [6000, 2], [11_000, 3])).toBeUndefined();
    expect(overload([1000, 1], [6000, busy], [11_000, busy])).toEqual({ host: undefined, tasksPerCore: busy, durationMs: 15_000 });
  });

  test('counts stolen time, which alone excuses a drill of a load', () => {
    const stolen = (tasksPerCore: number, share: number, faults: readonly string[] = []) =>
      overloadOf({ lines: [{ line: 2, event: { kind: 'load', atMs: 6000, tasksPerCore, stolen: share } }] }, { ...fault, faults }, 20_000);
    expect([stolen(7, 0.1), stolen(busy, 0.1, ['pods-take-cpu'])]).toEqual([undefined, undefined]);
    expect([stolen(7.5, 0.1), stolen(1, 0.3), stolen(1, 0.3, ['pods-take-cpu'])]).toMatchObject([
      { stolen: 0.1 },
      { stolen: 0.3 },
      { stolen: 0.3 },
    ]);
  });

  test('finds the busiest host other than the victims, and ignores the time after the clients ended', () => {
    expect(overload([6000, busy, 'm1'], [6000, busy + 1, 'm2'], [6000, busy + 2, 'm3'])).toMatchObject({ host: 'm3' });
    expect(overload([6000, busy, 'm1'], [6000, 1, 'm2'])).toBeUndefined();
    expect(overload([6000, busy, 'm2'], [25_000, 0, 'm2'], [30_000, 0, 'm2'])).toMatchObject({ host: 'm2', tasksPerCore: busy });
  });
});

describe('excuseOverload', () => {
  const late = reason('fail', 'budget', 'new connections: 11 s');
  const lost = reason('fail', 'lost-write', '#3 is lost');

  test('turns gaps into doubts, but never lost writes', () => {
    const found = excuseOverload([lost, late], { host: 'm2', tasksPerCore: 20, durationMs: 15_000 });
    expect(found.map(({ rule, verdict }) => `${rule}: ${verdict}`)).toEqual([
      'overload: inconclusive',
      'lost-write: fail',
      'budget: inconclusive',
    ]);
    expect(found[0]?.text).toBe('m2 was overloaded: 20.0 runnable tasks for each core in 15.00 s');
  });

  test('changes nothing without an overload, or where it excuses nothing', () => {
    expect(excuseOverload([lost, late], undefined)).toEqual([lost, late]);
    expect(excuseOverload([], { host: 'm2', tasksPerCore: 20, durationMs: 15_000 })).toEqual([]);
  });
});
