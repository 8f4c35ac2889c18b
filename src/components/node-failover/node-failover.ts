/** Phases for `nodeFailover: fast`. Every node must report often enough before the first controller manager expects that, and until the last one has stopped to. */

import { nodes } from '../../model/cluster.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import type { Phase } from '../../model/phase.ts';
import { watcherSteps } from '../etcd/watcher-steps.ts';
import { watcherUnit } from '../etcd/watcher-unit.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { currentSettings } from '../settings/cluster-settings.ts';
import { workerSettings } from '../settings/phases.ts';
import { wantedSettings } from '../settings/settings.ts';
import { shellProgram } from '../shell-program.ts';
import { serviceStep, stoppedStep, unitStep } from '../steps.ts';

const unitName = 'trivet-node-lease.service';
const program = '/usr/local/lib/trivet/node-lease';

const conntrackName = 'trivet-conntrack.service';
const sysctl = '/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_syn_sent';

/** For 120 s by default, a client that uses a port again is sent to the dead pod again, although that has left its Service. */
const conntrackUnit = `# Written by trivet.
[Unit]
Description=trivet: forgets unanswered connections after 3 s
After=systemd-sysctl.service

[Service]
Type=oneshot
RemainAfterExit=yes
RuntimeDirectory=trivet-conntrack
ExecStart=/bin/sh -ec 'test -e ${sysctl} || modprobe nf_conntrack; cat ${sysctl} > /run/trivet-conntrack/former; echo 3 > ${sysctl}'
ExecStop=/bin/sh -c 'cat /run/trivet-conntrack/former > ${sysctl}'

[Install]
WantedBy=multi-user.target
`;

export const fastFailover: Phase = {
  name: 'fast-failover',
  summary: 'with nodeFailover: fast, forget dead pods soon, and keep living nodes Ready',
  usualSeconds: 1,
  hosts: (cluster) => (cluster.nodeFailover === 'fast' ? nodes(cluster) : []),
  adopted: true,
  plan: async ({ host }) => {
    const title = 'renew the lease of the node while its kubelet is late';
    const unit = watcherUnit({ description: title.replace('renew', 'renews'), program });
    const script = shellProgram('components/node-failover/node-lease.sh', { node: host.name });
    return [
      unitStep(host, 'node-failover/conntrack-unit', conntrackName, conntrackUnit),
      serviceStep(host, 'node-failover/trivet-conntrack', conntrackName, 'forget unanswered connections after 3 s'),
      ...(host.roles.includes('master')
        ? watcherSteps(host, { id: 'node-failover/node-lease', title, program, script, unitName, unit })
        : []),
    ];
  },
};

export const standardFailover: Phase = {
  ...fastFailover,
  name: 'standard-failover',
  summary: 'without nodeFailover: fast, stop its units',
  hosts: (cluster) => (cluster.nodeFailover === 'fast' ? [] : nodes(cluster)),
  plan: async ({ host }) =>
    [unitName, conntrackName].map((unit) => stoppedStep(host, `node-failover/no-${unit.replace('.service', '')}`, unit)),
};

/** Other changes reach the workers after the control plane. */
export const workersFirst: Phase = {
  ...workerSettings,
  name: 'worker-leases',
  summary: 'on the way to nodeFailover: fast, let the workers report more often',
  hosts: (cluster) => (cluster.nodeFailover === 'fast' ? workerSettings.hosts(cluster) : []),
  plan: async (input) => {
    const { cluster, read } = input;
    const master = await completedMaster(cluster, read);
    const before = master && (await unlessUnreadable(currentSettings(cluster, master, read)));
    const changes = before && before.kubelet.nodeLeaseDurationSeconds !== wantedSettings(cluster, before).kubelet.nodeLeaseDurationSeconds;
    return changes ? workerSettings.plan(input) : [];
  },
};
