/**
 * trivet upgrade: brings a running cluster to the next version of Kubernetes while clients use it. At every moment, also after an
 * interruption, no component is newer than an apiserver that it may reach.
 */

import { offSite } from '../../archive/recorder/phase.ts';
import { backups } from '../../components/backup/backups.ts';
import type { BackupRequest } from '../../components/backup/take-backup.ts';
import { certificateRenewal } from '../../components/certificates/certificate-renewal.ts';
import { clusterFile } from '../../components/cluster-file/cluster-file.ts';
import { unpinImages } from '../../components/containerd/pin-images.ts';
import { nodeTurns } from '../../components/drain/node-turns.ts';
import { etcdAuthority } from '../../components/etcd/etcd-phases.ts';
import { etcdRedundancy } from '../../components/etcd/etcd-redundancy.ts';
import { forgetUpgrade } from '../../components/kubeadm/upgrade-record.ts';
import { publishSettings } from '../../components/settings/publish-settings.ts';
import { checkArguments, untriedArguments } from '../../components/upgrade/check-arguments.ts';
import { recordUpgrade } from '../../components/upgrade/record-upgrade.ts';
import { upgradeDns, upgradeKubeProxy } from '../../components/upgrade/upgrade-addons.ts';
import { upgradeApiservers, upgradeControllers } from '../../components/upgrade/upgrade-control-plane.ts';
import { upgradeEtcd } from '../../components/upgrade/upgrade-etcd.ts';
import { upgradeKubelets } from '../../components/upgrade/upgrade-kubelets.ts';
import { upgradeRights } from '../../components/upgrade/upgrade-rights.ts';
import { upgradeSoftware } from '../../components/upgrade/upgrade-software.ts';
import { withBundledEtcd } from '../../components/upgrade/upgraded-files.ts';
import { clusterChecks, servingChecks } from '../../health/checks.ts';
import type { KubeNode } from '../../model/api-objects.ts';
import type { Bundle } from '../../model/bundle.ts';
import type { Check } from '../../model/check.ts';
import { masters, workers } from '../../model/cluster.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import type { Host } from '../../model/host.ts';
import { type Operation, parallel, rolling, type Stage, tenthOfWorkers } from '../../model/operation.ts';
import type { Phase } from '../../model/phase.ts';
import { backupFirst } from '../backup.ts';
import { failedApiservers } from './failed-apiservers.ts';

export interface UpgradeOptions {
  /** undefined: an interrupted upgrade continues, which has made one. */
  readonly backup: BackupRequest | undefined;
  /** For this version and those after it, in order. */
  readonly bundles: readonly Bundle[];
  /** For all evictions on a node; 0: pods stay. */
  readonly drainSeconds: number;
  /** Workers whose turns may overlap. Default: a tenth of them. */
  readonly atOnce?: number | undefined;
}

export interface UpgradePart {
  readonly title: string;
  readonly stages: readonly Stage[];
}

/** To the next minor, or to a newer patch. The cluster has `upgradesFrom` and the bundle of its new version. */
export function upgrade(cluster: ClusterSpec, options: UpgradeOptions): Operation {
  return operationOf('upgrade Kubernetes while clients use the cluster', upgradeParts(cluster, options));
}

/** From any point of an upgrade: the cluster has the former version and its bundle, and `upgradesFrom` is the one that it leaves. */
export function rollback(cluster: ClusterSpec, options: UpgradeOptions): Operation {
  return operationOf('take an upgrade back while clients use the cluster', rollbackParts(cluster, options));
}

/** The beginning of an upgrade, which restarts nothing and leaves the cluster open to other commands. */
export function prepareUpgrade(bundles: readonly Bundle[]): Operation {
  return operationOf('put the programs and images of an upgrade on every host', [{ stages: softwareStages(bundles) }]);
}

function operationOf(summary: string, parts: readonly Pick<UpgradePart, 'stages'>[]): Operation {
  return { name: 'upgrade', summary, needs: 'every-host', stages: parts.flatMap(({ stages }) => stages) };
}

/** The table of contents. */
export function upgradeParts(cluster: ClusterSpec, options: UpgradeOptions): readonly UpgradePart[] {
  return [prepare(options), apiservers(cluster), controllers, kubelets(cluster, options), complete(cluster, options)];
}

