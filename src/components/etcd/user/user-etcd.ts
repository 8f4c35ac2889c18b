/** A user-provided etcd: trivet checks it, records its id, and never changes it. */

import { masters, reachableHosts } from '../../../model/cluster.ts';
import type { ForeignEtcd } from '../../../model/cluster-spec.ts';
import type { EtcdAccess, EtcdCertificates, EtcdInput, EtcdTopology } from '../../../model/etcd-topology.ts';
import type { Step } from '../../../model/step.ts';
import { clientFileSteps } from '../client-files.ts';
import { etcdctl } from '../etcd-members.ts';
import { clientAccess } from '../etcd-paths.ts';
import { userEtcdMarker, userEtcdState } from '../user-etcd-state.ts';

export function userEtcd({ endpoints, onHosts }: ForeignEtcd, certificates: EtcdCertificates): EtcdTopology {
  const access = { ...clientAccess(endpoints), ...onHosts };
  return {
    name: 'foreign',
    summary: 'an existing etcd, at the endpoints in the cluster file',
    kubeadmEtcd: () => ({ external: { ...access } }),
    members: () => endpoints.length,
    access: () => access,
    hosts: (cluster, part) => (part === 'access' ? masters(cluster) : []),
    plan: (input) => accessSteps(input, access, certificates),
    certificates,
  };
}

/** etcd must be empty until its id is recorded: from then on its data belong to this cluster. */
async function accessSteps(
  { cluster, host, read }: EtcdInput,
  access: EtcdAccess,
  certificates: EtcdCertificates,
): Promise<readonly Step[]> {
  const states = await Promise.all(reachableHosts(cluster, masters(cluster)).map((master) => read(master, userEtcdState)));
  const recorded = states.some(({ completed, clusterId }) => completed || clusterId !== undefined);
  return [
    ...clientFileSteps(host, access, certificates),
    {
      id: 'etcd-access/note',
      host: host.name,
      title: recorded ? 'record the id of etcd' : 'check that etcd is empty, and record its id',
      action: {
        kind: 'command',
        argv: ['sh', '-ec', recordScript(access, recorded)],
        check: ['test', '-s', userEtcdMarker],
        timeoutSeconds: 60,
        hint: `${etcdctl(access)} endpoint health, on ${host.name}, reports the cause`,
      },
    },
  ];
}

/** Ignores keys outside /registry/, the prefix that kubeadm uses. */
function recordScript(access: EtcdAccess, recorded: boolean): string {
  const command = `${etcdctl(access)} --command-timeout=10s`;
  const mustBeEmpty = `
keys=$(${command} get /registry/ --prefix --count-only -w fields | sed -n 's/^"Count" : //p')
if [ "$keys" != 0 ]; then echo "etcd has $keys keys of another Kubernetes under /registry/"; exit 1; fi`;
  return `${recorded ? '' : mustBeEmpty}
# Fails if one endpoint does, but still prints the others.
status=$(${command} endpoint status -w fields) || true
id=$(printf '%s\\n' "$status" | sed -n 's/^"ClusterID" : //p' | head -n 1)
[ -n "$id" ]
echo "$id" > ${userEtcdMarker}.new
mv -f ${userEtcdMarker}.new ${userEtcdMarker}
`;
}
