/** Lets the hosts of a lab run before the operator's programs, which have a computer of their own outside a lab. */

import type { Lab } from '../../../src/lab/lab-file.ts';
import { labHostId } from '../../../src/lab/lab-names.ts';
import { localCgroups } from '../../../src/lab/local-cgroups.ts';
import { outputOf } from '../on-lab.ts';

/**
 * On a server, the weight of system.slice bounds all services together. The systemd of a practice host with cgroup v1 makes no such group,
 * so each thread with Nice=-10 outweighs all pods five times, and the start of trivet care stalls etcd and the apiserver for seconds.
 */
const dropIns = '/run/systemd/system/service.d';
const withoutNice = `mkdir -p ${dropIns} && printf '[Service]\\nNice=0\\n' > ${dropIns}/lab.conf && systemctl daemon-reload`;

/** Otherwise each ssh has the CPU shares of a whole host: uploads starve the apiservers, and load balancers cut their connections. */
export async function preferHosts(lab: Lab): Promise<void> {
  const cgroups = await localCgroups();
  for (const { name } of lab.machines) await cgroups.share(labHostId(lab.name, name), 'large');
  for (const { name } of lab.machines) await outputOf(lab.name, name, withoutNice);
}
