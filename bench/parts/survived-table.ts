/** Renders the table of what each scheme survives, from the results of drills. Pure. */

import type { SchemeDescription } from '../../src/cli/describe-schemes.ts';
import type { SurvivableFault } from '../../src/model/scheme.ts';
import { type DrillResult, longestNewConnectionsMs, outcomeOf } from './drill-result.ts';
import { markdownTable } from './figures.ts';
import type { MatrixResult } from './matrix-result.ts';

export interface Evidence {
  readonly schemes: readonly SchemeDescription[];
  readonly drills: readonly { readonly name: string; readonly refutes?: SurvivableFault }[];
  readonly results: readonly DrillResult[];
  readonly matrix: readonly MatrixResult[];
}

export interface Words {
  readonly scheme: string;
  readonly faults: Readonly<Record<SurvivableFault, string>>;
  readonly notMeasured: string;
  readonly no: string;
  readonly yours: string;
  readonly refuted: string;
  readonly overBudget: string;
  readonly inconclusive: string;
  /** Below the table. */
  readonly legend: string;
}

/** One row for each scheme. A cell has the longest gap of new connections in the drill that tests the claim. */
export function survivedTable(evidence: Evidence, words: Words): string {
  const faults = evidence.schemes[0]?.outcomes.map(({ fault }) => fault) ?? [];
  const rows = evidence.schemes.map(({ variant, outcomes }) => [
    `\`${variant}\``,
    ...outcomes.map(({ fault, outcome }) => {
      if (outcome === 'not-there') return '–';
      if (outcome === 'not-survived') return words.no;
      return measured(variant, fault, evidence, words) ?? (outcome === 'unknown' ? words.yours : words.notMeasured);
    }),
  ]);
  return `${markdownTable([words.scheme, ...faults.map((fault) => words.faults[fault])], rows)}\n\n${words.legend}`;
}

function measured(variant: string, fault: SurvivableFault, { drills, results, matrix }: Evidence, words: Words): string | undefined {
  const tries = drills.filter(({ refutes }) => refutes === fault).map(({ name }) => name);
  const own = results.filter(({ recording: { header } }) => header.scheme === variant && tries.includes(header.drill));
  const worst = own.toSorted((a, b) => severity(b) - severity(a))[0];
  if (worst !== undefined) {
    const gapMs = longestNewConnectionsMs(worst);
    const time = gapMs === undefined ? 'ok' : `${(gapMs / 1000).toFixed(2)} s`;
    const outcome = outcomeOf(worst);
    const word = { refuted: words.refuted, 'over budget': words.overBudget, inconclusive: words.inconclusive };
    return outcome === 'survived' ? time : `**${word[outcome]}: ${time}**`;
  }
  const gapMs = ofMatrix(variant, fault, matrix);
  return gapMs === undefined ? undefined : `${(gapMs / 1000).toFixed(2)} s ᵐ`;
}

const severities = { inconclusive: 0, survived: 1, 'over budget': 2, refuted: 3 };

function severity(result: DrillResult): number {
  return severities[outcomeOf(result)];
}

/** Returns the gap of a power-off in the matrix, in the simplest case of the scheme; undefined if writes were lost. */
function ofMatrix(variant: string, fault: SurvivableFault, matrix: readonly MatrixResult[]): number | undefined {
  if (fault !== 'machine-power-off' && fault !== 'balancer-power-off') return undefined;
  const pair = variant.startsWith('external-pair/');
  // The matrix powers off only the load balancers of external-pair.
  if (fault === 'balancer-power-off' && !pair) return undefined;
  const own = matrix.filter((result) => variantOf(result) === variant && result.failed === undefined);
  const [plainest] = own.toSorted((a, b) => a.case.length - b.case.length);
  const wanted = pair && fault === 'machine-power-off' ? ['master'] : ['holder', 'master'];
  const losses = (plainest?.losses ?? []).filter(({ loss }) =>
    fault === 'balancer-power-off' ? loss === 'holder' : wanted.includes(loss),
  );
  if (losses.some(({ lost }) => lost.length > 0)) return undefined;
  const gaps = losses.flatMap(({ outside, worker }) => [outside, worker].map(({ gaps: of }) => of['new connections']?.gapMs ?? 0));
  return gaps.length === 0 ? undefined : Math.max(...gaps);
}

function variantOf(result: MatrixResult): string {
  return result.case.split(',')[0] ?? '';
}

/** Returns the claims that a recording refutes: `vip-on-masters/none does not survive machine-power-off: reason`. */
export function refutedClaims({ schemes, drills, results }: Evidence): readonly string[] {
  return results.flatMap((result) => {
    const { header, verdict } = result.recording;
    const claim = drills.find(({ name }) => name === header.drill)?.refutes;
    const claimed = schemes
      .find(({ variant }) => variant === header.scheme)
      ?.outcomes.some(({ fault, outcome }) => fault === claim && outcome === 'survived');
    if (claimed !== true || outcomeOf(result) !== 'refuted') return [];
    return [`${header.scheme} does not survive ${claim}: ${verdict.reasons[0]?.text ?? ''}`];
  });
}

export const english: Words = {
  scheme: 'scheme',
  faults: {
    'machine-power-off': 'control-plane node off',
    'machine-isolated': 'control-plane node isolated',
    'apiserver-killed': 'API server killed',
    'apiserver-frozen': 'API server frozen',
    'kubelet-killed': 'kubelet killed',
    'balancer-killed': 'load balancer killed',
    'balancer-power-off': 'load balancer host off',
  },
  notMeasured: 'not measured',
  no: 'no',
  yours: 'depends',
  refuted: 'refuted',
  overBudget: 'over budget',
  inconclusive: 'inconclusive',
  legend:
    'The longest time in which a client could not open a new connection, measured by `trivet drill`, which also checks that no acknowledged write is lost ([all results](docs/drill-results.md)). "over budget": the cluster survived, but some kind of request, such as writes, paused longer than the scheme allows. "inconclusive": a budget was exceeded while the computer was overloaded or the clients themselves were delayed. "no": the scheme does not claim to survive this. "depends": on your load balancer. "–": not applicable. ᵐ: from [the matrix](docs/scheme-results.md).',
};