/** In the other direction, the apiservers come last: nothing may be newer than they are. */
export function rollbackParts(cluster: ClusterSpec, options: UpgradeOptions): readonly UpgradePart[] {
  const { title, stages } = prepare(options);
  return [
    { title, stages: [...stages, rolling([failedApiservers], [etcdRedundancy])] },
    kubelets(cluster, options),
    controllers,
    apiservers(cluster),
    complete(cluster, options),
  ];
}

const serving = [etcdRedundancy, ...servingChecks];

function onlyOn(phase: Phase, wanted: (host: Host, index: number) => boolean): Phase {
  return { ...phase, hosts: (cluster) => phase.hosts(cluster).filter(wanted) };
}

function softwareStages(bundles: readonly Bundle[]): readonly Stage[] {
  const { programs, images } = upgradeSoftware(bundles);
  const isWorker = ({ roles }: Host) => !roles.includes('master') && !roles.includes('etcd');
  return [
    // Unpacking loads the CPU and the disk, which a majority of etcd needs for itself.
    rolling(
      [programs, images].map((phase) => onlyOn(phase, (host) => !isWorker(host))),
      [],
    ),
    parallel(onlyOn(programs, isWorker)),
    parallel(onlyOn(images, isWorker)),
    parallel(checkArguments(bundles)),
    parallel(untriedArguments),
  ];
}

function prepare({ backup, bundles }: UpgradeOptions): UpgradePart {
  return {
    title: 'put the programs and images on every host, where nothing uses them yet; back up etcd and the keys',
    stages: [
      ...softwareStages(bundles),
      ...(backup === undefined ? [] : [backupFirst(backup)]),
      // From here on, up refuses to run.
      parallel(recordUpgrade),
    ],
  };
}

const hasOwnMembers = ({ etcdOptions }: ClusterSpec) => etcdOptions.kind === 'hosted';

function apiservers(cluster: ClusterSpec): UpgradePart {
  return {
    title:
      masters(cluster).length === 1
        ? 'restart etcd and the only apiserver; the API is down meanwhile'
        : 'restart etcd and the apiservers, one control-plane node after another; the others serve meanwhile',
    stages: [...(hasOwnMembers(cluster) ? [rolling([upgradeEtcd], serving)] : []), rolling([upgradeApiservers], serving)],
  };
}

/** Only one of each works at a time: once those of the first node run, they can lead while all others restart. */
const controllers: UpgradePart = {
  title: 'restart the controller managers, the schedulers and kube-proxy',
  stages: [
    rolling([onlyOn(upgradeControllers, (_, index) => index === 0)], serving),
    parallel(
      onlyOn(upgradeControllers, (_, index) => index > 0),
      upgradeKubeProxy,
    ),
  ],
};

function kubelets({ kubernetes }: ClusterSpec, { drainSeconds, atOnce }: UpgradeOptions): UpgradePart {
  const concerns = ({ status }: KubeNode) => status?.nodeInfo?.kubeletVersion !== kubernetes.version;
  const turns = { concerns, drainSeconds };
  return {
    title:
      'replace the kubelets: control-plane nodes one by one, then one worker, then several at once. Their pods move to other nodes before',
    stages: [
      // A control-plane node restarts its etcd and its apiserver, too.
      nodeTurns({ ...turns, change: upgradeKubelets(masters), gate: serving }),
      nodeTurns({ ...turns, change: upgradeKubelets(workers), gate: [], atOnce: (cluster) => atOnce ?? tenthOfWorkers(cluster) }),
    ],
  };
}

/** Nodes that join from now on get the same version of etcd, too. */
const publishUpgrade: Phase = {
  ...publishSettings,
  plan: (input) => publishSettings.plan({ ...input, cluster: withBundledEtcd(input.cluster) }),
};

/** A gate leaves out the host that changes next, which may have the only apiserver. Here, nothing restarts. */
const onEveryHost = clusterChecks.map(
  (check): Check => ({ ...check, run: (input) => check.run({ ...input, hosts: input.cluster.hosts }) }),
);

function complete(cluster: ClusterSpec, { bundles }: UpgradeOptions): UpgradePart {
  return {
    title: 'replace CoreDNS if its version changes, and store the new version',
    stages: [
      parallel(upgradeDns),
      parallel(publishUpgrade, unpinImages(bundles)),
      parallel(upgradeRights, certificateRenewal, backups, clusterFile, offSite, ...(hasOwnMembers(cluster) ? [etcdAuthority] : [])),
      // The next version begins with a healthy cluster.
      rolling([forgetUpgrade], onEveryHost),
    ],
  };
}
