/** What a cluster file must say about kubeadm's configuration so that `up` finds nothing to change in a cluster that it did not create. */

import type { Cluster } from '../../model/cluster.ts';
import type { KubeadmPassthrough } from '../../model/cluster-spec.ts';
import type { Json, JsonObject } from '../../model/json.ts';
import { isObject } from '../../model/json.ts';
import { asObject } from '../apply-difference.ts';
import type { ClusterSettings } from '../kubeadm/kubeadm-config.ts';
import { describeDifference } from './describe-difference.ts';
import { sameSettings, wantedSettings, withoutEmpty } from './settings.ts';

export interface OwnSettings {
  readonly kubeadm: Pick<KubeadmPassthrough, 'cluster' | 'kubelet' | 'kubeProxy'>;
  /** For people: what no cluster file can say. `up` would change it. */
  readonly left: readonly string[];
}

/** `cluster`: without raw kubeadm configuration of its own. `stored`: from kubeadm's ConfigMaps, without its defaults. */
export function ownSettings(cluster: Cluster, stored: ClusterSettings): OwnSettings {
  const usual = wantedSettings(cluster, stored);
  const kubeadm = {
    cluster: difference(withoutOwnKeys(usual.cluster), withoutOwnKeys(stored.cluster)),
    kubelet: difference(usual.kubelet, stored.kubelet),
    kubeProxy: difference(usual.kubeProxy, stored.kubeProxy),
  };
  const { kubernetes } = cluster;
  const described = wantedSettings({ ...cluster, kubernetes: { ...kubernetes, kubeadm: { ...kubernetes.kubeadm, ...kubeadm } } }, stored);
  const left = (['cluster', 'kubelet', 'kubeProxy'] as const).flatMap((part) =>
    describeDifference(withoutEmpty(stored[part]) ?? {}, withoutEmpty(described[part]) ?? {}),
  );
  return { kubeadm, left };
}

/** The cluster file has keys of its own for the rest. */
function withoutOwnKeys({ kubernetesVersion: _, controlPlaneEndpoint: __, networking: ___, ...settings }: JsonObject): JsonObject {
  const { external: ____, ...etcd } = asObject(settings.etcd);
  const { certSANs: _____, ...apiServer } = asObject(settings.apiServer);
  return { ...settings, etcd, apiServer };
}

/** What must be merged into `base` to get `wanted`. null removes a value. */
function difference(base: JsonObject, wanted: JsonObject): JsonObject {
  const keys = new Set([...Object.keys(base), ...Object.keys(wanted)]);
  return Object.fromEntries(
    [...keys].flatMap((key): readonly (readonly [string, Json])[] => {
      const [usual, value] = [base[key], wanted[key]];
      if (sameSettings(usual, value)) return [];
      return [[key, isObject(usual) && isObject(value) ? difference(usual, value) : (value ?? null)]];
    }),
  );
}
