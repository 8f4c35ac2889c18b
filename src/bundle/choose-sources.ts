/** Chooses between official releases and compiling Kubernetes. */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { BundleFile } from '../model/bundle.ts';
import type { Emit } from '../model/event.ts';
import { manifestOf } from './bundle-tar.ts';
import { type SourceChoice, type Sources, sourcesOf, unreachable } from './official/sources.ts';
import { manifestName, parseManifest } from './parse-manifest.ts';

export type Origin = 'release' | 'source';

export interface OriginChoice extends SourceChoice {
  /** Default: that of the bundle that is replaced, so that `up` does not replace the programs of running clusters unasked. */
  readonly from?: Origin;
}

/**
 * Returns the servers of official releases, or undefined if Kubernetes is to be compiled. A new bundle is compiled only if one of the
 * official servers does not respond within 8 s, and neither a mirror nor a registry was chosen.
 */
export async function chooseSources(
  { from, ...choice }: OriginChoice,
  output: string,
  { emit, signal }: { readonly emit: Emit; readonly signal: AbortSignal | undefined },
): Promise<Sources | undefined> {
  const sources = sourcesOf(choice);
  const say = (message: string) => emit({ kind: 'progress', task: 'bundle', message });
  const origin = from ?? (await originOf(output));
  if (origin === 'source') {
    if (from === undefined)
      say(
        'Kubernetes comes from source, as in the existing bundle (compiled only if the cache lacks it); to use official releases: --from release',
      );
    return undefined;
  }
  if (origin === 'release' || choice.mirror !== undefined || choice.registry !== undefined) return sources;
  const silent = await unreachable(sources, signal);
  if (silent.length === 0) return sources;
  say(`compiling Kubernetes, because ${silent.join(', ')} cannot be reached; to download it from a mirror: --mirror daocloud`);
  return undefined;
}

/** Undefined if there is no bundle at this path. */
async function originOf(path: string): Promise<Origin | undefined> {
  const files = await filesAt(path);
  if (files === undefined) return undefined;
  return files.some(({ names = [] }) => names.includes('kubelet') && names.includes('kubeadm')) ? 'source' : 'release';
}

export async function filesAt(path: string): Promise<readonly BundleFile[] | undefined> {
  const reading = path.endsWith('.tar') ? manifestOf(path) : readFile(join(path, manifestName), 'utf8');
  const text = await reading.catch(() => undefined);
  const parsed = text === undefined ? undefined : parseManifest(text);
  return parsed === undefined || 'problems' in parsed ? undefined : parsed.contents.files;
}
