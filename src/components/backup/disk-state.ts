/** What the disk of an etcd member holds, read from a copy. An etcd that starts without a quorum serves no client. */

import type { Cluster } from '../../model/cluster.ts';
import type { RunResult } from '../../model/connection.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { lastLine } from '../../model/text.ts';
import type { BackupManifest } from './backup-manifest.ts';
import { backupArgv, backupSeconds } from './backup-program.ts';

export type DiskState = Pick<BackupManifest, 'revision' | 'keys' | 'bytes' | 'disk'>;

export interface MemberDisk {
  readonly host: Host;
  /** The data directory, and the size of its database. */
  readonly data: string;
  readonly bytes: number;
  /** undefined: it cannot be read. */
  readonly state: DiskState | undefined;
  /** Why the disk, or only its log, cannot be read. */
  readonly problem: string | undefined;
  /** True: etcd refuses the data themselves, so another try would not help. */
  readonly damaged: boolean;
}

/** Returns undefined if there are no data. Takes as long as copying them and starting etcd three times. */
export async function readDisk(cluster: Cluster, host: Host, data: string, read: ReadFact): Promise<MemberDisk | undefined> {
  const bytes = await read(host, databaseBytes(data));
  if (bytes === undefined) return undefined;
  return read(host, diskFact(cluster, { host, data, bytes }, 'inspect'));
}

/** `recover` also leaves a snapshot of the state on the host. */
export function diskFact(
  cluster: Cluster,
  { host, data, bytes }: Pick<MemberDisk, 'host' | 'data' | 'bytes'>,
  verb: 'inspect' | 'recover',
): Fact<MemberDisk> {
  return {
    name: `disk-${verb} ${data}`,
    argv: backupArgv(cluster, host, verb, data),
    timeoutSeconds: backupSeconds(bytes),
    slow: true,
    parse: (result) => ({ host, data, bytes, ...parseDisk(result, host) }),
  };
}

/** The etcdctl command of a fact for onDisk(). */
export const diskEtcdctl = 'etcdctl --endpoints=unix://client:0';

/** Reads a fact from a scratch etcd with the state of the disk. */
export function onDisk<T>(cluster: Cluster, { host, data, bytes }: MemberDisk, fact: Fact<T>): Fact<T> {
  return { ...fact, argv: backupArgv(cluster, host, 'inspect', data, ...fact.argv), timeoutSeconds: backupSeconds(bytes), slow: true };
}

function databaseBytes(data: string): Fact<number | undefined> {
  return {
    name: `database-bytes ${data}`,
    argv: ['stat', '-L', '-c', '%s', '--', `${data}/member/snap/db`],
    parse: ({ code, stdout }) => (code === 0 ? Number(stdout) : undefined),
  };
}

function parseDisk({ code, stdout, stderr }: RunResult, { name }: Host): Pick<MemberDisk, 'state' | 'problem' | 'damaged'> {
  const [, revision, keys, bytes, members, term, index] = /^state (\d+) (\d+) (\d+) (?:(\w+) (\d+) (\d+))?$/m.exec(stdout) ?? [];
  if (code !== 0 || revision === undefined) {
    return { state: undefined, problem: lastLine(stderr) || `exit status ${code}`, damaged: code === 3 };
  }
  const log = members === undefined ? {} : { log: { members, term: Number(term), index: Number(index) } };
  const state = { revision: Number(revision), keys: Number(keys), bytes: Number(bytes), disk: { host: name, ...log } };
  return { state, problem: /^log (.*)$/m.exec(stdout)?.[1], damaged: members === undefined };
}
