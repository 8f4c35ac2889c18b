/** Subject: the versions of all components may work together. */

import { podsOf } from './static-pods.ts';
import { type Examined, error, type Finding, type Subject, warning } from './subject.ts';

export const versions: Subject = {
  means: 'Kubernetes does not support this combination: pods may not start, and upgrades may fail.',
  see: 'kubectl get nodes -o wide; kubectl -n kube-system get pods -o "custom-columns=NAME:.metadata.name,IMAGE:.spec.containers[0].image"',
  reads: { 'kubelet-program': 'kubelet --version' },
  judge: (examined) => [...controlPlane(examined), ...kubelets(examined), ...etcd(examined)],
};

function apiserversOf({ hosts }: Examined) {
  return hosts.flatMap((on) => {
    const version = versionIn(podsOf(on).find(({ name }) => name === 'kube-apiserver')?.image);
    return on.isMaster && version !== undefined ? [{ name: on.host.name, version }] : [];
  });
}

function controlPlane(examined: Examined): readonly Finding[] {
  const apiservers = apiserversOf(examined);
  const groups = [...Map.groupBy(apiservers, ({ version }) => version)];
  const oldest = Math.min(...apiservers.map(({ version }) => minor(version)));
  const newer = examined.hosts.flatMap((on) =>
    podsOf(on)
      .filter(({ name }) => name === 'kube-controller-manager' || name === 'kube-scheduler')
      .map(({ name, image }) => ({ host: on.host.name, name, version: versionIn(image) ?? '' }))
      .filter(({ version }) => minor(version) > oldest),
  );
  return [
    ...(groups.length > 1
      ? [
          warning(
            undefined,
            `the apiservers have different versions: ${groups.map(([version, same]) => `${version} on ${same.map(({ name }) => name).join(', ')}`).join('; ')}`,
            'complete the upgrade: kubeadm upgrade node on the older ones',
          ),
        ]
      : []),
    ...newer.map(({ host, name, version }) =>
      error(
        host,
        `${name} ${version} is newer than the oldest apiserver (1.${oldest})`,
        'upgrade all apiservers before the other components',
      ),
    ),
  ];
}

function kubelets(examined: Examined): readonly Finding[] {
  const apiservers = apiserversOf(examined).map(({ version }) => minor(version));
  if (apiservers.length === 0) return [];
  const [oldest, newest] = [Math.min(...apiservers), Math.max(...apiservers)];
  return examined.facts.nodes.flatMap(({ name, kubeletVersion }) => {
    const installed = /Kubernetes (v\S+)/.exec(examined.hosts.find(({ host }) => host.name === name)?.text('kubelet-program') ?? '')?.[1];
    const next = installed ?? kubeletVersion;
    const later = next === kubeletVersion ? 'is' : `runs ${kubeletVersion}, and after its next restart it is`;
    if (minor(next) > oldest)
      return [
        error(
          name,
          `the kubelet ${later} ${next}, newer than an apiserver (1.${oldest})`,
          `install the kubelet of 1.${oldest}, or upgrade the control plane first`,
        ),
      ];
    if (next !== kubeletVersion)
      return [warning(name, `the kubelet ${later} ${next}`, 'systemctl restart kubelet, or install the running version again')];
    // A Node without a kubelet reports no version.
    if (next !== '' && newest - minor(next) > 3)
      return [
        error(name, `the kubelet ${next} is more than three minor versions older than an apiserver (1.${newest})`, 'upgrade the kubelet'),
      ];
    return [];
  });
}

function etcd({ facts: { members } }: Examined): readonly Finding[] {
  const groups = [
    ...Map.groupBy(
      members.filter(({ version }) => version !== ''),
      ({ version }) => version,
    ),
  ];
  const named = groups.map(([version, same]) => ({ version, names: same.map(({ name }) => name).join(', ') }));
  return [
    ...(groups.length > 1
      ? [
          warning(
            undefined,
            `etcd has different versions: ${named.map(({ version, names }) => `${version} on ${names}`).join('; ')}`,
            'complete the upgrade of etcd',
          ),
        ]
      : []),
    ...named
      .filter(({ version }) => /^3\.5\.[0-2]$/.test(version))
      .map(({ version, names }) =>
        error(undefined, `etcd ${version} on ${names} can lose data after a crash`, 'upgrade etcd to 3.5.3 or newer'),
      ),
  ];
}

function versionIn(image: string | undefined): string | undefined {
  return /:(v\d+\.\d+\.\d+[^@]*)/.exec(image ?? '')?.[1];
}

/** v1.34.4 → 34; 0 if unknown. */
function minor(version: string): number {
  return Number(/^v1\.(\d+)\./.exec(version)?.[1] ?? 0);
}
