/** The stored result of a drill, bench/results/drills/SCHEME--DRILL.json: the JSON report and the environment. */

import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { resultsDirectory } from './results.ts';
import { environmentSchema } from './surroundings.ts';

const verdictSchema = z.object({
  result: z.enum(['pass', 'fail', 'inconclusive']),
  reasons: z.array(z.object({ verdict: z.enum(['fail', 'inconclusive', 'note']), rule: z.string(), text: z.string() })),
  fault: z.object({ injectedMs: z.number().optional(), healedMs: z.number().optional(), firstHealedMs: z.number().optional() }),
  recover: z.object({ ms: z.number() }).optional(),
  gaps: z.array(z.object({ probe: z.string(), from: z.string(), gapMs: z.number(), endMs: z.number().optional() })),
  writes: z.array(z.object({ acknowledged: z.number(), lost: z.array(z.unknown()) })),
});

export const drillResultSchema = z.object({
  /** Without the load, which is unknown when a recording is added later. */
  on: environmentSchema.omit({ load: true }),
  recordings: z
    .array(
      z.object({
        name: z.string(),
        header: z.object({
          trivet: z.string(),
          scheme: z.string(),
          drill: z.string(),
          fault: z.string(),
          startedAt: z.string(),
          expects: z.enum(['service', 'no-writes']).optional(),
        }),
        seconds: z.number(),
        verdict: verdictSchema,
      }),
    )
    .length(1),
});

export interface DrillResult {
  readonly on: z.infer<typeof drillResultSchema>['on'];
  readonly recording: z.infer<typeof drillResultSchema>['recordings'][number];
}

export const drillResultsDirectory = join(resultsDirectory, 'drills');

/** vip-on-masters-none--machine-power-off */
export function drillResultName({ scheme, drill }: { readonly scheme: string; readonly drill: string }): string {
  return [scheme, drill].map((text) => text.toLowerCase().replaceAll(/[^a-z0-9]+/g, '-')).join('--');
}

/** Loads all stored results, sorted by name. */
export async function loadDrillResults(directory: string = drillResultsDirectory): Promise<readonly DrillResult[]> {
  const names = (await readdir(directory).catch(() => [])).filter((name) => name.endsWith('.json')).toSorted();
  const texts = await Promise.all(names.map((name) => readFile(join(directory, name), 'utf8')));
  return texts.map((text) => {
    const { on, recordings } = drillResultSchema.parse(JSON.parse(text));
    const [recording] = recordings;
    if (recording === undefined) throw new Error('no recording');
    return { on, recording };
  });
}

export type Outcome = 'survived' | 'over budget' | 'refuted' | 'inconclusive';

/** Longer than any budget. With a longer gap, the cluster did not survive. */
const longestMs = 10_000;

/** `over budget`: survived, but slower than claimed. A probe that did not run proves nothing. */
export function outcomeOf({ recording: { verdict } }: DrillResult): Outcome {
  if (verdict.result !== 'fail') return verdict.result === 'pass' ? 'survived' : 'inconclusive';
  const rules = verdict.reasons.filter(({ verdict: kind }) => kind === 'fail').map(({ rule }) => rule);
  if (rules.some((rule) => rule !== 'budget' && rule !== 'never-ran')) return 'refuted';
  const endless = verdict.gaps.some(
    ({ probe, gapMs, endMs }) => probe !== 'watch' && probe !== 'kubelet' && (endMs === undefined ? gapMs > 2000 : gapMs > longestMs),
  );
  if (endless) return 'refuted';
  return rules.includes('budget') ? 'over budget' : 'inconclusive';
}

/** Whether the drill may be repeated. A failure, such as a lost write, must stay on record. */
export function spoiledByOverload({ recording: { verdict } }: DrillResult): boolean {
  return verdict.result === 'inconclusive' && verdict.reasons.some(({ rule }) => rule === 'overload');
}

/** Returns the longest gap of new connections in all places; undefined if not probed. */
export function longestNewConnectionsMs({ recording: { verdict } }: DrillResult): number | undefined {
  const gaps = verdict.gaps.filter(({ probe }) => probe === 'new connections').map(({ gapMs }) => gapMs);
  return gaps.length === 0 ? undefined : Math.max(...gaps);
}
