/** Gathers what doctor's subjects judge: two round trips to each host. */

import { hostCapacity } from '../../components/host/capacity.ts';
import { clusterTraces } from '../../components/host/cluster-traces.ts';
import { hostIdentity } from '../../components/host/identity.ts';
import { hostNetwork } from '../../components/host/network.ts';
import { lines, readSections, sections } from '../../components/host/sections.ts';
import { vrrpSeen } from '../../components/keepalived/vrrp-seen.ts';
import type { CheckInput } from '../../model/check.ts';
import { type Cluster, masters, nodes } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { serves } from '../../model/serves.ts';
import { clusterFacts } from '../cluster-facts.ts';
import { healthOf } from '../cluster-judges.ts';
import { readClock } from '../preflight/gather-survey.ts';
import type { Survey, SurveyedHost } from '../preflight/survey.ts';
import { clusterObjects, parseObjects } from './cluster-objects.ts';
import { byHand } from './keepalived-file.ts';
import { portsBetweenHosts } from './ports.ts';
import type { Examined, ExaminedHost } from './subject.ts';

export async function examine(input: CheckInput, reads: Readonly<Record<string, string>>): Promise<Examined> {
  const { cluster, hosts, read } = input;
  const [facts, examined, surveyed] = await Promise.all([
    clusterFacts(input),
    Promise.all(hosts.map((host) => unlessUnreadable(examineHost(cluster, host, read, reads)))),
    Promise.all(hosts.map((host) => unlessUnreadable(surveyHost(input, host)))),
  ]);
  const answered = examined.filter((host) => host !== undefined);
  const serving = healthOf(masters(cluster), facts.hosts).find(({ health }) => serves(health.apiserver))?.host;
  // trivet's own keepalived accepts no other senders.
  const listener = answered.find(byHand)?.host;
  const [objects, adverts] = await Promise.all([
    serving && unlessUnreadable(read(serving, clusterObjects(serving.internalAddress))),
    listener && unlessUnreadable(read(listener, vrrpSeen(listener.internalAddress))),
  ]);
  const survey: Survey = {
    cluster,
    hosts: surveyed.filter((host) => host !== undefined),
    vrrp: listener && { from: listener.name, adverts },
    vipAnswer: undefined,
    unreadable: [],
  };
  return { cluster, hosts: answered, facts, objects: objects ?? parseObjects(''), survey };
}

async function examineHost(
  cluster: Cluster,
  host: Host,
  read: CheckInput['read'],
  reads: Readonly<Record<string, string>>,
): Promise<ExaminedHost> {
  const { domain, address } = cluster.endpoint;
  const report: Fact<(name: string) => string> = {
    name: `doctor ${host.internalAddress}`,
    argv: sections(reads, [domain, address, host.internalAddress]),
    parse: ({ stdout }) => readSections(stdout),
  };
  const [text, ...ports] = await Promise.all([read(host, report), ...portsBetweenHosts(cluster, host).map((fact) => read(host, fact))]);
  const find = (name: string) => (name === 'ports' ? ports.join('\n') : text(name));
  return {
    host,
    isMaster: host.roles.includes('master'),
    isNode: nodes(cluster).includes(host),
    text: find,
    lines: (name) => lines(find(name)),
  };
}

/** Marked as a host of this cluster, whoever set it up: the checks ask less of those than of new ones. */
async function surveyHost({ cluster, read, now = Date.now }: CheckInput, host: Host): Promise<SurveyedHost> {
  const [identity, capacity, network, traces, clock] = await Promise.all([
    read(host, hostIdentity),
    read(host, hostCapacity),
    read(host, hostNetwork),
    read(host, clusterTraces),
    readClock(now, (fact) => read(host, fact)),
  ]);
  return { host, identity, clock, capacity, network, traces: { ...traces, hasReceipt: true, clusterName: cluster.name } };
}
