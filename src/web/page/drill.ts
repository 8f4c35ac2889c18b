/** A running drill: who is affected, timelines, events, and at the end the verdict. */

import type { DrillView, EventView } from '../view.ts';
import { element, find, list, setText } from './elements.ts';
import { clientState, liveChart } from './live-chart.ts';
import { reportPath } from './recordings.ts';
import { openTimeLine, wholeTime } from './time-line.ts';

/** The shortest that fits everything; later the last minute. */
const windowsMs = [15_000, 30_000, 60_000];

/** Returns what shows a drill and its changes. */
export function openDrill(): (drill: DrillView) => void {
  let over = false;
  const showTime = openTimeLine((charts) => {
    const { fromMs, toMs } = wholeTime(charts);
    const lengthMs = windowsMs.find((ms) => toMs - fromMs <= ms) ?? 60_000;
    if (over) return { fromMs, toMs };
    return toMs - fromMs < lengthMs ? { fromMs, toMs: fromMs + lengthMs } : { fromMs: toMs - lengthMs, toMs };
  });
  return (drill) => {
    over = drill.state === 'ended' || drill.state === 'gone';
    find('#drill').hidden = false;
    setText(find('#drill-title'), titleOf(drill));
    setText(find('#drill-state'), stateText(drill));
    showVerdict(drill);
    const chart = liveChart(drill);
    showTime([chart]);
    // Newest first: visible without scrolling.
    const events = drill.events.slice(-12).reverse();
    list(
      find('#events'),
      events.map((event) => ({ ...event, ms: event.ms - chart.zeroMs })),
      ({ ms, text }) => `${ms} ${text}`,
      eventItem,
    );
  };
}

function titleOf({ verdict, fault, drill, state, lanes, nowMs }: DrillView): string {
  const what = fault || drill;
  if (verdict !== undefined) return verdict.headline;
  if (state !== 'running' || lanes.length === 0) return what;
  const failing = lanes.filter(({ bits }) => clientState(bits, nowMs).bad).length;
  return `${what}: ${failing === 0 ? `all ${lanes.length} clients served` : `${failing} of ${lanes.length} clients not served`}`;
}

function stateText({ state, nowMs, marks, drill, victims }: DrillView): string {
  const running = {
    running: 'running for',
    silent: 'no new events after',
    ended: 'finished after',
    gone: 'recording incomplete, stopped after',
  }[state];
  const injectedMs = marks.find(({ kind }) => kind === 'fault')?.ms;
  const recoveredMs = marks.findLast(({ kind }) => kind === 'recovered')?.ms;
  const fault =
    injectedMs === undefined
      ? 'fault not injected yet'
      : recoveredMs === undefined || Object.keys(victims).length > 0
        ? `fault injected for ${length(nowMs - injectedMs)}`
        : `fault recovered after ${length(recoveredMs - injectedMs)}`;
  return `${drill} ${running} ${length(nowMs)}; ${fault}`;
}

function showVerdict({ verdict, name, state }: DrillView): void {
  const place = find('#verdict');
  const seen = JSON.stringify([verdict, name, state]);
  if (place.dataset.seen === seen) return;
  place.dataset.seen = seen;
  place.replaceChildren();
  if (state !== 'ended' && state !== 'gone') return;
  if (verdict === undefined) {
    place.append(element('p', 'quiet', 'Judging the recording …'));
    return;
  }
  const link = element('a', '', 'full report');
  link.setAttribute('href', reportPath(name));
  place.append(
    element('p', '', element('span', `verdict ${verdict.result}`, verdict.result), ' ', link),
    element('ul', 'reasons', ...verdict.reasons.map((text) => element('li', '', text))),
    element('dl', 'facts', ...verdict.facts.map((fact) => element('div', '', element('dt', '', fact.name), element('dd', '', fact.value)))),
  );
}

function eventItem({ ms, text, tone }: EventView): HTMLElement {
  const button = element('button', '', `${ms < 0 ? '−' : '+'}${(Math.abs(ms) / 1000).toFixed(2)} s`);
  button.setAttribute('type', 'button');
  button.dataset.ms = String(Math.round(ms));
  return element('li', tone, button, element('span', '', text));
}

function length(ms: number): string {
  return ms < 60_000 ? `${(ms / 1000).toFixed(1)} s` : `${Math.floor(ms / 60_000)} min ${Math.floor((ms % 60_000) / 1000)} s`;
}
