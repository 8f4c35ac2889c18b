/** Phases: install the timers that renew certificates, and renew them now. */

import { restarting } from '../../model/change.ts';
import { type Cluster, hasHostedMember, masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Phase } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { renewalDocuments } from '../kubeadm/kubeadm-config.ts';
import { fileStep, serviceStep, unitStep } from '../steps.ts';
import { undoScript } from '../undo.ts';
import { withoutProxies } from '../without-proxies.ts';
import { freshSeconds, renewalSchedule, renewingHosts } from './renewal-schedule.ts';
import { type CertificateSet, metricsDirectory, renewalConfigPath, renewalScript } from './renewal-script.ts';

export const renewalProgram = (set: CertificateSet) => `/usr/local/lib/trivet/renew-${set}-certificates`;

/** Without its ending: there are a service and a timer. */
export const renewalUnit = (set: CertificateSet) => `trivet-renew-${set}-certificates`;

export const certificateRenewal: Phase = {
  name: 'certificate-renewal',
  summary: 'renew certificates before they expire, one host at a time',
  usualSeconds: 1,
  hosts: renewingHosts,
  plan: async ({ cluster, host }) => certificateSets(cluster, host).flatMap((set) => renewalSteps(cluster, host, set, { timer: true })),
};

/** For renewals now: adopted hosts get the program too, but no timer. */
export const renewalPrograms: Phase = {
  ...certificateRenewal,
  adopted: true,
  plan: async ({ cluster, host }) =>
    certificateSets(cluster, host).flatMap((set) => renewalSteps(cluster, host, set, { timer: !host.adopted })),
};

/** The sets of certificates on a host that trivet renews. */
export function certificateSets(cluster: Cluster, host: Host): readonly CertificateSet[] {
  return [
    ...(masters(cluster).includes(host) ? (['control-plane'] as const) : []),
    ...(hasHostedMember(cluster, host) ? (['etcd'] as const) : []),
  ];
}

/** Renews a set now, where it is not new; `among`: the hosts. */
export function renewNow(name: string, set: CertificateSet, among: (host: Host) => boolean): Phase {
  const what = set === 'etcd' ? 'the external etcd' : 'the control plane';
  return {
    name,
    summary: `renew the certificates of ${what}`,
    usualSeconds: set === 'etcd' ? 3 : 20,
    hosts: (cluster) => renewingHosts(cluster).filter((host) => certificateSets(cluster, host).includes(set) && among(host)),
    adopted: true,
    plan: async ({ cluster, host }) => {
      const { least, most } = freshSeconds(cluster);
      const run = (verb: string) => [renewalProgram(set), verb, String(least), String(most)];
      return [
        {
          id: `${name}/renew`,
          host: host.name,
          title: `renew the certificates of ${what}, and wait until they are in use`,
          action: {
            kind: 'command',
            argv: run('renew'),
            check: run('check'),
            timeoutSeconds: 600,
            hint: 'trivet certs status shows the certificates; on that host: journalctl -u kubelet; tail /var/log/pods/kube-system_*/*/*.log',
          },
        },
      ];
    },
  };
}

/** For a rolling stage. Up to Kubernetes 1.32 that certificate may last one year, later three. */
export const restartApiservers: Phase = {
  name: 'restart-apiservers',
  summary: 'restart apiservers whose loopback certificate ends within a year',
  usualSeconds: 1,
  hosts: masters,
  adopted: true,
  plan: async ({ host }) => [
    {
      id: 'restart-apiservers/restart',
      host: host.name,
      title: 'restart the apiserver, for a new loopback certificate',
      effects: restarting('kube-apiserver'),
      action: {
        kind: 'command',
        argv: [renewalProgram('control-plane'), 'restart'],
        check: [renewalProgram('control-plane'), 'restarted'],
        timeoutSeconds: 360,
        hint: 'on that host: journalctl -u kubelet; tail /var/log/pods/kube-system_kube-apiserver-*/*/*.log',
      },
    },
  ],
};

function renewalSteps(cluster: Cluster, host: Host, set: CertificateSet, { timer }: { readonly timer: boolean }): readonly Step[] {
  const unit = renewalUnit(set);
  const id = `certificate-renewal/${set}`;
  const program = [
    // An external etcd has its configuration since its certificates were first issued.
    ...(set === 'etcd' ? [] : [fileStep(host, `${id}-config`, renewalConfigPath, renewalDocuments(cluster, host))]),
    fileStep(host, `${id}-program`, renewalProgram(set), renewalScript(cluster, host, set), { mode: 0o755 }),
  ];
  if (!timer) return program;
  return [
    ...program,
    fileStep(host, `${id}-service`, `/etc/systemd/system/${unit}.service`, serviceUnit(set)),
    unitStep(host, `${id}-timer`, `${unit}.timer`, timerUnit(set, renewalSchedule(cluster, host).onCalendar)),
    {
      ...serviceStep(host, `${id}-runs`, `${unit}.timer`, 'renew certificates on a timer'),
      // The timer may just have started it.
      undo: undoScript(`systemctl stop ${unit}.service`, `systemctl is-active ${unit}.service | grep -x -e active -e activating`, [
        `/var/lib/systemd/timers/stamp-${unit}.timer`,
        metricsDirectory,
      ]),
    },
  ];
}

function serviceUnit(set: CertificateSet): string {
  return `# Written by trivet.
[Unit]
Description=trivet: renews the certificates of ${set === 'etcd' ? 'etcd' : 'the control plane'} before they end

[Service]
Type=oneshot
${withoutProxies}
ExecStart=${renewalProgram(set)} timer
`;
}

function timerUnit(set: CertificateSet, onCalendar: string): string {
  return `# Written by trivet. Each host has its own time.
[Unit]
Description=trivet: renews the certificates of ${set === 'etcd' ? 'etcd' : 'the control plane'} before they end

[Timer]
OnCalendar=${onCalendar}
AccuracySec=1s
# At boot, for certificates that ended while the host was off.
Persistent=true

[Install]
WantedBy=timers.target
`;
}
