/** Text and tables of a verdict, shared by all report formats. */

import { countsFailures } from '../../model/drill-budgets.ts';
import { plural } from '../../model/text.ts';
import { budgetName } from '../judge/budgets.ts';
import type { ApplicationFigures } from '../judge/judge-application.ts';
import { seconds } from '../judge/reason.ts';
import type { Result } from '../verdict.ts';
import type { Judged } from './judged.ts';

/** `kind`: optional highlighting, which adds no information to the text. */
export interface Cell {
  readonly text: string;
  readonly kind?: Result | 'missed' | 'unsure';
  /** Number of the recording that the cell links to, from 1. */
  readonly recording?: number;
}

/** The first row is the header. */
export type Table = readonly (readonly Cell[])[];

/** Describes the recording: name, size, scheme, cluster, time. */
export function subject({ recording: { header, name, lines, endMs } }: Judged): string {
  return `${name}: ${plural(lines.length, 'event')} in ${seconds(endMs)}; ${header.scheme}, cluster ${header.cluster}, ${header.startedAt.slice(0, 16).replace('T', ' ')} UTC, trivet ${header.trivet}`;
}

export function subjectOfFault({ recording: { header } }: Judged): string {
  return header.fault === '' ? header.drill : header.fault;
}

/** Shorter gaps are the usual interval of probes. */
export function noticedFromMs({ header }: Judged['recording'], probe: string): number {
  const everyMs = header.probes.find((one) => one.probe === probe)?.everyMs ?? 0;
  return Math.max(200, 1.5 * everyMs);
}

/** Returns the fault and its effect on clients: `power-off of m1: new connections interrupted for 0.60 s, no writes lost`. */
export function headline(one: Judged): string {
  const { gaps, writes, result } = one.verdict;
  // An inconclusive recording can prove an outage, but not its absence.
  const proves = result !== 'inconclusive';
  const connections = gaps.filter(({ probe }) => budgetName(probe) === 'new-connections').map(({ gapMs }) => gapMs);
  const noticedMs = noticedFromMs(one.recording, 'new connections');
  const longestMs = Math.max(0, ...connections);
  const lost = writes.reduce((sum, write) => sum + write.lost.length, 0);
  const noticed = [
    ...(longestMs > noticedMs ? [`new connections interrupted for ${seconds(longestMs)}`] : []),
    ...(longestMs <= noticedMs && connections.length > 0 && proves ? ['new connections not interrupted'] : []),
    ...(lost > 0 ? [`${plural(lost, 'write')} lost`] : writes.length > 0 && proves ? ['no writes lost'] : []),
  ];
  return `${subjectOfFault(one)}${noticed.length === 0 ? '' : `: ${noticed.join(', ')}`}`;
}

export interface Fact {
  readonly name: string;
  readonly value: string;
}

/** Times and counts, the most important first. */
export function facts({ verdict, recording }: Judged): readonly Fact[] {
  const { detect, failOverMs, recover, writes, fault } = verdict;
  const sum = (count: (one: (typeof writes)[number]) => number) => writes.reduce((total, one) => total + count(one), 0);
  const unknown = sum(({ unknown: { there } }) => there);
  return [
    ...(fault.injectedMs === undefined
      ? []
      : [
          { name: 'fault detected after', value: detect === undefined ? 'not recorded' : `${seconds(detect.ms)} (${detect.by})` },
          { name: 'new connections restored after', value: failOverMs === undefined ? 'not recorded' : seconds(failOverMs) },
          { name: 'healthy after recovery', value: recover === undefined ? 'not recorded' : seconds(recover.ms) },
        ]),
    ...recording.lines.flatMap(({ event }) =>
      event.kind === 'repair' && event.done ? [{ name: 'repaired after', value: seconds(event.atMs - (fault.injectedMs ?? 0)) }] : [],
    ),
    ...applicationFacts(verdict.application),
    {
      name: 'writes',
      value:
        writes.length === 0
          ? 'none'
          : `${sum(({ acknowledged }) => acknowledged)} acknowledged, ${sum(({ lost }) => lost.length)} lost${unknown > 0 ? `, ${unknown} stored without an answer` : ''}`,
    },
  ];
}

function applicationFacts(application: ApplicationFigures | undefined): readonly Fact[] {
  if (application === undefined) return [];
  const { failed, attempts, failedUntilMs, replicas } = application;
  const back =
    replicas?.backMs === undefined
      ? 'not back at the end'
      : replicas.backMs === 0
        ? 'always counted as ready'
        : `back after ${seconds(replicas.backMs)}`;
  return [
    {
      name: 'requests to the application',
      value: `${failed} of ${attempts} failed${failed === 0 ? '' : `, the last after ${seconds(failedUntilMs)}`}`,
    },
    ...(replicas === undefined ? [] : [{ name: 'its replicas', value: back }]),
  ];
}

const cells = (texts: readonly string[]): readonly Cell[] => texts.map((text) => ({ text }));

