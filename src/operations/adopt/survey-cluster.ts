/** Reads everything that a cluster file needs to know about a running cluster that kubeadm created. */

import { endpointAsBuilt } from '../../components/host/endpoint-as-built.ts';
import { storedSettings } from '../../components/settings/cluster-settings.ts';
import { factReader } from '../../engine/fact-reader.ts';
import { valueOrReason } from '../../health/cluster-facts.ts';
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
    Promise.all(found.hosts.map(async (host) => ({ host, software: await valueOrReason(read(host, ownSoftware(found.endpoint))) }))),
  ]);
  refuseOtherApiservers(found, hosts);
  return { ...adoptedCluster({ found, stored, certificate, directory, lab }), hosts };
}
