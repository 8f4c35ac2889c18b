/** Removes a deleted cluster from the kubeconfig on this computer. Failures here never fail `reset`. */

import { rm } from 'node:fs/promises';
import { isAdopted } from '../../model/cluster.ts';
import { messageOf } from '../../model/failure.ts';
import { authorityOf } from '../../operations/kubeconfig/admin-kubeconfig.ts';
import { changeKubeconfig, kubeconfigPaths, readKubeconfigFile } from '../../operations/kubeconfig/kubeconfig-file.ts';
import { kubeconfigContents, withoutContexts } from '../../operations/kubeconfig/merge-kubeconfig.ts';
import type { Session } from '../with-cluster.ts';
import { forwarderDirectory } from './forwarder-files.ts';
import { type Environment, isHere, readAdminConf } from './kubectl-access.ts';

export interface OwnContext {
  readonly path: string;
  readonly name: string;
  /** Its directory, if it has one. */
  readonly forwarder?: string;
}

/** The contexts that trivet has written for this cluster. None for an adopted cluster, which keeps running. */
export async function ownContexts(session: Pick<Session, 'cluster' | 'connect'>, environment: Environment): Promise<readonly OwnContext[]> {
  const { cluster } = session;
  if (isAdopted(cluster)) return [];
  const found = await Promise.all(
    kubeconfigPaths(environment).map(async (path) => {
      try {
        const { contexts } = kubeconfigContents([await readKubeconfigFile(path)]);
        const named = contexts.filter(({ name, cluster: same, user }) => name === same && user === `${name.replace(/@[^@]+$/, '')}-admin`);
        const here = named.filter(({ server }) => isHere(cluster, server));
        if (here.length === 0) return [];
        const ca = authorityOf(await readAdminConf(session));
        // By user, which includes the contexts of control-plane nodes that have left.
        const own = named.filter((context) => context.ca === ca && here.some(({ user }) => user === context.user));
        const forwarded = contexts.filter(
          (one) => one.ca === ca && one.user === `${one.name}-forwarded` && own.some(({ user }) => user === `${one.name}-admin`),
        );
        return [
          ...own.map(({ name }) => ({ path, name })),
          ...forwarded.map(({ name }) => ({ path, name, forwarder: forwarderDirectory(path, name, cluster.lab) })),
        ];
      } catch {
        return [];
      }
    }),
  );
  return found.flat();
}

/** Returns lines for the report. */
export async function removeAccess(contexts: readonly OwnContext[]): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const [path, group] of Map.groupBy(contexts, (context) => context.path)) {
    const names = group.map(({ name }) => name);
    const what = `the ${names.length === 1 ? 'context' : 'contexts'} ${names.join(', ')}`;
    let hint = '';
    try {
      await changeKubeconfig(path, (text) => {
        const { contexts: all, current = '' } = kubeconfigContents([text]);
        if (names.includes(current) && all.length > names.length) hint = '; choose another one: kubectl config use-context NAME';
        return withoutContexts(text, names);
      });
      for (const { forwarder } of group) if (forwarder !== undefined) await rm(forwarder, { recursive: true, force: true });
      lines.push(`removed ${what} from ${path}${hint}`);
    } catch (error) {
      lines.push(`warning: ${path} still has ${what}: ${messageOf(error)}`);
    }
  }
  return lines;
}
