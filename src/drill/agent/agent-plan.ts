/** The agent's configuration: a file that only root may read, deleted as soon as it is read. */

import * as z from 'zod';
import { longestRunSeconds, probePlanSchema } from '../probes/probe-plan.ts';

export const agentSamplesSchema = z.object({
  /** Reports whether the host has this address; the operator makes `vip` events from all reports. */
  vip: z.string().exactOptional(),
  /** The host's own etcd member, over its gRPC gateway; paths on the host. Events `member` and `leader`. */
  etcd: z.object({ url: z.url(), caFile: z.string(), certFile: z.string(), keyFile: z.string() }).exactOptional(),
  /** haproxy's runtime socket. Events `backend`. */
  haproxySocket: z.string().exactOptional(),
  /** trivet care's status socket. Events `backend`. */
  careSocket: z.string().exactOptional(),
});

export type AgentSamples = z.infer<typeof agentSamplesSchema>;

export const agentPlanSchema = z.object({
  from: z.string(),
  /** The operator must send it first. Other users of the host do not know it. */
  token: z.string(),
  probes: probePlanSchema.exactOptional(),
  samples: agentSamplesSchema,
  maximumSeconds: z.number().positive().max(longestRunSeconds),
  /** How long it runs while the operator is disconnected; default: maximumSeconds. */
  aloneSeconds: z.number().positive().max(3600).exactOptional(),
  /** For tests: how much its clock is ahead. */
  skewMs: z.number().exactOptional(),
});

export type AgentPlan = z.infer<typeof agentPlanSchema>;
