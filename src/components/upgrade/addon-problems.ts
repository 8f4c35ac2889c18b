/** What an upgrade cannot do for kube-proxy and CoreDNS, found before it changes anything. */

import type { Problem } from '../../model/check.ts';
import { type Cluster, masters, reachableHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { minorOf, versionsOfMinor } from '../../versions/versions.ts';
import { addonWorkloads } from '../kubeadm-addons/addon-workloads.ts';
import { addonImage } from './upgrade-addons.ts';

/** `goal`: the last version of the upgrade. An image of the user stays: a warning, or an error if kube-proxy would be too old. */
export async function kubeadmAddonProblems(cluster: Cluster, goal: string, read: ReadFact): Promise<readonly Problem[]> {
  const [master] = reachableHosts(cluster, masters(cluster));
  if (master === undefined) return [];
  const { kubeProxy, dnsDeployment, dnsDaemonSet } = await read(master, addonWorkloads);
  const coredns = versionsOfMinor(goal)?.coredns;
  const addons = [
    { target: 'daemonset/kube-proxy', workload: kubeProxy, next: goal },
    { target: 'deployment/coredns', workload: dnsDeployment, next: coredns },
    { target: 'daemonset/coredns', workload: dnsDaemonSet, next: coredns },
  ];
  return addons.flatMap(({ target, workload, next }): readonly Problem[] => {
    if (workload === undefined) return [];
    const { name, image, version, isOwn } = addonImage(cluster, target, workload);
    const problem = (severity: Problem['severity'], message: string, remedy: string) => [
      { severity, check: 'upgrade-addons', message: `${target} in kube-system ${message}`, remedy },
    ];
    if (isOwn && workload.spec.paused === true) {
      return problem('error', 'is paused, so its pods would not be replaced', `kubectl -n kube-system rollout resume ${target}`);
    }
    if (isOwn || version === next) return [];
    const set = `kubectl -n kube-system set image ${target} ${name}=IMAGE`;
    const yours = `has an image that trivet did not choose, ${image}`;
    if (name === 'kube-proxy' && version === undefined) {
      return problem('error', `${yours}, whose version is unknown`, `name its version, as in kube-proxy:VERSION@sha256:DIGEST: ${set}`);
    }
    if (name === 'kube-proxy' && minor(goal) - minor(version) > 3) {
      return problem('error', `${yours}, which is too old for ${goal}`, `first give it the version of the apiservers: ${set}`);
    }
    return problem('warning', `${yours}; it keeps that image`, `after the upgrade, give it ${next}: ${set}`);
  });
}

function minor(version = ''): number {
  return Number(minorOf(version)?.split('.')[1]);
}
