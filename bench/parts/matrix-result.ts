/** The result of a matrix case, bench/results/matrix/CASE.json. docs/scheme-results.md is generated from these. */

import { z } from 'zod';
import { clientsSchema } from './clients-schema.ts';
import { environmentSchema } from './surroundings.ts';

export const lossSchema = z.object({
  /** holder: the VIP holder; master: a control-plane node behind load balancers that survive. */
  loss: z.enum(['holder', 'master']),
  victim: z.string(),
  outside: clientsSchema,
  worker: clientsSchema,
  acknowledged: z.number(),
  /** Numbers of lost writes. */
  lost: z.array(z.number()),
  /** From power-on to a healthy `trivet status`. */
  healedSeconds: z.number(),
});

export const matrixResultSchema = z.object({
  case: z.string(),
  scheme: z.string(),
  proxy: z.string().optional(),
  etcd: z.string(),
  certificates: z.string(),
  release: z.string(),
  kubernetes: z.string(),
  /** Package versions on the hosts. */
  packages: z.record(z.string(), z.string()),
  on: environmentSchema,
  /** Duration of each step. */
  seconds: z.record(z.string(), z.number()),
  /** Number of changes when `trivet up` ran again. */
  changedAgain: z.number().optional(),
  losses: z.array(lossSchema),
  /** The failed step and the reason. Later steps were skipped. */
  failed: z.object({ step: z.string(), why: z.string() }).optional(),
});

export type MatrixResult = z.infer<typeof matrixResultSchema>;
export type LossResult = z.infer<typeof lossSchema>;
