/** Keeps a restore from losing what the old members acknowledge after its source was chosen: their quorum may return at any time. */

import { restoreDirectory, restoredMarker, timeOf } from '../../components/backup/backup-paths.ts';
import type { Restore } from '../../components/backup/restore-steps.ts';
import type { Emit } from '../../model/event.ts';
import { Failure } from '../../model/failure.ts';
import type { Phase } from '../../model/phase.ts';
import { list, type RestoreRequest, refused } from './restore-request.ts';
import { newestDisk, survivingDisks, unreadDisk } from './surviving-disks.ts';

/** Runs when all members have stopped, and before any data are replaced. Only reads. */
export function compareDisks({ members, backup: { manifest } }: Pick<Restore, 'members' | 'backup'>, emit: Emit): Phase {
  return {
    name: 'compare-disks',
    summary: 'check that etcd has accepted no write since the restore began',
    usualSeconds: 5,
    hosts: () => members.slice(0, 1),
    adopted: true,
    plan: async ({ cluster, read }) => {
      const { disks } = await survivingDisks(cluster, read, emit);
      const newer = newestDisk(disks, manifest);
      if (newer !== undefined && newer.state.revision !== manifest.revision) {
        throw stopped(
          `etcd on ${newer.host.name} has accepted writes since the restore began`,
          'run the same command again, without the name of a backup: it takes the newest state from the disks',
        );
      }
      const unread = unreadDisk(disks);
      if (unread === undefined) return [];
      throw stopped(
        `the disk of ${unread.host.name} cannot be checked for writes since the restore began: ${unread.problem}`,
        `fix that, and run the same command again; with --discard-changes, it restores ${manifest.name} without this check`,
      );
    },
  };
}

function stopped(reason: string, remedy: string): Failure {
  return new Failure('STEP_FAILED', `${reason}; the control plane is stopped, and no data were replaced`, { remedy });
}

/** Throws if members that an interrupted restore has not reached have run the old cluster since, as they do after a reboot. */
export function refuseLateWrites({ survey, backup, disks, unfinished, discardChanges }: RestoreRequest): void {
  if (discardChanges || unfinished?.lossless !== true) return;
  const unread = unreadDisk(disks);
  if (unread !== undefined) {
    throw refused(
      `the disk of ${unread.host.name} cannot be checked for writes since the restore was interrupted: ${unread.problem}`,
      'fix that, and run the same command again; with --discard-changes, it continues without this check',
    );
  }
  const members = [...survey.hosts].filter(([{ name }]) => unfinished.members.includes(name));
  const restored = members.flatMap(([host, facts]) => (facts?.restore.restored === unfinished.id ? [host] : []));
  // Restored data begin at the time of the restore, and any host of an external etcd may report them.
  const isLate = (revision = 0): boolean => revision > backup.revision && revision < (timeOf(unfinished.id) ?? 0);
  const lateDisks = disks.filter(({ state }) => isLate(state?.revision));
  const newer = newestDisk(lateDisks, backup)?.host;
  const ahead = members.flatMap(([host, facts]) =>
    host === newer || (!restored.includes(host) && isLate(facts?.etcd.revision)) ? [host] : [],
  );
  if (ahead.length === 0) return;
  const replace = restored.map(({ name }) => `trivet replace ${name}`).join('; ');
  // The command that deletes is last, so that no other word is pasted with it.
  throw refused(
    `etcd on ${list(ahead)} has accepted writes since the restore was interrupted, and continuing would lose them`,
    `to lose them, run the same command with --discard-changes. To keep them, let the old members run, and replace the others (${replace}). Before that, abandon the restore on every control-plane node and etcd host: rm -rf ${restoreDirectory} ${restoredMarker}`,
  );
}
