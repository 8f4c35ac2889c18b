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
  /** Names, addresses and roles. Absent: all hosts. */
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

export function forHost<T extends ForHosts>(all: readonly T[] | undefined, host: Host): readonly T[] {
  const words = [...ownWords(host), ...host.roles.flatMap(roleWords)];
  return (all ?? []).filter(({ hosts }) => hosts === undefined || words.some((word) => hosts.includes(word)));
}

/**
 * Returns the change of each `hosts` for a host that replaces another. `heir`, `former`: name first, then addresses. `named`: the words of
 * all these lists; if the heir is among them, the operator has chosen what it gets.
 */
export function inheritedBy(heir: readonly string[], former: readonly string[], named: readonly string[]) {
  const isChosen = heir.some((word) => named.includes(word) && !former.includes(word));
  return (words: readonly string[]): readonly string[] =>
    isChosen || !former.some((word) => words.includes(word)) ? words : [...new Set([...words, ...heir.slice(0, 1)])];
}

interface WithExtras extends HostExtras {
  readonly hosts: readonly Host[];
  readonly extras?: ExtrasContent | undefined;
}

/** Gives a host the files and hooks that name the one that it replaces. */
export function withInheritance<Cluster extends WithExtras>(cluster: Cluster, old: string, heir: Host): Cluster {
  const { files, hooks, extras } = cluster;
  const former = cluster.hosts.find(({ name }) => name === old);
  const entries: readonly ForHosts[] = [...(files ?? []), ...Object.values(hooks ?? {}).flatMap((all = []) => all)];
  const inherit = inheritedBy(
    ownWords(heir),
    former ? ownWords(former) : [old],
    entries.flatMap(({ hosts = [] }) => hosts),
  );
  const changed = <T extends ForHosts>(all: readonly T[] = []): readonly T[] =>
    all.map((one) => (one.hosts ? { ...one, hosts: inherit(one.hosts) } : one));
  return {
    ...cluster,
    ...(files && { files: changed(files) }),
    ...(hooks && { hooks: Object.fromEntries(Object.entries(hooks).map(([event, all]) => [event, changed(all)])) }),
    ...(extras && { extras: { ...extras, files: changed(extras.files) } }),
  };
}

/** The spellings that select the hosts of a role. */
export function roleWords(role: string): readonly string[] {
  return [role, `${role}s`, ...(role === 'master' ? ['control-plane'] : [])];
}

const ownWords = ({ name, address, internalAddress }: Host): readonly string[] => [name, address, internalAddress];

/** Replaces each path on the operator's computer. */
export function withExtrasPaths({ proxy, files }: HostExtras, to: (path: string) => string): HostExtras {
  const login = proxy?.login;
  const moved = login?.password.kind === 'file' ? { ...login, password: { ...login.password, path: to(login.password.path) } } : login;
  return {
    ...(proxy && { proxy: { ...proxy, login: moved, caFile: proxy.caFile && to(proxy.caFile) } }),
    ...(files && { files: files.map((file) => ({ ...file, source: to(file.source) })) }),
  };
}
