/** Check: the cluster file asks for the Kubernetes version that the control plane runs, and hosts that join have it. */

import type { Check, CheckInput, Problem } from '../../model/check.ts';
import { masters, nodes, upgradesFrom } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import { isOlder } from '../../versions/upgrade-path.ts';
import { byJoin } from './kubernetes-state.ts';
import { upgradeRecord } from './upgrade-record.ts';

/** For example v1.34.4; undefined without an apiserver. Read from the manifest, so that it is known while the API is down. */
export const apiserverVersion: Fact<string | undefined> = {
  name: 'apiserver-version',
  argv: ['grep', '-m', '1', 'image:', '/etc/kubernetes/manifests/kube-apiserver.yaml'],
  parse: ({ stdout }) => /image:\s*\S*kube-apiserver:(v\d+\.\d+\.\d+[^\s@"']*)/.exec(stdout)?.[1],
};

/** The reference of the image of stacked etcd; undefined without a member. */
export const etcdImage: Fact<string | undefined> = {
  name: 'etcd-image',
  argv: ['grep', '-m', '1', 'image:', '/etc/kubernetes/manifests/etcd.yaml'],
  parse: ({ stdout }) => /image:\s*["']?([^\s@"']+)/.exec(stdout)?.[1],
};

/** The version of a kubelet that the user installed; undefined without one. */
const installedKubelet: Fact<string | undefined> = {
  name: 'installed-kubelet',
  argv: ['sh', '-c', 'kubelet --version'],
  parse: ({ stdout }) => /^Kubernetes (v\S+)$/m.exec(stdout)?.[1],
};

/**
 * Another version would replace every kubelet at once, but no apiserver. Kubelets newer than their apiserver are not supported, and may
 * fail at their next restart. A joining host gets the version in the cluster file, so that must be the running one too.
 */
export const kubernetesVersion: Check = {
  name: 'kubernetes-version',
  run: async (input) => {
    const { cluster, hosts, read } = input;
    if (upgradesFrom(cluster) !== undefined) return [];
    const control = masters(cluster).filter((host) => hosts.includes(host));
    const [versions, records] = await Promise.all([
      Promise.all(control.map(async (host) => [host.name, await read(host, apiserverVersion)] as const)),
      Promise.all(control.map((host) => read(host, upgradeRecord))),
    ]);
    // The guard names an unfinished upgrade.
    if (records.some((record) => record !== undefined)) return [];
    const running = Map.groupBy(versions, ([, version]) => version);
    running.delete(undefined);
    if (running.size === 0) return [];
    const others = [...running].filter(([version]) => version !== cluster.kubernetes.version);
    const [first] = others;
    if (first === undefined) return [...(await otherKubelets(input)), ...(await otherEtcd(input))];
    const newer = isOlder(first[0] ?? '', cluster.kubernetes.version);
    const upgrade = newer
      ? `to upgrade the cluster: trivet upgrade ${cluster.kubernetes.version}, or trivet plan --out FILE and trivet up --plan FILE; to keep its version: `
      : '';
    const found = others.map(([version, same]) => `${version} (${same.map(([name]) => name).join(', ')})`).join(' and ');
    const bundle = cluster.bundle === undefined ? '' : ', and spec.bundle to a bundle of that version';
    return [
      problem(
        `the cluster runs Kubernetes ${found}, and the cluster file asks for ${cluster.kubernetes.version}`,
        `${upgrade}set spec.kubernetes.version to ${first[0]}${bundle}`,
      ),
    ];
  },
};

/** Without a bundle, users install the programs: those of a joining host must have the running version. */
async function otherKubelets({ cluster, hosts, read }: CheckInput): Promise<readonly Problem[]> {
  if (cluster.bundle !== undefined) return [];
  const { joining } = await byJoin(
    nodes(cluster).filter((host) => hosts.includes(host)),
    read,
  );
  const found = await Promise.all(joining.map(async (host) => ({ host, version: await read(host, installedKubelet) })));
  const wanted = cluster.kubernetes.version;
  return found.flatMap(({ host, version }) =>
    version === undefined || version === wanted
      ? []
      : [
          {
            ...problem(`its kubelet is ${version}, and the cluster runs ${wanted}`, `install Kubernetes ${wanted} there`),
            host: host.name,
          },
        ],
  );
}

/** kubeadm starts a joining member from the cluster's image. A newer bundle of the same Kubernetes version may have another etcd. */
async function otherEtcd({ cluster, hosts, read }: CheckInput): Promise<readonly Problem[]> {
  const bundled = (cluster.openBundle?.manifest.files ?? []).flatMap(({ images = [] }) => images);
  if (cluster.etcd.name !== 'stacked' || bundled.length === 0) return [];
  const control = masters(cluster).filter((host) => hosts.includes(host));
  if ((await byJoin(control, read)).joining.length === 0) return [];
  const images = await Promise.all(control.map((host) => read(host, etcdImage)));
  // Images of a mirror are pulled from there.
  const missing = images.find((image) => image?.startsWith('registry.k8s.io/') === true && !bundled.includes(image));
  if (missing === undefined) return [];
  return [
    problem(`the cluster runs ${missing}, which is not in the bundle`, 'set spec.bundle to the bundle that the cluster was created from'),
  ];
}

function problem(message: string, remedy: string): Problem {
  return { severity: 'error', check: 'kubernetes-version', message, remedy };
}
