/** All faults. To add one, export it from a file and list it here. Its drill, the lists and its budgets follow from it. */

import { clockMoved } from './clock-fault.ts';
import { etcdDiskFull } from './disk-fault.ts';
import type { Effect, Fault } from './fault.ts';
import { loadFaults } from './load-faults.ts';
import { deaf, isolated, masterCutOff, multicastBlocked, mute, packetDelay, packetLoss } from './network-faults.ts';
import { frozen, powerOff, reboot } from './power-faults.ts';
import { processFaults } from './process-faults.ts';
import { repairFaults } from './repair-faults.ts';
import { vipDrift } from './vip-drift.ts';

export const faults: readonly Fault[] = [
  powerOff,
  reboot,
  frozen,
  isolated,
  deaf,
  mute,
  masterCutOff,
  packetLoss,
  packetDelay,
  multicastBlocked,
  vipDrift,
  etcdDiskFull,
  clockMoved,
  ...processFaults,
  ...repairFaults,
  ...loadFaults,
];

/** Names in the first recordings of the matrix. */
const olderNames: Readonly<Record<string, string>> = { 'power-off': powerOff.name };

/** Finds the fault with this name in a recording; undefined for exercises, and for faults of a newer trivet. */
export function faultNamed(name: string): Fault | undefined {
  const known = olderNames[name] ?? name;
  return faults.find((fault) => fault.name === known);
}

/** Returns the effects of all these faults, given by their names in a recording. */
export function effectsOf(names: readonly string[]): ReadonlySet<Effect> {
  return new Set(names.flatMap((name) => faultNamed(name)?.effects ?? []));
}
