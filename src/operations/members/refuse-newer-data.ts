/** Refuses to clean a control-plane node that holds the real data, while another one has created an empty cluster. */

import { readDisk } from '../../components/backup/disk-state.ts';
import { etcdRevision } from '../../components/backup/etcd-revision.ts';
import { dataDirectory } from '../../components/backup/restore-program.ts';
import { memberAt } from '../../components/etcd/etcd-members.ts';
import { membersSeenBy } from '../../components/etcd/members-seen-by.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';

/**
 * Without its data, the first member of a stacked etcd creates a new etcd when it starts, if the others do not answer. That one has no other
 * members, so these look removed. `master`: whose etcd answers. `removed`: hosts that it does not know. Throws PREFLIGHT.
 */
export async function refuseNewerData(cluster: Cluster, master: Host, removed: readonly Host[], read: ReadFact): Promise<void> {
  if (cluster.etcd.name !== 'stacked' || removed.length === 0) return;
  const revisionOf = async (host: Host) => {
    const data = dataDirectory(cluster, host);
    const { revision } = await read(host, etcdRevision(cluster.etcd.access(cluster, host), data));
    // A member that has started without a quorum answers nobody, and locks its database.
    return revision ?? (data === undefined ? undefined : await readDisk(cluster, host, data, read))?.state?.revision ?? 0;
  };
  const [answering, ...others] = await Promise.all([master, ...removed].map(revisionOf));
  const newer = removed.filter((_, index) => (others[index] ?? 0) > (answering ?? 0)).map(({ name }) => name);
  if (newer.length === 0) return;
  throw new Failure(
    'PREFLIGHT',
    `the etcd on ${master.name} has lost its data and started empty; ${newer.join(', ')} still ${newer.length === 1 ? 'has' : 'have'} those of the cluster; nothing was changed`,
    {
      host: master.name,
      remedy: `trivet restore rebuilds etcd from the data on ${newer.join(', ')} (docs/backup.md)`,
    },
  );
}

/** The same while no apiserver lists the nodes: that of an empty cluster refuses admin.conf. `control`: the nodes that have joined. */
export async function refuseEmptyFounder(cluster: Cluster, control: readonly Host[], read: ReadFact): Promise<void> {
  if (cluster.etcd.name !== 'stacked' || control.length < 2) return;
  const members = await membersSeenBy(cluster, control, read);
  const founder = members.length === 1 ? control.find((host) => memberAt(members, host.internalAddress)) : undefined;
  const others = control.filter((host) => host !== founder);
  if (founder !== undefined) await refuseNewerData(cluster, founder, others, read);
}
