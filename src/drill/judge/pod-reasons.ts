/** A fault may cost no pod whose work nothing takes over. */

import type { Recording } from '../recording/recording.ts';
import { type Reason, reason } from './reason.ts';

/** A pod that may not restart ends with its host's power, whatever the cluster does. The drill's question has named it. */
export function podReasons({ lines }: Recording): readonly Reason[] {
  return lines.flatMap(({ line, event }) => {
    if (event.kind !== 'pod' || event.state === 'restarted' || event.state === 'evicted') return [];
    const text = `the pod ${event.pod} on ${event.host} ${event.state === 'failed' ? 'has' : 'was'} ${event.state}, and its work is lost`;
    return [reason(event.state === 'ended' ? 'note' : 'fail', 'lost-pod', text, { lines: [line], atMs: event.atMs })];
  });
}
