/** Alerts, workloads, add-ons and the last backup; and the CPU and memory of each host with their history. */

import type { ClusterStatus } from '../../health/cluster-status.ts';
import type { HostLoad, Vitals } from '../../health/vitals.ts';
import { element, find, list, setText, svgElement } from './elements.ts';

type Line = readonly [text: string, tone: 'bad' | 'good' | 'quiet'];

const mostLines = 12;

export function showVitals({ addons, alerts }: Pick<ClusterStatus, 'addons' | 'alerts'>, { unready, backup, hosts, now }: Vitals): void {
  const bad = (lines: readonly string[], none: string): readonly Line[] =>
    lines.length === 0 ? [[none, 'good']] : lines.map((text) => [text, 'bad']);
  const isMonitored = addons?.some(({ name, kind }) => name === 'monitoring' && kind === 'named');
  const silent: Line = isMonitored ? ['unknown: no Prometheus answers', 'bad'] : ['to get them: trivet addon add monitoring', 'quiet'];
  const cards: Readonly<Record<string, readonly Line[]>> = {
    Alerts:
      alerts === undefined
        ? [silent]
        : bad(
            alerts.map(({ summary, remedy }) => `${summary} → ${remedy}`),
            'none is firing',
          ),
    Workloads: bad(unready ?? ['unknown: the API does not answer'], 'all are ready'),
    'Add-ons': addons?.map(({ name, state }) => [`${name}: ${state}`, state === 'ready' ? 'good' : 'bad']) ?? [
      ['none; see trivet addon list', 'quiet'],
    ],
    'Last backup': [
      backup.seconds === undefined
        ? ['none found; make one: trivet backup now', 'quiet']
        : [`${duration(backup.seconds)} ago`, backup.isLate ? 'bad' : 'good'],
    ],
  };
  list(
    find('#vitals .cards'),
    Object.entries(cards),
    ([title]) => title,
    ([title, lines]) => {
      const shown = lines.slice(0, mostLines).map(([text, tone]) => element('p', tone, text));
      return element(
        'li',
        'host',
        element('h3', '', title),
        ...shown,
        lines.length > mostLines ? `and ${lines.length - mostLines} more` : '',
      );
    },
  );
  const span = Math.max(120, ...hosts.map(({ memory }) => now - (memory[0]?.[0] ?? now)));
  setText(find('#load small'), `last ${duration(span)}`);
  list(
    find('#load .cards'),
    hosts.map((host) => ({ ...host, now })),
    ({ name }) => name,
    (host) => loadCard(host, now, span),
  );
  find('#vitals').hidden = false;
  find('#load').hidden = false;
}

function loadCard({ name, cpu, memory, sample }: HostLoad, now: number, span: number): HTMLElement {
  const curve = (title: string, points: HostLoad['cpu']) => {
    const last = sample && points.at(-1);
    // A host that did not answer leaves a gap.
    const steps = points.map(
      ([time, value], index) => `${time - (points[index - 1]?.[0] ?? 0) > 120 ? 'M' : 'L'}${time - now + span} ${100 - value * 100}h0`,
    );
    const attributes = { viewBox: `0 0 ${span} 100`, preserveAspectRatio: 'none', 'aria-hidden': 'true' };
    const picture = svgElement({ name: 'svg', attributes, content: [{ name: 'path', attributes: { d: steps.join('') }, content: [] }] });
    return element('div', '', element('small', '', `${title} `), last ? `${Math.round(last[1] * 100)} %` : '–', picture);
  };
  const size = sample === undefined ? 'no answer' : `${(sample.memoryBytes / 2 ** 30).toFixed(1)} GiB`;
  const head = element('div', 'head', element('h3', '', name), element('small', 'address', size));
  return element('li', `host${sample ? '' : ' bad'}`, head, element('div', 'curves', curve('CPU', cpu), curve('memory', memory)));
}

function duration(seconds: number): string {
  if (seconds < 7200) return `${Math.round(seconds / 60)} min`;
  return seconds < 172_800 ? `${Math.round(seconds / 3600)} hours` : `${Math.round(seconds / 86_400)} days`;
}
