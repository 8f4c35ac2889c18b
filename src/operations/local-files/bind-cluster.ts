/** Resolves a spec to a cluster: its scheme, its etcd topology, and the files that it refers to on the operator's disk. */

import { readFile } from 'node:fs/promises';
import { etcdOf } from '../../components/etcd/topologies.ts';
import type { Bundle } from '../../model/bundle.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import type { EtcdTopology } from '../../model/etcd-topology.ts';
import type { Emit } from '../../model/event.ts';
import { Failure } from '../../model/failure.ts';
import { fileProblem } from '../../model/file-problem.ts';
import { Secret } from '../../model/secret.ts';
import { schemeOf } from '../../schemes/schemes.ts';
import type { LocalFiles } from '../decision.ts';
import { readControlPlaneFiles } from './control-plane-files.ts';
import { readEtcdCertificates } from './etcd-certificates.ts';
import { readExtras } from './read-extras.ts';
import { readRegistries } from './read-registries.ts';

export interface BindOptions {
  /** Steps will be planned: also finds the executable that the scheme installs, and the files for the control plane. Default false. */
  readonly plans?: boolean;
  /** Reads the files on this computer that the spec names. Default true. */
  readonly files?: boolean;
}

export async function bindCluster(spec: ClusterSpec, emit: Emit, { plans = false, files = true }: BindOptions = {}): Promise<Cluster> {
  const openBundle = await openNamedBundle(spec, emit);
  const scheme = schemeOf(spec.schemeOptions);
  const { storage } = spec.backup;
  if (plans && storage) await (await import('../../archive/recorder/recorder-steps.ts')).readStorageFiles(spec, storage);
  return {
    ...spec,
    scheme,
    etcd: files ? etcdOf(spec, await readEtcdCertificates(spec.etcdOptions)) : foundEtcd(spec),
    openBundle,
    careExecutable: plans && (scheme.balancer === 'trivet-care' || storage || spec.fencing) ? await findCareExecutable(emit) : undefined,
    podNetworkManifest: files ? await readManifest(spec) : undefined,
    ...(plans
      ? {
          controlPlaneFiles: await readControlPlaneFiles(spec),
          registries: await readRegistries(spec),
          extras: await readExtras(spec),
          keptFile: await keptFile(spec),
        }
      : {}),
  };
}

/** Loads the code for bundles only when a decision needs it. */
export function localFiles(spec: LocalFiles['spec'], emit: Emit, signal: AbortSignal): LocalFiles {
  return {
    spec,
    bind: (given) => bindCluster(given, emit, { plans: true }),
    findBundle: async (version, current) => (await import('../../bundle/find-bundle.ts')).findBundle(version, current),
    openBundle: async (path, version, trust) =>
      (await import('../../bundle/open-bundle.ts')).openBundle(path, { emit, signal, version, trust }),
    careExecutable: () => findCareExecutable(emit),
    controlPlaneFiles: readControlPlaneFiles,
  };
}

/** Only for reading: with a user's etcd, its certificates are on the control-plane nodes. */
function foundEtcd(spec: ClusterSpec): EtcdTopology {
  return etcdOf(spec, { ca: '', certificate: '', key: new Secret('') });
}

async function keptFile(spec: ClusterSpec): Promise<string> {
  const { portableClusterFile } = await import('../../spec/portable-cluster-file.ts');
  return portableClusterFile(spec);
}

async function findCareExecutable(emit: Emit): Promise<Cluster['careExecutable']> {
  return (await import('../../bundle/care-executable.ts')).hostExecutables({ emit });
}

export async function openNamedBundle(spec: ClusterSpec, emit: Emit): Promise<Bundle | undefined> {
  if (spec.bundle === undefined) return undefined;
  const { openBundle } = await import('../../bundle/open-bundle.ts');
  return openBundle(spec.bundle, { emit, version: spec.kubernetes.version, trust: spec.bundleTrust });
}

export async function readManifest(spec: ClusterSpec): Promise<string | undefined> {
  const network = spec.network.podNetwork;
  if (network.kind !== 'manifest') return undefined;
  try {
    return await readFile(network.path, 'utf8');
  } catch (error) {
    throw new Failure('CLUSTER_FILE', `the pod network's manifest ${network.path} ${fileProblem(error)}`, {
      remedy: 'correct spec.network.cni.manifest in the cluster file',
      cause: error,
    });
  }
}
