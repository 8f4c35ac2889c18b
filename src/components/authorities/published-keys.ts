/** Phase: the objects in the API that hold CAs or tokens follow the keys of the control plane, after a rotation or a restore. */

import { createHash, createPublicKey } from 'node:crypto';
import { masters, reachableHosts } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import { fieldsOf, parseJson } from '../../model/json.ts';
import type { Phase } from '../../model/phase.ts';
import { type Api, type Lacks, listPicked, objectNamed, requestAction, write } from '../drain/cluster-objects.ts';
import { hadOtherAuthority } from '../host/cluster-traces.ts';
import { readSections, sections } from '../host/sections.ts';
import { certificatesIn } from '../pem.ts';

export const publicKeys: Fact<Readonly<Record<'ca' | 'proxy' | 'accounts', string>>> = {
  name: 'public-keys',
  argv: sections({
    ca: 'cat /etc/kubernetes/pki/ca.crt',
    proxy: 'cat /etc/kubernetes/pki/front-proxy-ca.crt',
    accounts: 'cat /etc/kubernetes/pki/sa.pub',
  }),
  parse: ({ stdout }) => {
    const section = readSections(stdout);
    return { ca: `${section('ca')}\n`, proxy: `${section('proxy')}\n`, accounts: `${section('accounts')}\n` };
  },
};

export function publishedKeys(name: string): Phase {
  return {
    name,
    summary: 'after a rotation: update the CAs and tokens in the API',
    usualSeconds: 1,
    hosts: (cluster) => reachableHosts(cluster, masters(cluster)).slice(0, 1),
    plan: async ({ host, read }) => {
      if (!(await hadOtherAuthority(host, read))) return [];
      const hint = 'a webhook may refuse the change; then run the same command again';
      return Object.entries(goals).map(([title, lacks], index) => ({
        id: `${name}/${index}`,
        host: host.name,
        title,
        action: requestAction(host, lacks, 180, hint),
      }));
    },
  };
}

const goals: Readonly<Record<string, Lacks>> = {
  'name the present CAs for nodes that join': (api, acts) =>
    edited(api, acts, 'kube-public', 'cluster-info', async ({ kubeconfig = '' }) => {
      const { ca } = await api.read(api.master, publicKeys);
      return { kubeconfig: kubeconfig.replace(/(certificate-authority-data:).*/, `$1 ${btoa(ca)}`) };
    }),
  // Apiservers add theirs, and remove only those that have expired.
  'let aggregated APIs trust only the present CAs': (api, acts) =>
    edited(api, acts, 'kube-system', 'extension-apiserver-authentication', async (data) => {
      const { ca, proxy } = await api.read(api.master, publicKeys);
      const only = (text = '', own: string) => {
        const known = certificatesIn(own).map(({ fingerprint256 }) => fingerprint256);
        return certificatesIn(text).every(({ fingerprint256 }) => known.includes(fingerprint256)) ? text : own;
      };
      return {
        'client-ca-file': only(data['client-ca-file'], ca),
        'requestheader-client-ca-file': only(data['requestheader-client-ca-file'], proxy),
      };
    }),
  // The controller manager fills in what is missing.
  'renew the tokens in Secrets': async (api, acts) => {
    const [{ accounts }, tokens] = await Promise.all([api.read(api.master, publicKeys), tokenSecrets(api)]);
    const signer = createHash('sha256')
      .update(createPublicKey(accounts).export({ type: 'spki', format: 'der' }))
      .digest('base64url');
    const old = tokens.filter(({ key }) => key !== undefined && key !== signer);
    for (const { namespace, name } of acts ? old : [])
      await write(api, 'PATCH', `/api/v1/namespaces/${namespace}/secrets/${name}`, { data: { token: null } });
    return old[0] && `the Secret ${old[0].namespace}/${old[0].name} has a token of a former key`;
  },
};

type Data = Readonly<Record<string, string>>;

async function edited(api: Api, acts: boolean, namespace: string, name: string, change: (data: Data) => Promise<Data>) {
  const path = `/api/v1/namespaces/${namespace}/configmaps`;
  const former = (await objectNamed<{ data?: Data }>(api, path, name))?.data;
  const data = former && (await change(former));
  if (Object.entries(data ?? {}).every(([key, value]) => value === (former?.[key] ?? ''))) return undefined;
  return acts ? write(api, 'PATCH', `${path}/${name}`, { data }) : `the ConfigMap ${name} has other CAs`;
}

interface TokenSecret {
  readonly namespace: string;
  readonly name: string;
  /** The id of the key that has signed its token; undefined: it has none. */
  readonly key: string | undefined;
}

export function tokenSecrets(api: Api): Promise<readonly TokenSecret[]> {
  const path = '/api/v1/secrets?fieldSelector=type%3Dkubernetes.io/service-account-token';
  return listPicked(api, path, ({ metadata, data }: { metadata: Omit<TokenSecret, 'key'>; data?: Data }) => {
    const [header = ''] = atob(data?.token ?? '').split('.');
    const { kid = '' } = fieldsOf(parseJson(Buffer.from(header, 'base64url').toString()));
    return { namespace: metadata.namespace, name: metadata.name, key: header === '' ? undefined : String(kid) };
  });
}
