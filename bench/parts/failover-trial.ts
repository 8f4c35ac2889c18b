/** Runs one trial of a power-off: places the etcd leader, then runs a drill. */

import { setTimeout as delay } from 'node:timers/promises';
import type { Lab } from '../../src/lab/lab-file.ts';
import { gapSeconds } from './clients-schema.ts';
import { type EtcdLeader, etcdLeader, moveEtcdLeader, ownPartStopped, untilHealthy } from './cluster-state.ts';
import type { Trial } from './failover-result.ts';
import type { FailoverSet } from './failover-sets.ts';
import { masterNames, onMachine } from './on-machine.ts';
import { powerOff, victimOf } from './power-off.ts';
import { isNodeLocal, type Variant } from './variant.ts';

const healSeconds = 300;
/** Ignores that trivet's keepalived and load balancer are stopped, and uses client-go's default timeouts. */
const guideFlags = [
  '--known-problem',
  'keepalived is not running',
  '--known-problem',
  'the load balancer is not running',
  '--client-go-defaults',
];

export interface TrialInput {
  readonly lab: Lab;
  readonly clusterFile: string;
  readonly variant: Variant;
  readonly set: FailoverSet;
  readonly trial: number;
  readonly signal: AbortSignal;
}

/** Waits for a healthy cluster first. Throws if there are no figures. */
export async function failoverTrial(input: TrialInput): Promise<Trial & { readonly writes: number }> {
  const { lab, clusterFile, variant, set, signal, trial } = input;
  await waitHealthy(input);
  const victim = await victimOf(lab, variant, set.fault, trial);
  const survivor = masterNames(lab).find((name) => name !== victim) ?? '';
  // Resets client-go's backoff, which is up to a minute if a watch was lost in the last two minutes, as in the previous trial.
  await onMachine(lab, 'w1', 'systemctl restart kubelet');
  if (masterNames(lab).includes(victim)) await placeLeader(lab, trial % 2 === 1, victim, survivor);
  const found = await powerOff({ clusterFile, victim, flags: set.guide === undefined ? [] : guideFlags }, signal);
  const { before, after, clients, lost, healedSeconds } = found;
  // With a node-local endpoint, the clients on the worker count.
  const main = clients.get(isNodeLocal(variant) ? 'w1' : 'outside');
  const kubeletMs = clients.get('outside')?.gaps.kubelet?.gapMs;
  if (main === undefined) throw new Error('the drill had no clients');
  return {
    trial,
    victim,
    ...(after.vipOwner === undefined ? {} : { newHolder: after.vipOwner }),
    leaderThere: before.etcdLeader === victim,
    ...(before.etcdTerm === undefined ? {} : { termBefore: before.etcdTerm }),
    ...(after.etcdTerm === undefined ? {} : { termAfter: after.etcdTerm }),
    clients: main,
    ...(kubeletMs === undefined ? {} : { kubeletMs }),
    // Only the clients outside write.
    writes: gapSeconds(clients.get('outside'), 'writes'),
    acknowledged: found.acknowledged,
    ...(lost === undefined ? {} : { lost: lost.length }),
    ...(healedSeconds === undefined ? { error: 'the cluster did not recover' } : { healedSeconds }),
    returnGapMs: found.returnGapMs,
  };
}

async function waitHealthy({ lab, clusterFile, set, signal }: TrialInput): Promise<void> {
  const ignore = set.guide === undefined ? {} : { ignore: ownPartStopped };
  await untilHealthy(clusterFile, masterNames(lab).length, { deadlineSeconds: healSeconds, settleSeconds: 0, signal, ...ignore });
}

/** Moves the etcd leader to the victim or away from it, and returns the actual leader. */
async function placeLeader(lab: Lab, wanted: boolean, victim: string, survivor: string): Promise<EtcdLeader> {
  const { machine } = await etcdLeader(lab, survivor);
  if (wanted) await moveEtcdLeader(lab, victim);
  else if (machine === victim) await moveEtcdLeader(lab, survivor);
  await delay(1000);
  return etcdLeader(lab, survivor);
}
