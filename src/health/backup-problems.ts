/** Judges the timed backups, their copies in the storage, and the archive. */

import type { Problem } from '../model/check.ts';
import type { BackupOptions } from '../model/cluster-spec.ts';
import type { Host } from '../model/host.ts';
import type { HostHealth } from './host-health.ts';

export function backupProblems(
  { storage, archive }: BackupOptions,
  seen: readonly { readonly host: Host; readonly health: Pick<HostHealth, 'backup' | 'recorder'> }[],
): readonly Problem[] {
  const warning = { severity: 'warning', check: 'backups' } as const;
  const problems = seen.flatMap(({ host: { name: host }, health: { backup = '', recorder } }): readonly Problem[] => [
    ...(backup === '' || backup === 'success'
      ? []
      : [{ ...warning, host, message: `the last backup failed (${backup})`, remedy: 'on that host: journalctl -u trivet-backup' }]),
    ...(storage && !recorder
      ? [{ ...warning, host, message: 'backups are not copied: trivet-recorder does not run', remedy: 'trivet up' }]
      : []),
    ...(recorder ?? []).slice(1).map((message) => ({ ...warning, host, message, remedy: 'on that host: journalctl -u trivet-recorder' })),
  ]);
  if (!archive || seen.length === 0 || seen.some(({ health }) => health.recorder?.[0] === 'recording')) return problems;
  return [...problems, { ...warning, message: 'no host records the changes of etcd', remedy: 'if it lasts for more than 15 s: trivet up' }];
}
