/** The results of care.ts. Times are milliseconds since the fault unless a name says otherwise. */

import { z } from 'zod';
import { environmentSchema } from './surroundings.ts';

export const careFaults = ['black hole', 'killed', 'frozen'] as const;
export const careGuards = ['nft', 'proxy', 'lvscare'] as const;

export const careParts = ['faults', 'alarms', 'streams', 'latency', 'lvscare'] as const;

export const careTrialSchema = z.object({
  guard: z.enum(careGuards),
  fault: z.enum(careFaults),
  trial: z.number(),
  victim: z.string(),
  /** When the backend was DOWN, and when the table stopped sending new connections there, by the daemon's log. */
  downMs: z.number().optional(),
  outOfTableMs: z.number().optional(),
  /** Start of the last new request that failed or took longer than half a second; 0: none did. */
  lastTroubleMs: z.number(),
  /** The longest wait of a client with a request at or after the fault, which retries at once when refused. */
  longestWaitMs: z.number(),
  /** Open connections to the victim, how many of them ended, and when the last one did. */
  held: z.number(),
  cut: z.number(),
  slowestCutMs: z.number().optional(),
  attempts: z.number(),
  failed: z.number(),
  /** Delay of the probing process itself. */
  ownDelayMs: z.number(),
});

export const falseAlarmsSchema = z.object({
  guard: z.enum(careGuards),
  minutes: z.number(),
  lossPercent: z.number(),
  stalls: z.number(),
  stallMs: z.number(),
  suspects: z.number(),
  downs: z.array(z.string()),
});

export const careSchema = z.object({
  on: environmentSchema,
  trials: z.array(careTrialSchema),
  failures: z.array(z.string()),
  falseAlarms: z.array(falseAlarmsSchema),
  /** Bytes per second, by the number of connections. */
  throughput: z.array(z.object({ through: z.enum(['direct', 'care', 'haproxy']), connections: z.number(), bytesPerSecond: z.number() })),
  haproxy: z.string().optional(),
  /** Medians in microseconds, one pair for each round. */
  latency: z.array(z.object({ requests: z.number(), directUs: z.number(), nftUs: z.number() })),
  /** Why lvscare was not measured. */
  lvscare: z.string().optional(),
  /** Parts that were measured again later, and on what. */
  again: z.partialRecord(z.enum(careParts), environmentSchema).optional(),
});

export type CareResult = z.infer<typeof careSchema>;
export type CarePart = (typeof careParts)[number];

/** Replaces these parts of the earlier result by those of the later one. */
export function withParts(earlier: CareResult, later: CareResult, parts: readonly CarePart[]): CareResult {
  const taken = Object.assign({}, ...parts.map((part) => figuresOf[part](later)));
  const again = Object.fromEntries(parts.map((part) => [part, later.on]));
  return { ...earlier, ...taken, again: { ...earlier.again, ...again } };
}

const figuresOf: Readonly<Record<CarePart, (result: CareResult) => Partial<CareResult>>> = {
  faults: ({ trials, failures }) => ({ trials, failures }),
  alarms: ({ falseAlarms }) => ({ falseAlarms }),
  streams: ({ throughput, haproxy }) => ({ throughput, haproxy }),
  latency: ({ latency }) => ({ latency }),
  lvscare: ({ lvscare }) => ({ lvscare }),
};

export type CareTrial = z.infer<typeof careTrialSchema>;
export type CareFault = CareTrial['fault'];
export type CareGuardKind = CareTrial['guard'];
export type FalseAlarms = z.infer<typeof falseAlarmsSchema>;
