/** The report as text for a terminal: the verdict, the timeline, the figures. */

import { alignColumns } from '../../model/text.ts';
import { eventLines, groupedLines } from './event-lines.ts';
import type { Judged } from './judged.ts';
import { strips } from './strips.ts';
import { budgetTable, clientTable, comparison, facts, headline, linesText, sinceFault, subject, type Table } from './summary.ts';

/**
 * `verdict`: with its figures and budgets. `clients`: also each client. `usual`: also the timeline and events; frequent changes are one line.
 * `all`: every event.
 */
export type Detail = 'verdict' | 'clients' | 'usual' | 'all';

/** Ends with a newline. `columns`: width of the terminal. */
export function textReport(judged: readonly Judged[], columns: number, detail: Detail = 'usual'): string {
  const parts = judged.map((one) => reportOf(one, columns, detail));
  return [...parts, ...(judged.length > 1 ? [`${table(comparison(judged)).join('\n')}\n`] : [])].join('\n\n');
}

function reportOf(one: Judged, columns: number, detail: Detail): string {
  const { verdict, recording } = one;
  const marks = { fail: '✖', inconclusive: '?', note: ' ' };
  const reasons = verdict.reasons.map(({ verdict: kind, text, lines }) => {
    const where = linesText(lines);
    return `${marks[kind]} ${text}${where === '' ? '' : ` [${where}]`}`;
  });
  const pairs = (rows: readonly (readonly [string, string])[]) => table(rows.map((row) => row.map((text) => ({ text }))));
  const head = [`${verdict.result.toUpperCase()}: ${headline(one)}`, subject(one), ...reasons, ''];
  const figures = [...pairs(facts(one).map(({ name, value }) => [name, value])), '', ...table(budgetTable(one)), ''];
  if (detail === 'verdict') return [...head, ...figures].join('\n');
  if (detail === 'clients') return [...head, ...figures, ...table(clientTable(one)), ''].join('\n');
  const at = (ms: number) => sinceFault(ms, verdict.fault.injectedMs);
  const changes = eventLines(recording).filter(({ initial }) => !initial);
  const shown = detail === 'all' ? changes : groupedLines(changes, at);
  return [
    ...head,
    ...strips(one, columns),
    '',
    ...figures,
    ...table(clientTable(one)),
    '',
    ...pairs(shown.map(({ atMs, text }) => [at(atMs), text])),
    '',
  ].join('\n');
}

function table(rows: Table): readonly string[] {
  return alignColumns(rows.map((row) => row.map(({ text }) => text)));
}
