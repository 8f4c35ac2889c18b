/** A segment of the archive is gzip over records: the time of arrival, and etcd's WatchResponse. Segments can be concatenated. */

import { gunzipSync } from 'node:zlib';
import { bytesField, encode, integerField, repeatedField } from './protobuf.ts';

export interface KeyChange {
  /** Milliseconds since 1970, by the recorder's clock. */
  readonly at: number;
  readonly revision: number;
  /** One character for each byte. */
  readonly key: string;
  /** undefined: deleted. */
  readonly value: Uint8Array | undefined;
  readonly lease: bigint;
}

export function segmentRecord(at: number, response: Uint8Array): Uint8Array {
  return encode({ 1: encode({ 1: at, 2: response }) });
}

export function changesOfSegment(segment: Uint8Array): readonly KeyChange[] {
  return repeatedField(gunzipSync(segment), 1).flatMap((record) =>
    repeatedField(bytesField(record, 2), 11).map((event) => {
      const pair = bytesField(event, 2);
      return {
        at: Number(integerField(record, 1)),
        revision: Number(integerField(pair, 3)),
        key: Buffer.from(bytesField(pair, 1)).toString('latin1'),
        value: integerField(event, 1) === 1n ? undefined : bytesField(pair, 5),
        lease: integerField(pair, 6),
      };
    }),
  );
}

/** For how long the recorder keeps heartbeats back. */
export const routineMs = 20_000;

export interface WatchEvent {
  readonly revision: number;
  /** A heartbeat, of which an idle cluster has several each second. */
  readonly isRoutine: boolean;
  readonly encoded: Uint8Array;
}

export function eventsIn(response: Uint8Array): readonly WatchEvent[] {
  return repeatedField(response, 11).map((encoded) => {
    const pair = bytesField(encoded, 2);
    const isRoutine = /^(\/[^/]+\/(master|peerserver)?leases\/|compact_rev_key$)/.test(Buffer.from(bytesField(pair, 1)).toString('latin1'));
    return { revision: Number(integerField(pair, 3)), isRoutine, encoded };
  });
}
