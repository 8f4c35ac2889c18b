/** What an unfinished restore has recorded on a host, so that it can continue after an interruption. */

import type { Fact } from '../../model/fact.ts';
import { parseRecord, storedValue } from '../../model/stored-format.ts';
import { lines, readSections, sections } from '../host/sections.ts';
import { restoreDirectory, restoredMarker } from './backup-paths.ts';
import type { Removals } from './keep-fenced.ts';
import type { LostObjects } from './lost-objects.ts';

export const restoreRecordPath = `${restoreDirectory}/record.json`;

export interface RestoreRecord {
  /** Time stamp of its start. */
  readonly id: string;
  /** Name of the backup. */
  readonly backup: string;
  /** Names of the members of the rebuilt etcd. */
  readonly members: readonly string[];
  /** What the restore loses. Absent: recorded by an older trivet. */
  readonly objects?: LostObjects;
  /** Absent: unknown. */
  readonly removals?: Removals | undefined;
  /** It began without --discard-changes. Absent: unknown. */
  readonly lossless?: boolean | undefined;
}

export interface RestoreState {
  /** undefined: no restore is unfinished here. */
  readonly record: RestoreRecord | undefined;
  /** Id of the last restore that replaced the data here. */
  readonly restored: string | undefined;
  /** Directories with the data from before earlier restores. */
  readonly kept: readonly string[];
}

/** `data`: etcd's directory on this host. */
export function restoreState(data: string | undefined): Fact<RestoreState> {
  return {
    name: 'restore-state',
    argv: sections({
      record: `cat ${restoreRecordPath}`,
      restored: `cat ${restoredMarker}`,
      kept: data === undefined ? 'true' : `ls -d ${data}/before-*`,
    }),
    parse: ({ stdout }) => {
      const section = readSections(stdout);
      return { record: recordOf(section('record')), restored: section('restored') || undefined, kept: lines(section('kept')) };
    },
  };
}

/** A damaged record counts as none: the restore then starts from the beginning. */
function recordOf(text: string): RestoreRecord | undefined {
  return storedValue(restoreRecordPath, text) === undefined ? undefined : parseRecord(restoreRecordPath, text);
}
