/** Renders CareStatus for `trivet care status`. */

import { alignColumns } from '../../model/text.ts';
import type { BackendStatus, CareStatus, Change, DiscoveryStatus } from '../status.ts';

/** `now`: wall-clock milliseconds. Ends with a line break. */
export function careStatusText(status: CareStatus, now: number): string {
  const { service, dataplane, applies, backends } = status;
  const up = backends.filter(({ state }) => state === 'UP').length;
  const lines = [
    `${service}  ${tableText(status)}, ${up} of ${backends.length} backends UP`,
    `  data plane  ${dataplane.detail === '' ? dataplane.kind : dataplane.detail}`,
    ...(applies.trouble === null ? [] : [`  not applied  ${oneLine(applies.trouble)}`]),
    ...discoveryLines(status.discovery, now),
    `  daemon      trivet ${status.version}, process ${status.pid}, since ${ago(status.since, now)}${stallText(status.ownStallSeconds)}`,
    '',
    ...alignColumns([
      ['BACKEND', 'STATE', 'SINCE', 'CONNECTIONS', 'ANSWER', 'WHY'],
      ...backends.map((backend) => backendRow(backend, now)),
    ]),
    '',
    ...changeLines(status.changes, now),
  ];
  return `${lines.join('\n')}\n`;
}

function tableText({ table }: CareStatus): string {
  switch (table) {
    case 'serve':
      return 'serves';
    case 'reject':
      return 'refuses new connections: no backend is available';
    case 'none':
      return 'starting';
  }
}

function discoveryLines(discovery: DiscoveryStatus, now: number): readonly string[] {
  switch (discovery.kind) {
    case 'off':
      return ['  discovery   off: only --rs'];
    case 'waiting':
      return [`  discovery   waiting: ${oneLine(discovery.why)}${heardText(discovery.lastSuccess, now)}`];
    case 'following':
      return [
        `  discovery   follows ${discovery.via}: ${discovery.members.length} members, last update ${ago(discovery.lastSuccess, now)} ago`,
        ...(discovery.unverified.length === 0 ? [] : [`              not verified, not used: ${discovery.unverified.join(', ')}`]),
      ];
    case 'failing':
      return [
        `  discovery   failing: ${oneLine(discovery.why)}${heardText(discovery.lastSuccess, now)}`,
        ...(discovery.remedy === null ? [] : [`              → ${oneLine(discovery.remedy)}`]),
      ];
  }
}

const heardText = (time: string | null, now: number): string => (time === null ? '' : ` (last update ${ago(time, now)} ago)`);
const stallText = (seconds: number): string => (seconds < 0.1 ? '' : `, paused for ${seconds.toFixed(1)} s in total`);

function backendRow(backend: BackendStatus, now: number): readonly string[] {
  const { address, source, local, state, since, connections, lastLook, weight, why } = backend;
  const marks = [local ? 'local' : '', source === 'discovered' ? 'discovered' : ''].filter((mark) => mark !== '');
  const asIs = state === 'UP' && weight === 0 ? 'UP, spare' : state;
  return [
    marks.length === 0 ? address : `${address} (${marks.join(', ')})`,
    asIs,
    ago(since, now),
    connections === null ? '-' : String(connections),
    lastLook === null ? '-' : lastLook.result === 'ok' ? `${(lastLook.seconds * 1000).toFixed(1)} ms` : lastLook.result,
    oneLine(why),
  ];
}

/** Number of recorded changes that are shown. */
const shown = 10;

function changeLines(changes: readonly Change[], now: number): readonly string[] {
  if (changes.length === 0) return ['no changes yet'];
  const rows = changes
    .slice(-shown)
    .toReversed()
    .map(({ at, subject, what, why }) => [`${ago(at, now)} ago`, oneLine(subject), oneLine(what), oneLine(why)]);
  return [`last changes (${Math.min(shown, changes.length)} of ${changes.length})`, ...alignColumns(rows).map((row) => `  ${row}`)];
}

/** Formats the time since `time`: 0.4 s, 12 s, 3 min, 5 h, 2 d. */
export function ago(time: string, now: number): string {
  const seconds = Math.max(0, now - Date.parse(time)) / 1000;
  if (seconds < 10) return `${seconds.toFixed(1)} s`;
  if (seconds < 120) return `${Math.floor(seconds)} s`;
  if (seconds < 7200) return `${Math.floor(seconds / 60)} min`;
  return seconds < 172_800 ? `${Math.floor(seconds / 3600)} h` : `${Math.floor(seconds / 86_400)} d`;
}

/** Removes control characters, so that a server's answer cannot control the terminal. */
function oneLine(text: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: these are what is taken out
  return text.replace(/[\u0000-\u001f\u007f-\u009f]+/g, ' ').trim();
}
