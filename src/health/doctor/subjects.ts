/** Everything that doctor examines beyond the checks of status. To add a subject, write its file and add a line. */

import type { Judge } from '../../model/check.ts';
import { cpuTimeProblems } from '../cpu-time.ts';
import { capacity } from '../preflight/checks/capacity.ts';
import { clocks } from '../preflight/checks/clocks.ts';
import { duplicates } from '../preflight/checks/duplicates.ts';
import { sameCluster } from '../preflight/checks/same-cluster.ts';
import type { Survey } from '../preflight/survey.ts';
import { addons, aggregatedApis, joinTokens } from './addons.ts';
import { addressRanges, defaultRoute } from './addresses.ts';
import { balancerFiles } from './balancer-files.ts';
import { certificateNames, keyFiles } from './certificates.ts';
import { drift } from './drift.ts';
import { endpointAgreement } from './endpoint-agreement.ts';
import { etcdDisk, etcdFounder, etcdState } from './etcd-state.ts';
import { firewallReload, forwarding, vrrpFilter } from './firewall.ts';
import { keepalived } from './keepalived.ts';
import { containerRuntime, kubeletFlags, packageHolds, swap } from './kubelet.ts';
import { mtu } from './mtu.ts';
import { endpointName, nameServers } from './name-resolution.ts';
import { nodeState } from './node-state.ts';
import { ports } from './ports.ts';
import { priority } from './priority.ts';
import { staticPods } from './static-pods.ts';
import type { Subject } from './subject.ts';
import { sysctls } from './sysctls.ts';
import { timeService } from './time-service.ts';
import { units } from './units.ts';
import { versions } from './versions.ts';
import { virtualRouter } from './virtual-router.ts';

/** A check of preflight that also makes sense on a running cluster. */
function fromPreflight(judge: Judge<Survey>, means: string, see: string): Subject {
  return { means, see, judge: ({ survey }) => judge(survey) };
}

/** By the name of the check; problems are reported in this order. */
export const subjects: Readonly<Record<string, Subject>> = {
  'cpu-time': {
    means: 'Requests time out on these hosts, even if the components are healthy.',
    see: 'cat /proc/loadavg /proc/pressure/cpu',
    judge: ({ facts }) => cpuTimeProblems(facts.hosts),
  },
  units,
  priority,
  keepalived,
  'virtual-router': virtualRouter,
  'vrrp-filter': vrrpFilter,
  'endpoint-agreement': endpointAgreement,
  'endpoint-name': endpointName,
  'balancer-files': balancerFiles,
  'certificate-names': certificateNames,
  keys: keyFiles,
  'etcd-state': etcdState,
  'etcd-founder': etcdFounder,
  'etcd-disk': etcdDisk,
  'static-pods': staticPods,
  versions,
  'node-state': nodeState,
  addons,
  'aggregated-apis': aggregatedApis,
  drift,
  'name-servers': nameServers,
  forwarding,
  ports,
  mtu,
  'firewall-reload': firewallReload,
  routes: defaultRoute,
  'address-ranges': addressRanges,
  sysctls,
  swap,
  'kubelet-flags': kubeletFlags,
  'container-runtime': containerRuntime,
  'package-holds': packageHolds,
  'time-service': timeService,
  clocks: fromPreflight(clocks, 'Certificates and tokens are refused while a clock is wrong.', 'date; timedatectl'),
  capacity: fromPreflight(capacity, 'The host is too small, or its disk is full.', 'df -h; free -m; nproc'),
  duplicates: fromPreflight(
    duplicates,
    'Two hosts are clones: they take each other’s names, addresses or leases.',
    'cat /etc/machine-id; hostname; ip link',
  ),
  'foreign-cluster': fromPreflight(sameCluster, 'Hosts of two clusters are in one cluster file.', 'sha256sum /etc/kubernetes/pki/ca.crt'),
  'join-tokens': joinTokens,
};
