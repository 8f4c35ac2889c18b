/** Renders docs/drill-results.md from the results of recorded drills. Pure. */

import { type DrillResult, longestNewConnectionsMs, outcomeOf } from './drill-result.ts';
import { markdownTable, seconds } from './figures.ts';
import { type Evidence, english, survivedTable } from './survived-table.ts';

const head = `# Drill results

Generated from bench/results/drills by \`npm run drills:docs\`. Each row is one recording of \`trivet drill run\` in a lab with three control-plane nodes and a worker, unless noted. \`node bench/drill-docs.ts --take FILE…\` judges and adds a recording. Medians are in [bench/README.md](../bench/README.md). [drills.md](drills.md) explains the verdicts.
`;

export function drillPage(evidence: Evidence): string {
  const { results, schemes } = evidence;
  const order = schemes.map(({ variant }) => variant);
  const sorted = results.toSorted(
    (a, b) =>
      order.indexOf(a.recording.header.scheme) - order.indexOf(b.recording.header.scheme) ||
      a.recording.header.drill.localeCompare(b.recording.header.drill),
  );
  const table = survivedTable(evidence, { ...english, legend: english.legend.replaceAll('(docs/', '(') });
  return `${head}
## What each scheme survives

${table}

## All drills

${sorted.length === 0 ? 'None yet.' : everyDrill(sorted)}

## Measured on

${[...new Set(sorted.map(({ on }) => surroundingsOf(on)))].map((text) => `- ${text}`).join('\n') || 'None yet.'}
`;
}

function everyDrill(results: readonly DrillResult[]): string {
  return markdownTable(
    ['scheme', 'drill', 'verdict', 'new connections', 'writes: acknowledged, lost', 'healthy after', 'why', 'commit'],
    results.map((result) => {
      const { header, verdict } = result.recording;
      const sum = (of: (one: (typeof verdict.writes)[number]) => number) => verdict.writes.reduce((total, one) => total + of(one), 0);
      const lost = sum((one) => one.lost.length);
      const recoverMs = verdict.recover?.ms;
      return [
        `\`${header.scheme}\``,
        header.drill,
        { survived: 'pass', 'over budget': '**over budget**', refuted: '**fail**', inconclusive: 'inconclusive' }[outcomeOf(result)],
        seconds((longestNewConnectionsMs(result) ?? Number.NaN) / 1000),
        verdict.writes.length === 0 ? '–' : `${sum((one) => one.acknowledged)}, ${lost === 0 ? '0' : `**${lost}**`}`,
        seconds((recoverMs ?? Number.NaN) / 1000, 1),
        escaped(verdict.reasons.filter(({ verdict: kind }) => kind !== 'note')[0]?.text ?? ''),
        result.on.commit,
      ];
    }),
  );
}

function surroundingsOf({ date, commit, cores, processor, memoryGiB, kernel, node }: DrillResult['on']): string {
  return `${date.slice(0, 10)}, commit ${commit}, ${cores} cores (${processor}), ${memoryGiB} GiB, Linux ${kernel}, Node ${node}`;
}

function escaped(text: string): string {
  return text.slice(0, 200).replaceAll(/[|<>`]/g, (character) => `\\${character}`);
}
