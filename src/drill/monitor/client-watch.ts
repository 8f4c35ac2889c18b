/** Watches clients during an upgrade or a reboot: their budgets, and the failure that ends the run. */

import { randomBytes } from 'node:crypto';
import { type Cluster, masters } from '../../model/cluster.ts';
import { countsFailures } from '../../model/drill-budgets.ts';
import { Failure } from '../../model/failure.ts';
import type { FailureCode } from '../../model/failure-codes.ts';
import type { RunWatch } from '../../model/operation.ts';
import { readBudget } from '../judge/budgets.ts';
import { seconds } from '../judge/reason.ts';
import { outside } from '../run/places.ts';
import type { Exceeded } from './live-budgets.ts';
import { type Monitored, type MonitorOptions, startMonitor } from './monitor.ts';
import { clientNode, type MonitorContext } from './monitor-places.ts';

export interface ClientOptions {
  readonly clients: boolean;
  readonly budget?: readonly string[];
  readonly rollback?: boolean;
}

interface ClientWatch extends Omit<MonitorOptions, 'id'> {
  /** `back`: the command that undoes the work. undefined: no budget ends it. */
  readonly stops: { readonly code: FailureCode; readonly back: string } | undefined;
  readonly measured: (monitored: Monitored, exceeded: Failure | undefined) => void;
}

export async function watchClients(context: MonitorContext, { stops, measured, ...options }: ClientWatch): Promise<RunWatch> {
  const monitor = await startMonitor(context, { ...options, id: randomBytes(4).toString('hex') });
  const lost = Promise.withResolvers<Failure>();
  let exceeded: Failure | undefined;
  void monitor.exceeded.then((found) => {
    exceeded = stops && budgetFailure(found, stops.code, `the ${options.title}`, stops.back);
    if (exceeded !== undefined) lost.resolve(exceeded);
  });
  const release = async (): Promise<void> => {
    const monitored = await monitor.stop();
    if (monitored !== undefined) measured(monitored, exceeded);
  };
  return { lost: lost.promise, release };
}

const budgetNames = ['new-connections', 'writes', 'new-connections-failures', 'writes-failures'];

/** Parses --budget. Throws USAGE. */
export function readBudgets({ clients, budget = [] }: ClientOptions): ReadonlyMap<string, number> {
  if (!clients && budget.length > 0) throw new Failure('USAGE', '--budget needs clients', { remedy: 'omit --budget or --no-clients' });
  const unknown = budget.find((argument) => !budgetNames.includes(argument.split(/[@=]/)[0] ?? ''));
  if (unknown !== undefined) {
    throw new Failure('USAGE', `--budget ${unknown}: this command has no such budget`, {
      remedy: `use one of ${budgetNames.join(', ')}, such as --budget writes=30s`,
    });
  }
  return new Map(budget.map(readBudget));
}

export function budgetsOf(cluster: Cluster, options: ClientOptions): ReadonlyMap<string, number> {
  const given = readBudgets(options);
  for (const budget of given.keys()) {
    const [name = '', place = outside] = budget.split('@');
    const places = name.startsWith('writes') ? [outside] : [outside, clientNode(cluster)?.name];
    if (places.includes(place)) continue;
    throw new Failure('USAGE', `--budget ${budget}: no such client runs on ${place}`, {
      remedy: `use ${places.map((one) => `${name}@${one}`).join(' or ')}`,
    });
  }
  const limitMs = restartsInterruptApi(cluster) ? 90_000 : 10_000;
  return new Map([['new-connections', limitMs], ['writes', limitMs], ...given]);
}

/** Reports whether clients depend on a single apiserver or a single etcd member. */
function restartsInterruptApi(cluster: Cluster): boolean {
  return (
    masters(cluster).length === 1 ||
    masters(cluster).some(({ address, internalAddress }) => [address, internalAddress].includes(cluster.endpoint.address)) ||
    cluster.hosts.filter(({ roles }) => roles.includes('etcd')).length === 1
  );
}

function budgetFailure(
  { budget, limit, measured, probe, from, lastError }: Exceeded,
  code: FailureCode,
  work: string,
  back: string,
): Failure {
  const client = `${probe} from ${from === outside ? 'this computer' : from}`;
  const [what, larger] = countsFailures(budget)
    ? [`${measured} of the ${client} failed; the budget is ${limit}`, measured * 10]
    : [`${client} did not succeed for ${seconds(measured)}; the budget is ${seconds(limit)}`, `${Math.ceil(measured / 1000) * 3}s`];
  return new Failure(code, `${work} was stopped: ${what}`, {
    findings: [
      ...(lastError === undefined ? [] : [`last error: ${lastError}`]),
      'no further step was started; a step that was running completes on its host',
    ],
    remedy: `check with trivet status that clients are served. Then run the same command to continue, add --budget ${budget}=${larger} to allow more, or go back: ${back}`,
  });
}
