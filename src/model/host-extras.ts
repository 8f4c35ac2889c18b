/** What the cluster file adds to hosts beside Kubernetes: a proxy, the user's files, and hooks. */

import type { Host, PasswordSource } from './host.ts';
import type { Secret } from './secret.ts';

export interface Login {
  readonly username: string;
  readonly password: Exclude<PasswordSource, { readonly kind: 'prompt' }>;
}

export interface ProxyOptions {
  /** Without credentials. */
  readonly url: string;
  readonly login?: Login | undefined;
  readonly noProxy?: readonly string[] | undefined;
  readonly caFile?: string | undefined;
}

interface ForHosts {
  /** Names and roles. Absent: all hosts. */
  readonly hosts?: readonly string[] | undefined;
}

export interface HostFile extends ForHosts {
  readonly path: string;
  /** On the operator's computer. */
  readonly source: string;
  /** Octal. */
  readonly mode: string;
}

export interface Hook extends ForHosts {
  readonly run: string;
  readonly timeoutSeconds?: number | undefined;
}

export type HookEvent = 'beforeJoin' | 'beforeDrain' | 'afterUncordon';

export interface HostExtras {
  readonly proxy?: ProxyOptions | undefined;
  readonly files?: readonly HostFile[] | undefined;
  readonly hooks?: { readonly [Event in HookEvent]?: readonly Hook[] | undefined } | undefined;
}

/** What HostExtras names on the operator's computer. */
export interface ExtrasContent {
  /** USER:PASSWORD. */
  readonly proxyLogin: Secret | undefined;
  readonly proxyCa: string | undefined;
  readonly files: readonly (HostFile & { readonly sha256: string; readonly bytes: number })[];
}

export function forHost<T extends ForHosts>(all: readonly T[] | undefined, { name, roles }: Host): readonly T[] {
  return (all ?? []).filter(({ hosts }) => hosts === undefined || [name, ...roles].some((word) => hosts.includes(word)));
}

/** Replaces each path on the operator's computer. */
export function withExtrasPaths({ proxy, files }: HostExtras, to: (path: string) => string): HostExtras {
  const login = proxy?.login;
  const moved = login?.password.kind === 'file' ? { ...login, password: { ...login.password, path: to(login.password.path) } } : login;
  return {
    ...(proxy && { proxy: { ...proxy, login: moved, caFile: proxy.caFile && to(proxy.caFile) } }),
    ...(files && { files: files.map((file) => ({ ...file, source: to(file.source) })) }),
  };
}
