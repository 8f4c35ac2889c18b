/** The results of failover.ts by set. Times are in milliseconds unless a name says otherwise. */

import { z } from 'zod';
import { clientsSchema } from './clients-schema.ts';
import { environmentSchema } from './surroundings.ts';

export const trialSchema = z.object({
  trial: z.number(),
  /** The host that was powered off. */
  victim: z.string(),
  newHolder: z.string().optional(),
  /** Whether the victim was the etcd leader right before. */
  leaderThere: z.boolean(),
  /** etcd's term before and after. It increases with an election. */
  termBefore: z.number().optional(),
  termAfter: z.number().optional(),
  /** The clients that count: outside the cluster, or on the worker if the endpoint is node-local. */
  clients: clientsSchema,
  /** How long the worker's kubelet did not answer. */
  kubeletMs: z.number().optional(),
  acknowledged: z.number(),
  /** Lost writes among these; undefined if they could not be read back. */
  lost: z.number().optional(),
  /** From power-on to a healthy cluster, and the longest gap of /livez in that time. */
  healedSeconds: z.number().optional(),
  returnGapMs: z.number().optional(),
  /** Error of the trial itself. */
  error: z.string().optional(),
});

/** Whether the VIP moves if the holder's apiserver is killed and stays down, but its host is up. */
export const trapSchema = z.object({
  holder: z.string(),
  holdersAfter: z.array(z.string()),
  seconds: z.number(),
  livezGapMs: z.number(),
  recovered: z.boolean(),
});

export const setSchema = z.object({
  name: z.string(),
  on: environmentSchema,
  trials: z.array(trialSchema),
  /** Trials without figures, which count as failed. */
  failures: z.array(z.object({ trial: z.number(), error: z.string() })),
  mends: z.array(z.string()),
  trap: trapSchema.optional(),
  /** Why the set was not run. */
  skipped: z.string().optional(),
  /** After a guide: number of changes by `trivet up`, and remaining problems. */
  afterwards: z.object({ changed: z.number(), problems: z.array(z.string()) }).optional(),
});

export const failoverSchema = z.object({ sets: z.array(setSchema) });

export type Trial = z.infer<typeof trialSchema>;
export type SetResult = z.infer<typeof setSchema>;
export type Failover = z.infer<typeof failoverSchema>;
