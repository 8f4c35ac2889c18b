/** A plan is data. The terminal, JSON, Markdown and the saved plan are views of it. */

import type { RunOperationResult } from '../../engine/run-operation.ts';
import { type Change, type Effects, type FieldChange, joinEffects, type Restart } from '../../model/change.ts';
import { type Cluster, etcdHosts, masters } from '../../model/cluster.ts';
import { receiptDirectory } from '../../model/receipt.ts';
import type { Action, Step } from '../../model/step.ts';
import { onlyWaits } from '../../model/step.ts';
import type { Decision } from '../decision.ts';

export interface PlannedStep {
  readonly id: string;
  readonly host: string;
  readonly title: string;
  readonly kind: Action['kind'];
  /** It waits, or keeps a record for trivet. */
  readonly bookkeeping?: true | undefined;
}

export interface Plan {
  readonly cluster: string;
  /** How the cluster file differs from that of the last run. */
  readonly file: readonly FieldChange[];
  readonly changes: readonly Change[];
  /** Absent: the command does not tell. */
  readonly restarts?: readonly Restart[] | undefined;
  readonly interrupts?: readonly string[] | undefined;
  readonly destroys: readonly string[];
  /** Changes by hand that stay. */
  readonly edits: readonly Change[];
  readonly warnings: readonly string[];
  /** Names of the hosts that cannot be reached. */
  readonly skipped: readonly string[];
  readonly steps: readonly PlannedStep[];
}

export function planOf(
  { cluster, effects, setsUp = [], edits = [], destroys, file = [] }: Decision<unknown>,
  { planned, skipped }: Pick<RunOperationResult, 'planned' | 'skipped'>,
  warnings: readonly string[],
): Plan {
  const inUse = planned.filter(({ host }) => !setsUp.includes(host));
  const all = joinEffects(effects, ...planned.map((step) => (inUse.includes(step) ? effectsOf(step, inUse) : inCluster(step))));
  const restarts = byHosts(all.restarts);
  const interrupts = [...new Set([...restarts.flatMap((one) => clientsOf(one, cluster)), ...(all.interrupts ?? [])])];
  const ofSteps = planned.flatMap(({ host, warning }) => (warning === undefined ? [] : `${host}: ${warning}`));
  return {
    cluster: cluster.name,
    file: planned.length === 0 ? [] : file,
    changes: byHosts(all.changes),
    ...(effects && { restarts, interrupts }),
    destroys,
    edits: byHosts(edits),
    warnings: [...new Set([...warnings, ...ofSteps])],
    skipped,
    steps: planned.map((step) => {
      const { id, host, title, action } = step;
      return { id, host, title, kind: action.kind, ...(isBookkeeping(step) && { bookkeeping: true }) };
    }),
  };
}

/** Whether running it would change anything. */
export function hasChanges({ steps, changes }: Plan): boolean {
  return steps.length + changes.length > 0;
}

function effectsOf({ host, action, effects }: Step, steps: readonly Step[]): Effects {
  const unit = 'restarts' in action ? action.restarts : undefined;
  const reloads = unit && steps.some((one) => one.action.kind === 'service' && one.action.unit === unit && one.action.reloads);
  const units: readonly Restart[] = unit ? [{ what: `${unit.replace(/\.service$/, '')}${reloads ? ' (only a reload)' : ''}` }] : [];
  return {
    ...effects,
    changes: effects?.changes?.map((one) => ({ hosts: [host], ...one })),
    restarts: [...(effects?.restarts ?? []), ...units].map((one) => ({ hosts: [host], ...one })),
  };
}

/** A host that is set up may act for the cluster. */
function inCluster({ effects }: Step): Effects {
  return { changes: effects?.changes?.filter(({ hosts }) => hosts !== undefined) };
}

/** Equal items become one, with all their hosts. */
function byHosts<T extends Change | Restart>(items: readonly T[] = []): readonly T[] {
  return [...Map.groupBy(items, (one) => JSON.stringify({ ...one, hosts: undefined })).values()].flatMap((same) => {
    const hosts = sortedNames(same.flatMap((one) => one.hosts ?? []));
    return same.slice(0, 1).map((one) => ({ ...one, hosts: hosts.length === 0 ? undefined : hosts }));
  });
}

/** Each once, whichever host answered first: m2 before m10. */
export function sortedNames(names: readonly string[]): readonly string[] {
  return [...new Set(names)].toSorted((one, other) => one.localeCompare(other, 'en', { numeric: true }));
}

function clientsOf({ what }: Restart, cluster: Cluster): readonly string[] {
  const alone = 'all clients of the API, until it is back; pods keep running';
  switch (what) {
    case 'kubelet':
    case 'containerd':
      return ['open kubectl exec, logs and port-forward; a restart of the kubelet or of containerd stops no pod'];
    case 'kube-apiserver':
      return [
        masters(cluster).length === 1 ? alone : 'open watches and kubectl exec at each apiserver in turn; the others serve meanwhile',
      ];
    case 'etcd':
      return (cluster.etcd.name === 'hosted' ? etcdHosts(cluster) : masters(cluster)).length < 3 ? [alone] : [];
    default:
      return [];
  }
}

function isBookkeeping({ action, bookkeeping }: Step): boolean {
  const isRecord =
    (action.kind === 'remove' || (action.kind === 'file' && !action.restarts)) && action.path.startsWith(`${receiptDirectory}/`);
  return bookkeeping ?? (isRecord || onlyWaits(action));
}
