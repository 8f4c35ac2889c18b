/** Check: no admission webhook that is down makes the cluster refuse writes. Tries them as dry runs, which store nothing. */

import { restrictedContainer } from '../components/admission/writes.ts';
import { ownApiCurl, ownApiserver } from '../components/kubeadm/api-curl.ts';
import { apiList } from '../components/kubeadm/api-list.ts';
import type { Check, Problem } from '../model/check.ts';
import { masters } from '../model/cluster.ts';
import type { Fact, ReadFact } from '../model/fact.ts';
import type { Host } from '../model/host.ts';
import { quote } from '../model/quote.ts';
import { valueOrReason } from './cluster-facts.ts';

/** Not among the checks of gates, which repeat theirs every second: a webhook that hangs takes its timeout. */
export const webhooks: Check = {
  name: 'webhooks',
  run: async ({ cluster, hosts, read }) => {
    const controlPlane = masters(cluster).filter((host) => hosts.includes(host));
    if (controlPlane[0] !== undefined && (await allMayFail(controlPlane[0], read))) return [];
    // Each apiserver has its own route to a webhook.
    const trials = await Promise.all(controlPlane.map((host) => valueOrReason(read(host, trial(host)))));
    const answers = trials.flatMap((one) => (typeof one !== 'string' && one.answered ? [one.problems] : []));
    return [...Map.groupBy(answers.flat(), ({ message }) => message).values()].flatMap((same) =>
      same.length < answers.length ? same : same.slice(0, 1).map(({ host: _, ...everywhere }) => everywhere),
    );
  },
};

const configurations = ['validating', 'mutating'].map((kind) => `/apis/admissionregistration.k8s.io/v1/${kind}webhookconfigurations`);

/** False if that is not known. */
async function allMayFail(master: Host, read: ReadFact): Promise<boolean> {
  const lists = await Promise.all(configurations.map((path) => valueOrReason(read(master, apiList(path, master.internalAddress)))));
  return lists.every(
    (list) => typeof list === 'object' && list.kind === 'listed' && !JSON.stringify(list).includes('"failurePolicy":"Fail"'),
  );
}

const metadata = { generateName: 'trivet-status-' };
const pod = { metadata, spec: { containers: [restrictedContainer] } };
const leases = '/apis/coordination.k8s.io/v1/namespaces';

/** The cluster's own writes, and one that stands for those of its users. */
function writesOn(node: string) {
  const create = (what: string, path: string, body: object) => ({ what, method: 'POST', type: 'json', path, body });
  const change = (what: string, path: string) => ({ what, method: 'PATCH', type: 'merge-patch+json', path, body: {} });
  return [
    change("nodes' leases", `${leases}/kube-node-lease/leases/${node}`),
    change("leaders' leases", `${leases}/kube-system/leases/kube-scheduler`),
    change("nodes' status", `/api/v1/nodes/${node}/status`),
    create('pods in kube-system', '/api/v1/namespaces/kube-system/pods', pod),
    create('ConfigMaps in kube-system', '/api/v1/namespaces/kube-system/configmaps', { metadata }),
    create('Secrets in kube-system', '/api/v1/namespaces/kube-system/secrets', { metadata }),
    create('pods in default', '/api/v1/namespaces/default/pods', pod),
  ];
}

/** Only if a webhook can refuse, and on one connection. Webhooks have 30 s at most. */
function trial({ name, internalAddress }: Host): Fact<{ readonly answered: boolean; readonly problems: readonly Problem[] }> {
  const writes = writesOn(name);
  const requests = writes.map(({ method, type, path, body }, index) => {
    const words = [
      '-X',
      method,
      '-H',
      `Content-Type: application/${type}`,
      '-d',
      JSON.stringify(body),
      `${ownApiserver}${path}?dryRun=All`,
    ];
    return `"$@" -o ${index} ${quote(words)}`;
  });
  const script = `set -- ${ownApiCurl}
lists=$("$@" -f ${configurations.map((path) => ownApiserver + path).join(' ')}) || exit 1
echo answered
case $lists in *'"failurePolicy":"Fail"'*) ;; *) exit 0 ;; esac
directory=$(mktemp -d /run/trivet-webhooks.XXXXXX) && cd "$directory" || exit 1
trap 'rm -rf -- "$directory"' EXIT
trap 'exit 143' HUP INT TERM PIPE
shift
set -- "$@" --no-fail-early --max-time 33
curl -Z ${requests.join(' --next ')} 2> /dev/null
grep -H 'failed calling webhook' *`;
  return {
    name: `webhooks ${name}`,
    argv: ['sh', '-c', script, 'webhooks', internalAddress],
    timeoutSeconds: 40,
    parse: ({ stdout }) => {
      const refused = [...stdout.matchAll(/^(\d):.*?failed calling webhook \\"([\w.-]+)\\"/gm)];
      const problems = [...Map.groupBy(refused, ([, , webhook]) => webhook)].map(([webhook, matches]): Problem => {
        const what = matches.map(([, index]) => writes[Number(index)]?.what);
        return {
          severity: 'error',
          check: 'webhooks',
          host: name,
          message: `the admission webhook ${webhook} does not answer, so the cluster refuses to write ${what.join(', ')}`,
          remedy: `find its configuration: kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations -o 'custom-columns=KIND:.kind,NAME:.metadata.name,WEBHOOKS:.webhooks[*].name'. Repair its pods, or let writes pass: kubectl patch KIND NAME -p '{"webhooks":[{"name":"${webhook}","failurePolicy":"Ignore"}]}'`,
        };
      });
      return { answered: stdout.startsWith('answered'), problems };
    },
  };
}
