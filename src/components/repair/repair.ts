/** Phase: hosts repair what they can without a loss, and shut down in order. */

import { type Cluster, hasHostedMember, masters, nodes } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Phase } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { clientUrl, quotaBytes } from '../etcd/etcd-config.ts';
import { joiningMarker } from '../etcd/etcd-member-state.ts';
import { accessParameters, etcdConfigPath, etcdDataDirectory, etcdUnit, memberAccess } from '../etcd/etcd-paths.ts';
import { memberHosts } from '../etcd/members-seen-by.ts';
import { stackedDataDirectory } from '../etcd/stacked/data-directory.ts';
import { maintenanceFile as maintenance, maintenanceProgram } from '../maintenance/maintenance-program.ts';
import { recordPlaces } from '../records/unfinished.ts';
import { shellProgram } from '../shell-program.ts';
import { fileStep, removeStep, serviceStep, stoppedStep } from '../steps.ts';
import { timerSteps } from '../timer-steps.ts';
import { undoScript } from '../undo.ts';
import { repairFiles, repairUnit, storedRepairs } from './repair-record.ts';

export const shutdownUnit = 'trivet-shutdown.service';

export const repairs: Phase = {
  name: 'repairs',
  summary: 'let hosts repair etcd, the kubelet and containerd, and shut down in order',
  usualSeconds: 1,
  hosts: repairedHosts,
  plan: async ({ cluster, host }) => [
    fileStep(host, 'repairs/maintenance', maintenance, maintenanceProgram(cluster, host).text, { mode: 0o755 }),
    ...(nodes(cluster).includes(host) ? shutdownSteps(host) : []),
    ...(cluster.repair === false
      ? [stoppedStep(host, 'repairs/stop', `${repairUnit}.timer`), removeStep(host, 'repairs/unwatched', repairFiles.pid_file)]
      : repairSteps(cluster, host)),
  ],
};

export function repairedHosts(cluster: Cluster): readonly Host[] {
  return cluster.hosts.filter((host) => !host.adopted && (nodes(cluster).includes(host) || hasHostedMember(cluster, host)));
}

function repairSteps(cluster: Cluster, host: Host): readonly Step[] {
  const description = 'repairs etcd, the kubelet and containerd';
  const script = repairProgram(cluster, host);
  const steps = timerSteps(host, { name: 'repair', description, script, everySeconds: 60, verbs: ['look', 'afterwards'] });
  const left = `systemctl is-active ${repairUnit}.service | grep -x -e active -e activating`;
  const undo = undoScript(`rm -f ${repairFiles.pid_file}; systemctl stop ${repairUnit}.service`, left, [storedRepairs.place]);
  return steps.map((step) => (step.action.kind === 'service' ? { ...step, undo } : step));
}

export function repairProgram(cluster: Cluster, host: Host): string {
  const members = memberHosts(cluster);
  const others = members.filter((other) => other !== host);
  const isStacked = cluster.etcd.name === 'stacked';
  const endpoints = (members.includes(host) && others.length > 0 ? others : [host]).map(clientUrl);
  const data = isStacked ? stackedDataDirectory(cluster) : etcdDataDirectory;
  const apiservers = masters(cluster).includes(host) ? masters(cluster).filter((other) => other !== host) : [];
  return shellProgram('components/repair/repair.sh', {
    ...repairFiles,
    ...accessParameters(isStacked ? { ...cluster.etcd.access(cluster, host), endpoints } : memberAccess(endpoints)),
    host: host.name,
    name: host.name,
    address: host.internalAddress,
    history: storedRepairs.place,
    records: recordPlaces.join(' '),
    per_day: 3,
    is_node: nodes(cluster).includes(host) ? 'yes' : '',
    topology: members.includes(host) ? cluster.etcd.name : '',
    data,
    joining: isStacked ? `${data}/trivet-joining` : joiningMarker,
    config: etcdConfigPath,
    unit: etcdUnit,
    quota: quotaBytes(cluster) ?? 2 * 1024 ** 3,
    apiservers: apiservers.map(({ internalAddress }) => internalAddress).join(' '),
    maintenance,
  });
}

/** It stops after the kubelet, and before all that pods need. The kubelet's own way would mark them as Failed. */
const unit = `# Written by trivet.
[Unit]
Description=trivet: gives containers their grace period at a shutdown
After=containerd.service network-online.target remote-fs.target iscsid.service open-iscsi.service
After=${['etcd', 'care', 'balancer', 'pod-routes', 'fencing'].map((name) => `trivet-${name}.service`).join(' ')}
Before=kubelet.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/true
ExecStop=${maintenance} shut_down
TimeoutStopSec=15min

[Install]
WantedBy=multi-user.target
`;

/** systemd would stop the containers at once, with the slices of their pods. */
const scopes = `# Written by trivet.\n[Unit]\nBefore=${shutdownUnit}\n`;

function shutdownSteps(host: Host): readonly Step[] {
  return [
    fileStep(host, 'repairs/scopes', '/etc/systemd/system/cri-containerd-.scope.d/10-trivet.conf', scopes, { restarts: shutdownUnit }),
    fileStep(host, 'repairs/shutdown-unit', `/etc/systemd/system/${shutdownUnit}`, unit, { restarts: shutdownUnit }),
    serviceStep(host, 'repairs/shutdown', shutdownUnit, 'give containers their grace period at a shutdown'),
  ];
}
