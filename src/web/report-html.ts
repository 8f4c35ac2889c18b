/** The report of finished recordings: one file that needs no network. Everything but the timelines is readable without scripts. */

import { eventLines } from '../drill/report/event-lines.ts';
import type { Judged } from '../drill/report/judged.ts';
import { recordingChart } from '../drill/report/recording-chart.ts';
import {
  budgetTable,
  type Cell,
  clientTable,
  comparison,
  facts,
  headline,
  linesText,
  sinceFault,
  subject,
  type Table,
} from '../drill/report/summary.ts';
import { pageHtml, pagePolicy, escapeHtml as text, timeTools } from './page-html.ts';

/** Several recordings are compared, aligned at their faults. */
export function reportHtml(judged: readonly Judged[]): string {
  const [only] = judged;
  const single = judged.length === 1 && only !== undefined;
  const title = single ? headline(only) : `${judged.length} drills: ${results(judged)}`;
  const head = single ? outcome(only, 'h1') : `<h1>${text(title)}</h1>\n${table(comparison(judged))}`;
  const sections = judged.map(
    (one, index) =>
      `<section id="r${index + 1}" aria-label="${text(one.recording.name)}">\n${single ? '' : outcome(one, 'h2')}\n${details(one)}\n</section>`,
  );
  return pageHtml({
    title,
    body: `<header class="report">\n${head}\n</header>\n${timeTools()}\n<main>\n${sections.join('\n')}\n</main>`,
    data: { kind: 'charts', charts: judged.map(recordingChart) },
    policy: pagePolicy(),
  });
}

function results(judged: readonly Judged[]): string {
  const count = (result: string) => judged.filter(({ verdict }) => verdict.result === result).length;
  return ['pass', 'fail', 'inconclusive'].flatMap((result) => (count(result) > 0 ? [`${count(result)} ${result}`] : [])).join(', ');
}

function outcome(one: Judged, heading: 'h1' | 'h2'): string {
  const { reasons, result, fault } = one.verdict;
  const items = reasons.map(({ verdict, text: words, lines, atMs }) => {
    const where = [
      ...(atMs === undefined ? [] : [`at ${sinceFault(atMs, fault.injectedMs)}`]),
      ...(lines.length === 0 ? [] : [linesText(lines)]),
    ];
    return `<li class="${verdict}">${verdict === 'note' ? '' : `<strong>${verdict}:</strong> `}${text(words)} <small>${text(where.join(', '))}</small></li>`;
  });
  return `<${heading}><span class="verdict ${result}">${result}</span> ${text(headline(one))}</${heading}>
<p class="quiet">${text(subject(one))}</p>
${items.length === 0 ? '' : `<ul class="reasons">${items.join('')}</ul>`}
<dl class="facts">${facts(one)
    .map(({ name, value }) => `<div><dt>${text(name)}</dt><dd>${text(value)}</dd></div>`)
    .join('')}</dl>`;
}

function details(one: Judged): string {
  return `<div class="chart" tabindex="0" role="group" aria-label="time line of ${text(one.recording.name)}: arrows move, plus and minus zoom, n and p go to events"></div>
<noscript><p>The timeline needs JavaScript; everything else is below.</p></noscript>
${table(budgetTable(one))}
${table(clientTable(one))}
${events(one)}`;
}

function events({ recording, verdict }: Judged): string {
  const zeroMs = verdict.fault.injectedMs ?? 0;
  const lines = eventLines(recording);
  const changes = lines.filter(({ initial }) => !initial);
  const initial = lines.filter((line) => line.initial).map((line) => line.text);
  const items = changes.map(
    ({ atMs, text: words, line, tone }) =>
      `<li class="${tone}"><button type="button" data-ms="${Math.round(atMs - zeroMs)}">${sinceFault(atMs, zeroMs)}</button><span>${text(words)} <small>line ${line}</small></span></li>`,
  );
  return `<details${items.length <= 40 ? ' open' : ''}><summary>${items.length} events</summary>
<ol class="events">${items.join('\n')}</ol>
${initial.length === 0 ? '' : `<p><small>At the start: ${text(initial.join('; '))}</small></p>`}
</details>`;
}

function table([head = [], ...rows]: Table): string {
  const headers = head.map((one) => `<th scope="col">${content(one)}</th>`).join('');
  // On a phone each cell is on a separate line, after its header.
  const cell = (one: Cell, column: number) => `<td data-head="${text(head[column]?.text ?? '')}">${content(one)}</td>`;
  const body = rows.map((row) => `<tr>${row.map(cell).join('')}</tr>`).join('');
  return `<div class="scroll"><table><thead><tr>${headers}</tr></thead><tbody>${body}</tbody></table></div>`;
}

function content({ text: words, kind, recording }: Cell): string {
  if (recording !== undefined) return `<a href="#r${recording}">${text(words)}</a>`;
  if (kind === undefined) return text(words);
  return `<span class="${kind === 'missed' || kind === 'unsure' ? '' : 'verdict '}${kind}">${text(words)}</span>`;
}
