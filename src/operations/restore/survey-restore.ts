/** Reads what a restore must know about every host: what is installed, which state of etcd it knows, and which backups it has. */

import { backupDirectory } from '../../components/backup/backup-paths.ts';
import type { EtcdManifest } from '../../components/backup/etcd-manifest.ts';
import { type EtcdRevision, etcdRevision } from '../../components/backup/etcd-revision.ts';
import { otherRuntime } from '../../components/backup/other-runtime.ts';
import { dataDirectory, readEtcdManifest } from '../../components/backup/restore-program.ts';
import { type PastRestore, type RestoreState, restoreState } from '../../components/backup/restore-record.ts';
import { type StoredBackup, storedBackups } from '../../components/backup/stored-backups.ts';
import { formerFile } from '../../components/cluster-file/former-file.ts';
import { etcdConfigPath } from '../../components/etcd/etcd-paths.ts';
import { membersSeenBy } from '../../components/etcd/members-seen-by.ts';
import { type ClusterTraces, clusterTraces } from '../../components/host/cluster-traces.ts';
import { type KubernetesState, kubernetesState } from '../../components/kubeadm/kubernetes-state.ts';
import { apiserverVersion } from '../../components/kubeadm/running-version.ts';
import { controlPlaneLabel } from '../../components/nodes/cluster-members.ts';
import { nodesAt } from '../../components/nodes/cluster-nodes.ts';
import { hostScript } from '../../local/host-script.ts';
import { type Cluster, masters } from '../../model/cluster.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { majority, quorumOf } from '../../model/quorum.ts';
import { readEach } from '../read-each.ts';

/** The file system of a directory that may not exist yet. */
export interface Disk {
  readonly directory: string;
  readonly mountPoint: string;
  readonly freeBytes: number;
  /** What should stay free for etcd and the kubelet, as during a backup. Absent: unknown. */
  readonly reserveBytes?: number;
}

export interface HostFacts {
  readonly kubernetes: KubernetesState;
  readonly traces: ClusterTraces;
  readonly restore: RestoreState;
  readonly backups: readonly StoredBackup[];
  readonly etcd: EtcdRevision;
  /** The unit and configuration of an external member are installed. */
  readonly hasMemberConfig: boolean;
  /** Of the apiserver: v1.34.4. undefined: this host has none. */
  readonly kubernetesVersion: string | undefined;
  /** Where the backup is unpacked and, if the host has a member, where its data are. Empty if `df` does not report it. */
  readonly disks: readonly Disk[];
  /** Only for a stacked member in an adopted cluster. */
  readonly manifest?: EtcdManifest | undefined;
  /** On an adopted control-plane node: the socket of a container runtime that a restore cannot use. */
  readonly otherRuntime?: string | undefined;
}

export interface RestoreSurvey {
  readonly cluster: Cluster;
  /** undefined: unreachable. */
  readonly hosts: ReadonlyMap<Host, HostFacts | undefined>;
  /** Whether etcd accepts writes. */
  readonly hasQuorum: boolean;
  /** Control-plane nodes of the running cluster that the cluster file lacks: `m4 (192.0.2.14)`. */
  readonly unlisted: readonly string[];
  /** Without a quorum: names of the members that the last complete run knew and the cluster file lacks, if they are a majority. */
  readonly unlistedMajority?: readonly string[];
}

/** Throws if a host refuses the login. */
export async function surveyRestore(cluster: Cluster, read: ReadFact): Promise<RestoreSurvey> {
  const { found } = await readEach(cluster.hosts, (host) => factsOf(cluster, host, read));
  const hosts = new Map(cluster.hosts.map((host) => [host, found.get(host)]));
  // A member that lost its data may have created an empty cluster of its own: the one with the newest state knows the real members.
  const revision = (host: Host) => hosts.get(host)?.etcd.revision ?? 0;
  const answering = cluster.hosts
    .filter((host) => hosts.get(host)?.etcd.answers === true)
    .toSorted((one, other) => revision(other) - revision(one));
  const { holds } = quorumOf(await membersSeenBy(cluster, answering, read));
  const complete = masters(cluster).filter((host) => hosts.get(host)?.kubernetes.completed === true);
  if (holds) return { cluster, hosts, hasQuorum: true, unlisted: await unlistedMasters(cluster, complete, read) };
  return { cluster, hosts, hasQuorum: false, unlisted: [], unlistedMajority: await unlistedMajority(cluster, complete, read) };
}

