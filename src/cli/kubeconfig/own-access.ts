/** Finds out how long a kubeconfig on this computer gives access to a cluster. Pure. */

import { X509Certificate } from 'node:crypto';
import { type Context, kubeconfigContents } from '../../operations/kubeconfig/merge-kubeconfig.ts';

export interface OwnAccess {
  readonly context: string;
  /** Milliseconds since 1970. */
  readonly until: number;
}

/**
 * `caSha256`: fingerprint of the cluster's CA, by which its contexts are recognised. One entry for each user, with its first context; none
 * for users without a certificate, and for a text that is not a kubeconfig.
 */
export function ownAccess(text: string, caSha256: string): readonly OwnAccess[] {
  const ours = contextsIn(text).filter(({ ca }) => certificate(ca)?.fingerprint256 === caSha256);
  return [...Map.groupBy(ours, ({ user }) => user).values()].flatMap(([first]) => {
    const client = first && certificate(first.certificate);
    return client ? [{ context: first.name, until: Date.parse(client.validTo) }] : [];
  });
}

function contextsIn(text: string): readonly Context[] {
  try {
    return kubeconfigContents([text]).contexts;
  } catch {
    return [];
  }
}

function certificate(base64: string): X509Certificate | undefined {
  try {
    return new X509Certificate(Buffer.from(base64, 'base64'));
  } catch {
    return undefined;
  }
}
