/** Describes planned steps: by phase and host for people, as a list for programs. */

import type { Phase } from '../model/phase.ts';
import type { Step } from '../model/step.ts';
import { count } from './run-view.ts';

export interface Plan {
  readonly steps: readonly Step[];
  /** Names of hosts that are skipped because they cannot be reached. */
  readonly skipped: readonly string[];
  /** Why there are no steps, if there are none. Default: the hosts match the cluster file. */
  readonly whyEmpty?: string | undefined;
}

export function planText(plan: Plan): string {
  return `${stepsText(plan)}${skippedText(plan)}`;
}

/** Before a question: a long plan is summed up by phase. `phases`: those of the operation. */
export function briefPlanText(plan: Plan, phases: readonly PhaseSummary[]): string {
  const text = stepsText(plan);
  return `${text.split('\n').length > mostLines ? summary(plan.steps, phases) : text}${skippedText(plan)}`;
}

/** For `-o json`. Long contents are left out: trivet render shows them. */
export function planData({ steps, skipped }: Plan) {
  return { steps: steps.map(({ id, host, title, action }) => ({ id, host, title, kind: action.kind })), skipped };
}

/** Above the question. */
export function destroysText(destroys: readonly string[]): string {
  return destroys.length === 0 ? '' : `This destroys:\n${destroys.map((line) => `  ${line}\n`).join('')}`;
}

export function destroysData(destroys: readonly string[]): { readonly destroys?: readonly string[] } {
  return destroys.length === 0 ? {} : { destroys };
}

function skippedText({ skipped }: Plan): string {
  return skipped.length === 0 ? '' : `Skipped, because they cannot be reached: ${skipped.join(', ')}.\n`;
}

/** As many as fit on a small terminal, with the question. */
const mostLines = 20;

type PhaseSummary = Pick<Phase, 'name' | 'summary'>;

/** One line for each phase, with its hosts unless they are all. */
function summary(steps: readonly Step[], phases: readonly PhaseSummary[]): string {
  const all = hostNames(steps).length;
  const lines = [...Map.groupBy(steps, ({ id }) => id.slice(0, id.indexOf('/')))].map(([phase, some]) => {
    const hosts = hostNames(some);
    const what = phases.find(({ name }) => name === phase)?.summary ?? count(some.length, 'step');
    return `  ${phase.padEnd(19)} ${what}${hosts.length === all ? '' : `  [${hosts.join(', ')}]`}\n`;
  });
  return `${lines.join('')}${total(steps)}, listed by --dry-run. More may follow from their results.\n`;
}

function hostNames(steps: readonly Step[]): readonly string[] {
  return sorted([...new Set(steps.map(({ host }) => host))]);
}

/** The same order on each line, whichever host answered first: m2 before m10. */
function sorted(names: readonly string[]): readonly string[] {
  return names.toSorted((one, other) => one.localeCompare(other, 'en', { numeric: true }));
}

function total(steps: readonly Step[]): string {
  return `${count(steps.length, 'step')} on ${count(hostNames(steps).length, 'host')}`;
}

/** Hosts with the same steps share a line. */
function stepsText({ steps, whyEmpty = 'the hosts match the cluster file' }: Plan): string {
  if (steps.length === 0) return `Nothing to do: ${whyEmpty}.\n`;
  const lines: string[] = [];
  const byStep = new Map<string, { readonly title: string; readonly hosts: string[] }>();
  for (const step of steps) {
    const key = `${step.id}\n${step.title}`;
    const known = byStep.get(key);
    if (known === undefined) byStep.set(key, { title: step.title, hosts: [step.host] });
    else known.hosts.push(step.host);
  }
  let phase = '';
  for (const [key, { title, hosts }] of byStep) {
    const name = key.slice(0, key.indexOf('/'));
    if (name !== phase) lines.push(`${name}`);
    phase = name;
    lines.push(`  ${title}  [${sorted([...new Set(hosts)]).join(', ')}]`);
  }
  return `${lines.join('\n')}\n${total(steps)}.\n`;
}