/** The earlier restores that any host knows, the latest first. */
export function historyOf({ hosts }: RestoreSurvey): readonly PastRestore[] {
  const all = [...hosts.values()].flatMap((facts) => facts?.restore.history ?? []);
  return all.toSorted((one, other) => other.to - one.to || (other.from ?? 0) - (one.from ?? 0));
}

async function unlistedMajority(cluster: Cluster, complete: readonly Host[], read: ReadFact): Promise<readonly string[]> {
  const isMember = ({ roles }: Host) => roles.includes(cluster.etcd.name === 'hosted' ? 'etcd' : 'master');
  const listed = new Set(cluster.hosts.filter(isMember).map(({ name }) => name));
  for (const master of complete) {
    const former = (await formerFile(cluster, master, read))?.hosts.filter(isMember) ?? [];
    const unlisted = former.map(({ name }) => name).filter((name) => !listed.has(name));
    if (unlisted.length >= majority(former.length)) return unlisted;
  }
  return [];
}

async function unlistedMasters(cluster: Cluster, complete: readonly Host[], read: ReadFact): Promise<readonly string[]> {
  const answers = await Promise.all(complete.map((host) => read(host, nodesAt(host.internalAddress))));
  return (answers.find((nodes) => nodes !== undefined) ?? [])
    .filter(({ name, labels }) => controlPlaneLabel in labels && !cluster.hosts.some((host) => host.name === name))
    .map(({ name, internalAddress }) => `${name} (${internalAddress})`);
}

async function factsOf(cluster: Cluster, host: Host, read: ReadFact): Promise<HostFacts> {
  const isMaster = masters(cluster).includes(host);
  const manifest = await readEtcdManifest(cluster, host, read);
  const data = manifest?.kind === 'member' ? manifest.member.data : dataDirectory(cluster, host);
  const [kubernetes, traces, restore, backups, etcd, hasMemberConfig, kubernetesVersion, disks, runtime] = await Promise.all([
    read(host, kubernetesState),
    read(host, clusterTraces),
    read(host, restoreState(data)),
    isMaster ? read(host, storedBackups) : [],
    isMaster || data !== undefined ? read(host, etcdRevision(cluster.etcd.access(cluster, host), data)) : noEtcd,
    cluster.etcd.name === 'hosted' && data !== undefined ? read(host, memberConfig) : false,
    isMaster ? read(host, apiserverVersion) : undefined,
    isMaster || data !== undefined ? read(host, freeSpace([backupDirectory, ...(data === undefined ? [] : [data])])) : [],
    isMaster && host.adopted ? read(host, otherRuntime) : undefined,
  ]);
  return { kubernetes, traces, restore, backups, etcd, hasMemberConfig, kubernetesVersion, disks, manifest, otherRuntime: runtime };
}

const noEtcd: EtcdRevision = { answers: false, revision: undefined };

const memberConfig: Fact<boolean> = { name: 'member-config', argv: ['test', '-s', etcdConfigPath], parse: ({ code }) => code === 0 };

function freeSpace(directories: readonly string[]): Fact<readonly Disk[]> {
  return {
    name: `free-space ${directories.join(' ')}`,
    argv: [
      'sh',
      '-c',
      `directory=- host=- keep=- keep_days=-\n${hostScript('components/backup/backup-space.sh')}
for d; do p=$d; while [ ! -d "$p" ]; do p=$(dirname "$p"); done; echo "$d $(reserve "$p") $(df --output=avail,target -B1 -- "$p" | tail -n 1)"; done`,
      'free-space',
      ...directories,
    ],
    parse: ({ stdout }) =>
      [...stdout.matchAll(/^(\S+) (\d*) +(\d+) +(.+)$/gm)].map(([, directory = '', reserve, free, mountPoint = '']) => ({
        directory,
        mountPoint,
        freeBytes: Number(free),
        reserveBytes: Number(reserve),
      })),
  };
}
