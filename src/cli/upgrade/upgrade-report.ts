/** Prints the result of an upgrade and what its clients saw: as text after each version, or as one document at the end. */

import type { Monitored } from '../../drill/monitor/monitor.ts';
import { textReport } from '../../drill/report/text-report.ts';
import { Failure } from '../../model/failure.ts';
import type { FailureCode } from '../../model/failure-codes.ts';
import { errorJson, printError } from '../print-error.ts';
import { formatted, isForPrograms, type OutputFormat } from '../print-result.ts';

export interface UpgradeReport {
  /** Call it when the clients of a run have ended. */
  readonly measured: (measurement: Measurement) => void;
  /** Call it after a successful run. Throws if its clients lost writes, or exceeded a budget and another version would follow. */
  readonly completed: (run: CompletedRun) => undefined;
}

export interface Measurement extends Monitored {
  readonly version: string;
  readonly exceeded: Failure | undefined;
}

export interface CompletedRun {
  readonly cluster: string;
  readonly version: string;
  readonly done: 'runs' | 'still runs' | 'upgraded to' | 'went back to';
  /** The versions that follow. */
  readonly next: readonly string[];
  readonly changed: number;
  readonly seconds: number;
  readonly log: string;
  readonly notes: readonly string[];
}

type Streams = Readonly<Record<'stdout' | 'stderr', { readonly write: (text: string) => unknown }>>;

/** Returns the exit code. Prints a failure of `work` itself, because the report is a part of its document. */
export async function withReport(
  format: OutputFormat | undefined,
  work: (report: UpgradeReport) => Promise<void>,
  { stdout, stderr }: Streams = process,
): Promise<number> {
  const runs: CompletedRun[] = [];
  const clients: object[] = [];
  let unprinted: Measurement | undefined;
  const printText = (text: string) => {
    if (!isForPrograms(format)) stdout.write(`${unprinted === undefined ? '' : clientsText(unprinted)}${text}`);
    unprinted = undefined;
  };
  const printDocument = async (head: object) => {
    const brief = runs.map(({ version, changed, seconds, log }) => ({ version, changed, seconds, log }));
    if (isForPrograms(format)) stdout.write(await formatted(format, { ...head, runs: brief, clients }));
  };
  try {
    await work({
      measured(measurement) {
        unprinted = measurement;
        clients.push({ version: measurement.version, ...clientsJson(measurement) });
      },
      completed(run) {
        const failure = unprinted === undefined ? undefined : failureAfter(run, unprinted);
        runs.push(run);
        printText(runText(run));
        if (failure !== undefined) throw failure;
      },
    });
  } catch (error) {
    printText('');
    await printDocument(errorJson(error));
    return printError(error, (text) => stderr.write(text));
  }
  const last = runs.at(-1);
  // A dry run has printed its plan.
  if (last === undefined) return 0;
  const { cluster, version, next, log } = last;
  await printDocument({ cluster, version, changed: sum(runs, 'changed'), seconds: sum(runs, 'seconds'), next, log });
  return 0;
}

export function failureAfter(
  { cluster, version, next }: Pick<CompletedRun, 'cluster' | 'version' | 'next'>,
  measurement: Measurement,
): Failure | undefined {
  return (
    lostWritesFailure(measurement, 'UPGRADE_LOST_WRITES', `${cluster} runs ${version}`) ??
    (next.length > 0 ? measurement.exceeded : undefined)
  );
}

export function lostWritesFailure({ judged, recording }: Monitored, code: FailureCode, done: string): Failure | undefined {
  const lost = judged.verdict.reasons.find(({ rule }) => rule === 'lost-write');
  if (lost === undefined) return undefined;
  return new Failure(code, `${done}, but writes that the API had acknowledged are not stored`, {
    findings: [lost.text, 'unless somebody deleted them, other clients may have lost writes too'],
    remedy: `check etcd with trivet doctor, and see when it happened: trivet drill report ${recording}`,
  });
}

function runText({ cluster, done, version, changed, seconds, notes, next }: CompletedRun): string {
  const lines = [...notes, ...(next.length === 0 ? [] : [`next: ${next.join(', then ')}`])];
  const took = changed === 0 || done === 'still runs' ? '' : ` in ${Math.round(seconds)} s`;
  return `${cluster}: ${done} Kubernetes ${version}${took}\n${lines.map((line) => `  ${line}\n`).join('')}`;
}

export function clientsText({ judged, recording }: Monitored): string {
  return `\nWhat clients saw:\n${textReport([judged], 100, 'clients')}\ntimeline: trivet drill report ${recording}\n\n`;
}

/** `verdict` is that of `trivet drill report -o json`. */
export function clientsJson({ recording, judged: { verdict } }: Monitored): object {
  const { gaps, writes, result } = verdict;
  const readBack = writes.filter(({ readBackLine }) => readBackLine !== undefined);
  return {
    result,
    requests: sum(gaps, 'attempts'),
    failed: sum(gaps, 'failed'),
    longestGapMs: Math.round(Math.max(0, ...gaps.map(({ gapMs }) => gapMs))),
    acknowledgedWrites: sum(writes, 'acknowledged'),
    lostWrites: readBack.length === 0 ? null : readBack.flatMap(({ lost }) => lost).length,
    recording,
    verdict,
  };
}

function sum<Key extends string>(items: readonly Readonly<Record<Key, number>>[], key: Key): number {
  return items.reduce((total, item) => total + item[key], 0);
}
