/** Runs an operation that changes a cluster: check, show the plan, ask, lock, check again, run. */

import { hostname, userInfo } from 'node:os';
import { lockHosts } from '../engine/lock.ts';
import { patiently } from '../engine/patience.ts';
import { type RunOperationInput, type RunOperationResult, runOperation } from '../engine/run-operation.ts';
import { masters } from '../model/cluster.ts';
import { Failure } from '../model/failure.ts';
import type { RunWatch } from '../model/operation.ts';
import type { Decision } from '../operations/decision.ts';
import { changedSince } from '../operations/preflight/run-preflight.ts';
import type { ClusterOptions } from './cluster-options.ts';
import { fitTerminal } from './fit-terminal.ts';
import { briefPlanText, destroysData, destroysText, planData, planText } from './plan-text.ts';
import { isForPrograms, type OutputFormat, printResult } from './print-result.ts';
import { confirm } from './prompt.ts';
import { showEvents } from './show-events.ts';
import { type Session, withCluster } from './with-cluster.ts';

/** Flags of every command that changes a cluster. */
export interface RunOptions extends ClusterOptions {
  readonly yes?: boolean;
  readonly dryRun?: boolean;
  /** With dryRun: exit 2 if there are changes. */
  readonly exitCode?: boolean;
  readonly from?: string;
  readonly only?: string;
  readonly verbose?: boolean;
  readonly workloadTimeout?: number;
  readonly output?: OutputFormat;
  /** Called before the first change of a host: the operator has agreed, and the cluster is locked. */
  readonly starts?: () => void;
}

/** Contains no process id, so that a run can take over the lock of an earlier one that was killed. */
export const operator = `${userInfo().username}@${hostname()}`;

/** How a command shows a decision, and what it watches while that runs. */
export interface Presentation {
  /** As in Proposal, for clients that need this computer's programs and directories. */
  readonly watch?: (session: Session) => Promise<RunWatch>;
  /** Shown above the plan: what the change means, such as the quorum before and after. Ends with a newline. */
  readonly explanation?: string;
  readonly question: string;
  /** As in Plan. */
  readonly whyEmpty?: string;
  /** Shown before the question: every step (default), or only the explanation. */
  readonly shows?: 'steps' | 'explanation';
}

export interface Change<Outcome> {
  /** For the name of the log: remove. */
  readonly command: string;
  /** Whether the bundle is opened and verified first. */
  readonly bundle: boolean;
  /** As in SessionNeeds. */
  readonly finds?: boolean;
  /** As in SessionNeeds. */
  readonly everyHost?: boolean;
  /** As in SessionNeeds. */
  readonly direct?: boolean;
  /** Reads the hosts and decides what to do. Throws a Failure to refuse. Called again under the lock if the hosts have changed. */
  readonly decide: (session: Session) => Promise<Decision<Outcome>>;
  readonly present: (decision: Decision<Outcome>) => Presentation;
  /** Returns what to print after a successful run: a text for people, or data for `-o json` and `-o yaml`. undefined: the caller prints. */
  readonly report: (
    decision: Omit<Decision<Outcome>, 'watch'>,
    result: RunOperationResult,
    session: Session,
  ) => Report | Promise<Report | undefined>;
}

export interface Report {
  /** Ends with a newline. */
  readonly text: string;
  readonly json: Readonly<Record<string, unknown>>;
}

/** How long a refusal waits for an etcd or an apiserver that does not answer. */
const decidingSeconds = 25;

