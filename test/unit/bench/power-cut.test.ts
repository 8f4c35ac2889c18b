/** The first screen of the READMEs, which `npm run drills:docs` writes from the recording of a power cut. */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { insertTable } from '../../../bench/parts/insert-table.ts';
import { languages, loadPowerCut, powerCut, powerCutProof } from '../../../bench/parts/power-cut.ts';
import { powerCutPicture } from '../../../bench/parts/power-cut-picture.ts';
import { readRecording } from '../../../src/drill/recording/read-recording.ts';
import { judged } from '../../../src/drill/report/judged.ts';

const root = join(import.meta.dirname, '../../..');
const on = { cores: 2, processor: 'cpu' };
const recorded = await loadPowerCut();
const sample = async (name: string) => judged(await readRecording(join(root, 'src/drill/testdata', `${name}.ndjson`)));

it.each(languages)('$readme and its picture match the recording (npm run drills:docs)', async (words) => {
  const text = await readFile(join(root, words.readme), 'utf8');
  expect(text).toBe(insertTable(text, 'power-cut', powerCutProof(recorded, words)));
  expect(await readFile(join(root, words.path), 'utf8')).toBe(powerCutPicture(recorded, words));
});

it('powerCutPicture: names the longest pauses, and counts the writes', async () => {
  const [picture] = await Promise.all(languages.map(async (words) => powerCutPicture(powerCut(await sample('pass'), on), words)));
  expect(picture).toMatch(/longest pause 0.6 s.*longest pause 0.6 s.*None of 73 /s);
});

it('powerCut: refuses recordings that prove nothing', async () => {
  const [pass, lost] = await Promise.all(['pass', 'lost-write'].map(sample));
  if (pass === undefined || lost === undefined) throw new Error('no recording');
  const { recording } = pass;
  const other = { ...pass, recording: { ...recording, header: { ...recording.header, drill: 'kubelet-killed' } } };
  expect(() => powerCut(other, on)).toThrow('is a recording of kubelet-killed');
  expect(() => powerCut(lost, on)).toThrow('fail: 2 acknowledged writes from outside lost');
});
