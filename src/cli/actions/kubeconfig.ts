/** Implements trivet kubeconfig: gives kubectl on this computer access to the cluster. */

import { stringify } from 'yaml';
import { readKubeconfig } from '../../kubernetes/kubeconfig.ts';
import { type Cluster, isNodeLocal, masters, tlsServerName } from '../../model/cluster.ts';
import { Failure } from '../../model/failure.ts';
import type { ClusterOptions } from '../cluster-options.ts';
import { findApiserver } from '../find-apiserver.ts';
import { findControlPlaneNode } from '../find-control-plane-node.ts';
import { type AdminKubeconfigInput, adminKubeconfig } from '../kubeconfig/admin-kubeconfig.ts';
import { changeKubeconfig, kubeconfigPath } from '../kubeconfig/kubeconfig-file.ts';
import { freeContextName, mergeKubeconfig } from '../kubeconfig/merge-kubeconfig.ts';
import { withCluster } from '../with-cluster.ts';

export interface KubeconfigOptions extends ClusterOptions {
  /** A file; `-`: standard output. Default: kubectl's own file. */
  readonly output?: string;
  /** Default: the cluster's name. */
  readonly context?: string;
}

export async function kubeconfig(options: KubeconfigOptions): Promise<void> {
  await withCluster(options, { bundle: false, finds: true, direct: true }, async ({ cluster, connect, signal }) => {
    const master = await findControlPlaneNode(cluster, connect);
    const adminConf = await (await connect(master)).read('/etc/kubernetes/admin.conf');
    if (adminConf === undefined) {
      throw new Failure('KUBERNETES', 'there is no /etc/kubernetes/admin.conf', { host: master.name, remedy: 'trivet up' });
    }
    const access = isNodeLocal(cluster) ? await directAccess(cluster, adminConf, signal) : endpoint(cluster);
    const make = (context: string) => adminKubeconfig({ adminConf, context, ...access });
    const wanted = options.context ?? cluster.name;
    if (options.output === '-') {
      process.stdout.write(stringify(make(wanted), { lineWidth: 0 }));
      return;
    }
    const path = options.output ?? kubeconfigPath(process.env);
    let current = wanted;
    await changeKubeconfig(path, (text) => {
      const name = freeContextName(text, wanted, make);
      if (options.context !== undefined && name !== wanted) {
        throw new Failure('KUBECONFIG', `${path} uses the name ${wanted} for another cluster`, {
          remedy: `choose another one: trivet kubeconfig --context ${name}`,
        });
      }
      const own = make(name);
      current = own['current-context'];
      return mergeKubeconfig(text, own);
    });
    process.stderr.write(`${path}: added the context ${current} and made it the current one\n${nextSteps(access)}`);
  });
}

interface Access extends Pick<AdminKubeconfigInput, 'serverName' | 'servers' | 'current'> {
  /** Whether an apiserver answered; undefined: not checked. */
  readonly answers?: boolean;
}

/** Where each context uses one control-plane node, kubectl cannot move to another by itself. */
export function nextSteps({ servers, current, answers }: Pick<Access, 'servers' | 'current' | 'answers'>): string {
  const node = servers[current]?.node;
  const again =
    node === undefined || servers.length < 2 ? '' : `this context uses ${node}: if ${node} is down, run trivet kubeconfig again\n`;
  return answers === false
    ? 'warning: no apiserver answered, so kubectl will not work yet\nnext: trivet status; once an apiserver is ready, run trivet kubeconfig again\n'
    : `${again}next: kubectl get nodes\n`;
}

/** Uses the address: this computer may not resolve the endpoint's domain, and the certificates contain the address too. */
function endpoint({ endpoint: { address, port } }: Cluster): Access {
  return { serverName: undefined, servers: [{ node: undefined, url: `https://${address}:${port}` }], current: 0 };
}

/** With a node-local endpoint, clients outside use the control-plane nodes. The first that answers becomes the current context. */
async function directAccess(cluster: Cluster, adminConf: string, signal: AbortSignal): Promise<Access> {
  const serverName = tlsServerName(cluster);
  const access = { ...readKubeconfig(adminConf), serverName };
  const found = await Promise.all(
    masters(cluster).map(async (master) => ({ node: master.name, ...(await findApiserver(master, access, signal)) })),
  );
  const first = found.findIndex(({ answers }) => answers);
  return {
    serverName,
    servers: found.map(({ node, server }) => ({ node, url: server })),
    current: Math.max(0, first),
    answers: first >= 0,
  };
}
