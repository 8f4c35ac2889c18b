/** Implements trivet renumber: changes the address of a host in the cluster file and runs `up`, which lets the host join again with it. */

import { Failure } from '../../model/failure.ts';
import { parseIpv4 } from '../../model/ipv4.ts';
import { unknownHost } from '../../model/unknown-host.ts';
import { planFileChange, withFileChange } from '../../operations/local-files/edit-cluster-file.ts';
import { withAddress, withoutAdopted } from '../../spec/edit-hosts.ts';
import { clusterFileOf, readClusterSpec } from '../cluster-options.ts';
import type { RemoveOptions } from './remove.ts';
import { up } from './up.ts';

export async function renumber(name: string, address: string, options: RemoveOptions): Promise<void> {
  const file = clusterFileOf(options);
  if (file === undefined) {
    throw new Failure('USAGE', 'trivet renumber changes a cluster file, and the hosts are given by flags', {
      remedy: `name the new address instead of the old one, with the name of the host: trivet up --master ${name}=${address} …`,
    });
  }
  const { hosts } = await readClusterSpec(options, () => undefined);
  const host = hosts.find((one) => one.name === name);
  if (host === undefined) throw unknownHost(name, file, hosts);
  if (parseIpv4(address) === undefined)
    throw new Failure('USAGE', `${address} is not an IPv4 address`, { remedy: `trivet renumber ${name} ADDRESS` });
  // An interrupted run has changed the line already.
  if (host.internalAddress === address && !host.adopted) return up(options);
  // The host leaves and joins again, so trivet has to set it up.
  const change = await planFileChange(file, `with ${name} at ${address}`, (text) => {
    const own = withoutAdopted(text, name);
    return own && withAddress(own, name, address);
  });
  if (change === undefined) {
    throw new Failure('USAGE', `${file} cannot be edited`, { remedy: `change the address of ${name} in ${file}, then run trivet up` });
  }
  await withFileChange(change, options.dryRun, (changed) => up({ ...options, ...changed }));
  if (!options.dryRun) process.stderr.write(`changed the address of ${name} in ${file}\n`);
}
