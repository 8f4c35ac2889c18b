/** What an unfinished restore has recorded on a host, so that it can continue after an interruption. */

import * as z from 'zod';
import type { Fact } from '../../model/fact.ts';
import { type RecordDefinition, readRecord } from '../../model/stored-format.ts';
import { lines, readSections, sections } from '../host/sections.ts';
import { backupDirectory, restoreDirectory, restoredMarker, timeOf } from './backup-paths.ts';

export const restoreRecordPath = `${restoreDirectory}/record.json`;

/** Contains the id of the restore that has stopped the control plane on this host. */
export const stoppedMarker = `${restoreDirectory}/stopped`;

/** An older restore does not continue: someone has repaired the cluster by hand. */
export const longestRestoreMs = 24 * 3_600_000;

const names = z.array(z.string()).readonly();

const schema = z.object({
  /** Time stamp of its start. */
  id: z.string().regex(/^\d{8}T\d{6}Z$/),
  /** Name of the backup. */
  backup: z.string(),
  /** The file that the operator has named. Absent: the backup was found by its name. */
  source: z.string().optional(),
  /** Names of the members of the rebuilt etcd. */
  members: names,
  /** What the restore loses. Absent: recorded by an older trivet. */
  objects: z.object({ created: names, changed: names, nodes: names.exactOptional(), incomplete: z.string().exactOptional() }).optional(),
  /** Absent: unknown. */
  removals: z.object({ records: names, balancers: names }).optional(),
  /** It began without --discard-changes. Absent: unknown. */
  lossless: z.boolean().optional(),
});

export type RestoreRecord = Readonly<z.infer<typeof schema>>;

export const storedRestore: RecordDefinition<RestoreRecord> = {
  place: restoreRecordPath,
  purpose: 'a restore that is under way: its backup, its members, and what it loses',
  version: 1,
  schema,
  remedy: 'copy the file from another host of the restore; or delete it, then: trivet restore',
};

/** A restore makes the revision of etcd jump. */
export interface PastRestore {
  /** The revision of its backup; undefined: not recorded. */
  readonly from: number | undefined;
  readonly to: number;
}

export interface RestoreState {
  /** undefined: no restore is unfinished here. */
  readonly record: RestoreRecord | undefined;
  /** Id of the last restore that replaced the data here. */
  readonly restored: string | undefined;
  /** Directories with the data from before earlier restores. */
  readonly kept: readonly string[];
  readonly history?: readonly PastRestore[];
}

/** `data`: etcd's directory on this host. */
export function restoreState(data: string | undefined): Fact<RestoreState> {
  return {
    name: 'restore-state',
    argv: sections({
      record: `cat ${restoreRecordPath}`,
      restored: `cat ${restoredMarker}`,
      history: `cat ${backupDirectory}/restores`,
      kept: data === undefined ? 'true' : `ls -d ${data}/before-*`,
    }),
    parse: ({ stdout }, host) => {
      const section = readSections(stdout);
      const record = readRecord(storedRestore, section('record') || undefined, host?.name);
      const history = lines(`${section('history')}\n${section('restored')}`).map((line) => ({
        from: Number(line.split(' ')[1]) || undefined,
        to: timeOf(line) ?? 0,
      }));
      return { record, restored: section('restored') || undefined, kept: lines(section('kept')), history };
    },
  };
}
