/** What the files of another tool say about a cluster, before trivet's rules are applied. */

import type { Role, Taint } from '../../model/host.ts';
import type { Secret } from '../../model/secret.ts';

export interface ForeignSsh {
  readonly user?: string | undefined;
  readonly port?: number | undefined;
  readonly keyFile?: string | undefined;
  /** Never written anywhere: the new file names an environment variable instead. */
  readonly password?: Secret | undefined;
}

export interface ForeignHost {
  /** undefined: trivet numbers the hosts. */
  readonly name?: string | undefined;
  /** For SSH connections: an IPv4 address, or a name that DNS or ~/.ssh/config knows. */
  readonly address: string;
  readonly internalAddress?: string | undefined;
  readonly roles: readonly Role[];
  readonly ssh: ForeignSsh;
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly taints?: readonly Taint[] | undefined;
  readonly interface?: string | undefined;
}

/** One line for the operator: settings that differ in the new file, and what to do about them. Never a secret. */
export interface Note {
  readonly settings: readonly string[];
  readonly text: string;
  /** The note is true only while the new file has this key of spec. */
  readonly needs?: 'scheme' | 'etcd';
}

export interface ForeignCluster {
  readonly name?: string | undefined;
  /** As in the file: 1.34, v1.34.1, v1.34.1+k0s.0. */
  readonly version?: string | undefined;
  readonly hosts: readonly ForeignHost[];
  /** The tool logs in as the operator's own user, unless its files name another. Absent: as root, like trivet. */
  readonly usesOwnUser?: true;
  readonly endpoint?: {
    /** A DNS name, or an address. */
    readonly domain?: string | undefined;
    /** An IPv4 address or a DNS name. */
    readonly address?: string | undefined;
    readonly port?: number | undefined;
    readonly extraSANs?: readonly string[];
  };
  /** As in the cluster file. undefined: trivet's default. */
  readonly scheme?: unknown;
  readonly etcd?: unknown;
  /** Subnets may list an IPv6 subnet too, after a comma. */
  readonly network?: {
    readonly podSubnet?: string | undefined;
    readonly serviceSubnet?: string | undefined;
    readonly dnsDomain?: string | undefined;
  };
  /** As in the cluster file. */
  readonly kubeadm?: Readonly<Record<string, unknown>>;
  readonly ownKeys?: readonly OwnKey[];
  readonly notes: readonly Note[];
}

/** Settings for which the cluster file has a key. */
export interface OwnKey {
  /** Their names in the other tool. */
  readonly settings: readonly string[];
  /** Below spec, such as `directories.kubelet`. */
  readonly key: string;
  readonly value: unknown;
  /** What differs, or is left to do. */
  readonly remark?: string | undefined;
}

/** One file, or one folder of files, of another tool. */
export interface Source {
  /** As the operator named it. */
  readonly path: string;
  /** Name of the folder that has the files: in kubespray and kubeasz that is the name of the cluster. */
  readonly folder: string;
  readonly files: readonly SourceFile[];
}

export interface SourceFile {
  /** Relative to the folder: group_vars/all/all.yml. */
  readonly path: string;
  readonly text: string;
}

/** A file after parsing. */
export interface ParsedFile extends SourceFile {
  /** The YAML documents; none in an INI file. */
  readonly documents: readonly unknown[];
  /** `hosts.yaml:3:5 MESSAGE`: why the file cannot be read. */
  readonly problems: readonly string[];
  /** The same for keys that are there twice. */
  readonly repeated: readonly string[];
}

export interface Tool {
  readonly name: string;
  /** Whether `trivet adopt` reads clusters that this tool has created: it needs kubeadm. */
  readonly usesKubeadm: boolean;
  /** Whether this file defines a cluster, and not only settings for one. */
  readonly recognises: (file: ParsedFile) => boolean;
  readonly read: (main: ParsedFile, source: Source, environment: Readonly<Record<string, string | undefined>>) => ForeignCluster;
}
