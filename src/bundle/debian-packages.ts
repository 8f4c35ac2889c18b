/** Downloads the Debian packages of a bundle, with the dependencies that a minimal Debian lacks. */

import { mkdir, mkdtemp, readdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Architecture } from '../model/bundle.ts';
import { type BuildContext, runBuildTool } from './build-context.ts';
import { cachedPart, type Part } from './cached-part.ts';
import { type Apt, debianRelease } from './debian-release.ts';

/** The packages that a host needs in addition to a minimal Debian with systemd and sshd. */
const wanted = [
  // containers: runtime, CNI plugins (bridge, host-local, portmap)
  ...['containerd', 'runc', 'containernetworking-plugins'],
  // required by kubeadm and kubelet. Without e2fsprogs, which only block volumes need: it is usually installed, and if
  // not, its pre-dependencies would prevent dpkg from unpacking all packages at once
  ...['conntrack', 'socat', 'ethtool', 'iptables', 'nftables', 'ipset', 'kmod', 'iproute2', 'mount', 'util-linux', 'procps'],
  // load balancers and VIPs; nginx without the modules of nginx-light
  ...['keepalived', 'haproxy', 'nginx', 'libnginx-mod-stream', 'ipvsadm'],
  // health checks, certificates, troubleshooting; dbus: systemd's cgroups for runc
  ...['curl', 'ca-certificates', 'openssl', 'iputils-ping', 'psmisc', 'dbus'],
];

/**
 * Packages that every host is assumed to have, in addition to Debian's essential packages. Without usr-is-merged, apt would resolve
 * bookworm's `usr-is-merged | usrmerge` to usrmerge, which needs perl.
 */
const minimal = ['apt', 'systemd', 'systemd-sysv', 'openssh-server', 'usr-is-merged'];

export interface Package {
  readonly name: string;
  readonly version: string;
}

/**
 * Returns the cached part of a release: `debs/` contains the packages. Another value of
 * `refresh` downloads the packages again, with current security updates.
 */
export function debianPackages(context: BuildContext, release: string, architecture: Architecture, refresh: string): Promise<Part> {
  const inputs = [release, architecture, wanted, minimal, refresh, 'layout 3'];
  return cachedPart(context.parts, `packages-${release}`, inputs, async (directory) => {
    context.emit({ kind: 'progress', task: 'bundle', message: `downloading packages of Debian ${release}`, usualSeconds: 30 });
    const scratch = await mkdtemp(join(context.parts, `.packages-${release}-apt-`));
    try {
      const apt = await debianRelease(context, scratch, release, architecture);
      await download(apt, await needed(apt, scratch), join(directory, 'debs'));
    } finally {
      await rm(scratch, { recursive: true, force: true });
    }
  });
}

/** Parses lines like `Inst runc (1.1.15+ds1-2+b4 Debian:13.2/stable [amd64])`. For an upgrade, the old version precedes in brackets. */
export function installed(simulation: string): readonly Package[] {
  const lines = simulation.matchAll(/^Inst (\S+) (?:\[\S+\] )?\((\S+) /gm);
  return [...lines].map(([, name = '', version = '']) => ({ name, version }));
}

/**
 * Returns the packages that apt would install or upgrade on a minimal host without updates, which is simulated by a dpkg status file.
 */
async function needed(apt: Apt, scratch: string): Promise<readonly Package[]> {
  const all = await apt.run(['apt-cache', 'dumpavail']);
  const essential = [...all.matchAll(/^Package: (\S+)$(?:\n.+)*?\nEssential: yes$/gm)].map(([, name = '']) => name);
  const base = installed(await apt.run(['apt-get', 'install', '--simulate', ...new Set(essential), ...minimal]));
  const entries = await apt.run(['apt-cache', 'show', ...base.map(({ name, version }) => `${name}=${version}`)]);
  const status = join(scratch, 'minimal');
  await writeFile(status, entries.replaceAll(/^Package: .*$/gm, '$&\nStatus: install ok installed'));
  return installed(await apt.run(['apt-get', 'install', '--simulate', ...wanted], { status }));
}

/** Downloads packages; apt verifies them with the signed lists. Removes the epoch (`1%3a`) from file names, as in Debian's archive. */
export async function download(apt: Apt, packages: readonly Package[], directory: string): Promise<void> {
  await mkdir(directory, { recursive: true });
  const names = packages.map(({ name, version }) => `${name}=${version}`);
  await apt.run(['apt-get', 'download', ...names], { cwd: directory });
  for (const file of await readdir(directory)) {
    if (file.includes('%3a')) await rename(join(directory, file), join(directory, file.replace(/_\d+%3a/, '_')));
  }
}

/** The metadata of a .deb file. */
export interface DebFile extends Package {
  /** All names in Depends and Pre-Depends, including alternatives. */
  readonly depends: readonly string[];
  readonly provides: readonly string[];
}

export async function debFile(context: BuildContext, file: string): Promise<DebFile> {
  const fields = await runBuildTool(context, ['dpkg-deb', '--field', file, 'Package', 'Version', 'Depends', 'Pre-Depends', 'Provides'], {
    remedy: 'remove the cache directory and run the same command again',
  });
  const field = (name: string) => new RegExp(`^${name}: (.+)$`, 'm').exec(fields)?.[1] ?? '';
  return {
    name: field('Package'),
    version: field('Version'),
    depends: packageNames(`${field('Depends')},${field('Pre-Depends')}`),
    provides: packageNames(field('Provides')),
  };
}

/** `libc6 (>= 2.38), debconf (>= 0.5) | debconf-2.0` → libc6, debconf, debconf-2.0. */
export function packageNames(relation: string): readonly string[] {
  return relation.split(/[,|]/).flatMap((part) => /^\s*([a-z0-9][a-z0-9.+-]*)/.exec(part)?.[1] ?? []);
}

/** Returns for each package the names of the other given packages that it depends on. */
export function neededAmong(debs: readonly DebFile[]): ReadonlyMap<string, readonly string[]> {
  const providers = new Map(debs.flatMap((deb) => [...deb.provides, deb.name].map((name) => [name, deb.name] as const)));
  return new Map(
    debs.map((deb) => {
      const needs = deb.depends.flatMap((name) => providers.get(name) ?? []);
      return [deb.name, [...new Set(needs)].filter((name) => name !== deb.name).sort()] as const;
    }),
  );
}
