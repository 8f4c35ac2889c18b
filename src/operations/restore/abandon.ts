/** Decides what `trivet restore --abandon` does: the cluster keeps its present data, and nothing of the unfinished restore is left. */

import { abandonPhase } from '../../components/backup/restore-abandon.ts';
import { underWay } from '../../components/records/unfinished.ts';
import { servingChecks } from '../../health/checks.ts';
import { isExpired } from '../../health/unfinished.ts';
import { masters } from '../../model/cluster.ts';
import { Failure } from '../../model/failure.ts';
import { parallel } from '../../model/operation.ts';
import { everyCheck, type Guarded, guarded } from '../guard/guard.ts';
import { stateOfSurvey, staticMembersOf, unfinishedRestore } from './judge-restore.ts';
import { list, refused } from './restore-request.ts';
import { surveyRestore } from './survey-restore.ts';

/** The outcome is the name of the backup. */
export const decideAbandon = guarded(
  async ({ cluster }, _: undefined, read): Promise<Guarded<string>> => {
    const [survey, { operations }] = await Promise.all([surveyRestore(cluster, read), underWay(cluster.hosts, read)]);
    const restore = operations.find((one) => one.kind === 'restore');
    const skipped = cluster.hosts.filter((host) => survey.hosts.get(host) === undefined);
    const unasked = masters(cluster).filter((host) => skipped.includes(host));
    if (restore === undefined && unasked.length > 0)
      throw refused(`${list(unasked)} cannot be reached, and no other host knows of a restore`, 'trivet status shows why');
    if (restore === undefined) throw new Failure('USAGE', 'no restore is unfinished', { remedy: 'trivet status shows what is' });
    const { id, backup, members } = restore.record;
    if (!isExpired(restore, Date.now())) {
      const silent = skipped.filter(({ name }) => members.includes(name));
      // A host keeps its data aside before it records the switch.
      const isSwitching = [...survey.hosts.values()].some(
        (facts) => facts?.restore.restored !== id && facts?.restore.kept.some((path) => path.endsWith(id)),
      );
      if (isSwitching || unfinishedRestore(survey, backup) !== undefined)
        throw refused(`the restore of ${backup} has already replaced data`, 'finish it, with the command that trivet status shows');
      if (restore.stopped && silent.length > 0)
        throw refused(`${list(silent)} cannot be reached, and may have the restored data`, `start ${list(silent)}, or finish the restore`);
    }
    const hosts = cluster.hosts.filter((host) => survey.hosts.get(host)?.restore.record !== undefined);
    const phase = abandonPhase({ hosts, staticMembers: staticMembersOf(survey), starts: restore.switched.length === 0 });
    return {
      operation: { name: 'restore', summary: phase.summary, needs: 'quorum', stages: [parallel(phase)], settled: servingChecks },
      cluster: { ...cluster, skipped },
      agreedState: stateOfSurvey(survey),
      outcome: backup,
      exempt: everyCheck('only what the restore has left is deleted, and the API may be down'),
    };
  },
  { duringRestore: true },
);
