/** Phases: kube-proxy and CoreDNS get the images of the next version. Their settings stay: kubeadm has not changed its own since 1.34. */

import { type Cluster, masters, upgradesFrom } from '../../model/cluster.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { isOlder } from '../../versions/upgrade-path.ts';
import { versionsOfMinor } from '../../versions/versions.ts';
import { asList, asObject } from '../apply-difference.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { type AddonWorkload, addonWorkloads } from '../kubeadm-addons/addon-workloads.ts';
import { rolloutSeconds, stall } from '../kubeadm-addons/restart-kube-proxy.ts';
import { shellProgram } from '../shell-program.ts';

/** After the apiservers, which it must not be newer than. */
export const upgradeKubeProxy: Phase = {
  name: 'upgrade-kube-proxy',
  summary: 'kube-proxy, one node after another',
  usualSeconds: 20,
  hosts: masters,
  plan: async (input) => {
    const { cluster, host, read } = input;
    if ((await completedMaster(cluster, read)) !== host) return [];
    const { kubeProxy } = await read(host, addonWorkloads);
    const versions = { former: upgradesFrom(cluster), next: cluster.kubernetes.version };
    return rollSteps(input, 'upgrade-kube-proxy/image', 'daemonset/kube-proxy', kubeProxy, versions);
  },
};

export const upgradeDns: Phase = {
  name: 'upgrade-dns',
  summary: 'CoreDNS',
  usualSeconds: 20,
  hosts: masters,
  plan: async (input) => {
    const { cluster, host, read } = input;
    const next = versionsOfMinor(cluster.kubernetes.version)?.coredns;
    if (next === undefined || (await completedMaster(cluster, read)) !== host) return [];
    const versions = { former: versionsOfMinor(upgradesFrom(cluster) ?? '')?.coredns, next };
    const { dnsDeployment, dnsDaemonSet } = await read(host, addonWorkloads);
    return [
      ...rollSteps(input, 'upgrade-dns/deployment', 'deployment/coredns', dnsDeployment, versions),
      ...rollSteps(input, 'upgrade-dns/daemonset', 'daemonset/coredns', dnsDaemonSet, versions),
    ];
  },
};

/** `isOwn`: it is the image that kubeadm chooses: from the cluster's registry, by a version alone. */
export function addonImage({ kubernetes: { kubeadm } }: Cluster, target: string, { spec }: AddonWorkload) {
  const name = target.slice(target.indexOf('/') + 1);
  const containers = asList(asObject(asObject(spec.template).spec).containers).map(asObject);
  const container = containers.find((one) => one.name === name);
  const image = String((container ?? containers[0])?.image);
  const [, repository = '', version, rest] = /^([^@]*):(v\d+\.\d+\.\d+)(.*)$/.exec(image) ?? [];
  const dns = name === 'coredns' ? asObject(kubeadm.cluster.dns) : {};
  const registry = dns.imageRepository ?? kubeadm.cluster.imageRepository ?? 'registry.k8s.io';
  const isOwn = container !== undefined && rest === '' && [`${registry}/${name}`, `${registry}/coredns/${name}`].includes(repository);
  return { name, image, repository, version, isOwn: isOwn && dns.imageTag === undefined };
}

/** None if users have replaced the addon, its image, or have a newer one. kubeadmAddonProblems reports that. */
function rollSteps(
  { cluster, host }: PlanInput,
  id: string,
  target: string,
  workload: AddonWorkload | undefined,
  { former, next }: { readonly former: string | undefined; readonly next: string },
): readonly Step[] {
  if (workload === undefined) return [];
  const { name, repository, version: tag, isOwn } = addonImage(cluster, target, workload);
  // A user may have a newer one. On the way back, it is the one that the upgrade has brought.
  if (!isOwn || tag === undefined || (isOlder(next, tag) && tag !== former)) return [];
  const program = shellProgram('components/upgrade/roll-image.sh', {
    target,
    container: name,
    image: `${repository}:${next}`,
    // After an interruption, the addon has the new image already. A rollback must not fall back on a version that the addon never had.
    former: `${repository}:${tag === next && former !== undefined && isOlder(former, next) ? former : tag}`,
    stall,
  });
  const argv = ['sh', '-c', program, 'roll-image'];
  return [
    {
      id,
      host: host.name,
      title: `upgrade ${name} to ${next}`,
      action: {
        kind: 'command',
        argv,
        check: [...argv, '--check'],
        timeoutSeconds: 2 * rolloutSeconds(cluster),
        hint: `it has its former image again. kubectl -n kube-system get events shows why the new one did not start; then run trivet upgrade again`,
      },
    },
  ];
}
