import { join } from 'node:path';
import { expect, test } from 'vitest';
import { faultTimes } from '../../../src/drill/judge/lanes.ts';
import { restWords } from '../../../src/drill/judge/overload.ts';
import { readRecording } from '../../../src/drill/recording/read-recording.ts';
import { judgeRecording } from '../../../src/drill/verdict.ts';
import { packageRoot } from '../../../src/local/package-root.ts';
import { drillTroubles } from '../../lab/parts/drill-troubles.ts';

const sample = (name: string) => readRecording(join(packageRoot(), 'src/drill/testdata', `${name}.ndjson`));

test.each(['pass', 'over-budget'])('drillTroubles: none in %s', async (name) => {
  expect(drillTroubles(await sample(name))).toEqual([]);
});

test.each(['lost-write', 'stale-read', 'truncated'])('drillTroubles: some in %s', async (name) => {
  expect(drillTroubles(await sample(name))).not.toEqual([]);
});

test('drillTroubles: an overload excuses neither writes that wait for the victim, nor reads that never return', async () => {
  const recording = await readRecording(join(packageRoot(), 'bench/results/power-cut.ndjson.gz'));
  const { injectedMs = 0, healedMs = 0 } = faultTimes(recording);
  const failing = (probe: string, untilMs: number) => {
    const lines = recording.lines.map(({ line, event }) => {
      if (event.kind === 'load') return { line, event: { ...event, tasksPerCore: 50 } };
      const fails = event.kind === 'probe' && event.probe === probe && event.endedMs > injectedMs && event.startedMs < untilMs;
      return { line, event: fails ? { ...event, ok: false } : event };
    });
    return drillTroubles({ ...recording, lines }).join('\n');
  };
  expect(failing('writes', 0)).toBe('');
  expect(failing('writes', healedMs)).toContain('writes from outside: not served during the fault');
  expect(failing('linearizable reads', Number.POSITIVE_INFINITY)).toContain('linearizable reads from outside: not served again');
});

test('a short gap in which the drill stops its clients is not taken for one without an end', async () => {
  const recording = await readRecording(join(packageRoot(), 'bench/results/power-cut.ndjson.gz'));
  const restMs = (faultTimes(recording).firstHealedMs ?? 0) - 100;
  const lines = recording.lines.flatMap(({ line, event }): typeof recording.lines => {
    // The sample's own clients were stopped after the fault, which excuses nothing.
    if (event.kind !== 'probe') return [{ line, event }];
    const fails = event.probe === 'new connections' && event.endedMs > restMs - 4000;
    return event.endedMs > restMs ? [] : [{ line, event: fails ? { ...event, ok: false } : event }];
  });
  const rested = { ...recording, lines: [...lines, { line: 0, event: { kind: 'warning', atMs: restMs, message: restWords } as const }] };
  expect(drillTroubles({ ...recording, lines }).join()).toContain('not served again');
  expect(drillTroubles(rested).join()).not.toContain('not served');
  expect(JSON.stringify(judgeRecording(rested).reasons)).toContain('then the drill stopped its clients');
});
