/** Builds the admin kubeconfig for an operator's computer. */

import { parse } from 'yaml';
import * as z from 'zod';
import { shellProgram } from '../../components/shell-program.ts';
import { Failure } from '../../model/failure.ts';

/** A kubeconfig with the keys in client-go's order. */
export interface Kubeconfig {
  readonly apiVersion: 'v1';
  readonly kind: 'Config';
  readonly clusters: readonly NamedCluster[];
  readonly contexts: readonly {
    readonly name: string;
    readonly context: { readonly cluster: string; readonly user: string; readonly namespace?: string };
  }[];
  readonly users: readonly { readonly name: string; readonly user: unknown }[];
  readonly 'current-context': string;
}

export interface NamedCluster {
  readonly name: string;
  readonly cluster: {
    readonly server: string;
    readonly 'certificate-authority-data': string;
    readonly 'tls-server-name'?: string;
  };
}

export interface Server {
  /** Name of the control-plane node; undefined: the cluster's endpoint, which needs no second context. */
  readonly node: string | undefined;
  /** https://192.0.2.11:6443 */
  readonly url: string;
}

export interface AdminKubeconfigInput {
  /** kubeadm's admin.conf. */
  readonly adminConf: string;
  /** Name of the context; with several servers CONTEXT@NODE. */
  readonly context: string;
  /** The name in every apiserver's certificate, where the URLs' addresses may be missing. */
  readonly serverName: string | undefined;
  readonly servers: readonly Server[];
  /** Index of the server that becomes the current context. */
  readonly current: number;
  /** Default: CONTEXT-admin, which trivet renews. */
  readonly user?: string;
  readonly namespace?: string | undefined;
}

export function adminKubeconfig(input: AdminKubeconfigInput): Kubeconfig {
  const { adminConf, context, serverName, servers, current, user = `${context}-admin`, namespace } = input;
  const admin = readAdminConf(adminConf);
  const named = servers.map(({ node, url }) => ({ name: node === undefined ? context : `${context}@${node}`, url }));
  return {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: named.map(({ name, url }) => ({
      name,
      cluster: {
        'certificate-authority-data': admin.clusters[0].cluster['certificate-authority-data'],
        server: url,
        ...(serverName === undefined ? {} : { 'tls-server-name': serverName }),
      },
    })),
    contexts: named.map(({ name }) => ({ name, context: { cluster: name, user, ...(namespace && { namespace }) } })),
    users: [{ name: user, user: admin.users[0].user }],
    'current-context': named[current]?.name ?? context,
  };
}

/** The cluster's CA in base64, as kubeconfigs have it. */
export function authorityOf(adminConf: string): string {
  return readAdminConf(adminConf).clusters[0].cluster['certificate-authority-data'];
}

const adminConfSchema = z.object({
  clusters: z.tuple([z.object({ cluster: z.object({ 'certificate-authority-data': z.string() }) })]),
  users: z.tuple([z.object({ user: z.unknown() })]),
});

function readAdminConf(text: string): z.infer<typeof adminConfSchema> {
  try {
    return adminConfSchema.parse(parse(text));
  } catch {
    // The parser's message could quote lines of the file, which holds a private key.
    throw new Failure('KUBERNETES', 'cannot parse /etc/kubernetes/admin.conf', {
      remedy: 'on that host: move /etc/kubernetes/admin.conf away and run kubeadm init phase kubeconfig admin',
    });
  }
}

/** The program that kubectl runs for a forwarded context: it starts the forwarder, and prints the credentials. */
export function credentialProgram(parameters: Record<'directory' | 'start' | 'direct', string> & { readonly port: number }): string {
  return shellProgram('operations/kubeconfig/credential.sh', parameters);
}
