/** Configuration of the probing process, read from standard input. */

import * as z from 'zod';

/** No client runs for longer than a day. */
export const longestRunSeconds = 86_400;

const endpointSchema = z.object({ address: z.string(), port: z.int() });

export const probePlanSchema = z.object({
  /** Where the clients run: `outside` or a host's name. */
  from: z.string(),
  api: z.object({
    /** The cluster's endpoint, or the addresses of the control-plane nodes if the endpoint cannot be reached from here. */
    endpoints: z.array(endpointSchema).min(1).readonly(),
    serverName: z.string().exactOptional(),
    ca: z.string(),
    /** A service account's bearer token; undefined: anonymous. */
    token: z.string().exactOptional(),
    /** Resume TLS sessions on new connections (api-dialer.ts). */
    resume: z.boolean().exactOptional(),
    /** Timeout of each of several endpoints (api-dialer.ts). */
    dialMs: z.number().positive().exactOptional(),
  }),
  probes: z
    .array(
      z.enum(['new connections', 'linearizable reads', 'reused connection', 'writes', 'watch', 'counter', 'kubelet', 'application', 'dns']),
    )
    .readonly(),
  everyMs: z.number().positive(),
  /** Interval of linearizable reads, writes, the counter and the reused connection; default everyMs. */
  othersEveryMs: z.number().positive().exactOptional(),
  timeoutMs: z.number().positive(),
  /** Clients on new connections repeat a failed request once, after this pause. */
  retryAfterMs: z.number().positive().exactOptional(),
  /** The process exits after this time, even if its parent does not stop it. */
  maximumSeconds: z.number().positive().max(longestRunSeconds),
  /** Used by writes, watch, counter and kubelet. */
  namespace: z.string(),
  run: z.string(),
  /** Used by writes: how many share a ConfigMap; default: each has its own. */
  writesPerObject: z.int().positive().exactOptional(),
  /** Used by application. */
  applicationUrl: z.url().exactOptional(),
  /** Used by dns: an address or address:port, and a fully qualified name. */
  dns: z.object({ server: z.string(), name: z.string() }).exactOptional(),
  /** Used by counter and kubelet, which bypass the endpoint: addresses of the control-plane nodes. */
  direct: z.array(endpointSchema).min(1).readonly().exactOptional(),
  /** Used by kubelet: name of the node. */
  node: z.string().exactOptional(),
  /** Used by watch: number of clients; default 8. */
  watches: z.int().positive().exactOptional(),
  /** Used by watch and reused connection: when a silent connection is closed; default as in client-go. */
  connectionTimeouts: z.object({ idleMs: z.number().positive(), pingMs: z.number().positive() }).exactOptional(),
});

/** Contains the client's token, so it is passed only through standard input. */
export type ProbePlan = z.infer<typeof probePlanSchema>;
export type ProbeKind = ProbePlan['probes'][number];
