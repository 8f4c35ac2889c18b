/** Names of drill budgets in the cluster file, in recordings and on the command line. */

/** Named after probes: the longest time without a success, in milliseconds. */
const gapBudgets = [
  'new-connections',
  'linearizable-reads',
  'writes',
  'reused-connection',
  'watch',
  'counter',
  'kubelet',
  'application',
  'dns',
  'your-client',
] as const;

/** The name of the probe of --client. */
export const ownClientProbe = 'your client';

/** Other budgets, in milliseconds. */
export const specialBudgets = ['detect', 'fail-over', 'recover', 'watch-cut', 'own-delay'] as const;

/** Suffix of a probe's name in a budget for failed attempts during the fault. */
export const failuresSuffix = '-failures';

/** All names, except those for a single place (`watch@w1`). */
export const budgetNames: readonly string[] = [...gapBudgets, ...specialBudgets, ...gapBudgets.map((name) => `${name}${failuresSuffix}`)];

/** Whether the budget is a number of failed attempts. The name may have a place, as in watch@w1. */
export function countsFailures(name: string): boolean {
  return (name.split('@')[0] ?? '').endsWith(failuresSuffix);
}

/** Parses `650`, `650ms` or `0.65s` as 650. A number of failures must be an integer without a unit. Returns undefined if invalid. */
export function readBudgetValue(name: string, value: unknown): number | undefined {
  if (typeof value === 'number') return usable(name, value);
  if (typeof value !== 'string') return undefined;
  const [, digits = '', unit = ''] = /^(\d{1,9}(?:\.\d{1,6})?) ?(ms|s)?$/.exec(value) ?? [];
  if (digits === '' || (unit !== '' && countsFailures(name))) return undefined;
  return usable(name, unit === 's' ? Math.round(Number(digits) * 1e6) / 1e3 : Number(digits));
}

/** Eleven days, longer than any drill. */
const mostMs = 1e9;

function usable(name: string, value: number): number | undefined {
  if (!(value >= 0 && value <= mostMs) || (countsFailures(name) && !Number.isInteger(value))) return undefined;
  return value;
}
