/** Implements trivet replace: another host, or the same one after a reinstallation, takes the place of one that leaves. */

import type { Cluster } from '../../model/cluster.ts';
import { type FileChange, planFileChange, writeFileChange } from '../../operations/local-files/edit-cluster-file.ts';
import type { RemoveOutcome } from '../../operations/members/decide-remove.ts';
import { decideReplace, type ReplaceOutcome } from '../../operations/members/decide-replace.ts';
import { refuseOnlyCopies } from '../../operations/members/only-copies.ts';
import { refuseWithoutLine } from '../../operations/members/replacing-host.ts';
import type { RunResult } from '../../operations/runner/run.ts';
import { withCopiedHost, withHeir, withoutAdopted, withoutFormer, withoutHosts, withReplacedHost } from '../../spec/edit-hosts.ts';
import { changeCluster, type Presentation, type Report, type Shown } from '../change-cluster.ts';
import { clusterFileOf } from '../cluster-options.ts';
import { quorumText } from '../quorum-text.ts';
import { keepRemainingHosts, kubectlNote } from '../remaining-hosts.ts';
import { leavingLine, type RemoveOptions, removal } from './remove.ts';

/** `by`: as for replacingHost(). */
export async function replace(old: string, by: string | undefined, options: RemoveOptions): Promise<void> {
  const file = clusterFileOf(options);
  const second = removal([old], options);
  let change: FileChange | undefined;
  let heir = old;
  const report = async (cluster: Cluster, { order, host }: ReplaceOutcome, { seconds, skipped }: RunResult): Promise<Report> => {
    heir = host.name;
    const joinsFirst = order !== 'leaves-first';
    const written = change !== undefined && (await writeFileChange(change));
    if (!joinsFirst) await keepRemainingHosts(cluster, cluster.hosts, options);
    const line = written ? `${file} is up to date` : `now change the line of ${old} in ${file ?? 'your command line'}`;
    const note = [line, ...kubectlNote(cluster)].map((one) => `  ${one}\n`).join('');
    const what = joinsFirst ? `joined a host in place of ${old}` : `replaced ${old}`;
    return {
      text: `${cluster.name}: ${what} in ${seconds.toFixed(1)} s\n${note}`,
      json: { cluster: cluster.name, [joinsFirst ? 'joinedFor' : 'replaced']: old, seconds, skipped, fileChanged: written },
    };
  };
  await changeCluster<ReplaceOutcome | RemoveOutcome>(options, {
    command: 'replace',
    bundle: true,
    decide: (site) => decideReplace(site, { old, by, drainSeconds: options.drainTimeout, dryRun: options.dryRun }),
    check: async ({ outcome, ...run }, site) => {
      if (outcome.kind === 'remove') return second.check({ ...run, outcome }, site);
      refuseOnlyCopies(outcome.volumes, options, site.emit);
      change = await fileChange(file, site.cluster, old, outcome);
    },
    present: ({ outcome, ...run }) => (outcome.kind === 'remove' ? second.present({ ...run, outcome }) : present(old, { ...run, outcome })),
    report: ({ outcome, ...run }, result, session) =>
      outcome.kind === 'remove' ? second.report({ ...run, outcome }, result, session) : report(run.cluster, outcome, result),
  });
  if (file === undefined || heir === old) return;
  // Only now: the hooks of the former host have run when it left.
  const rest = await planFileChange(file, `without ${old}`, (text) => withoutFormer(text, old, heir)).catch(() => undefined);
  if (rest !== undefined) await writeFileChange(rest);
}

/** undefined: the operator has to change the line. */
async function fileChange(
  file: string | undefined,
  { hosts }: Cluster,
  old: string,
  { host, address, order }: ReplaceOutcome,
): Promise<FileChange | undefined> {
  const edited = (what: string, edit: (text: string) => string | undefined) =>
    file === undefined ? undefined : planFileChange(file, what, edit);
  if (order === 'leaves-first') {
    return edited(`with ${host.name} instead of ${old}`, (text) => {
      if (address !== undefined) return withReplacedHost(text, old, address);
      if (host.name === old) return withoutAdopted(text, old);
      const inherited = withHeir(text, old, host.name);
      return inherited && withoutHosts(inherited, [old]);
    });
  }
  const change = await edited(`with ${host.name}`, (text) => {
    const listed = address === undefined ? text : withCopiedHost(text, old, address);
    return listed && withHeir(listed, old, host.name);
  });
  if (change?.unwritable && address !== undefined) throw change.unwritable;
  const former = hosts.find(({ name }) => name === old);
  if (change === undefined && address !== undefined && former !== undefined) refuseWithoutLine(former, address, file);
  return change;
}

function present(old: string, { cluster, outcome: { host, order, quorum } }: Shown<ReplaceOutcome>): Presentation {
  const { leaving = [] } = cluster;
  const lines = leaving.map(leavingLine).join('');
  const isReused = cluster.hosts.some((one) => leaving.some((gone) => gone.host.address === one.address));
  const what = {
    'leaves-first': `${lines}${host.name} (${host.address}) joins in its place${isReused ? '; those steps are planned once it has left' : ''}\n`,
    'joins-first': `${host.name} (${host.address}) joins first; then ${old} leaves, and is cleaned\n`,
    'has-joined': `${host.name} is in the cluster already, so no host joins${lines === '' ? `; ${old} leaves, and is cleaned` : ''}\n${lines}`,
  }[order];
  return {
    explanation: `${what}${quorum === undefined ? '' : quorumText(quorum)}`,
    question:
      order === 'has-joined'
        ? `Remove ${old} from the cluster ${cluster.name}?`
        : `Replace ${old} by ${host.name === old ? `the host at ${host.address}` : host.name}?`,
    shows: 'explanation',
  };
}
