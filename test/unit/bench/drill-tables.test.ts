import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { drillEvidence } from '../../../bench/parts/drill-evidence.ts';
import { drillPage } from '../../../bench/parts/drill-page.ts';
import { type DrillResult, drillResultName, drillResultSchema, outcomeOf, spoiledByOverload } from '../../../bench/parts/drill-result.ts';
import { type Evidence, english, refutedClaims, survivedTable } from '../../../bench/parts/survived-table.ts';
import { readRecording } from '../../../src/drill/recording/read-recording.ts';
import { jsonReport } from '../../../src/drill/report/json-report.ts';
import { judged } from '../../../src/drill/report/judged.ts';

const root = join(import.meta.dirname, '../../..');
const on = { date: '2026-01-02T03:04:05Z', cores: 2, processor: 'cpu', memoryGiB: 24, kernel: '6.18', node: 'v24', commit: 'abc' };

/** Like `--take`. */
async function taken(name: string): Promise<DrillResult> {
  const report = jsonReport([judged(await readRecording(join(root, 'src/drill/testdata', `${name}.ndjson`)))]);
  const { recordings } = drillResultSchema.parse(JSON.parse(JSON.stringify({ on, ...report })));
  const [recording] = recordings;
  if (recording === undefined) throw new Error('no recording');
  return { on, recording };
}

const [pass, over, lost, cut] = await Promise.all(['pass', 'over-budget', 'lost-write', 'truncated'].map(taken));
const recorded = await drillEvidence();

function cellOf(results: readonly (DrillResult | undefined)[], matrix: Evidence['matrix'] = []): string | undefined {
  const evidence = { ...recorded, matrix, results: results.filter((result) => result !== undefined) };
  const row = survivedTable(evidence, english)
    .split('\n')
    .find((line) => line.startsWith('| `vip-on-masters/none` |'));
  return row?.split(' | ')[1];
}

describe('survivedTable', () => {
  it('shows the worst result of each claim’s drills', () => {
    expect(cellOf([])).toBe('not measured');
    expect(cellOf([pass])).toBe('0.60 s');
    expect(cellOf([cut])).toMatch(/^\*\*inconclusive: /);
    expect(cellOf([pass, over])).toBe('**over budget: 1.00 s**');
    expect(cellOf([over, lost, pass])).toBe('**refuted: 0.60 s**');
  });

  it('falls back to the matrix for power-offs without a drill, and marks them', () => {
    expect(cellOf([], recorded.matrix)).toMatch(/^\d\.\d\d s ᵐ$/);
    expect(cellOf([pass], recorded.matrix)).toBe('0.60 s');
  });

  it('does not use control-plane power-offs for load balancers, as the matrix tests none of «external»', () => {
    const table = survivedTable({ ...recorded, results: [] }, english).split('\n');
    const cells = (scheme: string) => table.find((line) => line.startsWith(`| \`${scheme}\` |`))?.split(' | ') ?? [];
    expect(cells('external')[1]).toMatch(/ᵐ$/);
    expect(cells('external').at(-1)).toBe('depends |');
    expect(cells('external-pair/haproxy').at(-1)).toMatch(/ᵐ \|$/);
  });
});

describe('refutedClaims', () => {
  const of = (results: readonly (DrillResult | undefined)[]) =>
    refutedClaims({ ...recorded, results: results.filter((result) => result !== undefined) });

  it('returns claims that a recording refutes, but not slow ones', () => {
    expect(of([pass, over, cut])).toEqual([]);
    expect(of([lost])).toEqual([
      'vip-on-masters/none does not survive machine-power-off: 2 acknowledged writes from outside lost: #40, #41',
    ]);
  });

  it('ignores faults that the scheme does not claim to survive', () => {
    if (lost === undefined) throw new Error('no result');
    const { recording } = lost;
    const another = { ...lost, recording: { ...recording, header: { ...recording.header, drill: 'packet-loss' } } };
    expect(of([another])).toEqual([]);
  });
});

it('outcomeOf: clients that are never served again refute a claim, whatever the budgets', () => {
  if (over === undefined) throw new Error('no result');
  const { verdict } = over.recording;
  const endless = verdict.gaps.map(({ endMs: _, ...gap }) => ({ ...gap, gapMs: 5000 }));
  expect(outcomeOf(over)).toBe('over budget');
  expect(outcomeOf({ ...over, recording: { ...over.recording, verdict: { ...verdict, gaps: endless } } })).toBe('refuted');
});

it('spoiledByOverload: is false for a lost write, and for a drill that is inconclusive without overload', () => {
  if (cut === undefined || lost === undefined) throw new Error('no result');
  const overloaded = (result: DrillResult) => {
    const copy = structuredClone(result);
    copy.recording.verdict.reasons.push({ verdict: 'inconclusive', rule: 'overload', text: 'm2 was overloaded' });
    return copy;
  };
  expect([overloaded(cut), overloaded(lost), cut].map(spoiledByOverload)).toEqual([true, false, false]);
});

it('drillResultName: is unique for each scheme and drill', () => {
  expect(drillResultName({ scheme: 'vip-on-masters/none', drill: 'machine-power-off' })).toBe('vip-on-masters-none--machine-power-off');
});

it('drillPage: has a row for each drill', () => {
  const page = drillPage({ ...recorded, results: [pass, lost].filter((result) => result !== undefined) });
  expect(page).toContain('| `vip-on-masters/none` | machine-power-off | pass | 0.60 s | 73, 0 | 2.4 s |  |');
  expect(page).toContain('| **fail** | 0.60 s | 73, **2** | 2.4 s | 2 acknowledged writes from outside lost: #40, #41 |');
});

describe('the recorded results', () => {
  it('refute no claim of a scheme', () => {
    expect(refutedClaims(recorded)).toEqual([]);
  });

  it('match docs/drill-results.md (npm run drills:docs)', async () => {
    expect(await readFile(join(root, 'docs/drill-results.md'), 'utf8')).toBe(drillPage(recorded));
  });
});
