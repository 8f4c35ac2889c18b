/** Writes the results of drills in the requested forms. */

import { writeFile } from 'node:fs/promises';
import { jsonReport } from '../../drill/report/json-report.ts';
import type { Judged } from '../../drill/report/judged.ts';
import { markdownReport } from '../../drill/report/markdown-report.ts';
import { textReport } from '../../drill/report/text-report.ts';
import { Failure, messageOf } from '../../model/failure.ts';
import { reportHtml } from '../../web/report-html.ts';
import { type OutputFormat, printResult } from '../print-result.ts';
import { type DrillOutcome, summaryMarkdown, summaryRow, summaryText } from './drill-summary.ts';

export interface OutcomeForms {
  readonly html?: string;
  readonly md?: string;
  readonly output?: OutputFormat;
  /** Shows the whole report of a single drill. */
  readonly verbose?: boolean;
}

/** Prints the verdict of a single drill, or a table of several. */
export async function writeOutcomes(outcomes: readonly DrillOutcome[], forms: OutcomeForms): Promise<void> {
  const rows = outcomes.map(summaryRow);
  const judged = outcomes.flatMap((outcome): readonly Judged[] => (outcome.kind === 'judged' ? [outcome.result.judged] : []));
  await printResult(forms.output, {
    data: { drills: rows, ...jsonReport(judged) },
    text: () => {
      if (outcomes.length === 1 && judged.length === 1)
        return textReport(judged, process.stdout.columns ?? 100, forms.verbose === true ? 'all' : 'verdict');
      return rows.some(({ result }) => result !== 'skipped' && result !== 'refused') ? summaryText(rows) : '';
    },
  });
  if (outcomes.length === 1)
    for (const { recording = '' } of rows)
      if (recording !== '') process.stderr.write(`recording: ${recording}\ntime line and events: trivet drill report ${recording}\n`);
  if (forms.html !== undefined && judged.length > 0) {
    await writeReport(forms.html, reportHtml(judged));
    process.stderr.write(`web page: ${forms.html}\n`);
  }
  if (forms.md !== undefined) {
    await writeReport(
      forms.md,
      [...(rows.length > 1 ? [summaryMarkdown(rows)] : []), ...judged.map((one) => markdownReport([one]))].join('\n'),
    );
  }
}

/** Throws Failure USAGE if the file cannot be written. */
export async function writeReport(path: string, content: string): Promise<void> {
  try {
    await writeFile(path, content);
  } catch (error) {
    throw new Failure('USAGE', `${path} cannot be written: ${messageOf(error)}`, { cause: error });
  }
}
