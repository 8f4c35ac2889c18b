/** Health checks: the same list serves status, preflight, the gates between hosts, and drills. */

import type { Cluster } from './cluster.ts';
import type { ReadFact } from './fact.ts';
import type { FailureCode } from './failure-codes.ts';
import type { Host } from './host.ts';
import type { Step } from './step.ts';

/** error: the cluster is unhealthy, and an operation must not start or continue. */
export type Severity = 'error' | 'warning';

export interface Problem {
  readonly severity: Severity;
  /** Identifies the kind of problem: kebab-case, stable. */
  readonly check: string;
  /** undefined: the problem concerns the cluster, or the network between its hosts. */
  readonly host?: string;
  /** What is wrong, without the host's name and without a final full stop. */
  readonly message: string;
  /** The next command or action. */
  readonly remedy: string;
  /** A more specific failure code than PREFLIGHT, if there is one. */
  readonly code?: FailureCode;
  /** It began less than a minute ago and usually ends by itself. Gates wait for its end; doctor shows it as a warning. */
  readonly settling?: boolean;
  /** It does not end by itself: if it remains at the end of an operation, the operation fails. */
  readonly lasting?: boolean;
  /** Whether another problem only follows from this one: status and doctor leave that out. */
  readonly explains?: (other: Problem) => boolean;
  /** What `trivet doctor --fix` does on the host. Absent: it needs a decision. */
  readonly fix?: Fix;
}

/** A step for the host of its problem, and those that must precede it. */
export type Fix = Omit<Step, 'host'> & { readonly after?: readonly Fix[] };

export interface CheckInput {
  readonly cluster: Cluster;
  /** The hosts to check. */
  readonly hosts: readonly Host[];
  /** Checks with the same function share its cached facts: pass a new one for each round. */
  readonly read: ReadFact;
  /** Milliseconds since 1970 by the operator's clock. Default: Date.now. */
  readonly now?: () => number;
}

export interface Check {
  readonly name: string;
  /** Returns no problems if healthy. An unreachable host is a problem, not an exception. */
  readonly run: (input: CheckInput) => Promise<readonly Problem[]>;
}

/** Finds the problems in gathered facts. Pure. */
export type Judge<Seen> = (seen: Seen) => readonly Problem[];

/** Creates checks that share their facts: `gather` runs once for each `read` function and cluster. */
export function checksOf<Seen>(
  gather: (input: CheckInput) => Promise<Seen>,
  judges: Readonly<Record<string, Judge<Seen>>>,
): readonly Check[] {
  const gathered = new WeakMap<ReadFact, Map<Cluster, Promise<Seen>>>();
  const seen = (input: CheckInput): Promise<Seen> => {
    const byCluster = gathered.get(input.read) ?? new Map<Cluster, Promise<Seen>>();
    const known = byCluster.get(input.cluster) ?? gather(input);
    gathered.set(input.read, byCluster.set(input.cluster, known));
    return known;
  };
  return Object.entries(judges).map(([name, judge]) => ({ name, run: async (input) => judge(await seen(input)) }));
}

/** Runs checks in parallel; returns their problems in the order of the checks. */
export async function runChecks(checks: readonly Check[], input: CheckInput): Promise<readonly Problem[]> {
  return (await Promise.all(checks.map((check) => check.run(input)))).flat();
}
