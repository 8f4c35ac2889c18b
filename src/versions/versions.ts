/** The Kubernetes versions that trivet can build: a folder for each minor, with its data and Go module files. */

import { Failure } from '../model/failure.ts';
import { kubernetes134 } from './1.34/versions.ts';
import { kubernetes135 } from './1.35/versions.ts';
import { kubernetes136 } from './1.36/versions.ts';
import { kubernetes137 } from './1.37/versions.ts';
import type { Versions } from './minor-versions.ts';

/**
 * Oldest first. Compiled bundles do not contain crictl: Go's checksum database does not have sigs.k8s.io/cri-tools@v1.34.0 (as of 2026-11-21), and
 * Debian has no package. kubeadm only warns, and `ctr -n k8s.io` provides the same information.
 */
export const knownVersions: readonly Versions[] = [kubernetes134, kubernetes135, kubernetes136, kubernetes137];

/** The newest of them, with the leading v: the default of the cluster file, --version and `bundle create`. */
export const defaultKubernetesVersion: string = knownVersions.at(-1)?.kubernetes ?? '';

/** v1.35.12, 1.35.12 and 1.35 → 1.35; undefined for other texts. */
export function minorOf(version: string): string | undefined {
  return /^v?(\d+\.\d+)(?:\.|$)/.exec(version)?.[1];
}

/** The two newest minors, for examples in help texts: 1.36, 1.37. */
export const [previousMinor = '', newestMinor = ''] = knownVersions.slice(-2).map(({ kubernetes }) => minorOf(kubernetes));

/** The versions that belong to the minor of `version`, whatever its patch; undefined for a minor that trivet does not know. */
export function versionsOfMinor(version: string): Versions | undefined {
  return knownVersions.find(({ kubernetes }) => minorOf(kubernetes) === minorOf(version));
}

/** `version`: a minor or its newest patch, with or without a v. Throws USAGE for all others, which trivet cannot build. */
export function versionsToBuild(version: string): Versions {
  const found = versionsOfMinor(version);
  const plain = version.replace(/^v/, '');
  if (found !== undefined && (plain === minorOf(version) || `v${plain}` === found.kubernetes)) return found;
  throw new Failure('USAGE', `this version of trivet cannot build Kubernetes ${version}`, {
    remedy: `use one of: ${knownVersions.map(({ kubernetes }) => kubernetes).join(', ')}`,
  });
}

/** For a cluster file that is not compared with any host. Empty for the versions that trivet can build. */
export function withoutBundleWarning(version: string): readonly string[] {
  const known = knownVersions.map(({ kubernetes }) => kubernetes);
  if (known.includes(version)) return [];
  return [`trivet cannot create a bundle of Kubernetes ${version}, so the hosts must have it already; it can for ${known.join(', ')}`];
}

/** 3.6.17 → 3.6.17-0. The digit counts rebuilds of the official image. */
export function etcdImageTag(etcd: string): string {
  return `${etcd}-0`;
}

/** Compares major and minor, so that 1.9 is older than 1.10. Texts that are no version are not older than anything. */
export function isOlderMinor(version: string, other: string): boolean {
  const [one, two] = [version, other].map((text) => (minorOf(text) ?? '').split('.').map(Number));
  const [major = 0, minor = 0, otherMajor = 0, otherMinor = 0] = [...(one ?? []), ...(two ?? [])];
  return major === otherMajor ? minor < otherMinor : major < otherMajor;
}

/** Whether the kubelet refuses control groups of version 1 unless it is configured otherwise. */
export function refusesCgroupV1(version: string): boolean {
  return !isOlderMinor(version, '1.35');
}

/**
 * kubeadm's feature gates, with the minor from which on they are always on. Later minors do not know them, and refuse a configuration that
 * names them (kubernetes/kubernetes #134106, #135773, #135742, #138645).
 */
const alwaysOn: Readonly<Record<string, string>> = {
  WaitForAllControlPlaneComponents: '1.34',
  ControlPlaneKubeletLocalMode: '1.35',
  NodeLocalCRISocket: '1.36',
};

/** Whether naming this feature gate of kubeadm has no effect any more. */
export function isLockedGate(gate: string, version: string): boolean {
  const since = alwaysOn[gate];
  return since !== undefined && !isOlderMinor(version, since);
}

/** Whether the Kubernetes project no longer fixes this minor. */
export function isOutOfSupport({ supportedUntil }: Versions, nowMs: number): boolean {
  return nowMs >= Date.parse(supportedUntil) + 24 * 3_600_000;
}
