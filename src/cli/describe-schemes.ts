/** Describes what each scheme survives and costs, for the terminal, JSON output and docs/reference/schemes.md. */

import type { Scheme, SurvivableFault } from '../model/scheme.ts';
import { everyScheme } from '../schemes/schemes.ts';

/** unknown: depends on the user's own load balancer. not-there: not applicable, as the scheme has no such component. */
export type Outcome = 'survived' | 'not-survived' | 'not-there' | 'unknown';

export interface SchemeDescription {
  readonly name: string;
  /** The value of `scheme` in the cluster file. */
  readonly variant: string;
  readonly summary: string;
  /** In the order of everyFault. */
  readonly outcomes: readonly { readonly fault: SurvivableFault; readonly outcome: Outcome }[];
  readonly costs: readonly string[];
}

/** In the order in which they are shown; `briefly` fits a table of 80 columns. */
export const everyFault: readonly { readonly fault: SurvivableFault; readonly briefly: string }[] = [
  { fault: 'machine-power-off', briefly: 'node power off' },
  { fault: 'machine-isolated', briefly: 'node isolated' },
  { fault: 'apiserver-killed', briefly: 'apiserver dies' },
  { fault: 'apiserver-frozen', briefly: 'apiserver hangs' },
  { fault: 'kubelet-killed', briefly: 'kubelet dies' },
  { fault: 'balancer-killed', briefly: 'balancer dies' },
  { fault: 'balancer-power-off', briefly: 'lb power off' },
];

export function describeSchemes(): readonly SchemeDescription[] {
  return everyScheme.map((scheme) => {
    const { name, variant, summary, costs } = scheme;
    return {
      name,
      variant,
      summary,
      outcomes: everyFault.map(({ fault }) => ({ fault, outcome: outcomeOf(fault, scheme) })),
      costs,
    };
  });
}

function outcomeOf(fault: SurvivableFault, { survives, address, balancer }: Scheme): Outcome {
  if (survives.includes(fault)) return 'survived';
  if (address.kind === 'user') return 'unknown';
  if (fault === 'balancer-power-off' && !(address.kind === 'one-host' && address.role === 'lb')) return 'not-there';
  // LVS balances in the kernel: no process can die.
  if (fault === 'balancer-killed' && (balancer === undefined || balancer === 'lvs')) return 'not-there';
  return 'not-survived';
}
