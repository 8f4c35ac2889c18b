/** Phase: records that the restored objects of trivet are from before the last change of the cluster file. */

import { masters } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { Phase } from '../../model/phase.ts';
import { clusterFilePath, clusterSecret } from '../cluster-file/cluster-file.ts';
import { ownApiCurl, ownApiserver } from '../kubeadm/api-curl.ts';
import { recordStep } from '../records/operation-record.ts';

export function outdatedObjects(hosts: readonly Host[]): Phase {
  return {
    name: 'outdated-objects',
    summary: 'check whether the cluster file has changed since the backup',
    usualSeconds: 1,
    hosts: (cluster) => masters(cluster).filter((host) => hosts.includes(host)),
    adopted: true,
    // Each record stands for itself: a host that was off may have an older file.
    plan: async ({ host, read }) =>
      (await read(host, isOutdated(host))) ? [recordStep(host, { kind: 'restored', command: 'trivet up', on: [host.name] })] : [],
  };
}

/** The last complete run has kept its cluster file both on the host and, with its digest, in a Secret. */
function isOutdated({ internalAddress }: Host): Fact<boolean> {
  const secret = `${ownApiCurl} --max-time 15 ${ownApiserver}/api/v1/namespaces/kube-system/secrets/${clusterSecret}`;
  const script = `[ -e ${clusterFilePath} ] && sum=$(sha256sum < ${clusterFilePath}) && secret=$(${secret}) &&
  case $secret in *"\${sum%% *}"*) false ;; esac`;
  return { name: 'outdated-objects', argv: ['sh', '-c', script, 'outdated-objects', internalAddress], parse: ({ code }) => code === 0 };
}
