/** The operations that are under way, or were interrupted, by the records on the hosts. */

import type { Fact, ReadFact } from '../../model/fact.ts';
import { Failure, unlessUnreadable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { parseJson } from '../../model/json.ts';
import { type RecordDefinition, readRecord } from '../../model/stored-format.ts';
import { restoredMarker } from '../backup/backup-paths.ts';
import { type RestoreRecord, stoppedMarker, storedRestore } from '../backup/restore-record.ts';
import { type MoveRecord, storedMove } from '../endpoint-move/move-record.ts';
import { type MaintenanceRecord, storedMaintenance } from '../host/maintenance-record.ts';
import { readFiles } from '../host/sections.ts';
import { storedUpgrade, type UpgradeRecord } from '../kubeadm/upgrade-record.ts';
import { type OperationRecord, operationPath, storedOperation } from './operation-record.ts';

export type Unfinished =
  | { readonly kind: 'unreadable'; readonly host: string; readonly failure: Failure }
  | UnfinishedRestore
  | { readonly kind: 'upgrade'; readonly record: UpgradeRecord }
  | { readonly kind: 'move'; readonly record: MoveRecord }
  | { readonly kind: 'maintenance'; readonly host: string; readonly record: MaintenanceRecord }
  /** `ended`: only hosts that have missed its end have the record. */
  | { readonly kind: 'operation'; readonly record: OperationRecord; readonly ended: boolean };

export interface UnfinishedRestore {
  readonly kind: 'restore';
  readonly record: RestoreRecord;
  /** Names of the hosts that have the restored data, and of those that still have the former ones. */
  readonly switched: readonly string[];
  readonly waiting: readonly string[];
  /** It has stopped the control plane on a host. */
  readonly stopped: boolean;
}

export interface UnderWay {
  readonly operations: readonly Unfinished[];
  /** Who holds the operator lock. undefined: no command runs. */
  readonly operator: string | undefined;
}

/** Ignores hosts that cannot be read. */
export async function underWay(hosts: readonly Host[], read: ReadFact): Promise<UnderWay> {
  const files = await Promise.all(hosts.map(async (host) => ({ host, files: await unlessUnreadable(read(host, recordFiles)) })));
  return underWayIn(new Map(files.flatMap(({ host, files }) => (files === undefined ? [] : [[host.name, files]]))));
}

type Files = ReadonlyMap<string, string>;

const lockOwner = '/run/trivet/operator.owner';
export const recordPlaces = [storedRestore, storedUpgrade, storedMove, storedMaintenance, storedOperation].map(({ place }) => place);

/** By path. A holder of the lock that was killed may have left its name. */
export const recordFiles: Fact<Files> = {
  name: 'record-files',
  argv: [
    'sh',
    '-c',
    `if [ -e ${lockOwner} ] && ! flock -ns /run/trivet/operator.lock true; then set -- ${lockOwner}; fi
tail -v -n +1 ${[...recordPlaces, stoppedMarker, restoredMarker].join(' ')} "$@" 2> /dev/null`,
    'record-files',
  ],
  parse: ({ stdout }) => readFiles(stdout),
};

/** `hosts`: by name. */
function underWayIn(hosts: ReadonlyMap<string, Files>): UnderWay {
  const unreadable: Unfinished[] = [];
  const all = <T>(definition: RecordDefinition<T>) =>
    [...hosts].flatMap(([host, files]) =>
      [...files].flatMap(([place, text]) => {
        if (!place.startsWith(definition.place.replace(/\*.*/, ''))) return [];
        try {
          const record = readRecord({ ...definition, place }, text, host);
          return record === undefined ? [] : [{ host, record }];
        } catch (failure) {
          if (!(failure instanceof Failure)) throw failure;
          unreadable.push({ kind: 'unreadable', host, failure });
          return [];
        }
      }),
    );
  const operations = Map.groupBy(all(storedOperation), ({ record }) => JSON.stringify(record));
  const found: readonly Unfinished[] = [
    ...restores(all(storedRestore), hosts),
    ...all(storedUpgrade)
      .slice(0, 1)
      .map(({ record }) => ({ kind: 'upgrade' as const, record })),
    ...all(storedMove)
      .slice(0, 1)
      .map(({ record }) => ({ kind: 'move' as const, record })),
    ...[...operations.values()]
      .flatMap((same) => same.slice(0, 1))
      .map(({ record }) => {
        const ended = record.on.some((host) => hosts.get(host)?.has(operationPath(record)) === false);
        return { kind: 'operation' as const, record, ended };
      }),
    ...all(storedMaintenance).flatMap((one) => (one.record.state === 'rebooted' ? [] : [{ kind: 'maintenance' as const, ...one }])),
  ];
  const owner = [...hosts.values()].map((files) => files.get(lockOwner)).find((text) => text !== undefined);
  return { operations: [...unreadable, ...found], operator: Object(parseJson(owner ?? '')).operator };
}

/** Only the latest one: ids rise. A host that has missed a later restore must be replaced, which deletes its record. */
function restores(
  records: readonly { readonly host: string; readonly record: RestoreRecord }[],
  hosts: ReadonlyMap<string, Files>,
): readonly UnfinishedRestore[] {
  const record = records
    .map((one) => one.record)
    .toSorted((one, other) => one.id.localeCompare(other.id))
    .at(-1);
  if (record === undefined || [...hosts.values()].some((files) => (files.get(restoredMarker) ?? '') > record.id)) return [];
  const having = (marker: string) => [...hosts].flatMap(([host, files]) => (files.get(marker) === record.id ? [host] : []));
  const switched = having(restoredMarker);
  const waiting = records.map(({ host }) => host).filter((host) => !switched.includes(host));
  return [{ kind: 'restore', record, switched, waiting, stopped: switched.length + having(stoppedMarker).length > 0 }];
}
