/** Step: a restore brings no replaced CA back. */

import type { PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { etcdctl } from '../etcd/etcd-members.ts';
import { hadOtherAuthority } from '../host/cluster-traces.ts';
import { shellFunctions } from '../shell-program.ts';

/**
 * While the apiservers start: deletes the CAs of the backup in etcd, or pods would start with them. They wait for the
 * controller manager to publish the present ones. etcd takes 128 changes at once.
 */
export async function forgetTrust({ cluster, host, read }: PlanInput, marker: string): Promise<readonly Step[]> {
  if (host.adopted || !(await hadOtherAuthority(host, read))) return [];
  const client = etcdctl(cluster.etcd.access(cluster, host));
  const script = `${shellFunctions('deadline.sh')}list() { keys=$(${client} --command-timeout=60s get /registry/configmaps/ --prefix --keys-only); }
retry 600 0.2 list || exit
printf '%s\\n' "$keys" | sed -nE 's,^.*/(kube-root-ca.crt|kube-system/extension-apiserver-authentication)$,del &,p' |
  SHELL=/bin/sh split -l 100 --filter='{ echo; cat; echo; echo; } | ${client} txn > /dev/null' && touch "$1"`;
  const action = { argv: ['sh', '-c', script, 'forget-trust', marker], check: ['test', '-e', marker], timeoutSeconds: 900 };
  return [{ id: 'start-control-plane/trust', host: host.name, title: "delete the backup's CAs", action: { kind: 'command', ...action } }];
}