/** Returns the outcome of the decision that was run, or shown in a dry run. `open`: opens the session; a parameter for tests. */
export async function changeCluster<Outcome>(
  options: RunOptions,
  { command, bundle, finds = false, everyHost = false, direct = false, decide: decideOnce, present, report }: Change<Outcome>,
  open = withCluster,
): Promise<Outcome> {
  type Prepared = Omit<Decision<Outcome>, 'watch'> & Presentation;
  const format = options.output;
  const json = isForPrograms(format);
  const screen = showEvents({ stream: process.stderr, tty: process.stderr.isTTY === true, verbose: options.verbose ?? false });
  const needs = { bundle, finds, everyHost, direct, listeners: json ? [] : [screen.listen], beforeAsking: screen.pause, command };
  const run = async (
    session: Session,
    { operation, cluster, ahead }: Prepared,
    how: Pick<RunOperationInput, 'mode' | 'verify'>,
  ): Promise<RunOperationResult> => {
    if (operation === undefined) return { changed: 0, planned: [], seconds: 0, skipped: [] };
    const only = options.only === undefined ? undefined : [options.only];
    const { connect, emit, signal, clock } = session;
    const { from, workloadTimeout: workloadSeconds } = options;
    return runOperation({ operation, cluster, connect, emit, signal, clock, operator, from, workloadSeconds, only, ahead, ...how });
  };
  const decide = async (session: Session): Promise<Prepared> => {
    // A refusal must not be due to a pause of etcd or of an apiserver.
    const decision = await patiently({ ...session, task: 'preflight', limitSeconds: decidingSeconds }, () => decideOnce(session));
    return { ...decision, ...present(decision) };
  };
  /** Shows what would be done and asks, unless `-y` was given. */
  const confirmed = async (session: Session): Promise<Prepared> => {
    const prepared = await decide(session);
    const explain = () => {
      screen.pause();
      if (!json) process.stderr.write(fitTerminal(`${prepared.explanation ?? ''}${destroysText(prepared.destroys)}`, process.stderr));
    };
    if (options.yes && !options.dryRun) {
      explain();
      return prepared;
    }
    if (options.dryRun || prepared.shows !== 'explanation') {
      // On a terminal, phases that are planned look like phases that run.
      if (!json && process.stderr.isTTY) {
        screen.pause();
        process.stderr.write('Planning; nothing is changed yet.\n');
      }
      const { planned, skipped } = await run(session, prepared, { mode: 'plan' });
      // A long plan would scroll the explanation away.
      const explainsLast = options.dryRun === true && planned.length > 0;
      if (explainsLast) screen.pause();
      else explain();
      const plan = { steps: planned, skipped, whyEmpty: prepared.whyEmpty };
      const data = { ...planData(plan), ...destroysData(prepared.destroys) };
      if (options.dryRun) await printResult(format, { data, text: () => fitTerminal(planText(plan), process.stdout) });
      else {
        const phases = prepared.operation?.stages.flatMap((stage) => stage.phases) ?? [];
        process.stderr.write(fitTerminal(briefPlanText(plan, phases), process.stderr));
      }
      if (explainsLast) explain();
      if (options.dryRun && options.exitCode && planned.length > 0) process.exitCode = 2;
      if (options.dryRun || planned.length === 0) return prepared;
    } else explain();
    if (!(await confirm(prepared.question))) throw new Failure('CONFIRMATION', 'not confirmed; nothing was changed');
    return prepared;
  };
  try {
    return await open(options, needs, async (session) => {
      const first = await confirmed(session);
      if (options.dryRun) return first.outcome;
      const { connect, emit, signal } = session;
      const { cluster } = first;
      const lock = await lockHosts({
        hosts: first.lockOn ?? masters(cluster),
        skipped: cluster.skipped,
        reboots: first.reboots,
        connect,
        emit,
        operator,
        signal,
      });
      void lock.lost.then(session.abort);
      try {
        let prepared = first;
        let verify: (() => Promise<void>) | undefined;
        const changed = new Failure('CONFIRMATION', 'the hosts have changed since the first check; checking them again');
        const isChanged = async ({ traces }: Prepared) => traces !== undefined && (await changedSince({ cluster, traces }, session));
        if (first.agreedState !== undefined) {
          prepared = await decide({ ...session, agreed: true });
          if (prepared.question !== first.question || prepared.agreedState !== first.agreedState) {
            throw new Failure('CONFIRMATION', 'the cluster has changed since the first check; nothing was changed', {
              remedy: 'run the same command again',
            });
          }
        } else if (first.ahead && first.watch === undefined && options.starts === undefined) {
          // Saves a round trip: planning only reads.
          verify = async () => {
            if (await isChanged(first)) throw changed;
          };
        } else if (await isChanged(first)) {
          emit({ kind: 'warning', message: changed.message });
          prepared = await confirmed(session);
        }
        options.starts?.();
        const watch = await prepared.watch?.(session);
        void watch?.lost.then(session.abort);
        const result = await run(session, prepared, { mode: 'apply', verify })
          .catch(async (error: unknown) => {
            if (error !== changed) throw error;
            emit({ kind: 'warning', message: changed.message });
            prepared = await confirmed(session);
            return run(session, prepared, { mode: 'apply' });
          })
          .finally(() => watch?.release());
        screen.close();
        const printed = await report(prepared, result, session);
        // Only now: the report also brings the cluster file up to date.
        if (result.unsettled) throw result.unsettled;
        if (printed !== undefined)
          await printResult(format, {
            data: { ...printed.json, ...destroysData(prepared.destroys) },
            text: () => fitTerminal(printed.text, process.stdout),
          });
        return prepared.outcome;
      } finally {
        await lock.release();
      }
    });
  } finally {
    screen.close();
  }
}
