/** Renders the findings of doctor: what is wrong, what it means, how to see it, and how to fix it. */

import { explanations } from '../health/doctor/explanations.ts';
import type { Problem } from '../model/check.ts';
import { plural } from '../model/text.ts';
import { withSameCauses } from './same-causes.ts';

export interface Diagnosis {
  readonly cluster: string;
  readonly problems: readonly Problem[];
  readonly checks: number;
  readonly hosts: number;
  readonly seconds: number;
}

/**
 * Returns the second run's problems, without errors from checks that passed in the first. A check that failed in both may name another host
 * now: the fault comes and goes.
 */
export function lastingProblems(first: readonly Problem[], second: readonly Problem[]): readonly Problem[] {
  const failed = new Set(first.flatMap(({ severity, check }) => (severity === 'error' ? [check] : [])));
  return second
    .filter(({ severity, check }) => severity === 'warning' || failed.has(check))
    .map((problem) => (problem.settling === true ? { ...problem, severity: 'warning' } : problem));
}

/** Before the second check, and before a third one if hosts lack CPU time. */
const laterLooksMs = [2000, 8000];

/** Repeats the checks after errors: one missed request is not a failure. */
export async function lastingAfter(
  look: () => Promise<readonly Problem[]>,
  wait: (ms: number) => Promise<unknown>,
): Promise<readonly Problem[]> {
  const first = await look();
  let found = first;
  for (const [index, ms] of laterLooksMs.entries()) {
    if (!found.some(({ severity }) => severity === 'error')) break;
    if (index > 0 && !found.some(isCpuTime)) break;
    await wait(ms);
    found = lastingProblems(first, await look());
  }
  // It is there to explain errors.
  return found.some(({ severity }) => severity === 'error') ? found : found.filter((problem) => !isCpuTime(problem));
}

function isCpuTime({ check }: Problem): boolean {
  return check === 'cpu-time';
}

export function doctorText({ cluster, problems, checks, hosts, seconds }: Diagnosis, ifNone = 'is healthy'): string {
  // Counted as they are listed.
  const errors = grouped(problems.filter(({ severity }) => severity === 'error'));
  const warnings = grouped(problems.filter(({ severity }) => severity === 'warning'));
  const findings = [...errors, ...warnings];
  const fixable = findings.filter(([first]) => first?.fix !== undefined).length;
  const extent = `${checks} checks on ${plural(hosts, 'host')} in ${seconds.toFixed(1)} s`;
  if (problems.length === 0) return `${cluster} ${ifNone}: ${extent}\n`;
  const total = [plural(errors.length, 'error'), plural(warnings.length, 'warning')].join(', ');
  const hint =
    fixable === 0
      ? ''
      : `trivet doctor --fix repairs ${fixable === findings.length ? (fixable === 1 ? 'it' : 'all of them') : `${fixable} of them`}\n`;
  return `${findings.map((group, index) => findingText(group, findings[index - 1])).join('\n')}\n${cluster}: ${total}; ${extent}\n${hint}`;
}

/** For `-o json`. */
export function doctorJson({ problems, ...diagnosis }: Diagnosis) {
  const findings = problems.map(({ fix, ...problem }) => ({
    ...problem,
    ...explained(problem),
    ...(fix === undefined ? {} : { fix: fix.title }),
  }));
  return { ...diagnosis, healthy: problems.every(({ severity }) => severity !== 'error'), findings };
}

/** 0: nothing found, 1: errors, 4: only warnings. */
export function doctorExitCode(problems: readonly Problem[]): number {
  if (problems.some(({ severity }) => severity === 'error')) return 1;
  return problems.length === 0 ? 0 : 4;
}

/** The same problem on several hosts is one finding. */
function grouped(problems: readonly Problem[]): readonly (readonly Problem[])[] {
  return [...Map.groupBy(withSameCauses(problems), ({ check, message, remedy }) => `${check}\n${message}\n${remedy}`).values()];
}

/** Explains a check only once: each apiserver is a finding of its own. */
function findingText(group: readonly Problem[], before: readonly Problem[] | undefined): string {
  const [first] = group;
  if (first === undefined) return '';
  const hosts = group.flatMap(({ host }) => host ?? []);
  const { means, see } = explained(first);
  const automatic = first.fix === undefined ? '' : '   (--fix does it)';
  const explanation = before?.[0]?.check === first.check ? '' : `  means  ${means}\n  see    ${see}\n`;
  return `${first.severity} ${first.check}: ${hosts.length === 0 ? '' : `${hosts.join(', ')}: `}${first.message}
${explanation}  fix    ${first.remedy}${automatic}
`;
}

function explained({ check }: Pick<Problem, 'check'>): { readonly means: string; readonly see: string } {
  const { means = '', see = '' } = explanations[check] ?? {};
  return { means, see };
}
