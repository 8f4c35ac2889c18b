/** Draws the READMEs' picture of a power cut. Its colours are fixed, as some viewers know no CSS. */

import { noticedFromMs } from '../../src/drill/report/summary.ts';
import { escapeHtml } from '../../src/web/page-html.ts';
import { type PowerCut, type PowerCutWords, whileOff } from './power-cut.ts';

const colours = { text: '#1b1f24', quiet: '#59636e', good: '#7fcdb8', mixed: '#e0a100', bad: '#c8321f' };
const [left, right] = [200, 630];

interface Row {
  readonly label: string;
  readonly result: string;
  readonly colour: string;
  /** In milliseconds since the recording's start. */
  readonly troubles: readonly (readonly [number, number])[];
}

/** From shortly before the power cut until the host has power again. */
export function powerCutPicture(cut: PowerCut, words: PowerCutWords): string {
  const {
    drill: { verdict },
    cutMs,
    restoredMs,
  } = cut;
  const fromMs = cutMs - (restoredMs - cutMs) / 12;
  const x = (ms: number) =>
    Math.round(left + ((right - left) * (Math.min(restoredMs, Math.max(fromMs, ms)) - fromMs)) / (restoredMs - fromMs));
  const text = (at: number, y: number, content: string, more = '') => `<text x="${at}" y="${y}" ${more}>${escapeHtml(content)}</text>`;
  const bar = (y: number, [start, end]: readonly [number, number], fill: string) =>
    `<rect x="${x(start)}" y="${y}" width="${Math.max(2, x(end) - x(start))}" height="22" fill="${fill}"/>`;
  const rows = rowsOf(cut, words).flatMap(({ label, result, colour, troubles }, index) => {
    const y = 84 + 34 * index;
    const bars = [bar(y, [fromMs, restoredMs], colours.good), ...troubles.map((span) => bar(y, span, colour))];
    return [text(left - 12, y + 16, label, 'text-anchor="end"'), ...bars, text(right + 12, y + 16, result, 'font-weight="bold"')];
  });
  const quiet = `fill="${colours.quiet}" font-size="13"`;
  const ticks = [0, 15, 30, 45, 60].filter((at) => cutMs + at * 1000 <= restoredMs);
  return `${[
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 840 240" width="840" height="240" role="img" font-family="sans-serif" font-size="14" fill="${colours.text}">`,
    `<title>${words.title}</title><rect x="0.5" y="0.5" width="839" height="239" rx="8" fill="#f7f8fa" stroke="#d5d9de"/>`,
    text(20, 34, words.title, 'font-size="18" font-weight="bold"'),
    text(x(cutMs) - 6, 74, `▼ ${words.cut}`),
    ...rows,
    ...ticks.map((at) => text(x(cutMs + at * 1000), 192, `${at} s`, `${quiet} text-anchor="middle"`)),
    text(20, 224, words.kept(verdict.writes.reduce((sum, { acknowledged }) => sum + acknowledged, 0))),
    '</svg>',
  ].join('\n')}\n`;
}

function rowsOf(cut: PowerCut, words: PowerCutWords): readonly Row[] {
  const { drill, cutMs, restoredMs } = cut;
  const api = (probe: string, label: string): Row => {
    const gaps = drill.lanes.filter((lane) => lane.probe === probe).map((lane) => whileOff(lane, cut));
    const noticed = gaps.filter(({ gapMs }) => gapMs > noticedFromMs(drill.recording, probe));
    const result = words.pause((Math.max(0, ...gaps.map(({ gapMs }) => gapMs)) / 1000).toFixed(1));
    return { label, result, colour: colours.bad, troubles: noticed.map(({ gapMs, endMs = restoredMs }) => [endMs - gapMs, endMs]) };
  };
  const rows = [api('new connections', words.connections), api('writes', words.writes)];
  const failedMs = drill.verdict.application?.failedUntilMs;
  if (failedMs === undefined) return rows;
  return [
    ...rows,
    {
      label: words.application,
      result: words.errors((failedMs / 1000).toFixed(0)),
      colour: colours.mixed,
      troubles: [[cutMs, cutMs + failedMs]],
    },
  ];
}
