/** Check: the apiservers still give admin.conf, with which trivet works, its rights. */

import { renewalConfigPath } from '../components/certificates/renewal-script.ts';
import { ownApiCurl, ownApiserver } from '../components/kubeadm/api-curl.ts';
import type { Check, Problem } from '../model/check.ts';
import { masters } from '../model/cluster.ts';
import type { Fact } from '../model/fact.ts';
import { unlessUnreadable } from '../model/failure.ts';
import type { Host } from '../model/host.ts';

const check = 'own-rights';
const group = 'kubeadm:cluster-admins';

export const ownRights: Check = {
  name: check,
  run: async ({ cluster, hosts, read }) => {
    const control = masters({ ...cluster, hosts }).filter(({ adopted }) => !adopted);
    const answers = await Promise.all(control.map((host) => unlessUnreadable(read(host, answer(host)))));
    // One that starts forbids everything for a moment.
    const host = control[answers.indexOf('403')];
    return host === undefined || answers.includes('200') ? [] : [lockedOut(host)];
  },
};

const ask = `${ownApiCurl} -o /dev/null -w '%{http_code}' '${ownApiserver}/api/v1/nodes?limit=1'`;

function answer({ internalAddress }: Host): Fact<string> {
  return { name: check, argv: ['sh', '-c', ask, check, internalAddress], parse: ({ stdout }) => stdout };
}

/** The host has the key of the CA, and system:masters needs no binding. */
const bind = `conf=$(mktemp /run/trivet/rescue.XXXXXX); trap 'rm -f "$conf"' EXIT
kubeadm kubeconfig user --config ${renewalConfigPath} --client-name trivet-doctor --org system:masters --validity-period 10m > "$conf"
set -- --kubeconfig "$conf" --server "https://$1:6443" --tls-server-name kubernetes
kubectl "$@" delete clusterrolebinding ${group} --ignore-not-found
kubectl "$@" create clusterrolebinding ${group} --clusterrole cluster-admin --group ${group}`;

function lockedOut({ name, internalAddress }: Host): Problem {
  return {
    severity: 'error',
    check,
    host: name,
    message: `the apiservers answer 403 to trivet: the ClusterRoleBinding ${group} was deleted or changed`,
    remedy: 'trivet doctor --fix creates it again, also for all copies of admin.conf; trivet certs rotate ends those',
    explains: (other) => /forbidden|\b403\b|no apiserver lists/i.test(other.message) && other.check !== check,
    fix: {
      id: 'fix/own-rights',
      title: `create the ClusterRoleBinding ${group} again`,
      action: {
        kind: 'command',
        argv: ['sh', '-ec', bind, check, internalAddress],
        check: ['sh', '-c', `test "$(${ask})" = 200`, check, internalAddress],
        timeoutSeconds: 120,
      },
    },
  };
}
