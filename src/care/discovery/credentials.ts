/** Reads the credentials in a kubeconfig, and in the files that it refers to, for each connection: the kubelet renews them. */

import { readFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { readFirstDocument } from '../../local/read-first-document.ts';
import { errorCode, Failure } from '../../model/failure.ts';
import { fieldsOf, recordsOf } from '../../model/json.ts';
import { Secret } from '../../model/secret.ts';
import { decodeText } from '../../model/text.ts';

export interface Credentials {
  /** PEM of the cluster's CA; undefined: not in the kubeconfig. */
  readonly ca: string | undefined;
  /** PEM of the client certificate and its key; undefined: there is only a token. */
  readonly client: { readonly cert: string; readonly key: Secret } | undefined;
  readonly token: Secret | undefined;
}

/**
 * undefined: the kubeconfig or a file that it refers to does not exist yet (before the join). Ignores the server: apiservers are reached
 * directly. Throws KUBERNETES if the kubeconfig is invalid, without quoting its content.
 */
export async function readCredentials(kubeconfig: string): Promise<Credentials | undefined> {
  const text = await readIfThere(kubeconfig);
  if (text === undefined) return undefined;
  const config = fieldsOf(await readFirstDocument(text, kubeconfig));
  const context = named(config.contexts, config['current-context'], 'context');
  const cluster = named(config.clusters, context?.cluster, 'cluster');
  const user = named(config.users, context?.user, 'user');
  if (user === undefined) {
    throw new Failure('KUBERNETES', `${kubeconfig} has no user in its current context`, {
      remedy: `kubectl config view --kubeconfig ${kubeconfig}`,
    });
  }
  const read = (holder: PlainMap | undefined, inline: string, file: string) => material(holder, inline, file, kubeconfig);
  const [ca, cert, key] = await Promise.all([
    read(cluster, 'certificate-authority-data', 'certificate-authority'),
    read(user, 'client-certificate-data', 'client-certificate'),
    read(user, 'client-key-data', 'client-key'),
  ]);
  const token = typeof user.tokenFile === 'string' ? await readIfThere(resolve(dirname(kubeconfig), user.tokenFile)) : nonEmpty(user.token);
  if (ca === missing || cert === missing || key === missing) return undefined;
  const client = cert === undefined || key === undefined ? undefined : { cert, key: new Secret(key) };
  if (client === undefined && token === undefined) {
    if (typeof user.tokenFile === 'string') return undefined;
    throw new Failure('KUBERNETES', `the user of ${kubeconfig} has neither a client certificate and key nor a token`, {
      remedy:
        'use a kubeconfig with a client certificate or a token: --kubeconfig /etc/kubernetes/kubelet.conf (exec plugins are not supported)',
    });
  }
  return { ca, client, token: token === undefined ? undefined : new Secret(token.trim()) };
}

type PlainMap = Readonly<Record<string, unknown>>;

const missing = Symbol('the file does not exist yet');

async function material(
  holder: PlainMap | undefined,
  inline: string,
  file: string,
  kubeconfig: string,
): Promise<string | undefined | typeof missing> {
  const data = nonEmpty(holder?.[inline]);
  if (data !== undefined) return Buffer.from(data, 'base64').toString('utf8');
  const path = nonEmpty(holder?.[file]);
  return path === undefined ? undefined : ((await readIfThere(resolve(dirname(kubeconfig), path))) ?? missing);
}

/** undefined: it does not exist. Throws KUBERNETES. */
export async function readIfThere(path: string): Promise<string | undefined> {
  try {
    return decodeText(await readFile(path));
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return undefined;
    throw new Failure('KUBERNETES', `${path} cannot be read`, { cause: error, remedy: `check its permissions: ls -l ${path}` });
  }
}

/** Finds an entry of a kubeconfig's list by name; its content is below the entry's kind. */
function named(list: unknown, name: unknown, kind: string): PlainMap | undefined {
  const entry = recordsOf(list).find((item) => item.name === name);
  return entry === undefined ? undefined : fieldsOf(entry[kind]);
}

function nonEmpty(value: unknown): string | undefined {
  return typeof value === 'string' && value !== '' ? value : undefined;
}
