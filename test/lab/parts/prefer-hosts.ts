/** Lets the hosts of a lab run before the operator's programs, which have a computer of their own outside a lab. */

import type { Lab } from '../../../src/lab/lab-file.ts';
import { labHostId } from '../../../src/lab/lab-names.ts';
import { localCgroups } from '../../../src/lab/local-cgroups.ts';

/** Otherwise each ssh has the CPU shares of a whole host: uploads starve the apiservers, and load balancers cut their connections. */
export async function preferHosts(lab: Lab): Promise<void> {
  const cgroups = await localCgroups();
  for (const { name } of lab.machines) await cgroups.share(labHostId(lab.name, name), 'large');
}
