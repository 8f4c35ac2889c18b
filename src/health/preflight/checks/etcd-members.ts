/** Preflight check: the members of external etcd are those of the file, and their data belong to this cluster. */

import { initialCluster } from '../../../components/etcd/etcd-config.ts';
import { type EtcdMember, memberAt } from '../../../components/etcd/etcd-members.ts';
import { etcdDataDirectory } from '../../../components/etcd/etcd-paths.ts';
import type { Judge, Problem } from '../../../model/check.ts';
import { etcdHosts } from '../../../model/cluster.ts';
import { majority, quorumOf } from '../../../model/quorum.ts';
import { plural } from '../../../model/text.ts';
import { belongs, type Survey, type SurveyedHost } from '../survey.ts';

export const etcdMembers: Judge<Survey> = (survey) => {
  const { cluster, hosts } = survey;
  if (cluster.etcd.name !== 'hosted') return [];
  const members = hosts.filter(({ host }) => host.roles.includes('etcd'));
  const leaves = (address: string) => cluster.leaving?.some(({ host }) => host.internalAddress === address) === true;
  const known = members.find(({ etcdMembers: listed = [] }) => listed.length > 0)?.etcdMembers ?? [];
  const staying = known.filter((member) => !leaves(new URL(member.peerUrl ?? member.clientUrl).hostname));
  return [
    ...members.flatMap((surveyed) => foreignData(survey, surveyed)),
    ...(known.length === 0 ? otherFounders(survey, members) : []),
    ...blockedJoins(members, staying),
    ...lostData(survey, members, staying),
  ];
};

function foreignData({ cluster }: Survey, { host, traces, etcdState }: SurveyedHost): readonly Problem[] {
  if (belongs(cluster, traces) || etcdState === undefined || etcdState.data.length === 0) return [];
  return [
    {
      severity: 'error',
      host: host.name,
      check: 'etcd-data',
      message: `${etcdDataDirectory} holds the data of another etcd cluster (${etcdState.data.slice(0, 3).join(', ')})`,
      remedy: `move the data elsewhere, or if it is no longer needed: rm -rf ${etcdDataDirectory}`,
    },
  ];
}

/** While no member answers: compares the members in the configurations of those that have started with the cluster file. */
function otherFounders({ cluster }: Survey, members: readonly SurveyedHost[]): readonly Problem[] {
  const wanted = initialCluster(etcdHosts(cluster));
  const started = members.filter(({ etcdState }) => etcdState !== undefined && etcdState.data.length > 0);
  // The list on a host that was off is brought up to date later.
  if (started.some(({ etcdState }) => etcdState?.initialCluster === wanted)) return [];
  const now =
    started[0]?.etcdState?.initialCluster?.split(',').map((entry) => entry.replace('=https://', ' at ').replace(/:2380$/, '')) ?? [];
  if (now.length === 0) return [];
  const names = etcdHosts(cluster).map((host) => `${host.name} at ${host.internalAddress}`);
  return [
    {
      severity: 'error',
      check: 'etcd-members',
      message: `etcd has ${plural(now.length, 'member')} (${now.join(', ')}), whose quorum is ${majority(now.length)}; the cluster file has ${names.length} (${names.join(', ')})`,
      remedy: 'restore the hosts of role etcd in the cluster file: members can only join or leave while etcd has its quorum',
    },
  ];
}

/** etcd before 3.6.11 accepts no new member while another one is down. */
function blockedJoins(members: readonly SurveyedHost[], known: readonly EtcdMember[]): readonly Problem[] {
  const joining = members.filter(({ host }) => memberAt(known, host.internalAddress) === undefined).map(({ host }) => host.name);
  const silent = known.filter(({ healthy, learner }) => !healthy && !learner).map(({ name }) => name);
  if (joining.length === 0 || silent.length === 0) return [];
  return [
    {
      severity: 'error',
      check: 'etcd-members',
      message: `${joining.join(', ')} cannot join etcd while ${silent.join(', ')} does not answer`,
      remedy: `start ${silent.join(', ')} first; if it is gone for good: trivet remove ${silent[0]}, or trivet replace ${silent[0]} NAME=ADDRESS`,
    },
  ];
}

/** A member that lost its data must not rejoin under its old name: it has forgotten votes that etcd counted. */
function lostData({ cluster }: Survey, members: readonly SurveyedHost[], known: readonly EtcdMember[]): readonly Problem[] {
  const { voters, healthy, quorum, tolerated } = quorumOf(known);
  return members.flatMap(({ host, etcdState, traces }): readonly Problem[] => {
    const started = known.some((member) => member.name === host.name && member.clientUrl !== '');
    if (!started || etcdState === undefined || etcdState.data.length > 0) return [];
    return [
      {
        severity: 'error',
        host: host.name,
        check: 'etcd-data',
        message: `its etcd member has lost its data${belongs(cluster, traces) ? '' : ' and everything else'}, and is still a member: ${healthy} of ${voters} members are healthy, the quorum is ${quorum}, ${tolerated} more may fail`,
        remedy: `trivet replace ${host.name} removes the member, and joins the host as a new one`,
      },
    ];
  });
}
