/** The security level of a cluster: that of its file, or else the one that its apiservers have. */

import { type Cluster, masters, reachableHosts } from '../../../model/cluster.ts';
import type { SecurityLevel } from '../../../model/cluster-spec.ts';
import type { Fact, ReadFact } from '../../../model/fact.ts';
import type { Host } from '../../../model/host.ts';
import { kubernetesState } from '../kubernetes-state.ts';
import { flagsIn } from '../manifest-flags.ts';
import { keysPath } from './key-file.ts';

export interface Security {
  readonly level: SecurityLevel;
  /** With trivet's keys. No level turns it off again. */
  readonly encrypts: boolean;
}

/** The apiserver mounts the one of its level, which is all the record that a level has. */
export const policiesOf = (level: SecurityLevel): string => `/etc/kubernetes/trivet-${level}`;

/** `text`: a manifest, kubeadm's settings, or the names of the files in a backup. */
export function securityIn(given: string): Security {
  const text = given.replaceAll(/^\s*#.*/gm, '');
  const level = (['strict', 'standard'] as const).find((one) => text.includes(policiesOf(one).slice(1))) ?? 'none';
  return { level, encrypts: text.includes(keysPath.slice(1)) };
}

/** The path of an apiserver's encryption configuration; undefined without one. */
export function encryptionIn(manifest: string): string | undefined {
  return flagsIn(manifest).get('encryption-provider-config');
}

/** What the cluster file leaves open stays as it is. */
export function keeping(cluster: Cluster, { level, encrypts }: Security): Cluster {
  return { ...cluster, ...(cluster.security === undefined && { security: level, keepsLevel: true }), ...(encrypts && { encrypts }) };
}

export const apiserverManifest: Fact<string> = {
  name: 'apiserver-manifest-text',
  lasting: true,
  argv: ['cat', '/etc/kubernetes/manifests/kube-apiserver.yaml'],
  secret: true,
  parse: ({ stdout }) => stdout,
};

/** Of the control-plane nodes that have joined. */
export async function apiserverManifests(cluster: Cluster, read: ReadFact): Promise<ReadonlyMap<Host, string>> {
  const found = reachableHosts(cluster, masters(cluster)).map(async (host) => {
    const [{ completed }, text] = await Promise.all([read(host, kubernetesState), read(host, apiserverManifest)]);
    return completed ? [[host, text] as const] : [];
  });
  return new Map((await Promise.all(found)).flat());
}

/** After an interrupted change, the lowest level counts. */
export async function withRunningSecurity(cluster: Cluster, read: ReadFact): Promise<Cluster> {
  const texts = [...(await apiserverManifests(cluster, read)).values()];
  if (texts.length === 0) return cluster;
  const all = texts.filter((text) => text !== '').map(securityIn);
  const level = (['none', 'standard', 'strict'] as const).find((one) => all.some((found) => found.level === one)) ?? 'none';
  return keeping(cluster, { level, encrypts: all.some(({ encrypts }) => encrypts) });
}

export async function securityLevel(cluster: Cluster, read: ReadFact): Promise<SecurityLevel> {
  return cluster.security ?? (await withRunningSecurity(cluster, read)).security ?? 'standard';
}
