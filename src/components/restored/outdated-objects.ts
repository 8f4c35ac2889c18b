/** Phase: records that the restored objects are from before the last change of the cluster file, or of a node's range of pod addresses. */

import { masters, nodes } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import { clusterFilePath, clusterSecret } from '../cluster-file/cluster-file.ts';
import { ownApiCurl, ownApiserver } from '../kubeadm/api-curl.ts';
import { clusterNodes } from '../nodes/cluster-nodes.ts';
import { routesFile } from '../pod-network/pod-routes.ts';
import { recordStep } from '../records/operation-record.ts';

export function outdatedObjects(hosts: readonly Host[]): Phase {
  return {
    name: 'outdated-objects',
    summary: 'check whether the cluster file or the nodes have changed since the backup',
    usualSeconds: 1,
    hosts: (cluster) => masters(cluster).filter((host) => hosts.includes(host)),
    adopted: true,
    // Each record stands for itself: a host that was off may have an older file.
    plan: async (input) => {
      const { host, read } = input;
      const isOld = (await read(host, isOutdated(host))) || (await hasOtherRanges(input));
      return isOld ? [recordStep(host, { kind: 'restored', command: 'trivet up', on: [host.name] })] : [];
    },
  };
}

/** The last complete run has kept its cluster file both on the host and, with its digest, in a Secret. */
function isOutdated({ internalAddress }: Host): Fact<boolean> {
  const secret = `${ownApiCurl} --max-time 15 ${ownApiserver}/api/v1/namespaces/kube-system/secrets/${clusterSecret}`;
  const script = `[ -e ${clusterFilePath} ] && sum=$(sha256sum < ${clusterFilePath}) && secret=$(${secret}) &&
  case $secret in *"\${sum%% *}"*) false ;; esac`;
  return { name: 'outdated-objects', argv: ['sh', '-c', script, 'outdated-objects', internalAddress], parse: ({ code }) => code === 0 };
}

const podRoutes: Fact<string> = { name: 'pod-routes', argv: ['cat', routesFile], parse: ({ stdout }) => stdout };

/** A node that has joined again since the backup got another range than its restored Node has. */
async function hasOtherRanges({ cluster, host, read }: PlanInput): Promise<boolean> {
  const routes = await read(host, podRoutes);
  if (routes === '') return false;
  const restored = await read(host, clusterNodes([]));
  return nodes(cluster).some(({ name, internalAddress }) => {
    const range = restored.find((node) => node.name === name)?.podCidr;
    return range !== undefined && !routes.includes(name === host.name ? `self ${range}\n` : ` ${range} via ${internalAddress}\n`);
  });
}
