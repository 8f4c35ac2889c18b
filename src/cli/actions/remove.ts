/** Implements trivet remove: shows what it means for the quorum, asks, removes the hosts, and deletes their lines from the cluster file. */

import type { Cluster, LeavingHost } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Site } from '../../operations/decision.ts';
import { type FileChange, planFileChange, writeFileChange } from '../../operations/local-files/edit-cluster-file.ts';
import { decideRemove, type RemoveOutcome } from '../../operations/members/decide-remove.ts';
import { refuseOnlyCopies } from '../../operations/members/only-copies.ts';
import { withoutHosts } from '../../spec/edit-hosts.ts';
import { type Change, changeCluster, type RunOptions } from '../change-cluster.ts';
import { clusterFileOf } from '../cluster-options.ts';
import { quorumText } from '../quorum-text.ts';
import { keepRemainingHosts, kubectlNote } from '../remaining-hosts.ts';

export interface RemoveOptions extends RunOptions {
  /** Seconds; 0: pods are not evicted. */
  readonly drainTimeout: number;
  readonly discardVolumes?: boolean;
}

export function remove(hosts: readonly string[], options: RemoveOptions): Promise<void> {
  const names = [...new Set(hosts)];
  const decide = (site: Site) => decideRemove(site, { names, drainSeconds: options.drainTimeout });
  return changeCluster(options, { ...removal(names, options), decide });
}

export function removal(
  names: readonly string[],
  options: RemoveOptions,
): Required<Pick<Change<RemoveOutcome>, 'command' | 'bundle' | 'check' | 'present' | 'report'>> {
  const file = clusterFileOf(options);
  let change: FileChange | undefined;
  return {
    command: 'remove',
    bundle: true,
    check: async ({ outcome }, { emit }) => {
      refuseOnlyCopies(outcome.volumes, options, emit);
      if (file !== undefined) change = await planFileChange(file, `without ${names.join(' and ')}`, (text) => withoutHosts(text, names));
    },
    present: ({ cluster, outcome: { quorum } }) => ({
      explanation: `${(cluster.leaving ?? []).map(leavingLine).join('')}${workersNote(cluster)}${quorum === undefined ? '' : quorumText(quorum)}`,
      question: `Remove ${names.join(' and ')} from the cluster ${cluster.name}?`,
      shows: 'explanation',
    }),
    report: async ({ cluster, outcome: { moving, remaining } }, { seconds, skipped }) => {
      const edited = change !== undefined && (await writeFileChange(change));
      if (!moving) await keepRemainingHosts(cluster, remaining, options);
      const off = cluster.leaving?.filter(({ state }) => state === 'unreachable').map(({ host }) => host.name) ?? [];
      const notes = [
        ...linesNote(names, file, edited),
        ...(off.length === 0 ? [] : [`${off.join(', ')} could not be cleaned: it keeps the cluster's credentials until you reinstall it`]),
        ...(edited ? returnNote(cluster.leaving ?? []) : []),
        ...kubectlNote(cluster),
        ...(moving ? ['the endpoint is still being moved: go on with trivet endpoint move, retire or rollback'] : []),
        ...(skipped.length === 0 ? [] : [`skipped: ${skipped.join(', ')} cannot be reached; run trivet up when it is back`]),
      ];
      return {
        text: `${cluster.name}: removed ${names.join(', ')} in ${seconds.toFixed(1)} s\n${notes.map((note) => `  ${note}\n`).join('')}`,
        json: { cluster: cluster.name, removed: names, notCleaned: off, seconds, skipped, fileChanged: edited },
      };
    },
  };
}

function workersNote({ hosts, leaving = [] }: Cluster): string {
  const isWorker = ({ roles }: Host) => roles.includes('worker');
  return hosts.some(isWorker) || !leaving.some(({ host }) => isWorker(host)) ? '' : 'warning: no worker is left to run your pods\n';
}

export function linesNote(names: readonly string[], file: string | undefined, edited: boolean): readonly string[] {
  const [whose, were] = names.length === 1 ? ['its line', 'was'] : ['their lines', 'were'];
  return [edited ? `${whose} ${were} deleted from ${file}` : `now delete ${whose} from ${file ?? 'your command line'}`];
}

/** Only nodes join by flags; other hosts need their lines in the cluster file. */
export function returnNote(leaving: readonly Pick<LeavingHost, 'host'>[]): readonly string[] {
  const flags = leaving.flatMap(({ host: { name, roles, address } }) =>
    roles.includes('master') ? [`--master ${name}=${address}`] : roles.includes('worker') ? [`--worker ${name}=${address}`] : [],
  );
  return flags.length === 0 ? [] : [`to add ${leaving.length === 1 ? 'it' : 'them'} again: trivet join ${flags.join(' ')}`];
}

export function leavingLine({ host, state }: Pick<LeavingHost, 'host' | 'state'>): string {
  const kinds = { master: 'control-plane node', worker: 'worker', etcd: 'etcd member', lb: 'load balancer' };
  const isNode = host.roles.includes('master') || host.roles.includes('worker');
  const then = {
    serving: `${isNode ? 'its pods are evicted, and ' : ''}${host.adopted ? 'kubeadm reset removes Kubernetes from it; its packages stay' : 'everything that trivet installed on it is removed'}${host.roles.includes('master') ? '; another control-plane node keeps its backups and its audit log' : ''}`,
    unreachable:
      isNode && !host.roles.includes('master')
        ? 'it cannot be reached; if it boots again, the cluster refuses it'
        : host.adopted
          ? 'it cannot be reached; it must not boot again before it is reinstalled'
          : 'it cannot be reached; if it boots again, it takes itself out of service',
    reinstalled: 'it has no files of this cluster any more',
  }[state];
  return `${host.name} (${host.address}, ${host.roles.map((role) => kinds[role]).join(', ')}): ${then}\n`;
}
