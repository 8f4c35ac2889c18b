/** Chooses the victims of drills by their current role: VIP holder, leader, serving node. Pure. */

import { balancers, etcdHosts, masters, workers } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { serves as apiserverServes } from '../../model/serves.ts';
import { hasMember, losesQuorum, quorumIfLost } from '../faults/quorum.ts';
import type { Choice, DrillView, NotApplicable } from './view.ts';

export const noHost = (notApplicable: string): NotApplicable => ({ notApplicable });

export function one(host: Host | undefined, because: string, otherwise: string): Choice {
  return host === undefined ? { notApplicable: otherwise } : { victims: [host], because };
}

/** Returns undefined if no host holds the VIP, or if the scheme has none. */
export function vipHolder({ cluster, status }: DrillView): Host | undefined {
  return cluster.scheme.vipHosts(cluster).find(({ name }) => status.endpoint.holders.includes(name));
}

/** Reports whether the host is reachable and its API server serves. */
export function serves({ status }: DrillView, { name }: Host): boolean {
  const machine = status.machines.find((candidate) => candidate.name === name);
  const { apiserver = 0 } = machine ?? {};
  return machine?.unreachable === undefined && apiserverServes(apiserver);
}

/** Chooses the control-plane node whose loss affects clients most: the VIP holder, otherwise the first that serves. */
export function mainMaster(view: DrillView): Choice {
  const holder = vipHolder(view);
  if (holder?.roles.includes('master')) return { victims: [holder], because: 'holds the VIP' };
  return one(
    masters(view.cluster).find((host) => serves(view, host)),
    'is the first control-plane node that serves',
    'no control-plane node serves',
  );
}

/** Chooses a control-plane node that does not hold the VIP. */
export function otherMaster(view: DrillView): Choice {
  const holder = vipHolder(view);
  if (holder === undefined || !holder.roles.includes('master'))
    return noHost('no control-plane node holds a VIP, so they are all equivalent');
  return one(
    masters(view.cluster).find((host) => host !== holder && serves(view, host)),
    'serves, but does not hold the VIP',
    'there is no second control-plane node that serves',
  );
}

/** Chooses among the hosts for which `unfit` returns undefined: the VIP holder if possible, otherwise the first. */
export function fitting(view: DrillView, unfit: (host: Host) => string | undefined): Choice {
  const { hosts } = view.cluster;
  const fit = hosts.filter((host) => unfit(host) === undefined);
  const holder = vipHolder(view);
  if (holder !== undefined && fit.includes(holder)) return { victims: [holder], because: 'holds the VIP' };
  const [first] = [...fit.filter((host) => host.roles.includes('master') && serves(view, host)), ...fit];
  // Prefer a reason that applies to all hosts to one that names a host.
  const reasons = hosts.flatMap((host) => unfit(host) ?? []);
  return one(first, 'is the first that has it', reasons.find((why) => !why.includes(' on ')) ?? reasons[0] ?? 'no host has it');
}

/** Chooses the VIP holder if the VIP can move to another host. */
export function keepalivedHolder(view: DrillView): Choice {
  const among = view.cluster.scheme.vipHosts(view.cluster);
  if (among.length === 0) return noHost(`${view.cluster.scheme.variant} has no VIP that moves`);
  if (among.length === 1) return noHost(`${among[0]?.name} is the only host that can hold the VIP`);
  return one(vipHolder(view), 'holds the VIP', 'no host holds the VIP now');
}

export function etcdLeader(view: DrillView): Choice {
  const { cluster, status } = view;
  if (cluster.etcd.name === 'foreign') return noHost('etcd is external, on hosts that trivet does not manage');
  const leader = status.etcd.members.find((member) => member.leader);
  const host = cluster.hosts.find((candidate) => candidate.name === leader?.name && hasMember(candidate, cluster));
  return one(host, 'leads etcd', 'etcd has no leader now, or none on a host of the cluster file');
}

