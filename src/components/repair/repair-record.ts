/** What the repairs on a host leave for status. repair.sh writes it. */

import * as z from 'zod';
import type { RecordDefinition } from '../../model/stored-format.ts';
import { etcdPidFile } from '../etcd/etcd-paths.ts';

export const repairSchema = z.object({
  /** Seconds since 1970. */
  at: z.number(),
  kind: z.enum(['etcd', 'defrag', 'kubelet', 'containerd']),
  /** Only done and failed are kept. */
  state: z.enum(['waiting', 'running', 'done', 'failed']),
  cause: z.string(),
  /** What was done, or why not. */
  detail: z.string(),
});

export type Repair = Readonly<z.infer<typeof repairSchema>>;

export const storedRepairs: RecordDefinition<Repair> = {
  place: '/var/lib/trivet/repairs',
  purpose: 'the last 50 repairs that the host has made by itself, one on each line',
  version: 1,
  schema: repairSchema,
  remedy: 'delete the file on that host',
};

export const repairFiles = {
  /** The repair that is due or under way. */
  obstacle: '/run/trivet/repair-due',
  pid_file: etcdPidFile,
} as const;

export const repairUnit = 'trivet-repair';
