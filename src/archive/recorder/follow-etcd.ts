/** Follows etcd's watch stream into a queue of compressed segments, in memory: a storage that is down fills no disk. */

import { setTimeout as delay } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { everyKey } from '../etcd-client.ts';
import { encode, integerField } from '../protobuf.ts';
import { eventsIn, routineMs, segmentRecord, type WatchEvent } from '../segment.ts';
import type { Description } from '../storage/sealed-files.ts';
import type { RecorderContext } from './settings.ts';

export interface Piece extends Pick<Description, 'first' | 'last' | 'at'> {
  readonly parts: readonly Uint8Array[];
  /** Before compression. */
  readonly bytes: number;
}

export interface Follower {
  /** Oldest first. The caller removes what it has stored. */
  readonly queue: Piece[];
  /** Moves what has arrived into the queue. Heartbeats alone wait for a while, as providers charge for each request. */
  readonly cut: () => void;
}

export const segmentBytes = 8 << 20;
/** Compressed. Beyond it, the changes wait in etcd, until that compacts them. */
const queueBytes = 64 << 20;

/** `stored`: the last revision in the storage. */
export function followEtcd(
  { etcd, report }: Pick<RecorderContext, 'etcd' | 'report'>,
  stored: number | undefined,
  signal: AbortSignal,
): Follower {
  const queue: Piece[] = [];
  let records: Uint8Array[] = [];
  let [first, last, at, bytes] = [0, stored ?? 0, 0, 0];
  let skips = stored === undefined;
  let cutAt = 0;
  const cut = (): void => {
    if (records.length === 0) return;
    // A copy: zlib returns a view of 16 kB.
    queue.push({ first, last, at, bytes, parts: [new Uint8Array(gzipSync(Buffer.concat(records), { level: 1 }))] });
    [records, bytes, cutAt] = [[], 0, performance.now() + routineMs];
  };
  const isFull = (): boolean => queue.flatMap(({ parts }) => parts).reduce((sum, part) => sum + part.length, 0) > queueBytes;
  const watch = async (): Promise<void> => {
    const present = await etcd.revision();
    report('etcd', present < last ? `etcd has lost data: it is behind the revision ${last} of the archive. Run trivet restore` : undefined);
    // What it writes from now on is another history, which must never look like the continuation of this one.
    skips ||= present < last;
    if (skips) {
      if (present <= last) return;
      cut();
      [last, skips] = [present, false];
    }
    let held: readonly WatchEvent[] = [];
    // In fragments: a response may have a thousand revisions of any size.
    for await (const response of etcd.stream('Watch/Watch', [encode({ 1: encode({ ...everyKey, 3: last + 1, 8: 1 }) })], signal)) {
      const arrived = [...held, ...eventsIn(response)];
      // The last revision of a fragment may go on in the next one.
      held = integerField(response, 7) > 0n ? arrived.filter(({ revision }) => revision === arrived.at(-1)?.revision) : [];
      const events = arrived.slice(0, arrived.length - held.length);
      const revisions = events.map(({ revision }) => revision);
      // Every revision has an event.
      skips = integerField(response, 5) > 0n || revisions.some((one, index) => one > (revisions[index - 1] ?? last) + 1);
      if (skips || integerField(response, 4) > 0n) return;
      if (revisions.length === 0) continue;
      if (records.length === 0) first = last + 1;
      const whole = encode({ 11: events.map(({ encoded }) => encoded) });
      [last, at, bytes] = [revisions.at(-1) ?? last, Date.now(), bytes + whole.length];
      records.push(segmentRecord(at, whole));
      if (!events.every(({ isRoutine }) => isRoutine)) cutAt = 0;
      if (bytes > segmentBytes / 8) cut();
      if (records.length <= 1 && isFull()) return;
    }
  };
  const follow = async (): Promise<void> => {
    while (!signal.aborted) {
      // The election notices a member that fails.
      if (!isFull()) await watch().catch(() => undefined);
      await delay(250);
    }
    report('etcd', undefined);
  };
  void follow();
  return { queue, cut: () => (performance.now() < cutAt ? undefined : cut()) };
}