export function leaseHolder(view: DrillView, of: 'kube-controller-manager' | 'kube-scheduler'): Choice {
  const holder = view.status.leaders.find((lease) => lease.of === of && lease.current)?.holder;
  const host = masters(view.cluster).find(({ name }) => name === holder);
  return one(host, `leads as ${of}`, `no control-plane node leads as ${of} now`);
}

export function someWorker(view: DrillView): Choice {
  const up = workers(view.cluster).find(({ name }) =>
    view.status.machines.some((machine) => machine.name === name && machine.node === 'Ready'),
  );
  return one(up, 'is the first worker that is ready', 'there is no worker that is ready');
}

/** Chooses the load balancer host that holds the VIP. */
export function balancerMachine(view: DrillView): Choice {
  const among = balancers(view.cluster);
  if (among.length === 0) return noHost(`${view.cluster.scheme.variant} has no hosts of role lb`);
  if (among.length === 1) return noHost('there is only one host of role lb');
  return one(
    among.find((host) => host === vipHolder(view)),
    'holds the VIP',
    'no host of role lb holds the VIP',
  );
}

/** Chooses the node that answers for the address of the user's Service. */
export function announcer({ cluster, status: { serviceAddresses }, url = '' }: DrillView): Choice {
  if (serviceAddresses === undefined) return noHost('the cluster lacks the add-on metallb');
  const found = serviceAddresses.find(({ address }) => address === URL.parse(url)?.hostname);
  const known = serviceAddresses.map(({ address }) => address).join(', ') || 'none is announced';
  return one(
    cluster.hosts.find(({ name }) => name === found?.node),
    `announces ${found?.address}`,
    `it needs --url with the address of a LoadBalancer Service (${known})`,
  );
}

export function etcdMachine(view: DrillView): Choice {
  const alone = etcdHosts(view.cluster).filter((host) => !host.roles.includes('master'));
  if (view.cluster.etcd.name !== 'hosted' || alone.length === 0) return noHost('etcd has no separate hosts');
  const leader = etcdLeader(view);
  return 'victims' in leader && leader.victims.every((host) => alone.includes(host))
    ? leader
    : one(alone[0], 'is the first etcd host', 'etcd has no separate hosts');
}

/** Chooses as many hosts as are needed to break the quorum of etcd: its leader first, the VIP holder last. */
export function quorumOf(among: readonly Host[], view: DrillView): Choice {
  const { status } = view;
  const count = losesQuorum(status.etcd);
  const healthy = (host: Host) => status.etcd.members.some((member) => member.name === host.name && member.healthy && !member.learner);
  const leader = status.etcd.members.find((member) => member.leader)?.name;
  const holder = vipHolder(view);
  const rank = (host: Host) => (host === holder ? 2 : host.name === leader ? 0 : 1);
  const victims = among
    .filter(healthy)
    .toSorted((a, b) => rank(a) - rank(b))
    .slice(0, count);
  if (count === 0) return noHost('etcd has no quorum now');
  if (victims.length < count || quorumIfLost(view, victims).holds) return noHost('etcd would keep its quorum without them');
  const { remaining, voters, quorum } = quorumIfLost(view, victims);
  return {
    victims,
    because: `${victims.length === 1 ? 'is' : 'are'} enough: ${remaining} of ${voters} members remain, quorum is ${quorum}`,
  };
}

/** Chooses a control-plane node that the cluster can lose: etcd keeps its quorum, and the endpoint has other nodes. */
export function spareMaster(view: DrillView): Choice {
  const { cluster } = view;
  const serving = masters(cluster).filter((host) => serves(view, host));
  if (serving.length < 2) return noHost('there is no second control-plane node that serves');
  const kept = serving.filter((host) => !hasMember(host, cluster) || quorumIfLost(view, [host]).holds);
  const holder = vipHolder(view);
  const main = kept.find((host) => host === holder) ?? kept[0];
  return one(
    main,
    main === holder && main !== undefined ? 'holds the VIP' : 'is the first control-plane node that etcd can lose',
    'etcd cannot lose a control-plane node now',
  );
}
