/** The terminal's side of the runner: shows progress and plans, asks, and prints results. */

import type { ClusterSpec } from '../model/cluster-spec.ts';
import type { Event } from '../model/event.ts';
import { Failure } from '../model/failure.ts';
import type { RunWatch } from '../model/operation.ts';
import type { Decision, Site } from '../operations/decision.ts';
import { hasChanges, type Plan } from '../operations/runner/plan.ts';
import { type Asking, type RunOptions as Hooks, type RunResult, run } from '../operations/runner/run.ts';
import type { Planned } from '../operations/runner/saved-plan.ts';
import type { ClusterOptions } from './cluster-options.ts';
import { fitTerminal } from './fit-terminal.ts';
import { briefPlanText, destroysText, planData, planMarkdown, planText } from './plan-text.ts';
import { isForPrograms, type OutputFormat, printResult } from './print-result.ts';
import { confirm } from './prompt.ts';
import { showEvents } from './show-events.ts';
import { type Session, type SessionNeeds, withCluster } from './with-cluster.ts';

/** Flags of every command that changes a cluster. */
export interface RunOptions extends ClusterOptions {
  readonly yes?: boolean;
  readonly dryRun?: boolean;
  /** With dryRun: exit 2 if there are changes or edits. */
  readonly exitCode?: boolean;
  readonly from?: string;
  readonly only?: string;
  readonly verbose?: boolean;
  readonly workloadTimeout?: number;
  readonly output?: OutputFormat;
  /** Called before the first change of a host: the operator has agreed, and the cluster is locked. */
  readonly starts?: () => void;
}

/** How a command shows a decision, and what it watches while that runs. */
export interface Presentation {
  /** As in Proposal, for clients that need this computer's programs and directories. */
  readonly watch?: (session: Session) => Promise<RunWatch | undefined>;
  /** Shown above the plan: what the change means, such as the quorum before and after. Ends with a newline. */
  readonly explanation?: string;
  readonly question: string;
  /** Why there are no steps, if there are none. Default: the hosts match the cluster file. */
  readonly whyEmpty?: string;
  /** Shown before the question: every step (default), or only the explanation. */
  readonly shows?: 'steps' | 'explanation';
}

/** One run of a command. */
export type Shown<Outcome> = Omit<Decision<Outcome>, 'next'>;

export interface Change<Outcome> extends Pick<SessionNeeds, 'bundle' | 'finds' | 'everyHost' | 'direct'> {
  /** For the name of the log: remove. */
  readonly command: string;
  /** Decides the first run. */
  readonly decide: (site: Site) => Promise<Decision<Outcome>>;
  /** Throws to refuse a decision for what the flags or the cluster file lack. */
  readonly check?: (decision: Shown<Outcome>, site: Site) => Promise<void> | void;
  readonly provide?: (session: Session, ...need: Parameters<NonNullable<Hooks<Outcome>['provide']>>) => Promise<ClusterSpec>;
  readonly present: (decision: Shown<Outcome>) => Presentation;
  /** Gets the plan of a dry run. */
  readonly save?: ((planned: Planned) => Promise<void>) | undefined;
  /** Takes the place of the question. Throws to refuse. */
  readonly approve?: ((planned: Planned, follows: boolean) => Promise<void>) | undefined;
  /** Returns what to print after a successful run: a text for people, or data for `-o json` and `-o yaml`. undefined: the caller prints. */
  readonly report: (decision: Shown<Outcome>, result: RunResult, session: Session) => Report | Promise<Report | undefined>;
}

export interface Report {
  /** Ends with a newline. */
  readonly text: string;
  readonly json: Readonly<Record<string, unknown>>;
}

