/** A host of the cluster file: its addresses, its roles and its SSH settings. */

export type Role = 'master' | 'worker' | 'etcd' | 'lb';

/** The source of a password, which is never stored in the cluster file, argv or a log. */
export type PasswordSource =
  | { readonly kind: 'environment'; readonly variable: string }
  | { readonly kind: 'file'; readonly path: string }
  | { readonly kind: 'prompt' };

export interface Ssh {
  readonly user: string;
  readonly port: number;
  /** Private key file on the operator's computer; undefined: ssh-agent and OpenSSH's defaults. */
  readonly keyFile: string | undefined;
  /** For SSH, and for sudo if the user is not root. */
  readonly password: PasswordSource | undefined;
  /** known_hosts file; undefined: OpenSSH's default. New host keys are added, changed keys are rejected. */
  readonly knownHosts: string | undefined;
}

export interface Host {
  /** Name of the host and of its Kubernetes node: a DNS label. */
  readonly name: string;
  /** For connections from the operator's computer. */
  readonly address: string;
  /** For connections between the hosts. */
  readonly internalAddress: string;
  readonly roles: readonly Role[];
  readonly ssh: Ssh;
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly Taint[];
  /** Network interface of internalAddress; undefined: detected. */
  readonly interface: string | undefined;
  /**
   * It was a node before trivet knew the cluster, so its software belongs to the user: only phases that say so change it. Absent: trivet
   * sets it up.
   */
  readonly adopted?: true;
}

export interface Taint {
  readonly key: string;
  readonly value: string | undefined;
  readonly effect: 'NoSchedule' | 'PreferNoSchedule' | 'NoExecute';
}

/** In one cluster: as many nodes as Kubernetes supports. */
export const mostHosts = 5000;
