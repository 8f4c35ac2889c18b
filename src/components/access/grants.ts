/** Personal access: a binding for each certificate, and on the hosts a list of the revoked ones, which no restore changes. */

import type { Grant } from '../../model/access.ts';
import type { Binding } from '../../model/api-objects.ts';
import { type Cluster, masters, reachableHosts, workers } from '../../model/cluster.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { fieldsOf } from '../../model/json.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { itemsOf } from '../kubeadm/api-list.ts';
import { lastingFile } from '../steps.ts';
import { bindingLists, unbindStep } from './bindings.ts';

/** Its value is the id. The annotations are this with -name and -until. */
export const grantLabel = 'trivet.dev/access';

export function grantOf(binding: unknown): Grant {
  const { labels, annotations, namespace } = fieldsOf(fieldsOf(binding).metadata);
  const noted = (key: string): string => String(fieldsOf(annotations)[`${grantLabel}-${key}`] ?? '').replaceAll(/\p{Cc}/gu, '?');
  const role = String(fieldsOf(fieldsOf(binding).roleRef).name ?? '').replace('cluster-admin', 'admin');
  return { id: String(fieldsOf(labels)[grantLabel]), name: noted('name'), role, namespace: namespace?.toString(), until: noted('until') };
}

export function isValid({ until }: Grant): boolean {
  return !(Date.parse(until) < Date.now());
}

export async function readBindings(master: Host, read: ReadFact, query = ''): Promise<readonly Binding[]> {
  const lists = await Promise.all(bindingLists(master, query).map((fact) => read(master, fact)));
  return lists.flatMap((list) => itemsOf(list, 'the bindings'));
}

export async function readGrants(master: Host, read: ReadFact): Promise<readonly Grant[]> {
  const grants = (await readBindings(master, read, `?labelSelector=${grantLabel}`)).map(grantOf);
  return grants.filter(({ id }) => /^[0-9a-f]{12}$/.test(id)).toSorted((one, other) => one.name.localeCompare(other.name));
}

/** An id on each line. Beside the backups, it outlasts a reset as they do. */
const revokedPath = ({ roles }: Host): string => `/var/lib/${roles.includes('master') ? 'trivet-backup' : 'trivet'}/revoked-access`;

const revokedOn = (host: Host): Fact<readonly string[]> => ({
  name: 'revoked-access',
  lasting: true,
  argv: ['cat', revokedPath(host)],
  parse: ({ stdout }) => stdout.match(/^[0-9a-f]{12}$/gm) ?? [],
});

/** Workers may be all that is left. */
const keepers = (cluster: Cluster): readonly Host[] => [...masters(cluster), ...workers(cluster).slice(0, 3)];

export async function revokedIds(cluster: Cluster, read: ReadFact): Promise<readonly string[]> {
  const lists = await Promise.all(reachableHosts(cluster, keepers(cluster)).map((host) => unlessUnreadable(read(host, revokedOn(host)))));
  return [...new Set(lists.flatMap((ids = []) => ids))].sort();
}

export function keepRevoked(more: readonly string[]): Phase {
  return {
    name: 'revoked-access',
    summary: 'keep the list of revoked kubeconfigs, for a restore',
    usualSeconds: 1,
    hosts: keepers,
    adopted: true,
    plan: async ({ cluster, host, read }) => {
      const ids = [...new Set([...(await revokedIds(cluster, read)), ...more])].sort();
      const action = lastingFile(revokedPath(host), `${ids.join('\n')}\n`);
      return ids.length === 0 ? [] : [{ id: 'revoked-access/list', host: host.name, title: `write ${revokedPath(host)}`, action }];
    },
  };
}

/** Default: all that were ever revoked, after a restore. The apiserver on the host must serve. */
export async function unbindSteps({ cluster, host, read }: PlanInput, phase: string, only?: readonly string[]): Promise<readonly Step[]> {
  const ids = only ?? (await revokedIds(cluster, read));
  if (ids.length === 0) return [];
  // The dry run of a restore cannot know the bindings of the backup.
  const lists = bindingLists(host).map((fact) => read(host, only ? fact : { ...fact, instead: { kind: 'listed', items: [] } }));
  const bindings = (await Promise.all(lists)).flatMap((list) => itemsOf(list, 'the bindings'));
  return bindings.flatMap((binding) => unbindStep(host, phase, binding, ids));
}
