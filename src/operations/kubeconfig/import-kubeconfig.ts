/** Implements trivet kubeconfig --import: a file of `access add` gets a forwarder, on a computer that has neither SSH nor the cluster file. */

import { readFile } from 'node:fs/promises';
import { certificatesInBase64 } from '../../components/pem.ts';
import { readKubeconfig } from '../../kubernetes/kubeconfig.ts';
import { Failure, messageOf } from '../../model/failure.ts';
import { decodeText } from '../../model/text.ts';
import { adminKubeconfig, type Kubeconfig } from './admin-kubeconfig.ts';
import { kubeconfigContents } from './merge-kubeconfig.ts';
import { idOf } from './own-credentials.ts';

export interface Imported {
  readonly text: string;
  readonly cluster: string;
  /** CLUSTER-PERSON, so that it replaces no operator's context. */
  readonly name: string;
  readonly make: (name: string) => Kubeconfig;
}

/** Takes only servers, certificates and the namespace: a kubeconfig from elsewhere may name programs to run. Throws KUBECONFIG. */
export async function readImported(path: string): Promise<Imported> {
  try {
    const text = decodeText(await readFile(path));
    const { serverName } = readKubeconfig(text);
    const { contexts, current } = kubeconfigContents([text]);
    const own = contexts.find(({ name }) => name === current);
    const [certificate] = certificatesInBase64(own?.certificate ?? '');
    if (own === undefined || certificate === undefined || idOf(own.certificate) === undefined)
      throw new Error('it has no personal certificate');
    if (Date.parse(certificate.validTo) < Date.now()) throw new Error(`its certificate expired on ${certificate.validTo}`);
    const all = contexts.filter(({ ca, user }) => ca === own.ca && user === own.user);
    const servers = all.map(({ name, server }) => ({ node: all.length > 1 ? name.replace(/.*@/, '') : undefined, url: server }));
    const cluster = own.name.replace(/@[^@]+$/, '');
    const person = String(certificate.toLegacyObject().subject.CN).replace(/^trivet:|:\w+$/g, '');
    const adminConf = JSON.stringify({
      clusters: [{ cluster: { 'certificate-authority-data': own.ca } }],
      users: [{ user: { 'client-certificate-data': own.certificate, 'client-key-data': own.key } }],
    });
    const make = (context: string) =>
      adminKubeconfig({
        adminConf,
        context,
        serverName,
        servers,
        current: all.indexOf(own),
        user: `${context}-user`,
        namespace: own.namespace,
      });
    return { text, cluster, name: `${cluster}-${person.replaceAll(/[^\p{L}\p{N}.-]/gu, '_')}`, make };
  } catch (cause) {
    throw new Failure('KUBECONFIG', `cannot import ${path}: ${messageOf(cause)}`, {
      remedy: 'ask an operator for the file that trivet access add writes',
      cause,
    });
  }
}
