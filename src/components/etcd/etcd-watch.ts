/** The watcher that resets connections to etcd members that no longer answer. */

import { shellProgram } from '../shell-program.ts';
import { etcdPidFile } from './etcd-paths.ts';
import { watcherUnit } from './watcher-unit.ts';

export const etcdWatchProgram = '/usr/local/lib/trivet/etcd-watch';
export const etcdWatchUnitName = 'trivet-etcd-watch.service';

export interface EtcdWatchInput {
  /** IPv4 addresses of the members on other hosts; at least one. */
  readonly members: readonly string[];
  /** Seconds between two checks. */
  readonly everySeconds: number;
}

/** A program for sh. */
export function etcdWatch({ members, everySeconds }: EtcdWatchInput): string {
  return shellProgram('components/etcd/etcd-watch.sh', {
    members: members.join(' '),
    interval: everySeconds,
    pid_file: etcdPidFile,
  });
}

export function etcdWatchUnit(): string {
  return watcherUnit({ description: 'resets connections to etcd members that no longer answer', program: etcdWatchProgram });
}
