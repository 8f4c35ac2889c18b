/** Steps that run one etcd member: data directory, configuration and unit; and before its first start, how it joins running members. */

import { type Cluster, etcdHosts, reachableHosts } from '../../../model/cluster.ts';
import type { EtcdInput } from '../../../model/etcd-topology.ts';
import type { Fact } from '../../../model/fact.ts';
import { Failure } from '../../../model/failure.ts';
import type { Host } from '../../../model/host.ts';
import type { Step } from '../../../model/step.ts';
import { completedMaster } from '../../kubeadm/joining.ts';
import { shellProgram, verbCommand } from '../../shell-program.ts';
import { fileStep, serviceStep, stepOf } from '../../steps.ts';
import { clientUrl, etcdConfig, initialCluster } from '../etcd-config.ts';
import { etcdMemberState, joiningMarker } from '../etcd-member-state.ts';
import { type EtcdMember, etcdctl, memberAt } from '../etcd-members.ts';
import { accessParameters, etcdConfigPath, etcdDataDirectory, etcdUnit, etcdUser, memberAccess } from '../etcd-paths.ts';
import { etcdServiceUnit } from '../etcd-unit.ts';
import { membersSeenBy } from '../members-seen-by.ts';

/**
 * Starts the member, or restarts it with a new configuration; the stage's gate waits for it before the next one restarts. While another
 * member's host is skipped, the files stay unchanged: a restart could lose the quorum.
 */
export async function memberSteps(input: EtcdInput): Promise<readonly Step[]> {
  const { cluster, host, read } = input;
  const running = await membersToJoin(input);
  if (running !== undefined) return firstSteps(cluster, host, running);
  // Members come and go without a restart of the others: membersFileSteps() updates the list.
  const { initialCluster: known } = await read(host, etcdMemberState);
  const steps = allSteps(host, etcdConfig(cluster, host, known), etcdUnit);
  const complete = reachableHosts(cluster, etcdHosts(cluster)).length === etcdHosts(cluster).length;
  return complete ? steps : steps.filter(({ action }) => action.kind === 'service');
}

/** Brings the list of members in the configuration up to date. etcd reads it at a member's first start only, so none restarts. */
export async function membersFileSteps({ cluster, host, read }: EtcdInput): Promise<readonly Step[]> {
  const text = await read(host, configText);
  const content = text.replace(/^initial-cluster: .*$/m, () => `initial-cluster: ${initialCluster(etcdHosts(cluster))}`);
  if (content === text) return [];
  return [fileStep(host, 'etcd-access/members', etcdConfigPath, content, { title: `update the list of members in ${etcdConfigPath}` })];
}

/** Empty if there is none yet. */
const configText: Fact<string> = {
  name: 'etcd-config',
  argv: ['cat', etcdConfigPath],
  parse: ({ code, stdout }) => (code === 0 ? stdout : ''),
};

/**
 * The running members that this one joins; undefined if it has been one of them, or creates etcd with the others. Throws QUORUM_LOST if there
 * is an etcd to join, but it does not answer: a new member would found another one.
 */
async function membersToJoin({ cluster, host, read }: EtcdInput): Promise<readonly EtcdMember[] | undefined> {
  const own = await read(host, etcdMemberState);
  if (own.data.includes('member') && !own.joining) return undefined;
  const others = reachableHosts(cluster, etcdHosts(cluster)).filter((other) => other !== host);
  const states = await Promise.all(others.map((other) => read(other, etcdMemberState)));
  const founded = others.filter((_, index) => states[index]?.data.includes('member'));
  const isFounder = states.every(
    ({ initialCluster: known = '', data }) => !data.includes('member') || known.includes(`https://${host.internalAddress}:2380`),
  );
  if (isFounder && (await completedMaster(cluster, read)) === undefined) return undefined;
  const members = await membersSeenBy(cluster, founded, read);
  const listed = memberAt(members, host.internalAddress);
  // With the marker, the join was interrupted after the promotion: its step deletes the marker.
  if (listed !== undefined && !listed.learner && !own.joining) return undefined;
  if (members.length > 0) return members;
  throw new Failure('QUORUM_LOST', `${host.name} cannot join etcd: none of its members answers`, {
    host: host.name,
    remedy: 'trivet status shows the members; start enough of them for the quorum, then run the same command again',
  });
}

function firstSteps(cluster: Cluster, host: Host, members: readonly EtcdMember[]): readonly Step[] {
  const endpoints = members.flatMap(({ clientUrl: url, learner }) => (url === '' || learner ? [] : [url]));
  const program = shellProgram('components/etcd/hosted/join-etcd.sh', {
    name: host.name,
    address: host.internalAddress,
    ...accessParameters(memberAccess(endpoints)),
    config: etcdConfigPath,
    data: etcdDataDirectory,
    unit: etcdUnit,
    joining: joiningMarker,
  });
  const join: Step = {
    id: 'etcd-members/join',
    host: host.name,
    title: 'join etcd as a learner, then as a voting member',
    action: verbCommand(program, 'join', {
      timeoutSeconds: 3600,
      hint: `journalctl -u ${etcdUnit} -n 50; etcd accepts no new member while another one does not answer (trivet status)`,
    }),
  };
  // Without a restart: the files are there before the first start.
  const steps = allSteps(host, etcdConfig(cluster, host), undefined);
  return [...steps.slice(0, -1), join, ...steps.slice(-1)];
}

function allSteps(host: Host, config: string, restarts: string | undefined): readonly Step[] {
  const step = stepOf(host, 'etcd-members');
  return [
    {
      ...step('data', `create ${etcdDataDirectory}`, {
        kind: 'command',
        argv: ['install', '-d', '-m', '0700', '-o', etcdUser, '-g', etcdUser, etcdDataDirectory],
        check: ['sh', '-c', `test "$(stat -c '%U %a' ${etcdDataDirectory})" = '${etcdUser} 700'`],
        timeoutSeconds: 30,
      }),
      undo: { removes: [etcdDataDirectory] },
    },
    fileStep(host, 'etcd-members/config', etcdConfigPath, config, { restarts }),
    fileStep(host, 'etcd-members/unit', `/etc/systemd/system/${etcdUnit}`, etcdServiceUnit(), { restarts }),
    serviceStep(host, 'etcd-members/run', etcdUnit, 'run etcd'),
  ];
}

/** A linearizable read needs a leader with a quorum. Unlike `endpoint health`, it succeeds under the alarm NOSPACE, which `up` clears later. */
export function memberAnswers(phase: string, host: Host): Step {
  return {
    id: `${phase}/answers`,
    host: host.name,
    title: 'wait until the etcd member on this host answers',
    action: {
      kind: 'wait',
      argv: ['sh', '-c', `${etcdctl(memberAccess([clientUrl(host)]))} --command-timeout=3s get health`],
      everySeconds: 0.3,
      deadlineSeconds: 300,
      hint: `journalctl -u ${etcdUnit} -n 50 shows the cause; members need TCP 2380 between them`,
    },
  };
}