/** Lists the budgets that were measured, or should have been. */
export function budgetTable({ verdict }: Judged): Table {
  const rows = verdict.budgets
    .filter(({ kept, reason }) => kept !== 'not measured' || reason !== undefined)
    .map(({ name, measuredMs, from, limitMs, source, kept }) => [
      ...cells([
        name,
        measuredMs === undefined ? '–' : `${amount(name, measuredMs)}${from === undefined || name.includes('@') ? '' : ` (${from})`}`,
        `${amount(name, limitMs)}${source === 'scheme' ? '' : `, from the ${source}`}`,
      ]),
      { text: kept, ...((kept === 'missed' || kept === 'unsure') && { kind: kept }) },
    ]);
  return [cells(['budget', 'measured', 'at most', '']), ...rows];
}

function amount(name: string, value: number): string {
  return countsFailures(name) ? `${value} failed` : seconds(value);
}

/** Lists each client's longest gap, with times since the fault. */
export function clientTable({ verdict }: Judged): Table {
  const zeroMs = verdict.fault.injectedMs ?? 0;
  const at = (ms: number | undefined) => (ms === undefined ? '–' : sinceFault(ms, zeroMs));
  const rows = verdict.gaps.map(({ probe, from, client, gapMs, beginMs, endMs, attempts, failed, refused, reasons }) =>
    cells([
      `${probe} from ${from}${client === undefined ? '' : ` (${client})`}`,
      seconds(gapMs),
      `${at(beginMs)} to ${at(endMs)}`,
      `${failed} of ${attempts} failed${refused === 0 ? '' : `, ${refused} refused`}`,
      reasons
        .slice(0, 3)
        .map(([reason, count]) => `${count} × ${reason}`)
        .join(', '),
    ]),
  );
  return [
    cells(['client', 'longest gap', verdict.fault.injectedMs === undefined ? 'from the start' : 'from the fault', 'attempts', 'errors']),
    ...rows,
  ];
}

export function sinceFault(ms: number, zeroMs = 0): string {
  return `${ms < zeroMs ? '−' : '+'}${seconds(Math.abs(ms - zeroMs))}`;
}

/** With more recordings, each is a row instead of a column. */
const maxColumns = 4;

/** Compares several recordings. */
export function comparison(judged: readonly Judged[]): Table {
  if (judged.length > maxColumns) return overview(judged);
  const budgets = judged.map((one) => new Map(budgetTable(one).map(([name, measured, , kept]) => [name?.text, { measured, kept }])));
  const facing = judged.map((one) => new Map(facts(one).map(({ name, value }) => [name, value])));
  const names = (maps: readonly ReadonlyMap<string | undefined, unknown>[]) => [...new Set(maps.flatMap((map) => [...map.keys()]))];
  return [
    [{ text: '' }, ...judged.map(nameCell)],
    cells(['scheme', ...judged.map(({ recording }) => recording.header.scheme)]),
    cells(['fault', ...judged.map(subjectOfFault)]),
    [{ text: 'verdict' }, ...judged.map(({ verdict: { result } }) => ({ text: result, kind: result }))],
    ...names(facing).map((name = '') => cells([name, ...facing.map((own) => own.get(name) ?? '–')])),
    ...names(budgets)
      .slice(1)
      .map((name) => [
        { text: `budget: ${name}` },
        ...budgets.map((own): Cell => {
          const { measured, kept } = own.get(name) ?? {};
          return kept?.kind === 'missed' ? { text: `${measured?.text} missed`, kind: 'missed' } : { text: measured?.text ?? '–' };
        }),
      ]),
  ];
}

/** One row for each recording, with the first reason why it did not pass. */
function overview(judged: readonly Judged[]): Table {
  const head = ['recording', 'scheme', 'fault', 'verdict', 'new connections', 'writes', 'lost', 'healthy after', 'reason'];
  const rows = judged.map((one, index): readonly Cell[] => {
    const { gaps, writes, recover, reasons, result } = one.verdict;
    const own = gaps.filter(({ probe }) => budgetName(probe) === 'new-connections');
    const count = (of: (write: (typeof writes)[number]) => number) =>
      writes.length === 0 ? '–' : String(writes.reduce((total, write) => total + of(write), 0));
    return [
      nameCell(one, index),
      ...cells([one.recording.header.scheme, subjectOfFault(one)]),
      { text: result, kind: result },
      ...cells([
        own.length === 0 ? '–' : seconds(own.reduce((worst, { gapMs }) => Math.max(worst, gapMs), 0)),
        count(({ acknowledged }) => acknowledged),
        count(({ lost }) => lost.length),
        recover === undefined ? '–' : seconds(recover.ms),
        reasons.find(({ verdict }) => verdict !== 'note')?.text ?? '',
      ]),
    ];
  });
  return [cells(head), ...rows];
}

function nameCell({ recording }: Judged, index: number): Cell {
  return { text: recording.name, recording: index + 1 };
}

/** `line 12` or `lines 12, 40` of the recording. */
export function linesText(lines: readonly number[]): string {
  return lines.length === 0 ? '' : `${lines.length === 1 ? 'line' : 'lines'} ${lines.join(', ')}`;
}
