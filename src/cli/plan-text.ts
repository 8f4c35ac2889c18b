/** The views of a plan: text, Markdown and data, all with the same content. */

import { type Change, fieldLines } from '../model/change.ts';
import type { Phase } from '../model/phase.ts';
import { listed, plural } from '../model/text.ts';
import { hasChanges, type Plan, type PlannedStep, sortedNames } from '../operations/runner/plan.ts';
import { codeBlock } from './print-result.ts';

export interface PlanView {
  /** As in Presentation. */
  readonly explanation?: string;
  readonly whyEmpty?: string | undefined;
  /** With the bookkeeping. */
  readonly verbose?: boolean;
}

type Section = readonly [title: string, lines: readonly string[]];

export function planText(plan: Plan, view: PlanView = {}): string {
  return textOf(plan, view, [...summary(plan), ['Warnings', plan.warnings], ['Steps', stepLines(shownSteps(plan, view))]]);
}

type PhaseSummary = Pick<Phase, 'name' | 'summary'>;

/** As many as fit on a small terminal, with the question. */
const mostLines = 20;

/** Before a question, below the warnings: many steps are summed up by phase. `phases`: those of the operation. */
export function briefPlanText(plan: Plan, view: PlanView, phases: readonly PhaseSummary[]): string {
  const steps = shownSteps(plan, view);
  const lines = stepLines(steps);
  const isLong = lines.length > mostLines;
  const last: Section = isLong ? ['Phases; --dry-run lists their steps', phaseLines(steps, phases)] : ['Steps', lines];
  // What is lost must not scroll away.
  return textOf(plan, view, isLong ? [last, ...summary(plan)] : [...summary(plan), last]);
}

/** Users' text is in code blocks only. */
export function planMarkdown(plan: Plan, view: PlanView = {}): string {
  const block = (lines: readonly string[]) => codeBlock(lines.join('\n'));
  const steps = stepLines(shownSteps(plan, view));
  const notes = notesOf(view);
  const parts = [
    `## ${headline(plan, view)}`,
    ...(notes.length === 0 ? [] : [block(notes)]),
    ...[...summary(plan), ['Warnings', plan.warnings] as const].flatMap(([title, lines]) =>
      lines.length === 0 ? [] : `### ${title}\n\n${block(lines)}`,
    ),
    ...(steps.length === 0 ? [] : [`<details><summary>Steps</summary>\n\n${block(steps)}\n\n</details>`]),
    ...totals(plan, view),
  ];
  return `${parts.join('\n\n')}\n`;
}

/** For `-o json`. Long contents are left out: trivet render shows them. */
export function planData(plan: Plan, view: PlanView = {}): object {
  const steps = shownSteps(plan, view);
  return { ...plan, notes: notesOf(view), steps, bookkeeping: plan.steps.filter((step) => step.bookkeeping).length };
}

/** Above the question. */
export function destroysText(destroys: readonly string[]): string {
  return sectionText(['This destroys', destroys]);
}

function textOf(plan: Plan, view: PlanView, sections: readonly Section[]): string {
  const parts = [
    `${headline(plan, view)}\n`,
    view.explanation ?? '',
    ...sections.map(sectionText),
    ...totals(plan, view).map((line) => `${line}\n`),
  ];
  return parts.join('');
}

function sectionText([title, lines]: Section): string {
  return lines.length === 0 ? '' : `${title}:\n${lines.map((line) => `  ${line}\n`).join('')}`;
}

function headline(plan: Plan, { whyEmpty = 'the hosts match the cluster file' }: PlanView): string {
  if (hasChanges(plan)) return `Plan for ${plan.cluster}`;
  return plan.edits.length === 0 ? `Nothing to do: ${whyEmpty}.` : `Nothing to apply, but ${plan.cluster} differs from its cluster file.`;
}

function notesOf({ explanation = '' }: PlanView): readonly string[] {
  return explanation.split('\n').filter((line) => line !== '');
}

function summary(plan: Plan): readonly Section[] {
  const { file, changes, restarts, interrupts, destroys, edits } = plan;
  // Only a command that knows all of its effects says that there are none.
  const or = (none: string, lines: readonly string[] = []) => (lines.length === 0 && restarts && hasChanges(plan) ? [none] : lines);
  return [
    ['The cluster file, since the last run', file.flatMap(fieldLines)],
    ['This changes', changes.flatMap(changeLines)],
    [
      'This restarts',
      or(
        'nothing',
        restarts?.map(({ what, hosts }) => `${what}${hostsText(hosts)}`),
      ),
    ],
    ['This interrupts', or('nobody', interrupts)],
    ['This destroys', or('nothing', destroys)],
    ['Edits by hand stay; --revert-edits would', edits.flatMap(changeLines)],
  ];
}

function changeLines({ verb, object, fields = [], hosts }: Change): readonly string[] {
  return [`${verb} ${object}${hostsText(hosts)}`, ...fields.flatMap(fieldLines).map((line) => `  ${line}`)];
}

function hostsText(hosts: readonly string[] | undefined): string {
  return hosts === undefined ? '' : `  [${listed(hosts, 50)}]`;
}

function shownSteps({ steps }: Plan, { verbose }: PlanView): readonly PlannedStep[] {
  return steps.filter(({ bookkeeping }) => verbose || !bookkeeping);
}

function totals(plan: Plan, view: PlanView): readonly string[] {
  const steps = shownSteps(plan, view);
  const hidden = plan.steps.length - steps.length;
  const work = `${plural(steps.length, 'step')} on ${plural(hostsOf(steps).length, 'host')}`;
  const more = steps.length === 0 ? `${plural(hidden, 'step')} of bookkeeping` : `${work}, and ${hidden} of bookkeeping`;
  return [
    ...(plan.steps.length === 0 ? [] : [hidden === 0 ? `${work}.` : `${more}; --verbose lists them.`]),
    ...(plan.skipped.length === 0 ? [] : [`Skipped, because they cannot be reached: ${plan.skipped.join(', ')}.`]),
  ];
}

const hostsOf = (steps: readonly PlannedStep[]): readonly string[] => sortedNames(steps.map(({ host }) => host));
const phaseOf = ({ id }: PlannedStep): string => id.slice(0, id.indexOf('/'));

/** One line for each phase, with its hosts unless they are all. */
function phaseLines(steps: readonly PlannedStep[], phases: readonly PhaseSummary[]): readonly string[] {
  const all = hostsOf(steps).length;
  return [...Map.groupBy(steps, phaseOf)].map(([phase, some]) => {
    const hosts = hostsOf(some);
    const what = phases.find(({ name }) => name === phase)?.summary ?? plural(some.length, 'step');
    return `${phase.padEnd(19)} ${what}${hostsText(hosts.length === all ? undefined : hosts)}`;
  });
}

/** Below the name of their phase. Hosts with the same step share a line. */
function stepLines(steps: readonly PlannedStep[]): readonly string[] {
  let phase = '';
  return [...Map.groupBy(steps, ({ id, title }) => `${id}\n${title}`).values()].flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    const heading = phaseOf(first) === phase ? [] : [phaseOf(first)];
    phase = phaseOf(first);
    return [...heading, `  ${first.title}  [${hostsOf([first, ...others]).join(', ')}]`];
  });
}
