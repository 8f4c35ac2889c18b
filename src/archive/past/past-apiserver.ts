/** A read-only apiserver on loopback over a scratch etcd. */

import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { type KubernetesClient, kubernetesClient } from '../../kubernetes/client.ts';
import { Secret } from '../../model/secret.ts';
import { withServer } from '../guarded-process.ts';
import type { OpenArchive } from '../open-archive.ts';
import { bytesField, encode, repeatedField } from '../protobuf.ts';
import { runIn, type Scratch } from '../scratch-etcd.ts';

export interface PastApi {
  readonly client: KubernetesClient;
  readonly kubeconfig: string;
}

export async function withPastApi<T>(
  archive: OpenArchive,
  scratch: Scratch,
  serviceSubnet: string,
  work: (past: PastApi) => Promise<T>,
): Promise<T> {
  const { directory } = scratch;
  const put = (name: string, text: string) => writeFile(join(directory, name), text, { mode: 0o600 });
  const [token, port] = [randomUUID(), await freePort()];
  const server = `https://127.0.0.1:${port}`;
  const rule = (spec: object) =>
    `${JSON.stringify({ apiVersion: 'abac.authorization.kubernetes.io/v1beta1', kind: 'Policy', spec: { user: 'reader-of-the-past', readonly: true, ...spec } })}\n`;
  await put('policy', rule({ namespace: '*', resource: '*', apiGroup: '*' }) + rule({ nonResourcePath: '*' }));
  await put('tokens', `${token},reader-of-the-past,reader\n`);
  await put('sa.key', generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'sec1', format: 'pem' }).toString());
  // Kubelets, webhooks and aggregated APIs are of the present: the way to them is a socket that does not exist.
  const connection = { proxyProtocol: 'HTTPConnect', transport: { uds: { udsName: 'not-in-the-past' } } };
  const egressSelections = ['cluster', 'controlplane'].map((name) => ({ name, connection }));
  await put('egress', JSON.stringify({ apiVersion: 'apiserver.k8s.io/v1beta1', kind: 'EgressSelectorConfiguration', egressSelections }));
  const certificate = join(directory, 'apiserver.crt');
  const clusters = [{ name: 'past', cluster: { server, 'certificate-authority': certificate } }];
  const contexts = [{ name: 'past', context: { cluster: 'past', user: 'past' } }];
  await put(
    'kubeconfig',
    JSON.stringify({
      apiVersion: 'v1',
      kind: 'Config',
      'current-context': 'past',
      clusters,
      contexts,
      users: [{ name: 'past', user: { token } }],
    }),
  );
  const encryption = (await readFile(join(directory, 'encryption'), 'utf8')).trim().slice(1);
  if (encryption !== '') await runIn(directory, 'sh', '-c', 'tar -xOf files.tar --occurrence=1 -- "$0" > providers', encryption);
  // Discovery would fail for aggregated APIs. The apiserver registers its own again.
  const apis = '/registry/apiregistration.k8s.io/apiservices/';
  const registered = await scratch.etcd.call('KV/Range', encode({ 1: Buffer.from(apis), 2: Buffer.from(`${apis}~`) }), 60);
  const aggregated = repeatedField(registered, 2).filter((pair) => !Buffer.from(pair).includes('/automanaged'));
  await scratch.write(
    aggregated.map((pair) => ({ key: Buffer.from(bytesField(pair, 1)).toString('latin1'), value: undefined, lease: 0n })),
  );
  const flags = {
    'etcd-servers': 'unix://client:0',
    'bind-address': '127.0.0.1',
    'advertise-address': '127.0.0.1',
    'secure-port': port,
    'cert-dir': '.',
    'service-cluster-ip-range': serviceSubnet,
    'service-account-issuer': 'past',
    'service-account-key-file': 'sa.key',
    'service-account-signing-key-file': 'sa.key',
    'token-auth-file': 'tokens',
    'anonymous-auth': false,
    'authorization-mode': 'ABAC',
    'authorization-policy-file': 'policy',
    'egress-selector-config-file': 'egress',
    'disable-admission-plugins': 'MutatingAdmissionWebhook,ValidatingAdmissionWebhook,ValidatingAdmissionPolicy',
    'endpoint-reconciler-type': 'none',
    'etcd-compaction-interval': 0,
    'enable-priority-and-fairness': false,
    'watch-cache': false,
    profiling: false,
    ...(encryption && { 'encryption-provider-config': 'providers' }),
  };
  const open = async () => kubernetesClient({ servers: [server], ca: await readFile(certificate, 'utf8'), token: new Secret(token) });
  const probe = async (): Promise<void> => {
    const client = await open();
    await client.get('/readyz').finally(client.close);
  };
  const argv = [await archive.program('kube-apiserver'), ...Object.entries(flags).map(([name, value]) => `--${name}=${value}`)];
  return withServer(argv, directory, probe, async () => {
    const client = await open();
    return work({ client, kubeconfig: join(directory, 'kubeconfig') }).finally(client.close);
  });
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = Object(server.address());
  await once(server.close(), 'close');
  return port;
}
