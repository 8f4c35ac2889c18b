/** Finds out how long a kubeconfig on this computer gives access to a cluster. Pure. */

import { certificatesInBase64 } from '../../components/pem.ts';
import type { Problem } from '../../model/check.ts';
import { timeOf } from '../../model/text.ts';
import { type Context, kubeconfigContents } from './merge-kubeconfig.ts';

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
  const ours = contextsIn(text).filter(({ ca }) => certificatesInBase64(ca).some(({ fingerprint256 }) => fingerprint256 === caSha256));
  return [...Map.groupBy(ours, ({ user }) => user).values()].flatMap(([first]) => {
    const [client] = certificatesInBase64(first?.certificate);
    return first && client ? [{ context: first.name, until: Date.parse(client.validTo) }] : [];
  });
}

function contextsIn(text: string): readonly Context[] {
  try {
    return kubeconfigContents([text]).contexts;
  } catch {
    return [];
  }
}

/** For status and doctor. */
export function expiredAccess(file: string, own: readonly OwnAccess[], now: number): readonly Problem[] {
  return own
    .filter(({ until }) => until < now + 7 * 86_400_000)
    .map(({ context, until }) => ({
      severity: 'warning',
      check: 'certificates',
      message: `the certificate of kubectl on this computer (${file}, context ${context}) ${until < now ? 'has expired' : `expires at ${timeOf(until)}`}`,
      remedy: 'trivet kubeconfig renews it, and so does trivet up',
    }));
}
