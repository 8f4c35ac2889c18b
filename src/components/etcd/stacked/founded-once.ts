/** A member that has lost its data must not found a new, empty cluster. kubeadm init allows that to its member; one with data ignores the flag. */

import { type Cluster, type JsonObject, masters } from '../../../model/cluster.ts';
import type { Fact } from '../../../model/fact.ts';
import type { Host } from '../../../model/host.ts';
import type { Phase } from '../../../model/phase.ts';
import type { Step } from '../../../model/step.ts';
import { asList, asObject, keyOf } from '../../apply-difference.ts';
import { patchesDirectory } from '../../kubeadm/kubeadm-patches.ts';
import { kubernetesState } from '../../kubeadm/kubernetes-state.ts';
import { readDocument, writeDocument } from '../../kubeadm/yaml-documents.ts';
import { areReplaced, replaceProgram, replaceSeconds } from '../../settings/replace-file.ts';
import { shellProgram } from '../../shell-program.ts';
import { fileStep } from '../../steps.ts';
import { restartProgram } from '../../upgrade/restart-program.ts';
import { successorOf } from '../../upgrade/successor.ts';
import { usualDataDirectory } from './data-directory.ts';

const flag = '--initial-cluster-state=existing';

/** @internal */
export const existingPatchPath = `${patchesDirectory}/etcd0+json.json`;

/** For kubeadm init: a patch, and a program to run before it. undefined if the user's settings may describe another member. */
export function founding(cluster: Cluster, host: Host): { readonly patch: Step; readonly program: string } | undefined {
  const { init, cluster: settings } = cluster.kubernetes.kubeadm;
  if (cluster.etcd.name !== 'stacked' || !cluster.openBundle || settings.etcd || init.localAPIEndpoint || init.patches) return undefined;
  const patch = `${JSON.stringify([{ op: 'add', path: '/spec/containers/0/command/-', value: flag }], null, 2)}\n`;
  const member = { data: usualDataDirectory, name: host.name, peer: `https://${host.internalAddress}:2380` };
  return {
    patch: { ...fileStep(host, '', existingPatchPath, patch, {}), id: 'first-master/etcd-patch' },
    program: shellProgram('components/etcd/stacked/found-etcd.sh', member),
  };
}

/** For a rolling stage, and a member that was founded otherwise. It restarts with its apiserver, so the others must have a quorum. */
export const foundedOnce: Phase = {
  name: 'etcd-founded',
  summary: 'keep the first member of etcd from founding another cluster if it loses its data',
  usualSeconds: 1,
  hosts: (cluster) => {
    const control = masters(cluster);
    return cluster.etcd.name === 'stacked' && control.length > 2 && !control.some((host) => cluster.skipped?.includes(host)) ? control : [];
  },
  plan: async ({ cluster, host, read }) => {
    const [{ completed }, text] = await Promise.all([read(host, kubernetesState), read(host, manifestText)]);
    const pod = completed && text !== '' ? asExisting(readDocument(text)) : undefined;
    if (pod === undefined) return [];
    const content = writeDocument(pod);
    const programs = [manifest('kube-apiserver'), manifest('etcd')].map((file) => replaceProgram(host, file));
    return [
      {
        id: 'etcd-founded/manifest',
        host: host.name,
        title: `restart etcd with ${flag}, and the apiserver beside it`,
        action: {
          kind: 'command',
          argv: ['sh', '-c', restartProgram('replace-behind.sh', { successor: await successorOf(cluster, host, read) }), 'upgrade', ...programs],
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

function manifest(component: string): { readonly component: string; readonly path: string } {
  return { component, path: `/etc/kubernetes/manifests/${component}.yaml` };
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
