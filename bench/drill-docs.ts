/**
 * Generates docs/drill-results.md from bench/results/drills, and the READMEs' first screen
 * with its picture from bench/results/power-cut.ndjson.gz: `npm run drills:docs`.
 * `--take FILE…` first judges recordings (from ~/.local/state/trivet/recordings) and adds them to the results, with the environment in which
 * they were measured. `--proof FILE` does the same with a recording of machine-power-off, and shows it on the first screen.
 * `--ran-on COMMIT`: the commit that was measured, if it is not the current one.
 */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { gzipSync } from 'node:zlib';
import { readRecording } from '../src/drill/recording/read-recording.ts';
import { jsonReport } from '../src/drill/report/json-report.ts';
import { judged } from '../src/drill/report/judged.ts';
import { packageRoot } from '../src/local/package-root.ts';
import { drillEvidence } from './parts/drill-evidence.ts';
import { drillPage } from './parts/drill-page.ts';
import { drillResultName, drillResultsDirectory, outcomeOf } from './parts/drill-result.ts';
import { insertTable } from './parts/insert-table.ts';
import { languages, loadPowerCut, powerCut, powerCutProof, powerCutRecording, powerCutResult } from './parts/power-cut.ts';
import { powerCutPicture } from './parts/power-cut-picture.ts';
import { saveResult } from './parts/results.ts';
import { surroundings } from './parts/surroundings.ts';
import { refutedClaims } from './parts/survived-table.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    take: { type: 'boolean', default: false },
    proof: { type: 'string' },
    'ran-on': { type: 'string' },
    results: { type: 'string', default: drillResultsDirectory },
  },
});
if (!values.take && positionals.length > 0) throw new Error('use --take FILE… to add recordings');
const taken = values.proof === undefined ? positionals : [...positionals, values.proof];
if (values['ran-on'] !== undefined && taken.length === 0) throw new Error('--ran-on COMMIT requires --take FILE… or --proof FILE');

for (const file of taken) {
  const recording = await readRecording(file);
  // Published results are judged by the budgets of their scheme.
  const one = judged({ ...recording, header: { ...recording.header, budgets: {} } });
  const { header } = one.recording;
  // The computer is assumed to be the same; its load at that time is unknown.
  const { load: _, ...here } = await surroundings();
  const on = { ...here, date: header.startedAt, commit: values['ran-on'] ?? here.commit };
  if (file === values.proof) {
    powerCut(one, on);
    const bytes = await readFile(file);
    await writeFile(powerCutRecording, file.endsWith('.gz') ? bytes : gzipSync(bytes));
    await saveResult(powerCutResult, { on });
  }
  console.log(`${await saveResult(drillResultName(header), { on, ...jsonReport([one]) }, values.results)}: ${one.verdict.result}`);
}

const evidence = await drillEvidence(values.results);
await writeFile(join(packageRoot(), 'docs', 'drill-results.md'), drillPage(evidence));
const cut = await loadPowerCut();
for (const words of languages) {
  const path = join(packageRoot(), words.readme);
  await writeFile(path, insertTable(await readFile(path, 'utf8'), 'power-cut', powerCutProof(cut, words)));
  await writeFile(join(packageRoot(), words.path), powerCutPicture(cut, words));
}
const outcomes = Map.groupBy(evidence.results, outcomeOf);
console.log(
  `${evidence.results.length} drills: ${[...outcomes].map(([outcome, { length }]) => `${length} ${outcome}`).join(', ') || 'none yet'}`,
);
const refuted = refutedClaims(evidence);
for (const claim of refuted) console.error(claim);
if (refuted.length > 0) process.exitCode = 1;
