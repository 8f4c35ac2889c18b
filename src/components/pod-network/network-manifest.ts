/** Applies the user's manifest of a pod network: the objects that have changed in it since trivet last applied it. */

import { hash } from 'node:crypto';
import { masters, reachableHosts } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { refuseNewerFormat } from '../../model/stored-format.ts';
import { formerFile } from '../cluster-file/former-file.ts';
import { apiList, itemsOf } from '../kubeadm/api-list.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { shellProgram } from '../shell-program.ts';
import { fileStep } from '../steps.ts';

/** The manifest as it was last applied, on the host that applied it. doctor compares the cluster with it. */
export const manifestPath = '/var/lib/trivet/cni.yaml';

/** Its key `objects` has a digest of each document of the manifest. */
const record = apiList<{ readonly data?: { readonly objects?: string; readonly formatVersion?: string } }>(
  '/api/v1/namespaces/kube-system/configmaps?fieldSelector=metadata.name%3Dtrivet-pod-network',
);

/** Applies nothing while hosts leave: the user may have upgraded the pod network since, and a changed manifest waits for `up`. */
export async function manifestSteps(input: PlanInput): Promise<readonly Step[]> {
  const { cluster, host, read } = input;
  const text = cluster.podNetworkManifest;
  if (text === undefined) return [];
  const master = await completedMaster(cluster, read);
  if (host !== (master ?? masters(cluster)[0])) return [];
  const data = master && itemsOf(await read(master, record), 'the record of the pod network')[0]?.data;
  refuseNewerFormat('the ConfigMap trivet-pod-network', Number(data?.formatVersion));
  const recorded = data?.objects?.split(' ');
  const applied = recorded ?? (master === undefined ? [] : await appliedWithoutRecord(input, text));
  const documents = documentsOf(text);
  const changed = documents.filter((document) => !applied.includes(digestOf(document)));
  const takeOver = recorded === undefined && applied.length > 0 ? [applyStep(host, 'record', [], applied)] : [];
  if (changed.length > 0 && (cluster.leaving ?? []).length > 0) return takeOver;
  const digests = documents.map(digestOf);
  return [
    ...takeOver,
    ...(digests.join() === applied.join() ? [] : [applyStep(host, 'apply', changed, digests)]),
    fileStep(host, 'pod-network/manifest', manifestPath, text),
  ];
}

/** Earlier releases kept only the copy on a host. If that host is gone, the manifest counts as unchanged. */
async function appliedWithoutRecord({ cluster, host, read }: PlanInput, text: string): Promise<readonly string[]> {
  if ((await formerFile(cluster, host, read))?.hadManifest !== true) return [];
  const copies = await Promise.all(reachableHosts(cluster, masters(cluster)).map((one) => read(one, copy)));
  return documentsOf(copies.includes(text) ? text : (copies.find((one) => one !== '') ?? text)).map(digestOf);
}

const copy: Fact<string> = { name: 'network-manifest', argv: ['cat', manifestPath], secret: true, parse: ({ stdout }) => stdout };

function applyStep(host: Host, id: 'apply' | 'record', documents: readonly string[], digests: readonly string[]): Step {
  const argv = ['sh', '-c', shellProgram('components/pod-network/apply-manifest.sh', { objects: digests.join(' ') }), 'apply-manifest'];
  return {
    id: `pod-network/${id}`,
    host: host.name,
    title: documents.length === 0 ? 'record which manifest of the pod network is applied' : 'apply the pod network’s manifest',
    action: {
      kind: 'command',
      argv,
      stdin: documents.map((document) => `${document}\n`).join('---\n'),
      check: [...argv, 'check'],
      timeoutSeconds: 180,
      hint: 'check that the manifest’s images are in the bundle, or reachable from the hosts',
    },
  };
}

/** By the text: to parse a manifest of a megabyte would take a second of every run. */
function documentsOf(manifest: string): readonly string[] {
  const documents = manifest.replaceAll('\r\n', '\n').split(/^---(?: +#.*| *)$\n?/m);
  return documents.filter((document) => /^\s*[^\s#]/m.test(document)).map((document) => document.replace(/\n$/, ''));
}

function digestOf(document: string): string {
  return hash('sha256', document.trim()).slice(0, 16);
}
