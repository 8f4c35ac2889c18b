/** Lets the hosts of a lab run before the operator's programs, which have a computer of their own outside a lab. */

import type { Lab } from '../../../src/lab/lab-file.ts';
import { labHostId } from '../../../src/lab/lab-names.ts';
import { localCgroups } from '../../../src/lab/local-cgroups.ts';
import { outputOf } from '../on-lab.ts';

/**
 * On a server, the weight of system.slice bounds all services together. The systemd of a practice host with cgroup v1 makes no such group,
 * so two busy threads equal all pods, and one with Nice=-10 outweighs them five times: etcd and the apiserver stall for seconds.
 * Later services inherit the group from systemd. A process that has just ended cannot be moved.
 */
const servicesInOneGroup = `cd /sys/fs/cgroup/cpu 2> /dev/null || exit 0
mkdir -p system.slice && echo 1 > system.slice/cgroup.procs || exit 1
for pid in $(cat cgroup.procs); do echo "$pid" > system.slice/cgroup.procs || true; done`;

/** Otherwise each ssh has the CPU shares of a whole host: uploads starve the apiservers, and load balancers cut their connections. */
export async function preferHosts(lab: Lab): Promise<void> {
  const cgroups = await localCgroups();
  for (const { name } of lab.machines) await cgroups.share(labHostId(lab.name, name), 'large');
  for (const { name } of lab.machines) await outputOf(lab.name, name, servicesInOneGroup);
}
