/** Phases: a stacked member without its data neither founds another cluster, nor returns to its own. */

import { restarting } from '../../model/change.ts';
import { masters } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { JsonObject } from '../../model/json.ts';
import type { Phase } from '../../model/phase.ts';
import { completedMarker } from '../../model/receipt.ts';
import type { Step } from '../../model/step.ts';
import { asList, asObject, keyOf } from '../apply-difference.ts';
import { existingFlag as flag } from '../kubeadm/found-etcd.ts';
import { kubernetesState } from '../kubeadm/kubernetes-state.ts';
import { readDocument, writeDocument } from '../kubeadm/yaml-documents.ts';
import { areReplaced, replaceProgram, replaceSeconds } from '../settings/replace-file.ts';
import { shellProgram } from '../shell-program.ts';
import { fileStep, serviceStep, unitStep } from '../steps.ts';
import { successorOf } from './successor.ts';
import { manifest } from './upgrade-control-plane.ts';

/**
 * For a rolling stage, and a member that was founded otherwise. It restarts with its apiserver, so the others must have a quorum. Where they
 * never have one, lostMembers is enough.
 */
export const foundedOnce: Phase = {
  name: 'etcd-founded',
  summary: 'keep the first member of etcd from founding another cluster if it loses its data',
  usualSeconds: 1,
  hosts: (cluster) => {
    const control = masters(cluster);
    return cluster.etcd.name === 'stacked' && !control.some((host) => cluster.skipped?.includes(host)) ? control : [];
  },
  plan: async ({ cluster, host, read }) => {
    const [{ completed }, text] = await Promise.all([read(host, kubernetesState), read(host, manifestText)]);
    const pod = completed && text !== '' ? asExisting(readDocument(text)) : undefined;
    if (pod === undefined || masters(cluster).length < 3) return [];
    const content = writeDocument(pod);
    const programs = [manifest('kube-apiserver'), manifest('etcd')].map((file) => replaceProgram(host, file));
    return [
      {
        id: 'etcd-founded/manifest',
        host: host.name,
        title: `restart etcd with ${flag}, and the apiserver beside it`,
        effects: restarting('etcd', 'kube-apiserver'),
        action: {
          kind: 'command',
          argv: [
            'sh',
            '-c',
            shellProgram('components/upgrade/replace-behind.sh', { successor: await successorOf(cluster, host, read) }),
            'upgrade',
            ...programs,
          ],
          stdin: `\n${Buffer.from(content).toString('base64')}\n`,
          check: areReplaced([{ ...manifest('etcd'), content }]),
          timeoutSeconds: replaceSeconds + 100,
          once: true,
          hint: 'its former manifest was restored. On that host: tail /var/log/pods/kube-system_etcd-*/*/*.log',
        },
      },
    ];
  },
};

export const foundedUnit = 'trivet-etcd-founded.service';
const program = '/usr/local/lib/trivet/etcd-founded';

export const lostMembers: Phase = {
  name: 'lost-members',
  summary: 'keep a member of etcd from starting if it loses its data',
  usualSeconds: 1,
  hosts: (cluster) => (cluster.etcd.name === 'stacked' ? masters(cluster) : []),
  plan: async ({ host }) => foundedAtBoot(host),
};

/** On an adopted host only at boot: its owner may run kubeadm, which starts the kubelet for a new member. */
const unit = ({ adopted }: Host): string => `# Written by trivet.
[Unit]
Description=trivet: keeps etcd from starting without its data
Before=kubelet.service

[Service]
Type=oneshot
ExecStart=${program}

[Install]
WantedBy=multi-user.target${adopted ? '' : ' kubelet.service'}
`;

export function foundedAtBoot(host: Host): readonly Step[] {
  const member = host.adopted ? '/etc/kubernetes/kubelet.conf' : completedMarker;
  const script = shellProgram('components/upgrade/found-once.sh', { manifest: manifest('etcd').path, flag, member });
  return [
    fileStep(host, 'etcd-founded/program', program, script, { mode: 0o755 }),
    unitStep(host, 'etcd-founded/unit', foundedUnit, unit(host)),
    serviceStep(host, 'etcd-founded/service', foundedUnit, 'keep etcd from starting without its data', { active: undefined }),
  ];
}

const manifestText: Fact<string> = { name: 'etcd-manifest-text', argv: ['cat', manifest('etcd').path], parse: ({ stdout }) => stdout };

/** undefined: it has the flag, with a value from kubeadm join, the patch or the user. */
function asExisting(pod: JsonObject): JsonObject | undefined {
  const spec = asObject(pod.spec);
  const [etcd = {}, ...others] = asList(spec.containers).map(asObject);
  const command = asList(etcd.command);
  if ([...command, ...asList(etcd.args)].some((word) => keyOf(word) === keyOf(flag))) return undefined;
  return { ...pod, spec: { ...spec, containers: [{ ...etcd, command: [...command, flag] }, ...others] } };
}
