/** What `trivet up` tells the recorder of a control-plane node, and what that reports. */

import type { BackupOptions } from '../../model/cluster-spec.ts';
import type { EtcdAccess } from '../../model/etcd-topology.ts';
import type { EtcdClient } from '../etcd-client.ts';
import type { StorageAccess } from '../storage/access.ts';
import type { Seal } from '../storage/keys.ts';
import type { Store } from '../storage/rclone.ts';
import type { Description } from '../storage/sealed-files.ts';

export interface RecorderSettings extends Pick<BackupOptions, 'keep' | 'keepDays'> {
  readonly cluster: string;
  readonly host: string;
  readonly archive: boolean;
  readonly access: StorageAccess;
  /** The text of its file. */
  readonly seal: string;
  readonly etcd: EtcdAccess;
}

/** What the two jobs of the recorder share. */
export interface RecorderContext {
  readonly settings: RecorderSettings;
  readonly seal: Seal;
  readonly of: Pick<Description, 'cluster' | 'ca'>;
  readonly etcd: EtcdClient;
  readonly withStore: <T>(work: (store: Store) => Promise<T>) => Promise<T>;
  /** undefined: the problem with that subject is over. */
  readonly report: (subject: 'state' | 'copies' | 'archive' | 'gap' | 'rights' | 'etcd', text: string | undefined) => void;
  /** When the archive is next checked for gaps, by performance.now(); undefined while another host records. */
  auditAt: number | undefined;
}
