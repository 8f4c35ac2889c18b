/** Phase: makes a backup now, on one control-plane node. */

import { type Cluster, masters, reachableHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { Phase } from '../../model/phase.ts';
import { backupSuffix, snapshotDirectory, timeStamp } from './backup-paths.ts';
import { backupArgv } from './backup-program.ts';
import { etcdRevision } from './etcd-revision.ts';

export interface BackupRequest {
  /** For its name. */
  readonly at: Date;
  /** For lists: `before removing m3`. Letters, digits, spaces and -. */
  readonly reason: string;
  /** Hosts that are about to leave: another one keeps the backup, if possible. */
  readonly except?: readonly Host[];
}

/** Does nothing for an etcd that the user manages. Throws BACKUP if no member of etcd answers. A member without quorum is enough. */
export function takeBackup({ at, reason, except = [] }: BackupRequest): Phase {
  return {
    name: 'backup',
    summary: 'back up etcd and the keys of the cluster',
    usualSeconds: 5,
    hosts: (cluster) => (cluster.etcd.name === 'foreign' ? [] : masters(cluster)),
    adopted: true,
    plan: async ({ cluster, host, read }) => {
      const control = reachableHosts(cluster, masters(cluster));
      const staying = control.filter((one) => !except.some(({ address }) => address === one.address));
      const chosen = (await withNewestState(cluster, staying, read)) ?? (await withNewestState(cluster, control, read));
      if (chosen === undefined && host === control[0]) throw noEtcd(control);
      if (chosen !== host) return [];
      const name = `${timeStamp(at)}-${host.name}`;
      return [
        {
          id: 'backup/take',
          host: host.name,
          title: `make the backup ${name}`,
          action: {
            kind: 'command',
            argv: backupArgv(cluster, host, 'take', name, reason),
            check: ['test', '-s', `${snapshotDirectory}/${name}${backupSuffix}`],
            timeoutSeconds: 1800,
            hint: `the last lines above show the reason; trivet backup list shows earlier backups`,
          },
        },
      ];
    },
  };
}

/** A member that lost its data may have created an empty cluster of its own, so the revision decides. */
async function withNewestState(cluster: Cluster, hosts: readonly Host[], read: ReadFact): Promise<Host | undefined> {
  const states = await Promise.all(
    hosts.map(async (host) => ({ host, etcd: await read(host, etcdRevision(cluster.etcd.access(cluster, host), undefined)) })),
  );
  const answering = states.filter(({ etcd }) => etcd.answers);
  return answering.toSorted((one, other) => (other.etcd.revision ?? 0) - (one.etcd.revision ?? 0))[0]?.host;
}

function noEtcd(hosts: readonly Host[]): Failure {
  return new Failure('BACKUP', `no backup can be made: etcd does not answer on ${hosts.map(({ name }) => name).join(', ')}`, {
    remedy: 'trivet status shows the members; trivet restore rebuilds them from an earlier backup',
  });
}
