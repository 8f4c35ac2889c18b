/** Where etcd runs: one interface, a folder per topology in components/etcd/. */

import type { Cluster } from './cluster.ts';
import type { ClusterSpec } from './cluster-spec.ts';
import type { ReadFact } from './fact.ts';
import type { Host } from './host.ts';
import type { JsonObject } from './json.ts';
import type { Secret } from './secret.ts';
import type { Step } from './step.ts';

/** How etcdctl on a host connects to the members. The files are on that host. */
export interface EtcdAccess {
  readonly endpoints: readonly string[];
  readonly caFile: string;
  readonly certFile: string;
  readonly keyFile: string;
}

/** PEM certificates and key for an etcd that the user manages. */
export interface EtcdCertificates {
  readonly ca: string;
  readonly certificate: string;
  readonly key: Secret;
}

/**
 * The parts of setting up etcd, before any control-plane node: the CA, the members' certificates, the members one by one, and the
 * certificates of the control-plane nodes. Each part finishes on all its hosts before the next one starts.
 */
export type EtcdPart = 'authority' | 'certificates' | 'members' | 'access';

export interface EtcdInput {
  readonly part: EtcdPart;
  readonly cluster: Cluster;
  readonly host: Host;
  readonly read: ReadFact;
}

export interface EtcdTopology {
  readonly name: 'stacked' | 'hosted' | 'foreign';
  readonly summary: string;
  /** The `etcd` key of kubeadm's ClusterConfiguration. */
  readonly kubeadmEtcd: (cluster: Cluster) => JsonObject;
  /** Returns the desired number of members. */
  readonly members: (cluster: ClusterSpec) => number;
  /** For hosts with client certificates: control-plane nodes and hosts with the role etcd. */
  readonly access: (cluster: ClusterSpec, host: Host) => EtcdAccess;
  /** The hosts that plan() is called for. None for stacked etcd, whose members kubeadm creates. */
  readonly hosts: (cluster: ClusterSpec, part: EtcdPart) => readonly Host[];
  /** Returns the steps that set up one host. */
  readonly plan: (input: EtcdInput) => Promise<readonly Step[]>;
  /** Only for an etcd that the user manages; verified before anything is changed. */
  readonly certificates?: EtcdCertificates;
}
