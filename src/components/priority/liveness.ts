/** The kubelet restarts an apiserver that fails /livez, which includes etcd: a slow etcd would restart all of them at once. */

import { masters } from '../../model/cluster.ts';
import type { JsonObject } from '../../model/json.ts';
import type { Phase } from '../../model/phase.ts';
import { asList, asObject } from '../apply-difference.ts';
import { apiserverManifestPath } from '../endpoint-move/bind-apiservers.ts';
import { kubernetesState } from '../kubeadm/kubernetes-state.ts';
import { apiserverManifest } from '../kubeadm/security/level.ts';
import { readDocument, writeDocument } from '../kubeadm/yaml-documents.ts';
import { replaceFileStep } from '../settings/replace-file.ts';

const probes = ['livenessProbe', 'startupProbe'];
const path = '/livez?exclude=etcd';

/** For kubeadm, on a node that has not joined yet. */
export const livenessPatch = `${JSON.stringify(
  probes.map((probe) => ({ op: 'replace', path: `/spec/containers/0/${probe}/httpGet/path`, value: path })),
  null,
  2,
)}\n`;

/** For a rolling stage. It restarts the apiservers of a cluster that was created without the patch, so the cluster file must ask for it. */
export const liveness: Phase = {
  name: 'apiserver-liveness',
  summary: 'with controlPlaneFirst: true, keep apiservers running while etcd is slow',
  usualSeconds: 1,
  hosts: (cluster) => (cluster.controlPlaneFirst === true ? masters(cluster) : []),
  adopted: true,
  plan: async ({ host, read }) => {
    if (!(await read(host, kubernetesState)).completed) return [];
    const text = await read(host, apiserverManifest);
    const pod = text === '' ? undefined : withoutEtcdInProbes(readDocument(text));
    const file = { id: 'apiserver-liveness/manifest', component: 'kube-apiserver', path: apiserverManifestPath };
    const content = pod === undefined ? text : writeDocument(pod);
    // Without a change, the step completes an interrupted one.
    return text === '' ? [] : [replaceFileStep(host, { ...file, content, changes: pod ? ['its probes leave etcd out'] : [] })];
  },
};

/** undefined: nothing changes. A path that the user has chosen stays. */
export function withoutEtcdInProbes(pod: JsonObject): JsonObject | undefined {
  const spec = asObject(pod.spec);
  const [apiserver = {}, ...others] = asList(spec.containers).map(asObject);
  const changed = probes.flatMap((name) => {
    const probe = asObject(apiserver[name]);
    const httpGet = asObject(probe.httpGet);
    return httpGet.path === '/livez' ? [[name, { ...probe, httpGet: { ...httpGet, path } }] as const] : [];
  });
  if (changed.length === 0) return undefined;
  return { ...pod, spec: { ...spec, containers: [{ ...apiserver, ...Object.fromEntries(changed) }, ...others] } };
}
