/** All drills in the order of `trivet drill list`: one for each fault, the same faults on other victims, and exercises of an application. */

import { etcdHosts, masters } from '../../model/cluster.ts';
import type { Fault } from '../faults/fault.ts';
import { faults } from '../faults/faults.ts';
import { powerOff } from '../faults/power-faults.ts';
import { applicationDrills } from './application-drills.ts';
import { announcer, balancerMachine, etcdMachine, noHost, otherMaster, quorumOf, someWorker } from './choose-victims.ts';
import { type Drill, drillOf } from './drill.ts';
import type { Choice, DrillView } from './view.ts';

const otherPowerOffs: readonly Drill[] = [
  {
    ...of(powerOff),
    name: 'other-master-power-off',
    summary: 'power off a control-plane node without the VIP',
    choose: otherMaster,
  },
  { ...of(powerOff), name: 'worker-power-off', summary: 'power off a worker', holdSeconds: 60, choose: someWorker },
  {
    ...of(powerOff),
    name: 'balancer-power-off',
    summary: 'power off the load balancer host that holds the VIP',
    choose: balancerMachine,
    refutes: 'balancer-power-off',
  },
  {
    ...of(powerOff),
    name: 'etcd-machine-power-off',
    summary: 'power off the host of the etcd leader, if etcd has separate hosts',
    choose: etcdMachine,
  },
  {
    ...of(powerOff),
    name: 'announcer-power-off',
    summary: 'power off the node that announces the LoadBalancer address in --url',
    holdSeconds: 30,
    choose: announcer,
  },
  {
    ...of(powerOff),
    name: 'two-masters-down',
    group: 'quorum',
    summary: 'power off control-plane nodes until etcd has no quorum: writes are refused, none is lost',
    holdSeconds: 30,
    choose: withoutQuorum,
    expects: 'no-writes',
  },
  {
    ...of(powerOff),
    name: 'two-etcd-machines-down',
    group: 'quorum',
    summary: 'power off separate etcd hosts until etcd has no quorum: writes are refused, none is lost',
    holdSeconds: 30,
    choose: withoutEtcdMachines,
    expects: 'no-writes',
  },
];

export const drills: readonly Drill[] = [...faults.map(drillOf), ...otherPowerOffs, ...applicationDrills];

export function drillNamed(name: string): Drill | undefined {
  return drills.find((drill) => drill.name === name);
}

/** Uses the victim that the user named, if the fault applies to it. */
export function victimNamed({ cluster }: Pick<DrillView, 'cluster'>, name: string, drill?: Drill): Choice {
  const host = cluster.hosts.find((candidate) => candidate.name === name);
  if (host === undefined) return noHost(`unknown host ${name}; hosts are ${cluster.hosts.map((candidate) => candidate.name).join(', ')}`);
  const why = drill?.act.kind === 'fault' ? drill.act.fault.unfit?.(host, cluster) : undefined;
  return why === undefined ? { victims: [host], because: 'was named' } : noHost(why);
}

/** On other victims, the fault does not test the scheme's claim. */
function of(fault: Fault): Drill {
  const { refutes: _, ...drill } = drillOf(fault);
  return drill;
}

function withoutQuorum(view: DrillView): Choice {
  const all = masters(view.cluster);
  if (view.cluster.etcd.name === 'foreign') return noHost('etcd is external, on hosts that trivet does not manage');
  if (all.length < 3) return noHost(`there ${all.length === 1 ? 'is only one control-plane node' : 'are only two control-plane nodes'}`);
  return quorumOf(all, view);
}

function withoutEtcdMachines(view: DrillView): Choice {
  const among = etcdHosts(view.cluster);
  if (view.cluster.etcd.name !== 'hosted' || among.every((host) => host.roles.includes('master')))
    return noHost('etcd has no separate hosts');
  return among.length < 3 ? noHost(`etcd has only ${among.length} hosts`) : quorumOf(among, view);
}
