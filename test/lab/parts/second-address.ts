/** Gives a host of a lab another address, as its administrator does before trivet renumber. */

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { labHostId, namespacePath } from '../../../src/lab/lab-names.ts';

/** 192.0.2.12 → 192.0.2.112 */
export const secondOf = (address: string) => address.replace(/\d+$/, '1$&');

/** Runs a program in the network of a host, which works whatever addresses it has. */
export async function inNetworkOf(lab: string, machine: string, ...argv: readonly string[]): Promise<void> {
  await promisify(execFile)('nsenter', [`--net=${namespacePath(labHostId(lab, machine))}`, '--', ...argv]);
}

export const addAddress = (lab: string, machine: string, address: string) =>
  inNetworkOf(lab, machine, 'ip', 'address', 'replace', `${address}/24`, 'dev', 'eth0');
