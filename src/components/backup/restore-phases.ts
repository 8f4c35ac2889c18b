/** The phases of a restore onto existing control-plane nodes. Each finishes on all hosts before the next one starts. */

import { type Cluster, isAdopted, masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { unbindSteps } from '../access/grants.ts';
import { ownApiCurl, ownApiserver } from '../kubeadm/api-curl.ts';
import { kubectlAt } from '../kubeadm/kubectl.ts';
import { stepOf } from '../steps.ts';
import { restoreDirectory, restoredMarker } from './backup-paths.ts';
import { limitSeconds } from './backup-program.ts';
import { forgetTrust } from './forget-trust.ts';
import { dataDirectory, readEtcdManifest } from './restore-program.ts';
import { stoppedMarker } from './restore-record.ts';
import {
  bringBackup,
  clean,
  deleteNodes,
  keepRemovedHosts,
  type Restore,
  readmitMembers,
  recordsOfMembers,
  restoreStep,
  webhookHint,
} from './restore-steps.ts';

export function restorePhases(restore: Restore): { readonly [Name in 'prepare' | 'stop' | 'start' | 'finish']: Phase } {
  const about = { hosts: () => restore.hosts, adopted: true } as const;
  return {
    prepare: {
      ...about,
      name: 'prepare-restore',
      summary: 'restore the backup beside the present data',
      usualSeconds: 5,
      plan: async ({ cluster, host }) => [
        ...bringBackup(restore, host, 'prepare-restore'),
        restoreStep(cluster, host, restore, {
          phase: 'prepare-restore',
          verb: 'prepare',
          title: 'restore the backup beside the present data',
          marker: `${restoreDirectory}/prepared`,
        }),
      ],
    },
    stop: {
      ...about,
      name: 'stop-control-plane',
      summary: 'stop etcd, apiservers and controllers',
      usualSeconds: 2,
      plan: async ({ cluster, host }) => [
        restoreStep(cluster, host, restore, {
          phase: 'stop-control-plane',
          verb: 'stop',
          title: 'stop the control plane on this host',
          marker: stoppedMarker,
        }),
      ],
    },
    start: {
      ...about,
      name: 'start-control-plane',
      summary: 'start etcd, apiservers and controllers with the restored data',
      usualSeconds: 2,
      plan: async ({ cluster, host, read }) => [
        restoreStep(cluster, host, restore, {
          phase: 'start-control-plane',
          verb: 'switch',
          title: 'keep the present data and start with the restored data',
          marker: restoredMarker,
        }),
        ...(restore.backup.manifest.alarms && restore.members.includes(host)
          ? [
              restoreStep(cluster, host, restore, {
                phase: 'start-control-plane',
                verb: 'disarm',
                title: `disarm the alarm ${restore.backup.manifest.alarms} of the backup`,
                marker: `${restoreDirectory}/disarmed`,
              }),
            ]
          : []),
        // The next phase reads the restored bindings there.
        ...(firstOf(cluster, restore) === host
          ? [
              ...(await forgetTrust({ cluster, host, read }, `${restoreDirectory}/trust`)),
              servingStep(cluster, host, restore, 'start-control-plane'),
            ]
          : []),
      ],
    },
    finish: {
      ...about,
      name: 'restored-control-plane',
      summary: 'wait until every apiserver serves',
      usualSeconds: 12,
      plan: (input) => finishSteps(input, restore),
    },
  };
}

/** Deletes the data that earlier restores have kept. */
export const forgetOldData: Phase = {
  name: 'forget-old-data',
  summary: 'delete the data from before earlier restores',
  usualSeconds: 1,
  hosts: (cluster) => cluster.hosts.filter((host) => dataDirectory(cluster, host) !== undefined),
  adopted: true,
  plan: async ({ cluster, host, read }) => {
    const manifest = await readEtcdManifest(cluster, host, read);
    const data = manifest?.kind === 'member' ? manifest.member.data : dataDirectory(cluster, host);
    // Only with the id of a restore: the user may keep a before-upgrade there.
    const kept = `${data}/before-????????T??????Z`;
    return [
      stepOf(host, 'forget-old-data')('delete', `delete ${kept}`, {
        kind: 'command',
        argv: ['sh', '-c', `rm -rf -- ${kept}`],
        check: ['sh', '-c', `! ls -d ${kept} 2> /dev/null`],
        timeoutSeconds: 120,
      }),
    ];
  },
};

async function finishSteps(input: PlanInput, restore: Restore): Promise<readonly Step[]> {
  const { cluster, host, read } = input;
  const step = stepOf(host, 'restored-control-plane');
  if (!masters(cluster).includes(host)) return clean(cluster, host, step);
  const leases = ['kube-controller-manager', 'kube-scheduler'];
  const marker = `${restoreDirectory}/leases`;
  return [
    servingStep(cluster, host, restore, 'restored-control-plane'),
    ...(firstOf(cluster, restore) === host
      ? [
          ...(await unbindSteps(input, 'restored-control-plane')),
          ...deleteNodes(cluster, host, step, restore),
          // The restored leases name leaders that no longer exist: the controllers would wait 15 s for them. If a webhook refuses, they do.
          step('leases', 'let the controllers elect new leaders now; forget earlier removals of these hosts', {
            kind: 'command',
            argv: [
              'sh',
              '-ec',
              `${readmitMembers(host, await recordsOfMembers(cluster, read))}; ${kubectlAt(host)} -n kube-system delete lease --ignore-not-found --request-timeout=5s ${leases.join(' ')} || true; touch ${marker}`,
            ],
            check: ['test', '-e', marker],
            timeoutSeconds: 60,
            hint: webhookHint,
          }),
          await keepRemovedHosts(input, step, restore),
        ]
      : []),
    ...clean(cluster, host, step, restore.staticMembers),
  ];
}

function firstOf(cluster: Cluster, { hosts }: Restore): Host | undefined {
  return hosts.find((one) => masters(cluster).includes(one));
}

function servingStep(cluster: Cluster, host: Host, restore: Restore, phase: string): Step {
  return stepOf(host, phase)('serving', 'wait until the apiserver on this host serves', {
    kind: 'wait',
    argv: readyArgv(cluster, host),
    everySeconds: 0.3,
    deadlineSeconds: limitSeconds(600, restore.backup.manifest.bytes),
    hint: 'inspect the host: journalctl -u kubelet -n 50; tail /var/log/pods/kube-system_*/*/*.log',
  });
}

function readyArgv(cluster: Cluster, host: Host): readonly string[] {
  const url = `https://${host.internalAddress}:6443/readyz`;
  // The user's apiservers may refuse anonymous clients.
  if (isAdopted(cluster)) return ['sh', '-c', `${ownApiCurl} -f -o /dev/null ${ownApiserver}/readyz`, 'ready', host.internalAddress];
  return ['curl', '-sf', '--noproxy', '*', '-o', '/dev/null', '--max-time', '3', '--cacert', '/etc/kubernetes/pki/ca.crt', url];
}
