/** Gives kubectl on this computer access to a cluster after `up`. Nobody has asked for it explicitly, so it changes only its own entries. */

import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';
import { formatSshCommand } from '../../local/ssh-login.ts';
import { type Cluster, isAdopted, masters, reachableHosts } from '../../model/cluster.ts';
import { Failure, messageOf } from '../../model/failure.ts';
import type { Site } from '../../operations/decision.ts';
import { adminKubeconfig, authorityOf, type Kubeconfig } from '../../operations/kubeconfig/admin-kubeconfig.ts';
import { changeKubeconfig, kubeconfigPath, kubeconfigPaths, readKubeconfigFile } from '../../operations/kubeconfig/kubeconfig-file.ts';
import { kubeconfigContents, mergeKubeconfig } from '../../operations/kubeconfig/merge-kubeconfig.ts';
import { authoritiesOf, flawOf, issueCredentials, withCredentials } from '../../operations/kubeconfig/own-credentials.ts';
import type { Session } from '../with-cluster.ts';
import { adminConfPath, clusterAccess } from './cluster-access.ts';
import { withForwarder } from './forwarder-files.ts';
import { startForwarderOf } from './start-forwarder.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

export interface KubectlAccess {
  /** For the report: what has changed, and the next command. */
  readonly lines: readonly string[];
  /** Absent: the kubeconfig could not be changed. */
  readonly kubeconfig?: { readonly context: string; readonly current: boolean };
}

/**
 * Never throws: the cluster is complete, whatever happens here. `isNew`: this run has installed nodes, so the operator wants to see them and
 * the context becomes current. `issue`: for tests. Returns undefined for a lab, which kubectl cannot reach, and for an adopted cluster, whose users have access.
 */
export async function addAccess(
  session: Site,
  { isNew, issue = issueCredentials }: { readonly isNew: boolean; readonly issue?: typeof issueCredentials },
  environment: Environment,
): Promise<KubectlAccess | undefined> {
  if (session.cluster.lab !== undefined || isAdopted(session.cluster)) return undefined;
  try {
    const { notes, context, current } = await ensureContext(session, isNew, environment, issue);
    await startForwarderOf(kubeconfigPath(environment), context, undefined);
    const command = `kubectl ${current ? '' : `--context ${context} `}get nodes`;
    const next = isInstalled('kubectl', environment) ? [`next: ${command}`] : withoutKubectl(session, command);
    return { lines: [...notes, ...next], kubeconfig: { context, current } };
  } catch (error) {
    const remedy = (error instanceof Failure && error.code === 'KUBECONFIG' && error.remedy) || 'trivet kubeconfig';
    return { lines: [`warning: kubectl has no access yet: ${messageOf(error)}`, `next: ${remedy}`] };
  }
}

async function ensureContext(session: Site, isNew: boolean, environment: Environment, issue: typeof issueCredentials) {
  const { cluster, signal } = session;
  const { shared, seen, known } = await contextsHere(session, environment);
  const own = known.find(({ name }) => name === seen.current) ?? known.find(({ user }) => user.endsWith('-forwarded')) ?? known[0];
  if (own !== undefined) return { notes: await renewAccess(session, environment), context: own.name, current: own.name === seen.current };

  const adminConf = withCredentials(shared, await issue(session, false));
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

async function contextsHere(session: Site, environment: Environment) {
  const shared = await readAdminConf(session);
  const texts = await Promise.all(kubeconfigPaths(environment).map(readKubeconfigFile));
  const [seen, isOurs] = [kubeconfigContents(texts), await authoritiesOf(session, shared)];
  return { shared, texts, seen, isOurs, known: seen.contexts.filter(({ ca }) => isOurs(ca)) };
}

/** Renews the entries that trivet has written, if their certificate or their CA no longer serves. Returns lines for the report; never throws. */
export async function renewAccess(session: Site, environment: Environment): Promise<readonly string[]> {
  const { cluster, signal } = session;
  const lines: string[] = [];
  try {
    const { shared, texts, isOurs } = await contextsHere(session, environment);
    for (const [index, path] of kubeconfigPaths(environment).entries()) {
      const written = kubeconfigContents(texts.slice(index, index + 1)).contexts.filter(
        (one) => isOurs(one.ca) && one.user === `${one.name.replace(/@[^@]+$/, '')}-admin` && isHere(cluster, one.server),
      );
      for (const [user, [own]] of Map.groupBy(written, (one) => one.user)) {
        const flaw = own && (await flawOf(session, shared, own));
        if (flaw === 'was revoked')
          lines.push(`warning: the certificate of ${user} in ${path} was revoked; for a new one: trivet kubeconfig`);
        if (own === undefined || flaw === 'was revoked' || (flaw === undefined && own.ca === authorityOf(shared))) continue;
        const adminConf = withCredentials(shared, flaw ? await issueCredentials(session, flaw === 'was of a replaced CA') : own);
        const name = user.replace(/-admin$/, '');
        const direct = adminKubeconfig({ adminConf, context: name, ...(await clusterAccess(cluster, adminConf, signal)) });
        await changeKubeconfig(path, async (text) => {
          const forwards = kubeconfigContents([text]).contexts.some((one) => one.user === `${name}-forwarded`);
          return mergeKubeconfig(text, forwards ? await withForwarder(direct, { cluster, adminConf, path, name }) : direct, {
            switches: false,
          });
        });
        lines.push(`renewed ${name} in ${path}: ${flaw ? `its certificate ${flaw}` : 'the cluster has another CA'}`);
      }
    }
  } catch (error) {
    lines.push(`warning: the kubeconfig on this computer was not checked: ${messageOf(error)}; next: trivet kubeconfig`);
  }
  return lines;
}

/** The CA alone is not enough: a cluster that was restored onto other hosts has the same one. */
export function isHere(cluster: Cluster, server: string): boolean {
  const addresses = [cluster.endpoint.address, ...masters(cluster).flatMap(({ address, internalAddress }) => [address, internalAddress])];
  return addresses.some((address) => server.startsWith(`https://${address}:`));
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

function withoutKubectl({ cluster }: Site, command: string): readonly string[] {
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
