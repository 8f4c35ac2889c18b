/** Steps that replace the pods of kube-proxy, as its own update strategy allows. */

import { nodes } from '../../model/cluster.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import type { JsonObject } from '../../model/json.ts';
import type { PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { shellProgram } from '../shell-program.ts';
import { patchStep } from './addon-steps.ts';
import type { AddonWorkload } from './addon-workloads.ts';
import { isPatched } from './strategic-patch.ts';

/** On the DaemonSet until all pods are replaced: with OnDelete, only the next run continues an interrupted one. */
const marker = 'trivet.dev/restarting';

/** A rollout fails after so many seconds without progress. */
export const stall = 180;

/** The engine's limit for a rollout. It never ends one that makes progress at a usual pace. */
export function rolloutSeconds(cluster: ClusterSpec): number {
  return 2 * stall + 60 * nodes(cluster).length;
}

/** `version`: a patch that changes the pod template. None if all pods have it. `back`: the patches to apply if they do not start. */
export function restartSteps(
  { cluster, host }: PlanInput,
  phase: string,
  kubeProxy: AddonWorkload | undefined,
  version: JsonObject,
  back?: { readonly configMap: string; readonly version: JsonObject },
): readonly Step[] {
  if (kubeProxy === undefined || (isPatched({ spec: kubeProxy.spec }, version) && !(marker in kubeProxy.annotations))) return [];
  const target = 'daemonset/kube-proxy';
  const argv = ['sh', '-c', shellProgram('components/kubeadm-addons/restart-pods.sh', { target, marker, stall }), 'restart-pods'];
  const patch = { metadata: { annotations: { [marker]: 'true' } }, ...version };
  return [
    patchStep(host, `${phase}/kube-proxy-pods`, 'restart kube-proxy, one node after another', target, patch),
    {
      id: `${phase}/kube-proxy-ready`,
      host: host.name,
      title: 'wait until kube-proxy runs with its new configuration',
      action: {
        kind: 'command',
        argv,
        stdin: back === undefined ? '' : `${back.configMap}\n${JSON.stringify(back.version)}\n`,
        check: [...argv, 'check'],
        timeoutSeconds: 2 * rolloutSeconds(cluster),
        hint: 'kubectl -n kube-system logs -l k8s-app=kube-proxy --tail 5; correct spec.kubernetes.kubeadm.kubeProxyConfiguration and run the same command again',
      },
    },
  ];
}
