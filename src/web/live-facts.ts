/** Updates the cluster's status between two polls from the events of a running drill. */

import { sourceOf } from '../drill/recording/sources.ts';
import type { ClusterStatus, HostStatus } from '../health/cluster-status.ts';
import type { RecordedEvent } from '../model/event.ts';

export interface LiveFacts {
  /** `atMs`: when it happened, on the clock of the polls. Late events, as from an isolated host, do not replace newer ones. */
  readonly take: (event: RecordedEvent, atMs: number) => void;
  /** The current status; `polledAtMs`: when that poll started. */
  readonly over: (status: ClusterStatus, polledAtMs: number) => ClusterStatus;
}

type State = Extract<RecordedEvent, { readonly kind: 'vip' | 'leader' | 'backend' | 'node' | 'member' }>;

export function liveFacts(): LiveFacts {
  const facts = new Map<string, { readonly event: State; readonly atMs: number }>();
  return {
    take(event, atMs) {
      const key = sourceOf(event);
      if (!isState(event) || (facts.get(key)?.atMs ?? 0) > atMs) return;
      facts.delete(key);
      // A hostile recording could name any number of hosts.
      if (facts.size < 10_000) facts.set(key, { event, atMs });
    },
    over: (status, polledAtMs) =>
      [...facts.values()].filter(({ atMs }) => atMs > polledAtMs).reduce((now, { event }) => withFact(now, event), status),
  };
}

function isState(event: RecordedEvent): event is State {
  return event.kind === 'node' ? event.condition === 'Ready' : ['vip', 'leader', 'backend', 'member'].includes(event.kind);
}

function withFact(status: ClusterStatus, event: State): ClusterStatus {
  const { endpoint, etcd, leaders } = status;
  switch (event.kind) {
    case 'vip': {
      if (endpoint.keptBy !== 'one-machine') return status;
      return { ...status, endpoint: { ...endpoint, holders: event.owners ?? (event.owner === undefined ? [] : [event.owner]) } };
    }
    case 'leader': {
      if (event.of === 'etcd') {
        return { ...status, etcd: { ...etcd, members: etcd.members.map((one) => ({ ...one, leader: one.name === event.holder })) } };
      }
      const { holder } = event;
      return { ...status, leaders: leaders.map((one) => (one.of === event.of ? { ...one, holder, current: holder !== undefined } : one)) };
    }
    case 'backend':
      return withMachine(status, event.on, (machine) => ({
        ...machine,
        backends: machine.backends?.map((one) => (one.name === event.backend ? { ...one, state: event.state } : one)),
      }));
    case 'node':
      return withMachine(status, event.node, (machine) =>
        machine.node === undefined ? machine : { ...machine, node: event.status === 'True' ? 'Ready' : 'NotReady' },
      );
    case 'member': {
      const members = etcd.members.map((one) => (one.name === event.member ? { ...one, healthy: event.state === 'healthy' } : one));
      const healthy = members.filter((one) => !one.learner && one.healthy).length;
      return { ...status, etcd: { ...etcd, members, healthy, spare: Math.max(0, healthy - etcd.quorum) } };
    }
  }
}

function withMachine(status: ClusterStatus, name: string, change: (machine: HostStatus) => HostStatus): ClusterStatus {
  return { ...status, machines: status.machines.map((machine) => (machine.name === name ? change(machine) : machine)) };
}
