/** The annotation by which a node agrees to be fenced during one boot. docs/decisions/0062-fencing.md has the reasoning. */

import * as z from 'zod';
import type { KubeNode } from '../model/api-objects.ts';
import { parseJson } from '../model/json.ts';

export const pledgeKey = 'trivet.dev/fencing';

/** The node feeds its watchdog for this long after a ping that a witness has answered. */
export const leaseMs = 3000;

const schema = z.object({
  formatVersion: z.literal(1),
  boot: z.string(),
  /** Only their answers renew its lease. */
  witnesses: z.array(z.string()),
  /** The timeout of its watchdog, which is armed. Absent: it has none. */
  seconds: z.number().optional(),
});

export type Pledge = z.infer<typeof schema>;

/** One of a later format counts as none, so that nothing is fenced. */
export function pledgeOf({ metadata }: KubeNode): Pledge | undefined {
  return schema.safeParse(parseJson(metadata.annotations?.[pledgeKey] ?? '')).data;
}
