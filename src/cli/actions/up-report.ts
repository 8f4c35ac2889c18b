/** What the operator reads before and after a run of `up`. */

import { type Cluster, isNodeLocal, reachableHosts } from '../../model/cluster.ts';
import { plural } from '../../model/text.ts';
import type { RunResult } from '../../operations/runner/run.ts';
import { confirmMembers } from '../../operations/up/decide.ts';
import type { UpOutcome } from '../../operations/up/outcome.ts';
import type { Presentation, Report, RunOptions, Shown } from '../change-cluster.ts';
import { clusterFileOf } from '../cluster-options.ts';
import { directEndpoints, endpointLines } from '../endpoint-lines.ts';
import { keepOnThisComputer, keepOrigin } from '../kept-clusters.ts';
import { addAccess } from '../kubeconfig/kubectl-access.ts';
import { quorumText } from '../quorum-text.ts';
import { kubectlNote } from '../remaining-hosts.ts';
import type { Session } from '../with-cluster.ts';
import { leavingLine } from './remove.ts';

export function presentUp(cluster: Cluster, { rejoining, later, quorum, absent }: UpOutcome): Presentation {
  const lines = [
    ...rejoining.map(({ host, reason }) => `${host.name} ${reason}: it leaves the cluster, and joins again as a new member\n`),
    later.length === 0 ? '' : `then ${later.join(', ')}, one after another, for the same reason\n`,
    absent?.leaveNext ? 'The new hosts join first. Then, by steps that are planned only then:\n' : '',
    ...(absent?.leaving.map(leavingLine) ?? []),
    quorum === undefined ? '' : quorumText(quorum),
  ];
  const names = (hosts: readonly { readonly host: { readonly name: string } }[]) => hosts.map(({ host }) => host.name).join(' and ');
  const first = absent ? `Remove ${names(absent.leaving)}` : rejoining.length > 0 && `Join ${names(rejoining)} again`;
  return {
    explanation: lines.join(''),
    question: first
      ? `${first}, and apply these changes?`
      : `Apply these changes to ${plural(reachableHosts(cluster, cluster.hosts).length, 'host')}?`,
  };
}

/** Also brings this computer up to date. `kubeconfig`: adds the cluster to its kubeconfig. */
export async function reportUp(
  { cluster, outcome, ahead, edits = [] }: Shown<UpOutcome>,
  { changed, seconds, skipped }: RunResult,
  given: Session,
  options: RunOptions & { readonly kubeconfig?: boolean },
): Promise<Report> {
  const session = { ...given, cluster };
  const { twofold, absent, access: wishes = [] } = outcome;
  await confirmMembers(session, outcome);
  const kept = await keepOnThisComputer(cluster);
  if (kept !== cluster.name && ahead === false)
    process.stderr.write(`this computer knows another cluster named ${cluster.name}; select this one with --cluster ${kept}\n`);
  await keepOrigin(cluster, options.file === '-' ? undefined : clusterFileOf(options));
  const kubectl = options.kubeconfig ? await addAccess(session, { isNew: ahead === false }, process.env) : undefined;
  const access = wishes.length === 0 ? [] : await (await import('../security/access.ts')).writeListedAccess(session, wishes);
  const [where = '', ...how] = endpointLines(cluster, kubectl?.lines);
  const gone = absent === undefined || absent.leaveNext ? [] : absent.leaving;
  const removed = gone.map(({ host }) => host.name);
  const notes = [
    cluster.addonSteps?.install?.length ? 'the changed add-ons are ready; trivet addon list shows all' : '',
    ...how,
    cluster.hosts.some(({ roles, adopted }) => adopted || roles.includes('worker'))
      ? ''
      : 'no host has the role worker, so your pods cannot run yet: trivet join --worker IP, or write roles: [master, worker]',
    removed.length === 0 ? '' : `removed ${removed.join(', ')}; you can delete the lines with state: absent`,
    ...gone.flatMap(({ host, state }) =>
      state === 'unreachable' ? `${host.name} could not be cleaned: it keeps the cluster's credentials until you reinstall it` : [],
    ),
    ...(gone.length === 0 ? [] : kubectlNote(cluster)),
    ...access.map(({ file, name, until }) => `wrote ${file} for ${name}, valid until ${until}`),
    edits.length === 0
      ? ''
      : `${plural(edits.length, 'change')} by hand stayed: trivet plan shows them, and up --revert-edits takes them back`,
    skipped.length === 0 ? '' : `skipped: ${skipped.join(', ')} cannot be reached; run trivet up again when it is back`,
    twofold.length === 0
      ? ''
      : `now remove the former address of ${twofold.join(', ')} from the host, its network configuration and your lines in /etc/hosts`,
  ];
  const changes = changed + access.length;
  const summary = `${cluster.name}: ${changes === 0 ? 'nothing to change' : plural(changes, 'change')} in ${seconds.toFixed(1)} s; ${where}`;
  return {
    text: `${summary}\n${notes.map((line) => (line === '' ? '' : `  ${line}\n`)).join('')}`,
    json: {
      ...{ cluster: cluster.name, changed: changes, seconds, skipped },
      endpoint: `https://${cluster.endpoint.address}:${cluster.endpoint.port}`,
      ...(isNodeLocal(cluster) && { direct: directEndpoints(cluster) }),
      ...(removed.length > 0 && { removed }),
      ...(access.length > 0 && { access }),
      kubeconfig: kubectl?.kubeconfig,
      log: session.logFile,
    },
  };
}
