/** Under a load nothing has failed, so nothing may act as if it had. */

import { effectsOf } from '../faults/faults.ts';
import type { Recording } from '../recording/recording.ts';
import { vipOwnerAt } from './judge-times.ts';
import type { FaultTimes } from './lanes.ts';
import { type Reason, reason } from './reason.ts';

export function isLoad({ faults }: Pick<FaultTimes, 'faults'>): boolean {
  return faults.length > 0 && faults.every((name) => effectsOf([name]).has('load'));
}

/** No restart, no eviction, no move of the VIP, no node that is not Ready. Failed writes have a budget. */
export function loadReasons(recording: Recording, fault: FaultTimes): readonly Reason[] {
  const { injectedMs } = fault;
  if (injectedMs === undefined || !isLoad(fault)) return [];
  const holder = vipOwnerAt(recording, injectedMs);
  const found = recording.lines.flatMap(({ line, event }) => {
    if (event.kind === 'probe' || event.atMs < injectedMs) return [];
    const harm = (text: string) => [reason('fail', 'harmed-by-load', text, { lines: [line], atMs: event.atMs })];
    if (event.kind === 'pod') return harm(`the pod ${event.pod} on ${event.host} was ${event.state}`);
    if (event.kind === 'vip' && holder !== undefined && event.owner !== holder) return harm(`the VIP left ${holder}`);
    return event.kind === 'node' && event.condition === 'Ready' && event.status !== 'True' ? harm(`${event.node} was not Ready`) : [];
  });
  return found.filter(({ text }, index) => found.findIndex((one) => one.text === text) === index);
}