/** `open`: opens the session; a parameter for tests. */
export async function changeCluster<Outcome>(options: RunOptions, change: Change<Outcome>, open = withCluster): Promise<void> {
  const { output: format, verbose = false } = options;
  const { present, provide, save, approve } = change;
  const json = isForPrograms(format);
  const screen = showEvents({ stream: process.stderr, tty: process.stderr.isTTY === true, verbose: verbose && !options.dryRun });
  const show = (text: string) => {
    screen.pause();
    process.stderr.write(fitTerminal(text, process.stderr));
  };

  const confirmed = async (site: Session, { decision, plan: planned, follows, agreed }: Asking<Outcome>): Promise<boolean> => {
    const ofCheck: string[] = [];
    const emit: Site['emit'] = (event) => {
      if (event.kind === 'warning') ofCheck.push(event.message);
      site.emit(event);
    };
    await change.check?.(decision, { ...site, emit });
    const { explanation = '', question, whyEmpty, shows } = present(decision);
    const view = { explanation, whyEmpty, verbose };
    const asks = !options.yes && !agreed && approve === undefined;
    if (options.dryRun || (asks && shows !== 'explanation')) {
      // On a terminal, phases that are planned look like phases that run.
      if (!json && process.stderr.isTTY) show('Planning; nothing is changed yet.\n');
      const own = await planned();
      const plan = { ...own, warnings: [...ofCheck, ...site.fileWarnings, ...own.warnings] };
      screen.pause();
      if (options.dryRun) {
        const isStrict = options.exitCode || save !== undefined;
        if (isStrict && json) refuseSkipped(plan);
        const text = () => (format === 'markdown' ? planMarkdown(plan, view) : fitTerminal(planText(plan, view), process.stdout));
        if (plan.skipped.length === 0) await save?.({ site, decision, plan });
        await printResult(format, { data: planData(plan, view), text });
        if (isStrict) refuseSkipped(plan);
        if (options.exitCode && (hasChanges(plan) || plan.edits.length > 0)) process.exitCode = 2;
        return false;
      }
      show(briefPlanText(plan, view, decision.operation?.stages.flatMap((stage) => stage.phases) ?? []));
      if (!hasChanges(plan)) return true;
    } else {
      if (approve !== undefined) {
        const plan = await planned();
        refuseSkipped(plan);
        await approve({ site, decision, plan }, follows);
      }
      if (!json) show(`${explanation}${destroysText(decision.destroys)}`);
    }
    if (!asks || (await confirm(question))) return true;
    throw new Failure('CONFIRMATION', `not confirmed; nothing ${follows ? 'more ' : ''}was changed`);
  };

  const finished = async (session: Session, decision: Decision<Outcome>, result: RunResult, warnings: readonly string[]) => {
    screen.pause();
    const printed = await change.report(decision, result, session);
    if (printed === undefined || result.unsettled) return;
    const { destroys } = decision;
    const data = { ...printed.json, ...(destroys.length > 0 && { destroys }), ...(warnings.length > 0 && { warnings }) };
    await printResult(format, { data, text: () => fitTerminal(printed.text, process.stdout) });
  };

  // The plan has the warnings: a terminal would show them twice.
  const isRepeated = ({ kind }: Event) => kind === 'warning' && options.dryRun && process.stdout.isTTY && process.stderr.isTTY;
  const listeners = json ? [] : [(event: Event) => void (isRepeated(event) || screen.listen(event))];
  try {
    await open(options, { ...change, listeners, beforeAsking: screen.pause }, (session) =>
      run(session, change.decide, {
        from: options.from,
        only: options.only === undefined ? undefined : [options.only],
        workloadSeconds: options.workloadTimeout,
        locksFirst: approve !== undefined,
        starts: options.starts,
        provide:
          provide &&
          ((...need) => {
            screen.pause();
            return provide(session, ...need);
          }),
        question: (decision) => present(decision).question,
        confirm: (asking) => confirmed(session, asking),
        watch: (decision) => {
          const { watch } = present(decision);
          return watch && (() => watch(session));
        },
        finished: (...ended) => finished(session, ...ended),
      }),
    );
  } finally {
    screen.close();
  }
}

function refuseSkipped({ skipped }: Plan): void {
  if (skipped.length === 0) return;
  throw new Failure('HOST_SKIPPED', `${skipped.join(', ')} cannot be reached, so the plan is incomplete`, {
    remedy: 'start it, or give it state: absent; trivet up without --plan applies the cluster file to the other hosts',
  });
}
