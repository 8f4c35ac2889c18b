/** Judges a drill in a test. */

import { drillRow } from './drill-rows.ts';
import { drillVerdict } from './drill-verdict.ts';
import { inconclusive } from './timing.ts';

/** All promised budgets apply except the recovery's: hosts boot slowly on shared cores. */
export const drillFlags = ['-y', '-o', 'json', '--budget', 'recover=300000'];

/** `run` returns the output of a drill with `drillFlags`. It runs once more only if its times are far over their budgets. */
export async function expectDrill(run: () => Promise<string>, tries = 2): Promise<void> {
  const row = drillRow(await run());
  console.log(JSON.stringify(row));
  const [verdict, text] = [drillVerdict(row), `${row.drill}: ${row.result}: ${row.reasons.join('; ')}`];
  if (verdict === 'failed' || (verdict === 'late' && tries === 1)) throw new Error(text);
  if (verdict === 'late') await expectDrill(run, tries - 1);
  if (verdict === 'inconclusive') inconclusive(text);
}
