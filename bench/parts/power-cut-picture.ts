/** Draws the time line of a drill's page as an SVG file, by the page's own code and style, so that it needs no browser. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { columnsOf } from '../../src/drill/report/columns.ts';
import { recordingChart } from '../../src/drill/report/recording-chart.ts';
import { headline } from '../../src/drill/report/summary.ts';
import { decodeTrack } from '../../src/drill/report/track.ts';
import { packageRoot } from '../../src/local/package-root.ts';
import {
  axisHeight,
  drawAxis,
  drawGap,
  drawMarks,
  drawState,
  drawTracks,
  laneHeight,
  type Shape,
  shape,
  stateHeight,
} from '../../src/web/page/draw.ts';
import { escapeHtml } from '../../src/web/page-html.ts';
import { type PowerCut, whileOff } from './power-cut.ts';

/** In pixels: the width of a README on GitHub, so that its text has the size of the page's. */
const width = 840;
const margin = 16;
const labels = 200;
const headHeight = 66;

const shownProbes = ['new connections', 'linearizable reads', 'writes', 'reused connection', 'watch'];
const shownStates = ['VIP', 'etcd leader'];

export const powerCutPicturePath = join(packageRoot(), 'docs', 'images', 'power-cut.svg');

/** From shortly before the power cut until all clients are served again. */
export function powerCutPicture(cut: PowerCut): string {
  const { drill, cutMs } = cut;
  const clients = drill.lanes
    .filter(({ probe, from }) => shownProbes.includes(probe) && (from === 'outside' || probe === 'new connections'))
    .map((lane) => whileOff(lane, cut));
  const gaps = clients.map(({ gap }) => gap);
  const chart = recordingChart({ ...drill, lanes: clients.map(({ lane }) => lane), verdict: { ...drill.verdict, gaps } });
  const servedMs = Math.max(cutMs + 1000, ...gaps.map(({ endMs }) => endMs ?? 0));

  const rows = [...rowsOf(chart, shownStates, { fromMs: cutMs - 500, toMs: servedMs + 700 }), ...applicationRows(cut)];
  let top = headHeight;
  const drawn = rows.flatMap(({ title, height, shapes, strip }) => {
    const place = { x: margin + labels, y: top, width: strip.width, height };
    const middle = top + height / 2 + 4;
    top += height + 3;
    if (title === '') return [shape('svg', place, shapes)];
    return [
      shape('text', { class: 'label', x: margin + labels - 10, y: middle, 'text-anchor': 'end' }, title),
      shape('rect', { class: 'track', ...place, rx: 2 }),
      shape('svg', place, [...shapes, ...drawMarks(chart.marks, height, strip)]),
    ];
  });
  const height = top + margin - 3;
  const title = headline(drill);
  const picture = shape('svg', { xmlns: 'http://www.w3.org/2000/svg', viewBox: `0 0 ${width} ${height}`, width, height, role: 'img' }, [
    shape('title', {}, title),
    shape('style', {}, style()),
    shape('rect', { class: 'ground', x: 0.5, y: 0.5, width: width - 1, height: height - 1, rx: 8 }),
    ...head(drill.verdict.result, title, subject(cut)),
    ...drawn,
  ]);
  return `${markup(picture).trim()}\n`;
}

interface Row {
  readonly title: string;
  readonly height: number;
  readonly shapes: readonly Shape[];
  readonly strip: Parameters<typeof drawAxis>[2];
}

function rowsOf(chart: ReturnType<typeof recordingChart>, states: readonly string[], span: Row['strip']['span']): readonly Row[] {
  const strip = { width: width - labels - 2 * margin, span };
  const rows = [
    { title: '', height: axisHeight, shapes: drawAxis(chart.marks, chart.zeroMs, strip) },
    ...chart.lanes.map(({ title, tracks, gap, bad = false }) => ({
      title,
      height: laneHeight,
      shapes: [...drawTracks(tracks.map(decodeTrack), strip, columnsOf), ...(gap === undefined ? [] : drawGap(gap, bad, strip))],
    })),
    ...chart.states
      .filter(({ title }) => states.includes(title))
      .map((state) => ({ title: state.title, height: stateHeight, shapes: drawState(state, chart.endMs, strip) })),
  ];
  return rows.map((row) => ({ ...row, strip }));
}

/** With an axis of their own: the API is back within a second, and the application takes many. */
function applicationRows({ drill, cutMs }: PowerCut): readonly Row[] {
  const backMs = drill.verdict.application?.replicas?.backMs;
  if (backMs === undefined) return [];
  const chart = recordingChart({
    ...drill,
    lanes: drill.lanes.filter(({ probe }) => probe === 'application'),
    verdict: { ...drill.verdict, gaps: [] },
  });
  return rowsOf(chart, ['replicas'], { fromMs: cutMs - 3000, toMs: cutMs + backMs + 7000 });
}

function subject({ drill: { recording } }: PowerCut): string {
  const { scheme, startedAt, trivet } = recording.header;
  return `${scheme}, ${startedAt.slice(0, 16).replace('T', ' ')} UTC, trivet ${trivet}`;
}

function head(result: string, title: string, about: string): readonly Shape[] {
  const legend = [
    { kind: 'good', text: 'served', x: 554, height: 12 },
    { kind: 'mixed', text: 'partly served', x: 626, height: 8 },
    { kind: 'bad', text: 'not served', x: 738, height: 4 },
  ];
  return [
    shape('rect', { class: 'verdict', x: margin, y: 13, width: 46, height: 22, rx: 4 }),
    shape('text', { class: 'verdict', x: margin + 23, y: 29, 'text-anchor': 'middle' }, result),
    shape('text', { class: 'title', x: margin + 56, y: 29 }, title),
    shape('text', { class: 'quiet', x: margin, y: 53 }, about),
    ...legend.flatMap(({ kind, text, x, height }) => [
      shape('path', { class: kind, d: `M${x} ${54 - height}h14v${height}h-14z` }),
      shape('text', { class: 'quiet', x: x + 18, y: 53 }, text),
    ]),
  ];
}

/** The colours and the rules for shapes of the page's style sheet, which has one rule a line. */
function style(): string {
  const sheet = readFileSync(join(packageRoot(), 'src', 'web', 'page', 'page.css'), 'utf8');
  const colours = sheet.slice(sheet.indexOf(':root'), sheet.indexOf('@media print'));
  const shapes = sheet.match(/^(svg text|(path|text|line|rect)\.).*$/gm) ?? [];
  return `
${colours.trim()}
${shapes.join('\n')}
rect.ground { fill: var(--ground); stroke: var(--line); }
rect.track { fill: var(--track); }
rect.verdict { fill: none; stroke: var(--good-text); stroke-width: 2; }
svg text.verdict { font: 700 14px system-ui, sans-serif; fill: var(--good-text); }
svg text.title { font: 700 15px system-ui, sans-serif; }
svg text.label { font-size: 12px; }
svg text.quiet { font-size: 12px; fill: var(--quiet); }
`;
}

function markup({ name, attributes, content }: Shape): string {
  const written = Object.entries(attributes).map(([key, value]) => ` ${key}="${escapeHtml(String(value))}"`);
  // A style sheet has no characters to escape, and is easier to read as it is.
  const inside = typeof content === 'string' ? (name === 'style' ? content : escapeHtml(content)) : content.map(markup).join('');
  return `${name === 'rect' || name === 'text' || name === 'svg' ? '\n' : ''}<${name}${written.join('')}${inside === '' ? '/>' : `>${inside}</${name}>`}`;
}
