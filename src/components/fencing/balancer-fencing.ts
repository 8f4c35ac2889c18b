/** Load balancers that may hold the VIP notice that they were removed while they were off. They have no credentials for the cluster. */

import { type Cluster, masters } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { clusterCa } from '../kubeadm/join-secrets.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { kubectlAt } from '../kubeadm/kubectl.ts';
import { answeringCluster } from '../nodes/living-cluster.ts';
import { shellProgram } from '../shell-program.ts';
import { fileStep, serviceStep, stepOf, unitStep } from '../steps.ts';

const program = '/usr/local/lib/trivet/fence-balancer';
const unitName = 'trivet-fence-balancer.service';
const caPath = '/etc/trivet/cluster-ca.crt';
const joinedPath = '/var/lib/trivet/balancer-joined';
const peersPath = '/etc/trivet/fenced-peers';

/** The hosts that may hold the VIP and are no control-plane nodes. */
export function vipBalancers(cluster: Cluster): readonly Host[] {
  return cluster.scheme.vipHosts(cluster).filter((host) => !host.roles.includes('master'));
}

export async function balancerFencing({ cluster, host, read }: PlanInput): Promise<readonly Step[]> {
  const master = await completedMaster(cluster, read);
  const ca = master === undefined ? undefined : await read(master, clusterCa);
  const step = stepOf(host, 'fencing');
  return [
    fileStep(host, 'fencing/ca', caPath, ca ?? '', { restarts: unitName }),
    fileStep(host, 'fencing/program', program, fenceBalancer(cluster, host), { mode: 0o755, restarts: unitName }),
    step('joined', 'record that this host belongs to the cluster', {
      kind: 'command',
      argv: [program, 'join'],
      check: ['sh', '-c', `test -s ${joinedPath} && ${program} member`],
      timeoutSeconds: 60,
    }),
    unitStep(host, 'fencing/unit', unitName, unit),
    serviceStep(host, 'fencing/service', unitName, 'watch whether this host was removed'),
  ];
}

/** A program for sh. */
export function fenceBalancer(cluster: Cluster, { internalAddress }: Host): string {
  return shellProgram('components/fencing/fence-balancer.sh', {
    apiservers: masters(cluster)
      .map((master) => master.internalAddress)
      .join(' '),
    ca: caPath,
    record: recordOf(internalAddress),
    joined: joinedPath,
    interval: 10,
  });
}

/** By address, as VRRP peers know each other. */
function recordOf(address: string): string {
  return `trivet.dev/removed-balancer-${address}`;
}

const unit = `# Written by trivet.
[Unit]
Description=trivet: releases the VIP once the cluster has removed this host
After=network-online.target
Wants=network-online.target
Before=keepalived.service
StartLimitIntervalSec=0

[Service]
ExecStartPre=-${program} boot
ExecStart=${program} watch
Restart=on-failure
RestartSec=1s

[Install]
WantedBy=multi-user.target
`;

/** In a later stage than balancerFencing, so that the list names only hosts on which it has succeeded. */
export const fencedBalancers: Phase = {
  name: 'fenced-balancers',
  summary: 'record which load balancers can be removed while they are off',
  usualSeconds: 1,
  hosts: vipBalancers,
  plan: async ({ cluster, host }) => {
    const balancers = vipBalancers(cluster);
    if (balancers.some((other) => cluster.skipped?.includes(other))) return [];
    const others = balancers.filter((other) => other !== host).map(({ internalAddress }) => `${internalAddress}\n`);
    return [fileStep(host, 'fenced-balancers/peers', peersPath, others.join(''))];
  },
};

export interface BalancerWitness {
  readonly holdsVip: boolean;
  /** The other load balancer runs the program that notices its removal. */
  readonly fenced: boolean;
  /** The cluster lets it read the record. */
  readonly readable: boolean;
}

/** What a load balancer that stays knows about the one at `address`, which is off. */
export function balancerWitness(vip: string, address: string): Fact<BalancerWitness> {
  return {
    name: `balancer-witness ${address}`,
    argv: [
      'sh',
      '-c',
      `[ -z "$(ip -o address show to "$1")" ] || echo vip; grep -sqxF "$2" ${peersPath} && echo fenced; ${program} readable 2> /dev/null && echo readable; true`,
      'balancer-witness',
      vip,
      address,
    ],
    parse: ({ stdout }) => {
      const words = stdout.split('\n');
      return { holdsVip: words.includes('vip'), fenced: words.includes('fenced'), readable: words.includes('readable') };
    },
  };
}

/** Before the others drop the removed host as a peer. */
export const recordBalancers: Phase = {
  name: 'record-balancers',
  summary: 'record the removal of load balancers that are off',
  usualSeconds: 1,
  hosts: masters,
  plan: async ({ cluster, host, read }) => {
    const off = (cluster.leaving ?? []).filter(({ removedAt }) => removedAt !== undefined);
    if (off.length === 0 || (await answeringCluster(cluster, read)).master !== host) return [];
    const kubectl = `${kubectlAt(host)} -n kube-public`;
    return off.map((one) => {
      const record = recordOf(one.host.internalAddress);
      return {
        id: `record-balancers/${one.host.name}`,
        host: host.name,
        title: `record that ${one.host.name} was removed`,
        action: {
          kind: 'command',
          argv: ['sh', '-c', `${kubectl} annotate --overwrite configmap cluster-info ${record}=${one.removedAt}`],
          check: ['sh', '-c', `${kubectl} get configmap cluster-info -o json | grep -qF '"${record}": "${one.removedAt}"'`],
          timeoutSeconds: 60,
          hint: 'kubectl -n kube-public get configmap cluster-info',
        },
      };
    });
  },
};
