/** trivet access: issues a personal certificate. */

import { randomBytes, X509Certificate } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { accessName, rbacApi } from '../../components/access/bindings.ts';
import { grantLabel, isValid, readGrants, revokedIds } from '../../components/access/grants.ts';
import { asObject } from '../../components/apply-difference.ts';
import type { KubernetesClient } from '../../kubernetes/client.ts';
import { accessRoles, type Grant, personPattern, validSeconds, whyEditNeedsNamespace } from '../../model/access.ts';
import { type Cluster, masters, reachableHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure, isHostFailure, unlessUnreadable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { Secret } from '../../model/secret.ts';
import { signingRequest } from './signing-request.ts';

export interface AccessWish extends Pick<Grant, 'name' | 'role' | 'namespace'> {
  readonly seconds: number;
}

/** Throws USAGE. */
export function accessWish(name: string, role: string, namespace: string | undefined, duration: string): AccessWish {
  const usage = (message: string): Failure =>
    new Failure('USAGE', message, { remedy: 'for example: trivet access add ana@example.org --role edit -n shop --for 8h' });
  if (!personPattern.test(name)) throw usage('a name has 1 to 64 characters, without control characters or spaces at its ends');
  if (!accessRoles.includes(role)) throw usage(`--role is view, edit or admin, not ${JSON.stringify(role)}`);
  if (namespace !== undefined && !/^[a-z0-9][a-z0-9-]{0,62}$/.test(namespace))
    throw usage(`${JSON.stringify(namespace)} is not the name of one namespace`);
  if (role === 'edit' && namespace === undefined) throw usage(`--role edit needs -n: ${whyEditNeedsNamespace}, as --role admin allows`);
  const seconds = validSeconds(duration);
  if (seconds === undefined) throw usage(`--for is 10m to 365d, in m, h or d, not ${JSON.stringify(duration)}`);
  return { name: name.normalize(), role, namespace, seconds };
}

/** A ConfigMap for each certificate: its binding may go with a namespace, and return with a restore. */
export const issuedPath = '/api/v1/namespaces/kube-system/configmaps';

export interface Issued extends Grant {
  /** As the audit log shows it. */
  readonly user: string;
  /** PEM in base64. */
  readonly certificate: string;
  readonly key: Secret;
}

/** The certificate has no rights until `keep` has stored it. Its key never leaves this computer. `known`: an id that gets a further one. */
export async function grantAccess(
  client: KubernetesClient,
  { name, role, namespace, seconds }: AccessWish,
  keep: (issued: Issued) => Promise<void>,
  known?: string,
): Promise<Issued> {
  const id = known ?? randomBytes(6).toString('hex');
  const user = `trivet:${name}:${id}`;
  if (namespace !== undefined && (await client.get(`/api/v1/namespaces/${namespace}`)) === undefined)
    throw new Failure('USAGE', `there is no namespace ${namespace}`, { remedy: 'kubectl get namespaces lists them' });
  const apiGroup = 'rbac.authorization.k8s.io';
  const metadata = (until: string) => ({
    name: accessName(id),
    labels: { [grantLabel]: id },
    annotations: { [`${grantLabel}-name`]: name, [`${grantLabel}-until`]: until },
  });
  const bind = (until: string, query = '') =>
    client.create(`${rbacApi}/${namespace === undefined ? 'cluster' : `namespaces/${namespace}/`}rolebindings${query}`, {
      metadata: metadata(until),
      roleRef: { apiGroup, kind: 'ClusterRole', name: role === 'admin' && namespace === undefined ? 'cluster-admin' : role },
      subjects: [{ apiGroup, kind: 'User', name: user }],
    });
  if (known === undefined) await bind('', '?dryRun=All');
  const { key, request } = signingRequest(user);
  // The signer dates a certificate of 8 hours or more back by five minutes, and its end too.
  const certificate = await signed(client, `${accessName(id)}-${Date.now()}`, request, seconds + (seconds < 8 * 3600 ? 0 : 300));
  // The signer may allow less.
  const until = new Date(new X509Certificate(Buffer.from(certificate, 'base64')).validTo).toISOString().replace('.000', '');
  const issued = { id, name, role, namespace, until, user, certificate, key };
  await keep(issued);
  if (known === undefined) {
    await client.create(issuedPath, { metadata: metadata(until) });
    await bind(until);
  } else await client.patch(`${rbacApi}/clusterrolebindings/${accessName(id)}`, { metadata: metadata(until) });
  return issued;
}

/** Kubernetes deletes the request after an hour. */
async function signed(client: KubernetesClient, name: string, request: string, expirationSeconds: number): Promise<string> {
  const path = '/apis/certificates.k8s.io/v1/certificatesigningrequests';
  const spec = {
    request: Buffer.from(request).toString('base64'),
    signerName: 'kubernetes.io/kube-apiserver-client',
    usages: ['client auth'],
    expirationSeconds,
  };
  await client.create(path, { metadata: { name }, spec });
  await client.patch(`${path}/${name}/approval`, {
    status: { conditions: [{ type: 'Approved', status: 'True', reason: 'TrivetAccess' }] },
  });
  for (const due = performance.now() + 45_000; performance.now() < due; await delay(200)) {
    const { certificate } = asObject((await client.get(`${path}/${name}`))?.status);
    if (typeof certificate === 'string') return certificate;
  }
  throw new Failure('KUBERNETES', 'the controller manager has not signed the certificate within 45 s; nobody got access', {
    remedy: "trivet status shows whether it runs. It needs the CA's key in /etc/kubernetes/pki",
  });
}

/** From the first apiserver that answers. */
export async function findGrants(cluster: Cluster, read: ReadFact): Promise<{ readonly host: Host; readonly grants: readonly Grant[] }> {
  const findings: string[] = [];
  for (const host of reachableHosts(cluster, masters(cluster))) {
    try {
      return { host, grants: await readGrants(host, read) };
    } catch (error) {
      if (!isHostFailure(error)) throw error;
      findings.push(`${host.name}: ${error.message}`);
    }
  }
  throw new Failure('KUBERNETES_UNREACHABLE', 'no apiserver lists who has access', { findings, remedy: 'trivet status' });
}

/** None if no apiserver answers. */
export async function validGrants(cluster: Cluster, read: ReadFact): Promise<readonly Grant[]> {
  return (await unlessUnreadable(findGrants(cluster, read)))?.grants.filter(isValid) ?? [];
}

/** `revoked`: ids. */
export async function accessList(cluster: Cluster, read: ReadFact) {
  const [{ grants }, revoked] = await Promise.all([findGrants(cluster, read), revokedIds(cluster, read)]);
  return { access: grants.map((grant) => ({ ...grant, expired: !isValid(grant) })), revoked };
}
