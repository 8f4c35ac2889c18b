/** Runs an operation that changes a cluster: check, show the plan, ask, lock, check again, run. */

import { hostname, userInfo } from 'node:os';
import { realClock } from '../engine/clock.ts';
import { lockHosts } from '../engine/lock.ts';
import { patiently } from '../engine/patience.ts';
import { type RunOperationResult, runOperation } from '../engine/run-operation.ts';
import { type Cluster, masters } from '../model/cluster.ts';
import { Failure } from '../model/failure.ts';
import type { Host } from '../model/host.ts';
import type { Operation } from '../model/operation.ts';
import type { ClusterOptions } from './cluster-options.ts';
import { fitTerminal } from './fit-terminal.ts';
import { briefPlanText, planData, planText } from './plan-text.ts';
import { isForPrograms, type OutputFormat, printResult } from './print-result.ts';
import { confirm } from './prompt.ts';
import { changedSince } from './run-preflight.ts';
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
  readonly output?: OutputFormat;
  /** Called before the first change of a host: the operator has agreed, and the cluster is locked. */
  readonly starts?: () => void;
}

/** Contains no process id, so that a run can take over the lock of an earlier one that was killed. */
export const operator = `${userInfo().username}@${hostname()}`;

/** What a command is about to do. */
export interface Prepared {
  readonly operation: Operation;
  /** With `skipped` set to the hosts that this run does not change. */
  readonly cluster: Cluster;
  /** Traces of clusters on the hosts, from tracesOf(). Compared again under the lock. Absent: not compared. */
  readonly traces?: string;
  /** Plans all stages at once first, because there may be nothing to change. */
  readonly ahead?: boolean;
  /** The control-plane nodes of which a majority is locked. Default: all in the cluster file. */
  readonly lockOn?: readonly Host[];
  /**
   * The state of the cluster that the operator agrees to change. Decides again under the lock, and refuses if it differs: another operator may
   * have repaired the cluster while this one was asked.
   */
  readonly agreedState?: string;
  /** Started before the operation, and released after it. The run ends if `lost` settles. */
  readonly guard?: (session: Session) => Promise<Guard>;
  /** Shown above the plan: what the change means, such as the quorum before and after. Ends with a newline. */
  readonly explanation?: string;
  readonly question: string;
  /** As in Plan. */
  readonly whyEmpty?: string;
  /** Shown before the question: every step (default), or only the explanation. */
  readonly shows?: 'steps' | 'explanation';
}

export interface Guard {
  readonly lost: Promise<Failure>;
  readonly release: () => Promise<void>;
}

export interface Change {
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
  readonly prepare: (session: Session) => Promise<Prepared>;
  /** Returns what to print after a successful run: a text for people, or data for `-o json` and `-o yaml`. undefined: the caller prints. */
  readonly report: (prepared: Prepared, result: RunOperationResult, session: Session) => Report | Promise<Report | undefined>;
}

export interface Report {
  /** Ends with a newline. */
  readonly text: string;
  readonly json: Readonly<Record<string, unknown>>;
}

/** How long a refusal waits for an etcd or an apiserver that does not answer. */
const decidingSeconds = 25;

/** `open`: opens the session; a parameter for tests. */
export async function changeCluster(
  options: RunOptions,
  { command, bundle, finds = false, everyHost = false, direct = false, prepare, report }: Change,
  open = withCluster,
): Promise<void> {
  const format = options.output;
  const json = isForPrograms(format);
  const screen = showEvents({ stream: process.stderr, tty: process.stderr.isTTY === true, verbose: options.verbose ?? false });
  const needs = { bundle, finds, everyHost, direct, listeners: json ? [] : [screen.listen], beforeAsking: screen.pause, command };
  const input = (session: Session, { operation, cluster, ahead }: Prepared) => {
    const only = options.only === undefined ? undefined : [options.only];
    const { connect, emit, signal } = session;
    return { operation, cluster, connect, emit, signal, operator, from: options.from, only, ahead };
  };
  // A refusal must not be due to a pause of etcd or of an apiserver.
  const decide = (session: Session) =>
    patiently({ ...session, clock: realClock, task: 'preflight', limitSeconds: decidingSeconds }, () => prepare(session));
  /** Shows what would be done and asks, unless `-y` was given. */
  const confirmed = async (session: Session): Promise<Prepared> => {
    const prepared = await decide(session);
    const explain = () => {
      screen.pause();
      if (!json && prepared.explanation !== undefined) process.stderr.write(fitTerminal(prepared.explanation, process.stderr));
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
      const { planned, skipped } = await runOperation({ ...input(session, prepared), mode: 'plan' });
      // A long plan would scroll the explanation away.
      const explainsLast = options.dryRun === true && planned.length > 0;
      if (explainsLast) screen.pause();
      else explain();
      const plan = { steps: planned, skipped, whyEmpty: prepared.whyEmpty };
      if (options.dryRun) await printResult(format, { data: planData(plan), text: () => fitTerminal(planText(plan), process.stdout) });
      else {
        const phases = prepared.operation.stages.flatMap((stage) => stage.phases);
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
    await open(options, needs, async (session) => {
      const first = await confirmed(session);
      if (options.dryRun) return;
      const { connect, emit, signal } = session;
      const { cluster } = first;
      const lock = await lockHosts({ hosts: first.lockOn ?? masters(cluster), skipped: cluster.skipped, connect, operator, signal });
      void lock.lost.then(session.abort);
      try {
        let prepared = first;
        let verify: (() => Promise<void>) | undefined;
        const changed = new Failure('CONFIRMATION', 'the hosts have changed since the first check; checking them again');
        const isChanged = async ({ traces }: Prepared) => traces !== undefined && (await changedSince({ cluster, traces }, session));
        if (first.agreedState !== undefined) {
          prepared = await decide(session);
          if (prepared.question !== first.question || prepared.agreedState !== first.agreedState) {
            throw new Failure('CONFIRMATION', 'the cluster has changed since the first check; nothing was changed', {
              remedy: 'run the same command again',
            });
          }
        } else if (first.ahead && first.guard === undefined && options.starts === undefined) {
          // Saves a round trip: planning only reads.
          verify = async () => {
            if (await isChanged(first)) throw changed;
          };
        } else if (await isChanged(first)) {
          emit({ kind: 'warning', message: changed.message });
          prepared = await confirmed(session);
        }
        options.starts?.();
        const guard = await prepared.guard?.(session);
        void guard?.lost.then(session.abort);
        const result = await runOperation({ ...input(session, prepared), mode: 'apply', verify })
          .catch(async (error: unknown) => {
            if (error !== changed) throw error;
            emit({ kind: 'warning', message: changed.message });
            prepared = await confirmed(session);
            return runOperation({ ...input(session, prepared), mode: 'apply' });
          })
          .finally(() => guard?.release());
        screen.close();
        const printed = await report(prepared, result, session);
        if (printed !== undefined) await printResult(format, { data: printed.json, text: () => fitTerminal(printed.text, process.stdout) });
      } finally {
        await lock.release();
      }
    });
  } finally {
    screen.close();
  }
}
