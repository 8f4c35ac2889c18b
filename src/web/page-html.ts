/** The HTML around the page: script, style and data are inside, so that one answer or one file is everything. */

import { createHash } from 'node:crypto';
import { pageScript, pageStyle } from './page-bundle.ts';
import type { PageData } from './view.ts';

export interface PageHtml {
  readonly title: string;
  /** HTML. */
  readonly body: string;
  readonly data: PageData;
  readonly policy: string;
}

/** Allows only the page's own script and style; `more`: further directives. */
export function pagePolicy(more = ''): string {
  return `default-src 'none'; script-src '${digest(pageScript)}'; style-src '${digest(pageStyle)}'; ${more}base-uri 'none'; form-action 'none'`;
}

export function pageHtml({ title, body, data, policy }: PageHtml): string {
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="referrer" content="no-referrer">
<title>${escapeHtml(title)}</title>
<style>${pageStyle}</style>
</head>
<body>
${body}
<script type="application/json" id="data">${jsonForScript(data)}</script>
<script>${pageScript}</script>
</body>
</html>
`;
}

const buttons = [
  ['in', '+', 'zoom in (+)'],
  ['out', '−', 'zoom out (−)'],
  ['left', '←', 'earlier (left arrow)'],
  ['right', '→', 'later (right arrow)'],
  ['fault', 'fault', 'around the fault (f)'],
  ['all', 'all', 'whole recording (0)'],
  ['previous', '‹ event', 'previous event (p)'],
  ['next', 'event ›', 'next event (n)'],
] as const;

/** Buttons and legend of the timelines. `live`: changes are announced elsewhere, and the newest data can be followed. */
export function timeTools({ live = false } = {}): string {
  const all = live ? [...buttons, ['latest', 'live', 'follow the drill (l)'] as const] : buttons;
  return `<div class="tools" role="toolbar" aria-label="time line">
${all.map(([name, label, title]) => `<button type="button" data-do="${name}" title="${title}" aria-label="${title}">${label}</button>`).join('\n')}
<span class="legend"><i class="good"></i>served</span><span class="legend"><i class="mixed"></i>partly served</span><span class="legend"><i class="bad"></i>not served</span>
<div id="readout"${live ? '' : ' aria-live="polite"'}>Point at a timeline for details. Drag to move. Click it to use the wheel and the keys + − ← → 0 f n p.</div>
</div>`;
}

/** For text from recordings and clusters, which may contain anything. */
export function escapeHtml(text: string): string {
  return text.replaceAll(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
}

/** JSON for a script element: without `<` nothing in it can end the element. */
function jsonForScript(value: unknown): string {
  return JSON.stringify(value).replaceAll('<', '\\u003c').replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029');
}

function digest(content: string): string {
  return `sha256-${createHash('sha256').update(content).digest('base64')}`;
}
