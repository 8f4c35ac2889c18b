import { describe, expect, it } from 'vitest';
import { type FakeOptions, fakeDrill, interrupted, powerOff } from '../../../test/fake-drill/fake-drill.ts';
import { masters } from '../../model/cluster.ts';
import { Failure } from '../../model/failure.ts';
import { lockForDrill } from '../../operations/runner/drill-lock.ts';
import { drillLoop, type LoopInput } from './drill-loop.ts';
import { exitStatus, summaryMarkdown, summaryRow, summaryText } from './drill-summary.ts';

function loop(options: FakeOptions = {}, more: Partial<LoopInput> = {}) {
  const fake = fakeDrill(options);
  let ids = 0;
  const locks: string[] = [];
  const input: LoopInput = {
    drills: [powerOff(), powerOff({ name: 'again' })],
    context: fake.context,
    tools: fake.tools,
    plan: { victim: undefined, holdSeconds: undefined, allowDowntime: false },
    budgets: new Map(),
    connectionTimeouts: { idleMs: 3000, pingMs: 3000 },
    lock: async () => {
      locks.push('taken');
      return { lost: () => new Promise(() => undefined), release: async () => void locks.push('released') };
    },
    abort: () => undefined,
    newId: () => `d${ids++}`,
    onOutcome: () => undefined,
    ...more,
  };
  return { fake, locks, run: () => drillLoop(input) };
}

describe('drillLoop', () => {
  it('runs drills one after another, each under the lock, and continues after a refused one', async () => {
    const refusing = powerOff({ name: 'never', choose: () => ({ notApplicable: 'there is no VIP' }) });
    const { run, locks } = loop({}, { drills: [refusing, powerOff()] });
    const { outcomes, stopped } = await run();
    const rows = outcomes.map(summaryRow);
    expect(stopped).toBeUndefined();
    expect(locks).toEqual(['taken', 'released', 'taken', 'released']);
    expect(rows.map(({ drill, result }) => `${drill} ${result}`)).toEqual(['never refused', 'machine-power-off pass']);
    expect(exitStatus(rows)).toBe(3);
    expect(exitStatus(rows.slice(1))).toBe(0);
    expect(summaryText(rows)).toMatch(/machine-power-off +m1 +pass +0\.\d\d s +0 of \d+ +0\.\d s\n/);
    expect(summaryText(rows)).toContain('never (refused): never did not start: there is no VIP');
    expect(summaryMarkdown(rows)).toContain('| machine-power-off | m1 | pass |');
  });

  it('exits with 1 after a lost write', async () => {
    const { outcomes } = await loop({ losesWrites: true }, { drills: [powerOff()] }).run();
    const [row] = outcomes.map(summaryRow);
    expect(row).toMatchObject({ result: 'fail' });
    expect(row?.writesLost).toBeGreaterThan(0);
    expect(exitStatus(outcomes.map(summaryRow))).toBe(1);
  });

  it('refuses to inject while a fault of another drill is active, or the cluster is unhealthy', async () => {
    const { fake } = loop();
    const left = await loop({}, { tools: { ...fake.tools, faultsLeftOn: async () => ['machine-deaf of drill d9 is on m2'] } }).run();
    expect(summaryRow(left.outcomes[0] ?? { kind: 'skipped', drill: '', reason: '' }).reasons).toContain(
      'machine-deaf of drill d9 is on m2',
    );
    const broken = loop({ problems: [['node m3 is NotReady']] }, { drills: [powerOff()] });
    expect((await broken.run()).outcomes.map((one) => one.kind)).toEqual(['refused']);
    expect(new Set(broken.fake.calls)).toEqual(new Set(['status']));
  });

  it('waits for a cluster that misses a check for a moment', async () => {
    const busy = loop({ problems: [['m1: the apiserver is not ready (no answer)'], []] }, { drills: [powerOff()] });
    expect((await busy.run()).outcomes.map((one) => one.kind)).toEqual(['judged']);
  });

  it('stops after Ctrl-C, after a fault that cannot be undone, and while another operator holds the lock', async () => {
    const stopped = loop({ abortAt: 'inject m1' });
    expect(await stopped.run()).toMatchObject({ outcomes: [], stopped: interrupted });
    expect(stopped.locks).toEqual(['taken', 'released']);
    expect(stopped.fake.inside.size).toBe(0);
    const left = new Failure('DRILL_HEAL', 'still active');
    expect(await loop({ failures: { 'recover m1': left } }).run()).toMatchObject({ outcomes: [], stopped: left });
    const locked = new Failure('LOCKED', 'another operator');
    expect(await loop({}, { lock: () => Promise.reject(locked) }).run()).toMatchObject({ outcomes: [], stopped: locked });
  });
});

describe('lockForDrill', () => {
  const { cluster, context } = fakeDrill();
  const names = masters(cluster).map(({ name }) => name);

  function locked(failing?: string) {
    const released: string[] = [];
    const lose = new Map<string, (failure: Failure) => void>();
    const taken = lockForDrill({ cluster, connect: context.connect, operator: 'me', signal: context.signal }, async ({ hosts }) => {
      const name = hosts[0]?.name ?? '';
      if (name === failing) throw new Failure('LOCKED', 'another operator holds the lock');
      return { lost: new Promise<Failure>((resolve) => lose.set(name, resolve)), release: async () => void released.push(name) };
    });
    return { taken, released, lose: (name: string) => lose.get(name)?.(new Failure('CONNECTION_LOST', name)) };
  }
  const settled = (lost: Promise<Failure>) =>
    Promise.race([lost.then(() => true), new Promise((resolve) => setTimeout(resolve, 20, false))]);

  it('tolerates lost locks as long as one node other than the victims holds one', async () => {
    const { taken, lose } = locked();
    const lost = (await taken).lost(['m1']);
    lose('m1');
    lose('m2');
    expect(await settled(lost)).toBe(false);
    lose('m3');
    expect(await settled(lost)).toBe(true);
    expect(await settled((await taken).lost(names))).toBe(false);
  });

  it('releases its locks if another operator holds one of them', async () => {
    const { taken, released } = locked('m2');
    await expect(taken).rejects.toMatchObject({ code: 'LOCKED' });
    expect(released).toEqual(['m1']);
  });
});
