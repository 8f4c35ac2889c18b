/** The configuration of components in the next version of Kubernetes. */

import { isDeepStrictEqual } from 'node:util';
import type { Cluster } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import type { JsonObject } from '../../model/json.ts';
import type { PlanInput } from '../../model/phase.ts';
import { etcdImageTag } from '../../versions/versions.ts';
import { applyDifference, asList, asObject } from '../apply-difference.ts';
import { readSections, sections } from '../host/sections.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import type { ClusterSettings } from '../kubeadm/kubeadm-config.ts';
import { merge } from '../kubeadm/merge.ts';
import { readDocument, writeDocument } from '../kubeadm/yaml-documents.ts';
import { currentSettings } from '../settings/cluster-settings.ts';
import { renderedVersions } from '../settings/rendered-settings.ts';
import { wantedSettings } from '../settings/settings.ts';
import type { ComponentFile } from '../settings/settings-steps.ts';

export interface UpgradedFile extends ComponentFile {
  readonly content: string;
  /** The same, parsed. */
  readonly pod: JsonObject;
  /** False: the file is that of the next version already. */
  readonly changes: boolean;
}

/**
 * kubeadm of both versions renders its files, and what differs is applied to those on the host: patches, arguments and changes made by hand
 * stay. `phase`: of kubeadm init. undefined: the next kubeadm is not installed yet, as in a dry run.
 */
export async function upgradedFiles(
  { cluster, host, read }: PlanInput,
  phase: string,
  files: readonly ComponentFile[],
): Promise<readonly UpgradedFile[] | undefined> {
  const master = await completedMaster(cluster, read);
  if (master === undefined || cluster.transition?.kind !== 'upgrade') return [];
  const before = await currentSettings(cluster, master, read);
  const former = { ...before, cluster: { ...before.cluster, kubernetesVersion: cluster.transition.from } };
  const [renderings, text] = await Promise.all([
    read(master, renderedVersions(master, `${phase} --dry-run`, [former, upgradedSettings(cluster, before)])),
    read(host, filesOnHost(files)),
  ]);
  if (renderings === undefined) return undefined;
  return files.flatMap(({ component, path }) => {
    const live = text(component);
    if (live === '') return [];
    const [one, next] = renderings.map((file) => file(path.slice(path.lastIndexOf('/') + 1))[0]);
    const parsed = readDocument(live);
    const wanted = upgradedPod(parsed, one, next);
    const changes = !isDeepStrictEqual(parsed, wanted);
    const content = changes ? writeDocument(wanted) : live;
    return [{ component, path, content, pod: wanted, changes }];
  });
}

/** The image keeps its registry, which a patch may have changed, and gets the tag of the next one. */
function upgradedPod(live: JsonObject, former: JsonObject | undefined, next: JsonObject | undefined): JsonObject {
  const [image, nextImage] = [live, next].map(imageOf);
  const changed = asObject(applyDifference(withImage(live, ''), withImage(former, ''), withImage(next, '')));
  if (image === undefined || nextImage === undefined) return changed;
  const [name = ''] = image.split('@');
  return withImage(changed, name.replace(/:[^:/]*$/, nextImage.slice(nextImage.lastIndexOf(':'))));
}

/** undefined for the kubelet's configuration. */
function imageOf(pod: JsonObject | undefined): string | undefined {
  const [container] = asList(asObject(pod?.spec).containers).map(asObject);
  return typeof container?.image === 'string' ? container.image : undefined;
}

function withImage(pod: JsonObject | undefined, image: string): JsonObject {
  if (pod === undefined || imageOf(pod) === undefined) return pod ?? {};
  const spec = asObject(pod.spec);
  const [first, ...others] = asList(spec.containers);
  return { ...pod, spec: { ...spec, containers: [{ ...asObject(first), image }, ...others] } };
}

/** What the cluster stores once it is upgraded. */
export function upgradedSettings(cluster: Cluster, before: ClusterSettings): ClusterSettings {
  return wantedSettings(withBundledEtcd(cluster), before);
}

/** False if etcd is the user's, or the cluster file pins its tag. */
export function managesEtcdVersion({ etcd, kubernetes }: Cluster): boolean {
  return etcd.name !== 'foreign' && asObject(asObject(kubernetes.kubeadm.cluster.etcd).local).imageTag === undefined;
}

/** Otherwise an existing cluster keeps its etcd, whatever the bundle has. A tag in the cluster file stays. */
export function withBundledEtcd(cluster: Cluster): Cluster {
  const { etcd, kubernetes, openBundle } = cluster;
  const { kubeadm } = kubernetes;
  if (etcd.name !== 'stacked' || openBundle === undefined || !managesEtcdVersion(cluster)) return cluster;
  const tag = { etcd: { local: { imageTag: etcdImageTag(openBundle.manifest.etcdVersion) } } };
  return { ...cluster, kubernetes: { ...kubernetes, kubeadm: { ...kubeadm, cluster: merge(kubeadm.cluster, tag) } } };
}

/** The exact text of each component's file; '' if there is none. */
function filesOnHost(files: readonly ComponentFile[]): Fact<(component: string) => string> {
  return {
    name: `files ${files.map(({ path }) => path).join(' ')}`,
    argv: sections(Object.fromEntries(files.map(({ component, path }) => [component, `base64 -w 0 ${path}`]))),
    secret: true,
    parse: ({ stdout }) => {
      const section = readSections(stdout);
      return (component) => Buffer.from(section(component), 'base64').toString();
    },
  };
}
