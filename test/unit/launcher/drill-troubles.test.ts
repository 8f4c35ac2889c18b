import { join } from 'node:path';
import { expect, test } from 'vitest';
import { faultTimes } from '../../../src/drill/judge/lanes.ts';
import { readRecording } from '../../../src/drill/recording/read-recording.ts';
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
