/** Implements trivet certs rotate. */

import { Failure } from '../../model/failure.ts';
import { listed } from '../../model/text.ts';
import { keepAuthority } from '../../operations/restore/latest-authority.ts';
import { decideKeyRotation } from '../../operations/rotate/decide.ts';
import { changeCluster, type RunOptions } from '../change-cluster.ts';
import { renewAccess } from '../kubeconfig/kubectl-access.ts';

interface RotateOptions extends RunOptions {
  readonly restartPods?: boolean;
  readonly keepPods?: boolean;
  readonly rollback?: boolean;
}

const explanations = {
  first:
    'The control plane restarts three times, one node after another, and so do the kubelets: to trust new keys, to sign with them, and to drop the old ones. The pods of kube-system and of the add-ons restart once. Until the third round, there is a way back: trivet certs rotate --rollback\n',
  last: 'The control plane and the kubelets restart once more, and no longer trust the old keys.\n',
  rollback: 'The cluster returns to its old keys. Kubeconfigs that were made during the rotation end.\n',
};

const fates = {
  restart: 'They restart one after another, within their disruption budgets',
  keep: 'They stay as they are',
  unknown: 'The old keys stay until they have restarted; --restart-pods does that',
};

export async function certsRotate({ restartPods, keepPods, rollback, ...options }: RotateOptions): Promise<void> {
  if ([restartPods, keepPods, rollback].filter(Boolean).length > 1)
    throw new Failure('USAGE', '--restart-pods, --keep-pods and --rollback exclude one another', { remedy: 'choose one of them' });
  const pods = restartPods ? 'restart' : keepPods ? 'keep' : undefined;
  let seconds = 0;
  await changeCluster(options, {
    command: 'certs-rotate',
    bundle: false,
    direct: true,
    decide: (session) => decideKeyRotation(session, { rollback, pods }),
    present: ({ cluster, outcome: { run, workloads } }) => ({
      explanation: `${explanations[run]}${workloads.length === 0 ? '' : `These have read the old CA at their start: ${listed(workloads, 20)}. ${fates[pods ?? 'unknown']}.\n`}`,
      question: `${run === 'rollback' ? 'Return to the old' : 'Replace the'} keys of ${cluster.name}?`,
      shows: 'explanation',
    }),
    report: async ({ cluster, outcome: { run } }, result, session) => {
      seconds += result.seconds;
      const { skipped } = result;
      const access = await renewAccess({ ...session, cluster }, process.env);
      if (run === 'first') return undefined;
      if (run === 'last') await keepAuthority({ ...session, cluster });
      const notes = [
        ...access,
        ...(run === 'last'
          ? ['everybody else needs a new kubeconfig: trivet kubeconfig, trivet access add, or trivet up for spec.access']
          : []),
        ...(skipped.length === 0
          ? []
          : [`skipped: ${skipped.join(', ')} cannot be reached; when it is back: trivet up, or trivet replace for a control-plane node`]),
      ];
      return {
        text: `${cluster.name}: ${run === 'last' ? 'replaced the keys' : 'returned to the old keys'} in ${seconds.toFixed(1)} s\n${notes.map((line) => `  ${line}\n`).join('')}`,
        json: { cluster: cluster.name, rotated: run === 'last', seconds, skipped, log: session.logFile },
      };
    },
  });
}
