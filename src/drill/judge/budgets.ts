/** Budgets for the waiting time of clients under each scheme. The user can override them. */

import { ownClientProbe, readBudgetValue, specialBudgets } from '../../model/drill-budgets.ts';
import { Failure } from '../../model/failure.ts';
import type { Scheme, SchemeBudgets } from '../../model/scheme.ts';
import { everyScheme } from '../../schemes/schemes.ts';
import { effectsOf } from '../faults/faults.ts';
import type { RecordingHeader } from '../recording/recording.ts';

export interface Budget {
  /** `new-connections`, or for a single place `new-connections@worker`. */
  readonly name: string;
  /** Milliseconds; for `…-failures` a number of attempts. */
  readonly limitMs: number;
  readonly source: 'scheme' | 'recording' | 'command line';
}

/** Converts a probe's name to that of its budget. */
export function budgetName(probe: string): string {
  return probe.toLowerCase().replaceAll(/[^a-z0-9]+/g, '-');
}

/** Default for clients without a specific budget: kubelets report every 10 s. */
const patientMs = 10_000;
/** etcd elects a leader within twice its election timeout, which is 1000 ms or 400 ms. */
const electionMs = { standard: 2000, 'good-lan': 1000 };
/** Applications and DNS need no control plane. With one of two replicas lost, ten attempts in a row can fail by chance, at 20 a second. */
const applicationMs = 2000;

/** Faults and exercises of the recording, by name. */
export interface Done {
  readonly faults: readonly string[];
  /** The hosts of the faults. */
  readonly victims: readonly string[];
  /** The VIP holder at the time of the fault: a lost load balancer cannot cut connections. */
  readonly vipOwner: string | undefined;
}

type Judged = Pick<RecordingHeader, 'scheme' | 'profile' | 'machines'> & Partial<Pick<RecordingHeader, 'drill' | 'probes'>>;

/** Exercises in which no request may fail, as pods are terminated gracefully. */
const gentle = /^(scale|rolling-update|node-drain)$/;

/** By the name of the budget, in milliseconds. */
export function schemeBudgets(header: Judged, done: Done): ReadonlyMap<string, number> {
  const { profile = 'standard' } = header;
  const { faults } = done;
  const scheme = everyScheme.find(({ variant }) => variant === header.scheme);
  const effects = effectsOf(faults);
  const slow = effects.has('slow') || effects.has('load');
  const connectMs = slow || scheme === undefined ? patientMs : connectOf(scheme.budgets, header, done, effects);
  const electMs = Math.max(connectMs, electionMs[profile]);
  // An API server that stays up, or shuts down gracefully, ends its watches itself, within the general watch budget.
  const cutMs = slow || !effects.has('apiserver-lost') || scheme === undefined ? undefined : cutOf(scheme, header, done, effects);
  return new Map([
    // /livez includes etcd.
    ['new-connections', effects.has('election') ? electMs : connectMs],
    ['linearizable-reads', electMs],
    ['writes', electMs],
    ['reused-connection', patientMs],
    ['watch', patientMs],
    ['kubelet', patientMs],
    // MetalLB's speakers take several seconds to declare one of them dead.
    ['application', slow || header.drill === 'announcer-power-off' ? patientMs : applicationMs],
    ['dns', slow ? patientMs : applicationMs],
    ...(faults.some((name) => gentle.test(name)) ? [['application-failures', 0] as const] : []),
    ...(effects.has('load') ? [['writes-failures', 0] as const] : []),
    ...(cutMs === undefined ? [] : [['watch-cut', cutMs] as const]),
    ...(header.probes?.some(({ probe }) => probe === ownClientProbe) ? [['your-client', 120_000] as const] : []),
    ['recover', 120_000],
    ['own-delay', 250],
  ]);
}

function connectOf(
  { newConnections, newConnectionsWithoutBalancer = newConnections, frozen, frozenBalancer = frozen, deafHolder = 0 }: SchemeBudgets,
  { machines }: Judged,
  { victims, faults }: Done,
  effects: ReturnType<typeof effectsOf>,
): number {
  const balancerFrozen = faults.map((name) => effectsOf([name])).some((own) => own.has('balancer') && own.has('frozen'));
  const balancerLost = machines.some(({ name, roles }) => victims.includes(name) && roles.includes('lb'));
  return Math.max(
    balancerLost ? newConnectionsWithoutBalancer : newConnections,
    effects.has('frozen') ? (balancerFrozen ? frozenBalancer : frozen) : 0,
    effects.has('deaf') ? deafHolder : 0,
  );
}

/** With more hosts, a node-local haproxy checks less often. */
const fullPaceHosts = 25;
/** A scheme states how long its checks take at worst. The fault must also take effect, and the client must read the reset. */
const cutMarginMs = 250;

/** A lost VIP holder cannot cut the watches that it forwarded, and a deaf host takes the VIP. A node-local load balancer always can. */
function cutOf(
  { budgets, address, balancer }: Scheme,
  { machines }: Judged,
  { victims, vipOwner }: Done,
  effects: ReturnType<typeof effectsOf>,
): number | undefined {
  const holderStays = vipOwner !== undefined && !victims.includes(vipOwner) && !effects.has('deaf');
  const cuts = address.kind === 'every-node' ? balancer === 'trivet-care' || machines.length <= fullPaceHosts : holderStays;
  if (budgets.watchCut === undefined || !cuts) return undefined;
  return (effects.has('frozen') ? (budgets.frozenWatchCut ?? budgets.frozen) : budgets.watchCut) + cutMarginMs;
}

/** The command line overrides the recording, and the recording overrides the scheme. */
export function budgetsInForce(
  scheme: ReadonlyMap<string, number>,
  recording: Readonly<Record<string, number>>,
  commandLine: ReadonlyMap<string, number>,
): readonly Budget[] {
  const budgets = new Map<string, Budget>();
  const take = (entries: Iterable<readonly [string, number]>, source: Budget['source']) => {
    for (const [name, limitMs] of entries) budgets.set(name, { name, limitMs, source });
  };
  take(scheme, 'scheme');
  take(Object.entries(recording), 'recording');
  take(commandLine, 'command line');
  return [...budgets.values()];
}

/** Parses an argument such as `new-connections=650`. Throws USAGE if it is invalid. */
export function readBudget(argument: string): readonly [string, number] {
  const [, name = '', value = ''] = /^([a-z0-9-]+(?:@[^=]+)?)=(.+)$/.exec(argument) ?? [];
  const limit = readBudgetValue(name, value);
  if (name === '' || limit === undefined) {
    throw new Failure('USAGE', `--budget ${argument}: invalid budget`, {
      remedy: `use --budget NAME=MILLISECONDS, such as --budget new-connections=650, --budget watch@worker=3s or --budget application-failures=0; names are those of probes, ${specialBudgets.join(', ')}, and a probe's with -failures for a number of attempts`,
    });
  }
  return [name, limit];
}
