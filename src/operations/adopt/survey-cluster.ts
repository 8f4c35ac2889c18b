/** Reads everything that a cluster file needs to know about a running cluster that kubeadm created. */

import { endpointAsBuilt } from '../../components/host/endpoint-as-built.ts';
import { storedSettings } from '../../components/settings/cluster-settings.ts';
import { factReader } from '../../engine/fact-reader.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { Site } from '../decision.ts';
import { findControlPlaneNode } from '../kubeconfig/find-control-plane-node.ts';
import { type Adoption, adoptedCluster } from './adopted-cluster.ts';
import { ownSoftware, type Surveyed } from './own-software.ts';
import { refuseOtherApiservers, refuseSharedAddresses } from './refuse-other-networks.ts';

export interface AdoptReport extends Adoption {
  readonly hosts: readonly Surveyed[];
}

/** `cluster`: as findCluster() found it. `directory`: of the new cluster file. The cluster has no cluster file yet. */
export async function surveyCluster(
  { cluster: found, connect, signal }: Pick<Site, 'cluster' | 'connect' | 'signal'>,
  directory: string,
  lab?: string,
): Promise<AdoptReport> {
  refuseSharedAddresses(found);
  const read = factReader({ connect, signal, mode: 'apply' });
  const master = await findControlPlaneNode(found, connect);
  const [{ complete: stored }, { certificate }, hosts] = await Promise.all([
    read(master, storedSettings),
    read(master, endpointAsBuilt(master.internalAddress)),
    Promise.all(found.hosts.map((host) => surveyHost(host, found, read))),
  ]);
  refuseOtherApiservers(found, hosts);
  return { ...adoptedCluster({ found, stored, certificate, directory, lab }), hosts };
}

async function surveyHost(host: Host, { endpoint }: ClusterSpec, read: ReadFact): Promise<Surveyed> {
  try {
    return { host, software: await read(host, ownSoftware(endpoint)) };
  } catch (error) {
    if (!(error instanceof Failure) || error.code === 'INTERRUPTED') throw error;
    return { host, software: error.message };
  }
}
