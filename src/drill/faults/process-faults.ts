/** Kills, suspends or restarts a process: a systemd unit, or a static pod of kubeadm. */

import type { Cluster } from '../../model/cluster.ts';
import type { SurvivableFault } from '../../model/scheme.ts';
import { etcdLeader, fitting, leaseHolder, mainMaster } from '../drills/choose-victims.ts';
import type { Choice, DrillView } from '../drills/view.ts';
import type { Effect, Fault, FaultScripts } from './fault.ts';
import { missingProcess, type ProcessMode, type ProcessName } from './missing-process.ts';
import { staticPodScripts } from './static-pod-scripts.ts';
import { unitScripts } from './unit-scripts.ts';

interface Process {
  readonly name: ProcessName;
  /** For summaries: `kill the kubelet of …`. */
  readonly of: string;
  readonly choose: (view: DrillView) => Choice;
  readonly scripts: (mode: ProcessMode, cluster: Cluster) => FaultScripts;
  readonly refutes?: Partial<Readonly<Record<ProcessMode, SurvivableFault>>>;
  readonly effects?: readonly Effect[];
  /** How long it is suspended. Default 30 s, as a lease expires after 15 s. */
  readonly frozenSeconds?: number;
}

/** A node is reported NotReady after 40 s to 50 s. */
const notReadySeconds = 60;

const processes: readonly Process[] = [
  {
    name: 'kubelet',
    of: 'the kubelet of a control-plane node',
    choose: mainMaster,
    scripts: (mode) => unitScripts('kubelet.service', mode),
    refutes: { killed: 'kubelet-killed' },
    frozenSeconds: notReadySeconds,
  },
  {
    name: 'containerd',
    of: 'containerd on a control-plane node',
    choose: mainMaster,
    // Its cgroup also contains the shims of running containers, which must survive.
    scripts: (mode) => unitScripts('containerd.service', mode, { mainOnly: true }),
    frozenSeconds: notReadySeconds,
  },
  {
    name: 'keepalived',
    of: 'keepalived on the VIP holder',
    choose: (view) => fitting(view, (host) => missingProcess('keepalived', host, view.cluster)),
    scripts: (mode) => unitScripts('keepalived.service', mode),
    effects: ['vrrp-cut'],
  },
  {
    name: 'balancer',
    of: 'the load balancer (haproxy, nginx, trivet care) on a control-plane node',
    choose: (view) => fitting(view, (host) => missingProcess('balancer', host, view.cluster)),
    scripts: (mode, { scheme }) => unitScripts(scheme.balancer === 'trivet-care' ? 'trivet-care.service' : 'trivet-balancer.service', mode),
    refutes: { killed: 'balancer-killed' },
    effects: ['balancer'],
  },
  {
    name: 'etcd',
    of: 'the etcd leader',
    choose: etcdLeader,
    scripts: (mode, { etcd }) => (etcd.name === 'hosted' ? unitScripts('trivet-etcd.service', mode) : staticPodScripts('etcd', mode)),
    effects: ['member-lost', 'election'],
  },
  {
    name: 'apiserver',
    of: 'the API server of a control-plane node',
    choose: mainMaster,
    scripts: (mode) => staticPodScripts('kube-apiserver', mode),
    refutes: { killed: 'apiserver-killed', frozen: 'apiserver-frozen' },
  },
  {
    name: 'controller-manager',
    of: 'the leading controller manager',
    choose: (view) => leaseHolder(view, 'kube-controller-manager'),
    scripts: (mode) => staticPodScripts('kube-controller-manager', mode),
  },
  {
    name: 'scheduler',
    of: 'the leading scheduler',
    choose: (view) => leaseHolder(view, 'kube-scheduler'),
    scripts: (mode) => staticPodScripts('kube-scheduler', mode),
  },
];

const summaries: Readonly<Record<ProcessMode, (of: string) => string>> = {
  killed: (of) => `kill ${of} (SIGKILL)`,
  frozen: (of) => `suspend ${of} (SIGSTOP)`,
  restarted: (of) => `restart ${of}`,
};

export const processFaults: readonly Fault[] = processes.flatMap((process) =>
  (['killed', 'frozen', 'restarted'] as const).map((mode) => processFault(process, mode)),
);

function processFault({ name, of, choose, scripts, refutes, effects = [], frozenSeconds = 30 }: Process, mode: ProcessMode): Fault {
  const refuted = refutes?.[mode];
  return {
    name: `${name}-${mode}`,
    group: 'process',
    summary: summaries[mode](of),
    ...(refuted === undefined ? {} : { refutes: refuted }),
    holdSeconds: mode === 'frozen' ? frozenSeconds : 0,
    choose,
    unfit: (host, cluster) => missingProcess(name, host, cluster),
    effects: [
      ...effects,
      ...(mode === 'frozen' ? (['frozen'] as const) : []),
      ...(name === 'apiserver' && mode !== 'restarted' ? (['apiserver-lost'] as const) : []),
    ],
    scripts: (_host, cluster) => scripts(mode, cluster),
  };
}
