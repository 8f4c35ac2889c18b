/** The gate in front of an apiserver that has lost its etcd member: until it is back, clients go to another control-plane node. */

import { shellProgram } from '../shell-program.ts';
import { watcherUnit } from './watcher-unit.ts';

export const apiGateProgram = '/usr/local/lib/trivet/api-gate';
export const apiGateUnitName = 'trivet-api-gate.service';
/** In nftables' family inet. */
export const apiGateTable = 'trivet-api-gate';

export interface ApiGateInput {
  readonly address: string;
  /** Of the apiservers, here and on the peers. */
  readonly port: number;
  /** The other control-plane nodes; at least one. */
  readonly peers: readonly string[];
}

/** A program for sh. */
export function apiGate({ address, port, peers }: ApiGateInput): string {
  const parameters = { address, port, peers: peers.join(' '), table: apiGateTable };
  return shellProgram('components/etcd/api-gate.sh', parameters);
}

/** Removes the rule when the program ends. */
export function apiGateUnit(): string {
  return watcherUnit({
    description: 'closes the apiserver to clients while it has no etcd',
    program: apiGateProgram,
    afterwards: `nft delete table inet ${apiGateTable}`,
    urgent: true,
  });
}
