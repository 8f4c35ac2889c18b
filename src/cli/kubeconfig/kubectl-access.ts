/** Gives kubectl on this computer access to a cluster after `up`. Nobody has asked for it explicitly, so it only ever adds entries. */

import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';
import { formatSshCommand } from '../../local/ssh-login.ts';
import { isAdopted, masters, reachableHosts } from '../../model/cluster.ts';
import { Failure, messageOf } from '../../model/failure.ts';
import { adminKubeconfig, authorityOf, type Kubeconfig } from '../../operations/kubeconfig/admin-kubeconfig.ts';
import { changeKubeconfig, kubeconfigPath, kubeconfigPaths, readKubeconfigFile } from '../../operations/kubeconfig/kubeconfig-file.ts';
import { kubeconfigContents, mergeKubeconfig } from '../../operations/kubeconfig/merge-kubeconfig.ts';
import type { Session } from '../with-cluster.ts';
import { adminConfPath, clusterAccess } from './cluster-access.ts';
import { withForwarder } from './forwarder-files.ts';
import { startForwarderOf } from './start-forwarder.ts';

export type Environment = Readonly<Record<string, string | undefined>>;
type Hosts = Pick<Session, 'cluster' | 'connect' | 'signal'>;

export interface KubectlAccess {
  /** For the report: what has changed, and the next command. */
  readonly lines: readonly string[];
  /** Absent: the kubeconfig could not be changed. */
  readonly kubeconfig?: { readonly context: string; readonly current: boolean };
}

/**
 * Never throws: the cluster is complete, whatever happens here. `isNew`: this run has installed nodes, so the operator wants to see them and
 * the context becomes current. Returns undefined for a lab, which kubectl cannot reach, and for an adopted cluster, whose users have access.
 */
export async function addAccess(
  session: Hosts,
  { isNew }: { readonly isNew: boolean },
  environment: Environment,
): Promise<KubectlAccess | undefined> {
  if (session.cluster.lab !== undefined || isAdopted(session.cluster)) return undefined;
  try {
    const { notes, context, current } = await ensureContext(session, isNew, environment);
    await startForwarderOf(kubeconfigPath(environment), context, undefined);
    const command = `kubectl ${current ? '' : `--context ${context} `}get nodes`;
    const next = isInstalled('kubectl', environment) ? [`next: ${command}`] : withoutKubectl(session, command);
    return { lines: [...notes, ...next], kubeconfig: { context, current } };
  } catch (error) {
    const remedy = (error instanceof Failure && error.code === 'KUBECONFIG' && error.remedy) || 'trivet kubeconfig';
    return { lines: [`warning: kubectl has no access yet: ${messageOf(error)}`, `next: ${remedy}`] };
  }
}

async function ensureContext(session: Hosts, isNew: boolean, environment: Environment) {
  const { cluster, signal } = session;
  const adminConf = await readAdminConf(session);
  const seen = kubeconfigContents(await Promise.all(kubeconfigPaths(environment).map(readKubeconfigFile)));
  const ca = authorityOf(adminConf);
  const known = seen.contexts.filter((context) => context.ca === ca);
  const own = known.find(({ name }) => name === seen.current) ?? known.find(({ user }) => user.endsWith('-forwarded')) ?? known[0];
  if (own !== undefined) return { notes: [], context: own.name, current: own.name === seen.current };

  const access = await clusterAccess(cluster, adminConf, signal);
  const make = (context: string) => adminKubeconfig({ adminConf, context, ...access });
  const former = seen.contexts.find(({ name }) => name === seen.current)?.name;
  const switches = isNew || former === undefined;
  const path = kubeconfigPath(environment);
  let context = '';
  let renamed = false;
  await changeKubeconfig(path, async (text) => {
    const name = unusedName([...seen.names, ...kubeconfigContents([text]).names], cluster.name, make);
    const added = await withForwarder(make(name), { cluster, adminConf, path, name });
    context = added['current-context'];
    renamed = name !== cluster.name;
    return mergeKubeconfig(text, added, { switches });
  });
  const notes = [
    `added the context ${context} to ${path}${switches ? '' : `; the current one is still ${former}`}`,
    ...(renamed ? [`the name ${cluster.name} was taken there`] : []),
    ...(switches && former !== undefined ? [`kubectl now uses this cluster; to switch back: kubectl config use-context ${former}`] : []),
    ...(access.answers === false ? ['warning: no apiserver answers this computer; kubectl needs port 6443 of a control-plane node'] : []),
  ];
  return { notes, context, current: switches };
}

/** From the first control-plane node that has it. */
export async function readAdminConf({ cluster, connect }: Pick<Session, 'cluster' | 'connect'>): Promise<string> {
  for (const master of reachableHosts(cluster, masters(cluster))) {
    const text = await (await connect(master)).read(adminConfPath);
    if (text !== undefined) return text;
  }
  throw new Failure('KUBERNETES', `no control-plane node has ${adminConfPath}`);
}

/** Stricter than freeContextName(), which also replaces entries of the same cluster. */
function unusedName(taken: readonly unknown[], name: string, make: (name: string) => Kubeconfig): string {
  for (let number = 1; ; number += 1) {
    const candidate = number === 1 ? name : `${name}-${number}`;
    const config = make(candidate);
    if (![{ name: candidate }, ...config.clusters, ...config.contexts, ...config.users].some((entry) => taken.includes(entry.name)))
      return candidate;
  }
}

function withoutKubectl({ cluster }: Hosts, command: string): readonly string[] {
  const onHost = reachableHosts(cluster, masters(cluster))
    .slice(0, 1)
    .flatMap((host) => [
      `or use the one on ${host.name}:`,
      `  ${formatSshCommand(host, [])} ${host.ssh.user === 'root' ? '' : 'sudo '}kubectl --kubeconfig ${adminConfPath} get nodes`,
    ]);
  return [`next: install kubectl (https://kubernetes.io/docs/tasks/tools/), then: ${command}`, ...onHost];
}

function isInstalled(program: string, { PATH = '' }: Environment): boolean {
  return PATH.split(delimiter).some((directory) => {
    try {
      accessSync(join(directory, program), constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
}
