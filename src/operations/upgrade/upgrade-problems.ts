/** Whether an upgrade can begin. Everything that would stop it halfway is found before anything changes. */

import { containerImages } from '../../components/containerd/container-images.ts';
import { hostCapacity } from '../../components/host/capacity.ts';
import { hostEnvironment } from '../../components/host/environment.ts';
import { completedMaster } from '../../components/kubeadm/joining.ts';
import { joiningNodes } from '../../components/nodes/accepts-writes.ts';
import { currentSettings } from '../../components/settings/cluster-settings.ts';
import { diskThreshold } from '../../components/settings/kubelet-room.ts';
import { deprecatedApis } from '../../components/upgrade/cluster-use.ts';
import { type ApiserverView, apiserverView } from '../../health/apiserver-view.ts';
import { clusterChecks } from '../../health/checks.ts';
import { unlessIgnored } from '../../health/preflight/unless-ignored.ts';
import type { Bundle } from '../../model/bundle.ts';
import { type Problem, runChecks, type Severity } from '../../model/check.ts';
import { type Cluster, masters, nodes, upgradesFrom } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { isOlderMinor, minorOf, refusesCgroupV1 } from '../../versions/versions.ts';

export interface UpgradeStart {
  /** With the version and the bundle of the first step, and `upgradesFrom`. */
  readonly cluster: Cluster;
  /** For all steps, in order. */
  readonly bundles: readonly Bundle[];
  /** The operator accepts that clients lose APIs that they use. */
  readonly allowRemovedApis: boolean;
}

export async function upgradeProblems(start: UpgradeStart, read: ReadFact): Promise<readonly Problem[]> {
  const { cluster } = start;
  const joining = await unjoined(cluster, read);
  if (joining.length > 0) return joining;
  const unhealthy = (await runChecks(clusterChecks, { cluster, hosts: cluster.hosts, read })).filter(
    ({ severity }) => severity === 'error',
  );
  if (unhealthy.length > 0) return unhealthy;
  const master = await completedMaster(cluster, read);
  if (master === undefined) return [];
  const view = await read(master, apiserverView(master.internalAddress));
  const found = await Promise.all([diskProblems(start, read), cgroupProblems(start, master, read), apiProblems(start, read)]);
  return [...kubeletProblems(start, view), ...memberProblems(cluster), ...healthzProblems(cluster), ...found.flat()];
}

/** An upgrade checks each new kubelet at its default address, and does so only after the apiservers have changed. */
export function healthzProblems({ kubernetes }: Cluster): readonly Problem[] {
  const { healthzPort: port = 10_248, healthzBindAddress: address = '127.0.0.1' } = kubernetes.kubeadm.kubelet;
  if (port === 10_248 && ['127.0.0.1', '0.0.0.0', '::', ''].includes(String(address))) return [];
  const remedy = 'remove healthzPort and healthzBindAddress from spec.kubernetes.kubeadm.kubeletConfiguration, and run trivet up';
  return [problem('upgrade-kubelets', 'the kubelets do not answer health checks at 127.0.0.1:10248', remedy)];
}

/** The last version of the upgrade. */
function goalOf({ cluster, bundles }: UpgradeStart): string {
  return bundles.at(-1)?.manifest.kubernetesVersion ?? cluster.kubernetes.version;
}

async function unjoined(cluster: Cluster, read: ReadFact): Promise<readonly Problem[]> {
  return (await joiningNodes(cluster, read)).map(({ name }) =>
    problem('upgrade-joins', 'it has not joined the cluster yet', 'run trivet up first, with the former version', name),
  );
}

/** Two members are healthy or not, but never redundant. */
function memberProblems(cluster: Cluster): readonly Problem[] {
  if (cluster.etcd.name === 'foreign' || cluster.etcd.members(cluster) !== 2) return [];
  return [
    problem(
      'upgrade-quorum',
      'etcd has two members: whenever one of them restarts, the cluster accepts no writes',
      'join a third control-plane node, or remove one: trivet join, trivet remove',
    ),
  ];
}

/** A kubelet may be up to three minors older than the apiservers, and never newer. */
export function kubeletProblems({ cluster }: Pick<UpgradeStart, 'cluster'>, { nodes: known }: ApiserverView): readonly Problem[] {
  const [{ kubernetes }, from = ''] = [cluster, upgradesFrom(cluster)];
  const minor = (version: string) => Number((minorOf(version) ?? '').split('.')[1]);
  return known.flatMap(({ name, kubeletVersion }) => {
    // A virtual kubelet may report no version.
    if (!(minor(kubeletVersion) > 0)) return [];
    if (isOlderMinor(from, kubeletVersion)) {
      const remedy = `install the kubelet ${from} there: it must not be newer than the apiservers`;
      return [problem('upgrade-kubelets', `its kubelet is ${kubeletVersion}, and the apiservers are ${from}`, remedy, name)];
    }
    if (minor(kubernetes.version) - minor(kubeletVersion) <= 3) return [];
    const message = `its kubelet is ${kubeletVersion}, which is too old for apiservers ${kubernetes.version}`;
    return [problem('upgrade-kubelets', message, `upgrade it first, or let the host join again: trivet replace ${name}`, name)];
  });
}

