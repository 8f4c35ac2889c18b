/** What keeps a rotation from beginning, and what trusts the old CA apart from the cluster. */

import { publicKeys } from '../../components/authorities/published-keys.ts';
import { type Api, list } from '../../components/drain/cluster-objects.ts';
import { etcdRedundancy } from '../../components/etcd/etcd-redundancy.ts';
import { certificatesIn, certificatesInBase64 } from '../../components/pem.ts';
import { shellFunctions } from '../../components/shell-program.ts';
import { servingChecks } from '../../health/checks.ts';
import { type Problem, runChecks } from '../../model/check.ts';
import { type Cluster, hasHostedMember, masters, reachableHosts } from '../../model/cluster.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';

const byHand = 'replace it by hand: https://kubernetes.io/docs/tasks/tls/manual-rotation-of-ca-certificates/';

export async function obstacles(cluster: Cluster, read: ReadFact): Promise<readonly Problem[]> {
  const problem = ({ name }: Host, message: string, remedy: string): Problem => ({
    severity: 'error',
    check: 'rotation',
    host: name,
    message,
    remedy,
  });
  const off = (cluster.skipped ?? []).filter((host) => masters(cluster).includes(host) || hasHostedMember(cluster, host));
  if (off.length > 0)
    return off.map((host) =>
      problem(host, 'it cannot be reached, and would miss the new keys', `start it; or: trivet replace ${host.name} ADDRESS`),
    );
  const each = masters(cluster).map(async (host) => {
    const [unusual, { ca }] = await Promise.all([read(host, unusualKeys(cluster)), read(host, publicKeys)]);
    const [own, other] = certificatesIn(ca);
    const isOwn = own !== undefined && other === undefined && own.verify(own.publicKey);
    const found = [...unusual, ...(isOwn ? [] : ['its ca.crt is not one self-signed certificate, so the CA belongs to somebody else'])];
    return found.map((message) => problem(host, message, byHand));
  });
  const hosts = reachableHosts(cluster, cluster.hosts);
  return [...(await Promise.all(each)).flat(), ...(await runChecks([etcdRedundancy, ...servingChecks], { cluster, hosts, read }))];
}

function unusualKeys({ etcd }: Cluster): Fact<readonly string[]> {
  const script = `${shellFunctions('static-pod.sh')}pki=/etc/kubernetes/pki
for name in ca front-proxy-ca ${etcd.name === 'stacked' ? 'etcd/ca' : ''}; do [ -s $pki/$name.key ] || echo "the key of $pki/$name.crt is kept elsewhere"; done
usual() { [ "$(flags_of $1 | grep -e "^--$2=")" = "--$2=$pki/$3" ] || echo "$1 has another --$2 than $pki/$3"; }
usual kube-apiserver client-ca-file ca.crt
usual kube-apiserver tls-cert-file apiserver.crt
usual kube-apiserver service-account-key-file sa.pub
usual kube-apiserver service-account-signing-key-file sa.key
usual kube-controller-manager cluster-signing-cert-file ca.crt`;
  return { name: 'unusual-keys', argv: ['sh', '-c', script, 'unusual-keys'], parse: ({ stdout }) => stdout.split('\n').filter(Boolean) };
}

const callers = {
  ValidatingWebhookConfiguration: '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations',
  MutatingWebhookConfiguration: '/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations',
  APIService: '/apis/apiregistration.k8s.io/v1/apiservices',
  CustomResourceDefinition: '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
};

/** `KIND NAME` of the objects whose caBundle has a CA of the cluster. */
export async function signedByCluster(api: Api): Promise<readonly string[]> {
  const { ca, proxy } = await api.read(api.master, publicKeys);
  const own = certificatesIn(ca + proxy).map(({ fingerprint256 }) => fingerprint256);
  const each = Object.entries(callers).map(async ([kind, path]) =>
    (await list<{ metadata: { name: string } }>(api, path)).flatMap((object) => {
      const bundles = Array.from(JSON.stringify(object).matchAll(/"caBundle":"([^"]+)"/g), ([, text]) => certificatesInBase64(text));
      return bundles.flat().some(({ fingerprint256 }) => own.includes(fingerprint256)) ? `${kind} ${object.metadata.name}` : [];
    }),
  );
  return (await Promise.all(each)).flat();
}
