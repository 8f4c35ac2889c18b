/** Elects the host that records, and sends its segments to the storage. Two recorders at once do no harm: readers skip what comes twice. */

import { setTimeout as delay } from 'node:timers/promises';
import { messageOf } from '../../model/failure.ts';
import { encode, integerField } from '../protobuf.ts';
import type { Store } from '../storage/rclone.ts';
import { type Folder, listSealed, putSealed } from '../storage/sealed-files.ts';
import { type Follower, followEtcd, type Piece, segmentBytes } from './follow-etcd.ts';
import type { RecorderContext } from './settings.ts';

/** "trivet" in ASCII. A lease without a key is a lock that adds no revision to the user's data. */
const lease = 0x747269766574n;
const leaseSeconds = 5;
const piecesInSegment = 120;
/** For a revision of etcd to reach the storage. */
const behindSeconds = 45;

/** Returns one round, which lasts for as long as this host records. */
export function archiveJob(context: RecorderContext): () => Promise<void> {
  const { etcd, report } = context;
  let renewed = Number.NEGATIVE_INFINITY;
  const holds = (): boolean => performance.now() - renewed < leaseSeconds * 1000;
  const claim = async (): Promise<void> => {
    const asked = performance.now();
    const left = integerField(await etcd.call(holds() ? 'Lease/LeaseKeepAlive' : 'Lease/LeaseTimeToLive', encode({ 1: lease })), 3);
    if (left < (holds() ? 1 : 0)) await etcd.call('Lease/LeaseGrant', encode({ 1: leaseSeconds, 2: lease }));
    else if (!holds()) return;
    renewed = asked;
  };
  const term: Term = { holds, isFailing: false, failedAt: Number.NEGATIVE_INFINITY };
  return async () => {
    await claim().catch(() => undefined);
    if (!holds()) return;
    term.isFailing = false;
    const stop = new AbortController();
    // A recorder that cannot store lets another host try.
    const renewing = setInterval(() => term.isFailing || claim().catch(() => undefined), 1500);
    try {
      await record(context, stop.signal, term);
    } finally {
      clearInterval(renewing);
      stop.abort();
      context.auditAt = undefined;
      report('state', 'waiting');
    }
  };
}

interface Term {
  readonly holds: () => boolean;
  isFailing: boolean;
  /** By performance.now(). */
  failedAt: number;
}

/** Returns once this host has been without the lease for a while, and its queue is empty. Throws if etcd's changes do not arrive. */
async function record(context: RecorderContext, signal: AbortSignal, term: Term): Promise<void> {
  const { report, of } = context;
  const send = segmentSender(context);
  let follower: Follower | undefined;
  let [stored, hasStored] = [0, false];
  const sendAll = async (store: Store): Promise<void> => {
    const newest = async () => (await listSealed(store, ['recent'], of)).findLast(({ isWhole }) => isWhole)?.last;
    // When the storage returns, the queue of the former recorder comes first: it has the true times.
    if (follower === undefined && performance.now() - term.failedAt < 20_000) await newest().then(() => delay(6000));
    if (follower === undefined) {
      const last = await newest();
      // An etcd that has lost data is behind this, and only this follower knows that another history has begun.
      [follower, stored] = [followEtcd(context, last, signal), last ?? 0];
    }
    let due = { revision: 0, since: Number.NEGATIVE_INFINITY };
    for (let without = 0; without < 5; without = term.holds() ? 0 : without + 1) {
      const second = delay(1000);
      follower.cut();
      for (; follower.queue.length > 0; term.isFailing = false) {
        const last = follower.queue[0]?.last ?? stored;
        await send(store, follower.queue);
        [stored, hasStored] = [last, true];
      }
      const waited = (performance.now() - due.since) / 1000;
      if (stored >= due.revision && waited > 10) due = { revision: await context.etcd.revision().catch(() => 0), since: performance.now() };
      else if (waited > behindSeconds) {
        // With an empty queue, nothing is lost if another host or a new watch goes on.
        follower = undefined;
        throw new Error(`etcd had the revision ${due.revision} ${behindSeconds} s ago, and the storage still lacks it`);
      }
      if (hasStored) report('archive', undefined);
      report('state', term.holds() && hasStored ? 'recording' : 'waiting');
      await second;
    }
  };
  for (;;) {
    try {
      return await context.withStore(sendAll);
    } catch (error) {
      [term.isFailing, term.failedAt] = [true, performance.now()];
      report('state', 'waiting');
      if (follower === undefined) throw error;
      report('archive', `changes are not archived: ${messageOf(error)}`);
      await delay(3000);
    }
  }
}

/** Returns a function that stores the head of a queue in recent, and from time to time joins those before it into one file in archive. */
function segmentSender(context: RecorderContext): (store: Store, queue: Piece[]) => Promise<void> {
  const { seal, of, settings } = context;
  const put = (store: Store, folder: Folder, piece: Piece) =>
    putSealed(store, seal, { ...of, ...piece, folder, label: settings.host }, () => piece.parts);
  let open: { readonly piece: Piece; readonly paths: readonly string[] } | undefined;
  return async (store, queue) => {
    const [next] = queue;
    if (next === undefined) return;
    const path = await put(store, 'recent', next);
    queue.shift();
    const before = open;
    const follows = before?.piece.last === next.first - 1;
    if (!follows) context.auditAt = 0;
    if (follows && before.paths.length < piecesInSegment && before.piece.bytes < segmentBytes) {
      const { first, bytes, parts } = before.piece;
      open = { piece: { ...next, first, bytes: bytes + next.bytes, parts: [...parts, ...next.parts] }, paths: [...before.paths, path] };
      return;
    }
    open = { piece: next, paths: [path] };
    if (before === undefined) return;
    const join = async (): Promise<void> => {
      await put(store, 'archive', before.piece);
      for (const one of before.paths) await store.remove(one);
    };
    // Beside the next segments. After a failure the short files stay, and are as good.
    join().catch(() => undefined);
  };
}
