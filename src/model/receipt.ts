/** The receipt: a log on each host of all changes that trivet made there, from which they are undone. */

import type { Undo } from './step.ts';

/** Directory of the receipt and of the originals on each host. */
export const receiptDirectory = '/var/lib/trivet';
export const receiptPath = `${receiptDirectory}/receipt.ndjson`;
/** In each change. Lines without it have the first format, or the second if they have a Provenance. */
export const receiptFormat = 2;
/** Holds the name of the cluster that trivet added the host to; written before anything else. */
export const clusterNamePath = `${receiptDirectory}/cluster`;
/** On control-plane nodes while the endpoint moves: both endpoints. */
export const moveRecordPath = `${receiptDirectory}/endpoint-move.json`;
/** On control-plane nodes after a move: the endpoint that it has left. */
export const leftEndpointPath = `${receiptDirectory}/left-endpoint.json`;
/** Written after kubeadm's last step: distinguishes a complete host from an interrupted one. */
export const completedMarker = `${receiptDirectory}/completed`;

/** One line of the receipt, written before the change, so that a crash loses nothing. */
export type ReceiptEntry = Change & Provenance;

export type Change =
  | { readonly kind: 'file' | 'upload'; readonly path: string; readonly sha256: string; readonly original: string | undefined }
  | { readonly kind: 'block'; readonly path: string; readonly name: string }
  | { readonly kind: 'link'; readonly path: string; readonly target: string; readonly original: string | undefined }
  | { readonly kind: 'service'; readonly unit: string; readonly wasEnabled: boolean; readonly wasActive: boolean }
  /** A step with an `undo`, whatever its action. */
  | { readonly kind: 'command'; readonly step: string; readonly undo?: Undo }
  | { readonly kind: 'packages'; readonly names: readonly string[] }
  /** Cancels the earlier entries for a thing, such as `file /etc/thing.conf`. `made`: time of the latest of them. */
  | { readonly kind: 'undone'; readonly thing: string; readonly made?: string };

/** Absent in receipts of the first format; see operations/reset/old-receipts.ts. */
export interface Provenance {
  /** The phase that made the change. */
  readonly component?: string;
  /** ISO 8601 time. */
  readonly at?: string;
  /** Version of trivet. */
  readonly version?: string;
}
