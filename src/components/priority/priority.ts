/** Phase: the control plane and the services of a node get CPU time before its pods, and trivet's own work last. */

import { type Cluster, masters, nodes, reachableHosts } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { shellProgram } from '../shell-program.ts';
import { fileStep, serviceStep, stoppedStep, unitStep } from '../steps.ts';

export const priorityProgram = '/usr/local/lib/trivet/priority';
const unitName = 'trivet-priority.service';

const services = [
  ...['kubelet', 'containerd', 'ssh', 'sshd', 'keepalived', 'haproxy'],
  ...['etcd', 'care', 'balancer', 'vip-watch', 'api-gate', 'etcd-watch', 'node-lease', 'priority'].map((name) => `trivet-${name}`),
];

export const priority: Phase = {
  name: 'priority',
  summary: 'serve the control plane and the kubelet before pods',
  usualSeconds: 1,
  hosts: (cluster) => nodes(cluster).filter((host) => !host.adopted || cluster.controlPlaneFirst !== undefined),
  adopted: true,
  plan: async (input) => {
    const { cluster, host } = input;
    if (!comesFirst(cluster, host))
      return [stoppedStep(host, 'priority/no-trivet-priority', unitName, 'give the control plane its usual weights')];
    const warning = host === reachableHosts(cluster, masters(cluster))[0] ? await unprotected(input) : undefined;
    const runs: Step = {
      ...serviceStep(host, 'priority/trivet-priority', unitName, 'serve the control plane and the kubelet first'),
      ...(warning && { warning }),
    };
    return [
      fileStep(host, 'priority/program', priorityProgram, priorityScript(cluster, host), { mode: 0o755, restarts: unitName }),
      unitStep(host, 'priority/unit', unitName, priorityUnit),
      ...(host.roles.includes('master') ? [fileStep(host, 'priority/slice', '/etc/systemd/system/trivet.slice', slice)] : []),
      runs,
    ];
  },
};

/** An adopted host only if the cluster file says so. */
export function comesFirst({ controlPlaneFirst }: Cluster, { adopted }: Host): boolean {
  return controlPlaneFirst ?? adopted !== true;
}

export function priorityScript({ kubernetes }: Cluster, { name, roles }: Host, state = '/run/trivet-priority'): string {
  const logs = String(kubernetes.kubeadm.kubelet.podLogsDir ?? '/var/log/pods');
  return shellProgram('components/priority/priority.sh', {
    node: name,
    logs,
    services: services.join(' '),
    control_plane: roles.includes('master') ? 'yes' : '',
    state,
  });
}

/** Prints `cpu` if the kernel has that controller, then lines `SCHEDULER DISK` for the disks below etcd's data. */
export const schedulers: Fact<{ readonly hasCpu: boolean; readonly deafDisks: readonly string[] }> = {
  name: 'schedulers',
  lasting: true,
  argv: [
    'sh',
    '-c',
    `{ grep -qw cpu /sys/fs/cgroup/cgroup.controllers || test -e /sys/fs/cgroup/cpu/cpu.shares || echo no-cpu
for path in /var/lib/trivet-etcd /var/lib/etcd /var/lib; do [ ! -d $path ] || break; done
lsblk -nsro TYPE,SCHED,KNAME "$(findmnt -nvo SOURCE -T $path)"; } 2> /dev/null; true`,
  ],
  parse: ({ stdout }) => ({
    hasCpu: !stdout.includes('no-cpu'),
    deafDisks: Array.from(stdout.matchAll(/^disk (?:none|kyber) (\S+)$/gm), ([, disk = '']) => disk),
  }),
};

/** One warning for all control-plane nodes. */
async function unprotected({ cluster, read }: PlanInput): Promise<string | undefined> {
  const control = reachableHosts(cluster, masters(cluster));
  const found = await Promise.all(control.map(async (host) => ({ name: host.name, ...(await read(host, schedulers)) })));
  const withoutCpu = found.filter(({ hasCpu }) => !hasCpu).map(({ name }) => name);
  const disks =
    cluster.etcd.name === 'foreign' ? [] : found.flatMap(({ name, deafDisks }) => deafDisks.map((disk) => `${disk} of ${name}`));
  const cpu = `busy pods can starve the control plane on ${withoutCpu.join(', ')}, whose kernel has no cpu controller: boot without cgroup_disable=cpu`;
  const disk = `pods that write a lot can slow etcd down, as the I/O scheduler of ${disks.join(', ')} has no priorities: give etcd a disk of its own, or choose mq-deadline in /sys/block/DISK/queue/scheduler`;
  return [...(withoutCpu.length > 0 ? [cpu] : []), ...(disks.length > 0 ? [disk] : [])].join('. Also, ') || undefined;
}

export const priorityUnit = `# Written by trivet.
[Unit]
Description=trivet: serves the control plane and the kubelet before pods
Before=kubelet.service
StartLimitIntervalSec=0

[Service]
ExecStart=${priorityProgram} watch
ExecStopPost=-${priorityProgram} restore
Restart=always
RestartSec=1s
Nice=-10
OOMScoreAdjust=-900
RuntimeDirectory=trivet-priority
NoNewPrivileges=yes

[Install]
WantedBy=multi-user.target
`;

/** For backups and the recorder, whose units name it. */
const slice = `# Written by trivet.
[Unit]
Description=trivet: work that can wait
StopWhenUnneeded=yes

[Slice]
CPUWeight=20
`;
