/** The members' user, CA and certificates. kubeadm creates the CA on one host, and each certificate on the host that uses it. */

import { type Cluster, etcdHosts, reachableHosts } from '../../../model/cluster.ts';
import type { EtcdInput } from '../../../model/etcd-topology.ts';
import type { ReadFact } from '../../../model/fact.ts';
import { Failure } from '../../../model/failure.ts';
import type { Host } from '../../../model/host.ts';
import { Secret } from '../../../model/secret.ts';
import type { Step } from '../../../model/step.ts';
import { fileStep, stepOf, userStep } from '../../steps.ts';
import { etcdAuthority, hasEtcdAuthority } from '../etcd-authority.ts';
import {
  createAuthorityScript,
  createCertificatesScript,
  etcdCertificateDocuments,
  hasAuthority,
  hasCertificates,
} from '../etcd-certificates.ts';
import { etcdDataDirectory, etcdKubeadmPath, etcdPki, etcdUser } from '../etcd-paths.ts';

/**
 * The host that issues the apiservers' client certificate: the one that has done so; else the first with the CA, which every member gets;
 * else the first in the cluster file, for a new etcd. Throws CERTIFICATE_AUTHORITY if etcd has a CA, but no host has its key: another CA
 * would separate the members from one another and from the apiservers.
 */
export async function authorityHost(cluster: Cluster, read: ReadFact): Promise<Host | undefined> {
  const hosts = reachableHosts(cluster, etcdHosts(cluster));
  const have = await Promise.all(hosts.map((host) => read(host, hasEtcdAuthority)));
  const owner = hosts.find((_, index) => have[index]?.ca && have[index].client) ?? hosts.find((_, index) => have[index]?.ca);
  const keyless = hosts.find((_, index) => have[index]?.keyless);
  if (owner !== undefined || keyless === undefined) return owner ?? hosts[0];
  const key = `${etcdPki}/etcd/ca.key`;
  throw new Failure('CERTIFICATE_AUTHORITY', `the key of etcd’s CA is on none of its hosts (${hosts.map(({ name }) => name).join(', ')})`, {
    host: keyless.name,
    remedy: `put it back as ${key} on ${keyless.name} (mode 0600), then run the same command again`,
  });
}

export async function authoritySteps({ cluster, host, read }: EtcdInput): Promise<readonly Step[]> {
  const step = stepOf(host, 'etcd-authority');
  const own: readonly Step[] = [
    userStep(host, 'etcd-authority/user', etcdUser, etcdDataDirectory),
    fileStep(host, 'etcd-authority/config', etcdKubeadmPath, etcdCertificateDocuments(cluster, host)),
  ];
  if ((await authorityHost(cluster, read)) !== host) return own;
  return [
    ...own,
    {
      ...step('make', 'create the CA of etcd', {
        kind: 'command',
        argv: ['sh', '-ec', createAuthorityScript],
        check: ['sh', '-c', hasAuthority],
        timeoutSeconds: 120,
        hint: `kubeadm init phase certs etcd-ca --config ${etcdKubeadmPath} shows the error`,
      }),
      undo: { removes: [etcdPki] },
    },
  ];
}

export async function certificateSteps({ cluster, host, read }: EtcdInput): Promise<readonly Step[]> {
  const step = stepOf(host, 'etcd-certificates');
  const from = await authorityHost(cluster, read);
  const issue: Step = {
    ...step('issue', 'issue the member’s certificates', {
      kind: 'command',
      argv: ['sh', '-ec', createCertificatesScript(from === host)],
      check: ['sh', '-c', hasCertificates(from === host)],
      timeoutSeconds: 120,
      hint: `kubeadm init phase certs etcd-server --config ${etcdKubeadmPath} shows the error`,
    }),
    undo: { removes: [etcdPki] },
  };
  if (from === undefined || from === host) return [issue];
  // undefined: a dry run of a cluster that does not exist yet.
  const ca = await read(from, etcdAuthority);
  const file = (name: string, content: string | Secret, mode: number) =>
    fileStep(host, `etcd-certificates/${name}`, `${etcdPki}/etcd/${name}`, content, { title: `write etcd’s ${name}`, mode });
  // The certificate comes last: a host that has it can issue certificates.
  return [file('ca.key', ca?.key ?? new Secret('created when needed'), 0o600), file('ca.crt', ca?.certificate ?? '', 0o644), issue];
}
