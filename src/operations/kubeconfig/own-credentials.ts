/** The operator's own certificate, in the place of the one that admin.conf shares among all. */

import { hash } from 'node:crypto';
import { revokedIds } from '../../components/access/grants.ts';
import { clusterTraces, hashesOf } from '../../components/host/cluster-traces.ts';
import { certificatesInBase64 } from '../../components/pem.ts';
import { masters, reachableHosts } from '../../model/cluster.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import type { Site } from '../decision.ts';
import { operator } from '../runner/run.ts';
import { findGrants, grantAccess } from '../security/access.ts';
import { authorityOf } from './admin-kubeconfig.ts';
import { withLivingApi } from './living-api.ts';
import type { Context } from './merge-kubeconfig.ts';

export type Credentials = Pick<Context, 'certificate' | 'key'>;

/** By what, in base64, a kubeconfig knows the cluster: its CA, and those that were replaced. */
export async function authoritiesOf({ cluster, reader }: Site, adminConf: string): Promise<(ca: string) => boolean> {
  const read = reader();
  const traces = await Promise.all(reachableHosts(cluster, masters(cluster)).map((host) => unlessUnreadable(read(host, clusterTraces))));
  const hashes = traces.flatMap(hashesOf);
  return (ca) => ca === authorityOf(adminConf) || hashes.includes(hash('sha256', Buffer.from(ca, 'base64')));
}

const monthMs = 30 * 86_400_000;

/** Why trivet would replace them. undefined: they serve, or are not from trivet. */
export async function flawOf(site: Site, adminConf: string, { certificate }: Credentials) {
  const [own] = certificatesInBase64(certificate);
  const [signer] = certificatesInBase64(authorityOf(adminConf));
  if (own?.subject.split('\n').includes('CN=kubernetes-admin')) return 'was shared by all operators';
  const id = idOf(certificate);
  if (own === undefined || id === undefined) return undefined;
  if (signer !== undefined && !own.verify(signer.publicKey)) return 'was of a replaced CA';
  const read = site.reader();
  const [revoked, found] = await Promise.all([revokedIds(site.cluster, read), unlessUnreadable(findGrants(site.cluster, read))]);
  if (revoked.includes(id)) return 'was revoked';
  if (found?.grants.some((grant) => grant.id === id) === false) return 'had lost its binding';
  return Date.parse(own.validTo) - Date.now() < monthMs ? 'was about to expire, or had expired' : undefined;
}

/** undefined: it is no personal certificate. */
export function idOf(certificate: string): string | undefined {
  return /^CN=trivet:.+:([0-9a-f]{12})$/m.exec(certificatesInBase64(certificate)[0]?.subject ?? '')?.[1];
}

/** For a year. Further certificates of one person share an id, unless `isNew`: pipelines ask for one in every run. */
export function issueCredentials(site: Site, isNew: boolean): Promise<Credentials> {
  const { TRIVET_USER: chosen, SUDO_USER: person } = process.env;
  const name = (chosen || operator.replace(/^root(?=@)/, (root) => person || root)).normalize().slice(0, 64);
  return withLivingApi(site, async (client) => {
    const read = site.reader();
    const [{ grants }, revoked] = await Promise.all([findGrants(site.cluster, read), revokedIds(site.cluster, read)]);
    const same = grants.filter((one) => one.name === name && one.role === 'admin' && !one.namespace && !revoked.includes(one.id));
    const id = isNew ? undefined : same.toSorted((one, other) => one.until.localeCompare(other.until)).at(-1)?.id;
    const { certificate, key } = await grantAccess(client, { name, role: 'admin', seconds: 365 * 86_400 }, async () => undefined, id);
    return { certificate, key: btoa(key.reveal()) };
  });
}

export function withCredentials(adminConf: string, { certificate, key }: Credentials): string {
  return adminConf.replace(/(client-certificate-data: )[\w+/=]+/, `$1${certificate}`).replace(/(client-key-data: )[\w+/=]+/, `$1${key}`);
}