/** An imported image takes about three times the size of its archive for a while. */
export async function diskProblems({ cluster, bundles }: UpgradeStart, read: ReadFact): Promise<readonly Problem[]> {
  const checked = nodes(cluster).map(async (host) => {
    const [{ disks }, images] = await Promise.all([read(host, hostCapacity), read(host, containerImages)]);
    // --prepare or an earlier minor may have brought a version. Every node gets its kube-proxy, after its programs.
    const files = bundles.flatMap(({ manifest }) =>
      images.has(`registry.k8s.io/kube-proxy:${manifest.kubernetesVersion}`) ? [] : manifest.files,
    );
    const bytesOf = (part: string) => files.filter((file) => file.part === part).reduce((sum, { bytes }) => sum + bytes, 0);
    const needs: Readonly<Record<string, number>> = { '/opt': bytesOf('binary'), '/var/lib/containerd': 3 * bytesOf('image') };
    return disks.flatMap(({ mount, totalBytes, freeBytes, paths }) => {
      const needed = paths.reduce((sum, path) => sum + (needs[path] ?? 0), 0);
      const reserve = diskThreshold(cluster.kubernetes.kubeadm.kubelet, 'imagefs.available', totalBytes);
      const missing = needed + (paths.includes('/var/lib/containerd') ? reserve : 0) - freeBytes;
      if (needed === 0 || missing <= 0) return [];
      const message = `${gigabytes(freeBytes)} free on ${mount}, too little for the images and programs of ${bundles.length === 1 ? 'the new version' : `${bundles.length} versions`}`;
      const remedy = `free ${gigabytes(missing)} there: the kubelet evicts pods from a disk that is nearly full`;
      return [{ ...problem('upgrade-disk', message, remedy, host.name), code: 'DISK_FULL' } as const];
    });
  });
  return (await Promise.all(checked)).flat();
}

function gigabytes(bytes: number): string {
  return `${(bytes / 1e9).toFixed(1)} GB`;
}

/** From 1.35 on, the kubelet refuses control groups of version 1, and kubeadm refuses to join such a host, unless the cluster file accepts them. */
export async function cgroupProblems(start: UpgradeStart, master: Host, read: ReadFact): Promise<readonly Problem[]> {
  const { cluster } = start;
  if (!refusesCgroupV1(goalOf(start)) || refusesCgroupV1(upgradesFrom(cluster) ?? '')) return [];
  const all = nodes(cluster);
  const environments = await Promise.all(all.map((host) => read(host, hostEnvironment)));
  const old = all.filter((_, index) => environments[index]?.cgroupV1);
  if (old.length === 0) return [];
  const { kubelet } = await currentSettings(cluster, master, read);
  const accepted = kubelet.failCgroupV1 === false;
  const severity: Severity = accepted ? unlessIgnored(cluster, 'SystemVerification') : 'error';
  if (severity !== 'error') return [];
  const missing = [
    ...(accepted ? [] : ['kubeadm: { kubeletConfiguration: { failCgroupV1: false } }']),
    ...(unlessIgnored(cluster, 'SystemVerification') === 'error' ? ['ignorePreflightErrors: [SystemVerification]'] : []),
  ];
  return old.map(({ name }) =>
    problem(
      'upgrade-cgroup-v1',
      'control groups are version 1, which the kubelet refuses from 1.35 on',
      `boot with systemd.unified_cgroup_hierarchy=1; or accept them: add ${missing.join(' and ')} to spec.kubernetes, and run trivet up`,
      name,
    ),
  );
}

export async function apiProblems(start: UpgradeStart, read: ReadFact): Promise<readonly Problem[]> {
  const { cluster, allowRemovedApis } = start;
  const seen = (await Promise.all(masters(cluster).map((host) => read(host, deprecatedApis(host.internalAddress))))).flat();
  const removed = seen.filter(
    ({ removedIn }) => !isOlderMinor(goalOf(start), removedIn) && isOlderMinor(upgradesFrom(cluster) ?? '', removedIn),
  );
  return [...new Map(removed.map((api) => [api.name, api])).values()].map(({ name, removedIn }) => ({
    ...problem(
      'upgrade-apis',
      `clients use ${name}, which Kubernetes ${removedIn} no longer has`,
      'update these clients; the audit log names them. An apiserver remembers until it restarts: if they are updated already, add --allow-removed-apis',
    ),
    severity: allowRemovedApis ? 'warning' : 'error',
  }));
}

function problem(check: string, message: string, remedy: string, host?: string): Problem {
  return { severity: 'error', check, message, remedy, ...(host === undefined ? {} : { host }) };
}
