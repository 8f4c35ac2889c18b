/** Offers a bundle for a new cluster whose hosts have no Kubernetes: the one that is there, or a new one from official releases. */

import { defaultBundlePath, defaultRelease, hostArchitecture } from '../bundle/bundle-paths.ts';
import { createBundle } from '../bundle/create-bundle.ts';
import { createdBundle } from '../bundle/find-bundle.ts';
import { sourcesOf, unreachable } from '../bundle/official/sources.ts';
import { hasTool } from '../bundle/require-tool.ts';
import type { Architecture } from '../model/bundle.ts';
import type { ClusterSpec } from '../model/cluster-spec.ts';
import { Failure, type Platform } from '../model/failure.ts';
import { type FileChange, planFileChange, writeFileChange } from '../operations/local-files/edit-cluster-file.ts';
import { withKey } from '../spec/edit-endpoint.ts';
import { minorOf, versionsToBuild } from '../versions/versions.ts';
import type { RunOptions } from './change-cluster.ts';
import { clusterFileOf } from './cluster-options.ts';
import { interruptible } from './interruptible.ts';
import { printProgress } from './print-progress.ts';
import { confirm } from './prompt.ts';

/** What the hosts need. */
export interface WantedBundle {
  readonly version: string;
  /** Debian's code names, sorted. Empty if there is no bundle for a host's architecture. */
  readonly releases: readonly string[];
  readonly architectures?: readonly Architecture[];
}

/**
 * `refusal`: BUNDLE_MISSING. Returns the path of a bundle, which the cluster file names from then on. Throws the refusal, with what to do, if no
 * bundle can be offered or nobody can be asked.
 */
export async function offerBundle(refusal: Failure, wanted: WantedBundle, options: RunOptions): Promise<string> {
  const { version, releases, architectures } = wanted;
  if (releases.length === 0) throw refusal;
  const present = await createdBundle(version, releases, architectures);
  const path = present ?? defaultBundlePath(version, releases, architectures);
  const change = await namedInFile(options, path);
  const offer =
    present === undefined ? await newBundle(refusal, wanted) : { question: `Use the bundle ${path}?`, create: async () => undefined };
  if (!options.yes) {
    if (process.stdin.isTTY !== true) throw withOffer(refusal, 'trivet up -y');
    process.stderr.write('The hosts lack programs, and no bundle is named to install them from.\n');
    if (!(await confirm(offer.question))) throw refusal;
  }
  await offer.create();
  // Later runs need it for hosts that join.
  const written = change !== undefined && (await writeFileChange(change));
  const file = options.file ?? 'cluster.yaml';
  if (written) process.stderr.write(`${file} names the bundle ${path}\n`);
  else if (options.master === undefined) process.stderr.write(`now set spec.bundle to ${path} in ${file}\n`);
  return path;
}

/** The refusal of a command that cannot offer a bundle, with the one that does. */
export function withOffer(refusal: Failure, command: string): Failure {
  const { code, message, findings, remedy } = refusal;
  return new Failure(code, message, { findings, remedy: `${command} gets a bundle; or ${remedy}`, cause: refusal });
}

/** Throws CLUSTER_FILE if the file contradicts a bundle. undefined: there is no file, or it cannot be edited. */
async function namedInFile(options: RunOptions, path: string): Promise<FileChange | undefined> {
  const file = options.file === '-' ? undefined : clusterFileOf(options);
  return file === undefined ? undefined : planFileChange(file, 'with a bundle', (text) => withKey(text, 'bundle', path));
}

/** Every bundle serves every distribution. Debian's releases matter for hosts with their own programs, or if the operator made a bundle for them. */
export async function releasesFor(
  { kubernetes, programs, containerd }: ClusterSpec,
  hosts: readonly Platform[],
): Promise<readonly string[]> {
  if (hosts.length === 0 || hosts.some(({ architecture }) => architecture === undefined)) return [];
  const own = [...new Set(hosts.flatMap(({ os }) => (os.id === 'debian' && os.codename !== '' ? [os.codename] : [])))].sort();
  if (own.length === 0) return [defaultRelease];
  return programs === 'host' || containerd === 'host' || (await createdBundle(kubernetes.version, own)) ? own : [defaultRelease];
}

/** Throws the refusal with what to do where the official servers cannot be reached. */
async function newBundle(refusal: Failure, { version, releases, architectures = [hostArchitecture()] }: WantedBundle) {
  versionsToBuild(version);
  const { TRIVET_MIRROR: mirror, TRIVET_REGISTRY: registry } = process.env;
  const choice = { ...(mirror && { mirror }), ...(registry && { registry }) };
  const silent = await unreachable(sourcesOf(choice));
  if (silent.length > 0) {
    const flags = `--kubernetes ${minorOf(version)} ${releases.map((release) => `--release ${release}`).join(' ')}`;
    throw new Failure(refusal.code, refusal.message, {
      findings: refusal.findings,
      remedy: `${silent.join(', ')} cannot be reached, so set TRIVET_MIRROR (daocloud, or a URL) and run trivet up again; or compile Kubernetes in 15 to 30 minutes (trivet bundle create ${flags}), and name the bundle in the cluster file (spec.bundle)`,
      cause: refusal,
    });
  }
  const create = () =>
    interruptible(async (signal) => {
      const emit = printProgress(performance.now());
      const packages = (await hasTool('apt-config')) ? releases : [];
      const output = defaultBundlePath(version, releases, architectures);
      await createBundle({ ...choice, from: 'release', versions: [version], releases: packages, architectures, output, emit, signal });
    });
  return {
    question: `Download Kubernetes ${version} and the programs that it needs (about ${400 * architectures.length} MB) into a bundle?`,
    create,
  };
}
