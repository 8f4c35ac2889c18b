/** The certificates of Ingresses that are missing, or end soon. */

import { X509Certificate } from 'node:crypto';
import { list, listPicked, objectNamed } from '../../components/drain/cluster-objects.ts';
import type { Named } from '../../model/api-objects.ts';
import { timeOf } from '../../model/text.ts';
import type { Lack, Seen } from './seen.ts';

type Ingress = Named & { readonly spec?: { readonly tls?: readonly { readonly secretName?: string }[] } };
type Secret = Named & { readonly data?: Readonly<Record<string, string>> };

export async function ingressCertificates({ api, now, counts }: Seen): Promise<readonly Lack[]> {
  const ingresses = await list<Ingress>(api, '/apis/networking.k8s.io/v1/ingresses');
  const used = ingresses.flatMap(({ metadata: { namespace, name }, spec }) =>
    counts(namespace) ? (spec?.tls ?? []).flatMap(({ secretName }) => (secretName ? { namespace, name, secretName } : [])) : [],
  );
  const entry = ({ metadata, data }: Secret) => [`${metadata.namespace}/${metadata.name}`, data?.['tls.crt']] as const;
  const typed = new Map(used.length === 0 ? [] : await listPicked(api, '/api/v1/secrets?fieldSelector=type%3Dkubernetes.io/tls', entry));
  const each = used.map(async ({ namespace, name, secretName }): Promise<readonly Lack[]> => {
    const untyped = () => objectNamed<Secret>(api, `/api/v1/namespaces/${namespace}/secrets`, encodeURIComponent(secretName));
    const why = trouble(typed.get(`${namespace}/${secretName}`) ?? (await untyped())?.data?.['tls.crt'], now);
    const remedy = `put a new one into the Secret ${namespace}/${secretName}; with cert-manager: kubectl -n ${namespace} describe certificates`;
    return why === undefined ? [] : [[`the certificate of the Ingress ${namespace}/${name} ${why}`, remedy]];
  });
  return (await Promise.all(each)).flat();
}

/** cert-manager renews a certificate when a third of its life is left. */
function trouble(base64: string | undefined, now: number): string | undefined {
  if (!base64) return 'is missing';
  try {
    const { validFromDate, validToDate } = new X509Certificate(Buffer.from(base64, 'base64'));
    const [from, until] = [validFromDate.getTime(), validToDate.getTime()];
    if (until - now > Math.min(30 * 86_400_000, (until - from) / 4)) return undefined;
    return `${until <= now ? 'expired' : 'ends'} on ${timeOf(until)}`;
  } catch {
    return 'cannot be read';
  }
}
