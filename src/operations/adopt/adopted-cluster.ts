/** The records of a cluster that kubeadm created → a cluster file with which `up` finds nothing to change. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { defaultBundlePath } from '../../bundle/bundle-paths.ts';
import { asList, asObject } from '../../components/apply-difference.ts';
import type { EndpointAsBuilt } from '../../components/host/endpoint-as-built.ts';
import type { StoredSettings } from '../../components/settings/cluster-settings.ts';
import { type OwnSettings, ownSettings } from '../../components/settings/own-settings.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ClusterSpec, EtcdOptions } from '../../model/cluster-spec.ts';
import { Failure } from '../../model/failure.ts';
import { refusesCgroupV1 } from '../../versions/versions.ts';

export interface AdoptionRecords {
  /** By specByHand(), bound. */
  readonly found: Cluster;
  readonly stored: StoredSettings['complete'];
  /** Of the apiserver whose host was asked. */
  readonly certificate: EndpointAsBuilt['certificate'];
  /** Where the cluster file will be; the certificates of an external etcd belong beside it. */
  readonly directory: string;
  readonly lab: string | undefined;
}

export interface Adoption {
  readonly spec: ClusterSpec;
  /** As in OwnSettings. */
  readonly left: OwnSettings['left'];
}

/** Throws KUBERNETES for a cluster that trivet cannot manage. */
export function adoptedCluster({ found, stored, certificate, directory, lab }: AdoptionRecords): Adoption {
  refuseUnsupported(found, stored.cluster);
  const { name, hosts, kubernetes, schemeOptions, profile, certificates, dns, backup, drillBudgets } = found;
  const names = asList(asObject(stored.cluster.apiServer).certSANs).map(String);
  // A name that only one of both has would be added to the other one.
  const endpoint = { ...found.endpoint, extraSans: names.filter((each) => certificate?.names.includes(each)) };
  // The default, where kubeadm was given no range.
  const network = { ...found.network, podSubnet: found.network.podSubnet || '10.244.0.0/16' };
  const { kubeadm, left } = ownSettings({ ...found, endpoint, network }, stored);
  return {
    left,
    spec: {
      ...{ name, hosts, endpoint, schemeOptions, profile, certificates, dns, backup, network, drillBudgets, lab },
      kubernetes: {
        ...{ ...kubernetes, kubeadm: { ...kubernetes.kubeadm, ...kubeadm } },
        // The user has accepted control groups of version 1. Preflight and kubeadm would refuse such a host that joins.
        ignorePreflightErrors: refusesCgroupV1(kubernetes.version) && stored.kubelet.failCgroupV1 === false ? ['SystemVerification'] : [],
      },
      etcdOptions: withLocalFiles(found.etcdOptions, directory),
      // Its images have their original names.
      bundle: kubeadm.cluster.imageRepository === undefined ? bundleHere(kubernetes.version) : undefined,
    },
  };
}

/** For hosts that join. undefined: there is none on this computer. */
export function bundleHere(version: string): string | undefined {
  const bundle = defaultBundlePath(version);
  return existsSync(join(bundle, 'manifest.json')) ? bundle : undefined;
}

/** An external etcd's certificates, which must be on this computer too. */
function withLocalFiles(options: EtcdOptions, directory: string): EtcdOptions {
  if (options.kind !== 'foreign') return options;
  const file = (name: string) => join(directory, name);
  return { ...options, caFile: file('etcd-ca.crt'), certFile: file('etcd-client.crt'), keyFile: file('etcd-client.key') };
}

function refuseUnsupported({ hosts, network }: ClusterSpec, { apiVersion }: StoredSettings['complete']['cluster']): void {
  if (apiVersion !== 'kubeadm.k8s.io/v1beta4') {
    throw new Failure('KUBERNETES', `kubeadm stored its configuration as ${String(apiVersion)}, and trivet reads kubeadm.k8s.io/v1beta4`, {
      remedy: 'upgrade the cluster with kubeadm to Kubernetes 1.31 or newer, which rewrites it; trivet doctor --master works already',
    });
  }
  const sixth = [...hosts.map(({ internalAddress }) => internalAddress), network.podSubnet, network.serviceSubnet].find((text) =>
    text.includes(':'),
  );
  if (sixth === undefined) return;
  throw new Failure('KUBERNETES', `the cluster uses IPv6 (${sixth}), which trivet does not support yet`, {
    remedy: 'trivet doctor --master works already',
  });
}
