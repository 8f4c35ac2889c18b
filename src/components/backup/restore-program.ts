/** The program that rebuilds the control plane's data on one host from a backup. */

import { type Cluster, isAdopted, masters } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { initialCluster } from '../etcd/etcd-config.ts';
import { etcdDataDirectory, etcdPki, etcdUnit, etcdUser } from '../etcd/etcd-paths.ts';
import { stackedDataDirectory } from '../etcd/stacked/data-directory.ts';
import { shellProgram } from '../shell-program.ts';
import { backupDirectory, timeOf } from './backup-paths.ts';
import { limitSeconds } from './backup-program.ts';
import { type EtcdManifest, etcdManifest, type StaticMember } from './etcd-manifest.ts';
import type { LocalBackup } from './read-backup.ts';

/** By the name of the host. A host without an entry has trivet's own layout. */
export type StaticMembers = ReadonlyMap<string, StaticMember>;

/** undefined: trivet has laid out etcd itself. Hosts that it joined to an adopted cluster follow the user's kubeadm configuration. */
export async function readEtcdManifest(cluster: Cluster, host: Host, read: ReadFact): Promise<EtcdManifest | undefined> {
  const hasPod = cluster.etcd.name === 'stacked' && host.roles.includes('master');
  return hasPod && (host.adopted || isAdopted(cluster)) ? read(host, etcdManifest) : undefined;
}

/** Where a host keeps the data of its member; undefined: it has none. */
export function dataDirectory(cluster: Cluster, host: Host, staticMembers?: StaticMembers): string | undefined {
  const member = staticMembers?.get(host.name);
  if (member !== undefined) return member.data;
  if (cluster.etcd.name === 'hosted') return host.roles.includes('etcd') ? etcdDataDirectory : undefined;
  return cluster.etcd.name === 'stacked' && host.roles.includes('master') ? stackedDataDirectory(cluster) : undefined;
}

interface RestoredData {
  /** Of the restore. */
  readonly id: string;
  readonly backup: LocalBackup;
  /** The hosts of the rebuilt etcd. */
  readonly members: readonly Host[];
  readonly staticMembers?: StaticMembers;
}

/** `args`: a verb, and the path of the backup on the host. */
export function restoreArgv(
  cluster: Cluster,
  host: Host,
  { id, members, backup, staticMembers }: RestoredData,
  ...args: readonly string[]
): readonly string[] {
  const hosted = cluster.etcd.name === 'hosted' && host.roles.includes('etcd');
  const member = staticMembers?.get(host.name);
  const peers = members.map((one) => {
    const found = staticMembers?.get(one.name);
    return found === undefined ? initialCluster([one]) : `${found.name}=${found.peerUrl}`;
  });
  const program = shellProgram('components/backup/restore.sh', {
    id,
    directory: backupDirectory,
    name: host.name,
    member: member?.name ?? host.name,
    image: member?.image ?? '',
    data: members.includes(host) ? (dataDirectory(cluster, host, staticMembers) ?? '') : '',
    owner: hosted ? `${etcdUser}:${etcdUser}` : (member?.owner ?? 'root:root'),
    peer_url: member?.peerUrl ?? `https://${host.internalAddress}:2380`,
    pki: hosted ? `${etcdPki}/etcd` : '/etc/kubernetes/pki/etcd',
    members: peers.join(','),
    // The new revision is that time in milliseconds: restoreId() chooses one that is larger than all earlier revisions.
    bump: (timeOf(id) ?? 0) - (backup.manifest.storedRevision ?? backup.manifest.revision),
    revision: backup.manifest.revision,
    control_plane: masters(cluster).includes(host) ? 'yes' : '',
    unit: hosted ? etcdUnit : '',
    alarms: backup.manifest.alarms ?? '',
    seconds: limitSeconds(250, backup.manifest.bytes / 2),
  });
  return ['sh', '-c', program, 'restore', ...args];
}
