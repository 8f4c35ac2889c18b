/** The description at the start of every backup. */

import * as z from 'zod';
import { storedValue } from '../../model/stored-format.ts';

const schema = z.object({
  formatVersion: z.literal(1),
  /** `20261218T165003Z-m1`: time and host. */
  name: z.string(),
  cluster: z.string(),
  host: z.string(),
  /** ISO 8601 time of the snapshot. */
  at: z.string(),
  /** `timer`, `manual`, or what it preceded: `before removing m3`. */
  reason: z.string(),
  /** etcd's revision. */
  revision: z.number(),
  /** Of etcd.db, if that was rebuilt from an archive. */
  storedRevision: z.number().optional(),
  /** Number of keys that the scratch etcd counted: about one for each Kubernetes object. */
  keys: z.number(),
  /** Size of the snapshot. */
  bytes: z.number(),
  /** The cluster's id: the SHA-256 of its first CA certificate. */
  caSha256: z.string(),
  kubernetesVersion: z.string(),
  /** etcd's alarms in the snapshot: `NOSPACE`. Empty or absent: none. */
  alarms: z.string().optional(),
  /** Present if it was recovered from the disk of a member without a quorum. */
  disk: z
    .object({
      host: z.string(),
      /** The last entry of the member's log; `members` identifies its etcd. Absent: the log was damaged. */
      log: z.object({ members: z.string(), term: z.number(), index: z.number() }).optional(),
    })
    .optional(),
});

export type BackupManifest = Readonly<z.infer<typeof schema>>;

/** Returns undefined for anything else. Throws NEWER_FORMAT. `backup`: its name or path. */
export function parseManifest(text: string, backup: string): BackupManifest | undefined {
  return schema.safeParse(storedValue(`the backup ${backup}`, text)).data;
}
