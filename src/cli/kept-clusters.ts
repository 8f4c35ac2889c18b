/** Copies of cluster files on this computer: after `up`, commands work in every directory. */

import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { stateDirectory } from '../local/directories.ts';
import { sshDefaults } from '../local/ssh-defaults.ts';
import type { ClusterSpec } from '../model/cluster-spec.ts';
import { Failure } from '../model/failure.ts';
import type { SpecResult } from '../spec/problem.ts';

const directory = () => join(stateDirectory(), 'clusters');

/** Contains the paths of keys, but no secrets. A lab has a cluster file of its own. Returns the name for --cluster. */
export async function keepOnThisComputer(spec: ClusterSpec): Promise<string> {
  await (await import('./kubeconfig/forwarder-files.ts')).updateForwarders(spec);
  if (spec.lab !== undefined) return spec.name;
  const { renderClusterFile } = await import('../spec/render-cluster-file.ts');
  await mkdir(directory(), { recursive: true, mode: 0o700 });
  const name = await keptName(spec);
  await writeFile(join(directory(), `${name}.yaml`), renderClusterFile(spec, { sshDefaults: sshDefaults() }), { mode: 0o600 });
  return name;
}

/** Records the operator's own file. undefined: there is none, as the cluster was described by flags. */
export async function keepOrigin(spec: ClusterSpec, file: string | undefined): Promise<void> {
  if (spec.lab !== undefined) return;
  const record = join(directory(), `${await keptName(spec)}.origin`);
  await (file === undefined ? rm(record, { force: true }) : writeFile(record, resolve(file), { mode: 0o600 }));
}

/** Most clusters have the default name: the second one on other hosts is kept as `kubernetes-2`, like its context in the kubeconfig. */
async function keptName(spec: ClusterSpec): Promise<string> {
  const taken = await keptNames();
  for (const name of taken.filter((each) => each === spec.name || each.replace(/-\d+$/, '') === spec.name)) {
    const kept = await readKept(join(directory(), `${name}.yaml`));
    if (kept?.kind === 'ok' ? isSameCluster(kept.spec, spec) : name === spec.name) return name;
  }
  let name = spec.name;
  for (let number = 2; taken.includes(name); number += 1) name = `${spec.name}-${number}`;
  return name;
}

function isSameCluster(one: ClusterSpec, other: ClusterSpec): boolean {
  return one.name === other.name && one.hosts.some(({ address }) => other.hosts.some((host) => host.address === address));
}

export async function readKept(file: string): Promise<SpecResult | undefined> {
  const { readSpec } = await import('../spec/read-spec.ts');
  return readSpec(file, { allowEven: true }).catch(() => undefined);
}

/**
 * The operator's own file, as commands such as `join` must not leave it out of date. The copy if
 * that file is gone, or describes another cluster now. `kept`: from keptFile().
 */
export async function originOf(kept: string): Promise<string> {
  const origin = await readFile(kept.replace(/\.yaml$/, '.origin'), 'utf8').catch(() => undefined);
  if (origin === undefined) return kept;
  const [own, copy] = await Promise.all([origin, kept].map(readKept));
  if (own === undefined) return kept;
  // A file with a mistake is still the one to correct.
  if (own.kind !== 'ok' || copy?.kind !== 'ok') return origin;
  return isSameCluster(own.spec, copy.spec) ? origin : kept;
}

export async function forgetOnThisComputer(spec: ClusterSpec): Promise<void> {
  if (spec.lab !== undefined) return;
  const name = await keptName(spec);
  for (const suffix of ['yaml', 'origin']) await rm(join(directory(), `${name}.${suffix}`), { force: true });
}

/** The names of the clusters whose files are kept. */
export async function keptNames(): Promise<readonly string[]> {
  const files = (await readdir(directory()).catch(() => [])).filter((name) => name.endsWith('.yaml'));
  return files.map((file) => file.slice(0, -'.yaml'.length)).toSorted();
}

/** The file of the cluster. Without a name, the only kept file, or undefined if there is none. Throws CLUSTER_FILE_MISSING. */
export async function keptFile(cluster?: string): Promise<string | undefined> {
  const names = await keptNames();
  const [name] = cluster === undefined ? names : names.filter((each) => each === cluster);
  if (name !== undefined && (cluster !== undefined || names.length === 1)) return join(directory(), `${name}.yaml`);
  if (cluster === undefined && names.length === 0) return undefined;
  const what =
    cluster === undefined ? 'there is no cluster.yaml here, and trivet knows several clusters' : `trivet knows no cluster ${cluster}`;
  throw new Failure('CLUSTER_FILE_MISSING', what, {
    findings: names,
    remedy: `name ${names.length === 0 ? '' : 'one of these with --cluster NAME, '}a cluster file with -f FILE, or a control-plane node with --master IP`,
  });
}
