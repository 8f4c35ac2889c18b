/** Keeps a restore from losing what the old members acknowledge after its source was chosen: their quorum may return at any time. */

import { timeOf } from '../../components/backup/backup-paths.ts';
import type { Restore } from '../../components/backup/restore-steps.ts';
import type { Emit } from '../../model/event.ts';
import type { Phase } from '../../model/phase.ts';
import { list, type RestoreRequest, refused } from './restore-request.ts';
import { newestDisk, survivingDisks } from './surviving-disks.ts';

/** Runs when all members have stopped, and before any data are replaced. Only reads. */
export function compareDisks({ members, backup: { manifest } }: Pick<Restore, 'members' | 'backup'>, emit: Emit): Phase {
  return {
    name: 'compare-disks',
    summary: 'check that etcd has accepted no write since the restore began',
    usualSeconds: 5,
    hosts: () => members.slice(0, 1),
    adopted: true,
    plan: async ({ cluster, read }) => {
      const newer = newestDisk((await survivingDisks(cluster, read, emit)).disks, manifest);
      if (newer === undefined || newer.state.revision === manifest.revision) return [];
      throw refused(
        `etcd on ${newer.host.name} has accepted writes since the restore began; the control plane is stopped, and no data were replaced`,
        'run the same command again, without the name of a backup: it takes the newest state from the disks',
      );
    },
  };
}

/** Throws if members that an interrupted restore has not reached have run the old cluster since, as they do after a reboot. */
export function refuseLateWrites({ survey, backup, unfinished, discardChanges }: RestoreRequest): void {
  if (discardChanges || unfinished?.lossless !== true) return;
  const members = [...survey.hosts].filter(([{ name }]) => unfinished.members.includes(name));
  const restored = members.flatMap(([host, facts]) => (facts?.restore.restored === unfinished.id ? [host] : []));
  // Restored data begin at the time of the restore, and any host of an external etcd may report them.
  const isLate = (revision = 0): boolean => revision > backup.revision && revision < (timeOf(unfinished.id) ?? 0);
  const ahead = members.flatMap(([host, facts]) => (!restored.includes(host) && isLate(facts?.etcd.revision) ? [host] : []));
  if (ahead.length === 0) return;
  const replacements = restored.map(({ name }) => `trivet replace ${name}`).join('; ');
  throw refused(
    `etcd on ${list(ahead)} has accepted writes since the restore was interrupted, and continuing would lose them`,
    `to keep them, let ${list(ahead)} run, then: ${replacements}. To lose them, run the same command with --discard-changes`,
  );
}
