/** Where official programs and images are downloaded from: the projects' own servers, or a mirror. */

import { runLocal } from '../../local/run-local.ts';
import { Failure } from '../../model/failure.ts';

export interface Sources {
  /** Put before an address without its scheme, such as dl.k8s.io/release/…; ends with a slash. */
  readonly files: string;
  /** Tried in this order for checksums. A public mirror comes after the project's own server, which the mirror cannot forge. */
  readonly checksums: readonly string[];
  /** Replaces registry.k8s.io: a host and optionally a path. */
  readonly registry: string;
  /** False for a registry without TLS. */
  readonly tls: boolean;
}

const direct = 'https://';
const daocloud = 'https://files.m.daocloud.io/';

/** The official servers, and public mirrors for networks that do not reach them. Aliyun has images only. */
const mirrors: ReadonlyMap<string, Omit<Sources, 'tls'>> = new Map(
  Object.entries({
    official: { files: direct, checksums: [direct], registry: 'registry.k8s.io' },
    daocloud: { files: daocloud, checksums: [direct, daocloud], registry: 'k8s.m.daocloud.io' },
    aliyun: { files: daocloud, checksums: [direct, daocloud], registry: 'registry.aliyuncs.com/google_containers' },
  }),
);

export const mirrorNames: readonly string[] = [...mirrors.keys()];

export interface SourceChoice {
  /** One of mirrorNames, or the URL of a server with a folder for each host: URL/dl.k8s.io/release/…. Default: official. */
  readonly mirror?: string;
  /** Replaces the registry of the mirror: HOST[:PORT][/PATH], with http:// before it if it has no TLS. */
  readonly registry?: string;
}

/** Throws USAGE for an unknown mirror, an invalid address, or one with credentials, which other users could see. */
export function sourcesOf({ mirror = 'official', registry }: SourceChoice): Sources {
  if (mirror.includes('@')) throw new Failure('USAGE', '--mirror contains credentials', { remedy: 'put them into ~/.netrc' });
  const named = mirrors.get(mirror) ?? ownMirror(mirror);
  return { ...named, ...registryAt(registry ?? named.registry) };
}

export function hasOwnRegistry({ registry }: Sources): boolean {
  return ![...mirrors.values()].some((one) => one.registry === registry);
}

/** Parses HOST[:PORT][/PATH], with http:// before it if the registry has no TLS. Throws USAGE, also for an address with credentials. */
export function registryAt(address: string): Pick<Sources, 'registry' | 'tls'> {
  if (address.includes('@')) {
    throw new Failure('USAGE', 'the address of the registry contains credentials', { remedy: 'leave them out, and run skopeo login HOST' });
  }
  const [, scheme, place] = /^(https?:\/\/)?([\w.-]+(?::\d+)?(?:\/[\w./-]*\w)?)\/?$/.exec(address) ?? [];
  if (place === undefined) {
    throw new Failure('USAGE', `${address} is not a registry`, { remedy: 'write HOST:PORT/PATH, or http://HOST:PORT without TLS' });
  }
  return { registry: place, tls: scheme !== 'http://' };
}

function ownMirror(mirror: string): Omit<Sources, 'tls'> {
  if (!/^https?:\/\/[^/]/.test(mirror)) {
    throw new Failure('USAGE', `unknown mirror ${mirror}`, { remedy: `use ${mirrorNames.join(', ')}, or the URL of your own mirror` });
  }
  const files = mirror.endsWith('/') ? mirror : `${mirror}/`;
  return { files, checksums: [files], registry: 'registry.k8s.io' };
}

/** Returns the servers that do not respond within 8 s, with DNS and TLS. Any HTTP status is a response. Throws TOOL_MISSING without curl. */
export async function unreachable({ files, registry, tls }: Sources, signal?: AbortSignal): Promise<readonly string[]> {
  const [host = ''] = registry.split('/');
  const urls = [`${files}dl.k8s.io/`, `${files}github.com/`, `${tls ? 'https' : 'http'}://${host}/v2/`];
  const responses = await Promise.all(
    urls.map((url) => runLocal(['curl', '--silent', '--head', '--max-time', '8', url], { ...(signal && { signal }) })),
  );
  return urls.filter((_, index) => responses[index]?.code !== 0).map((url) => new URL(url).host);
}
