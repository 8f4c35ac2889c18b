/** Finds a control-plane node through which the cluster can be reached. */

import { kubernetesState } from '../../components/kubeadm/kubernetes-state.ts';
import { masters } from '../../model/cluster.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import type { Connect } from '../../model/connection.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';

/** Returns the first reachable control-plane node with a complete installation. Throws KUBERNETES_UNREACHABLE if there is none. */
export async function findControlPlaneNode(cluster: ClusterSpec, connect: Connect): Promise<Host> {
  const findings: string[] = [];
  const remedies: (string | undefined)[] = [];
  for (const master of masters(cluster)) {
    try {
      const result = await (await connect(master)).run(kubernetesState.argv);
      if (kubernetesState.parse(result, master).completed) return master;
      findings.push(`${master.name}: Kubernetes is not completely installed`);
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      findings.push(`${master.name}: ${error.message}`);
      remedies.push(error.remedy);
    }
  }
  // If no host lets trivet in, `up` cannot help.
  const [login] = remedies.length === findings.length ? remedies : [];
  throw new Failure('KUBERNETES_UNREACHABLE', 'no control-plane node of the cluster can be reached', {
    findings,
    remedy: login ?? 'run trivet up to create or complete the cluster; trivet status shows the hosts',
  });
}
