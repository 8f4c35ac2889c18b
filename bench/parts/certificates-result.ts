/** The results of certificates.ts and their table. */

import { z } from 'zod';
import { markdownTable } from './figures.ts';
import { describeEnvironment, environmentSchema } from './surroundings.ts';

export const certificatesSchema = z.object({
  on: environmentSchema,
  /** kubeadm's certificateValidityPeriod. */
  validity: z.string(),
  etcd: z.string(),
  minutes: z.number(),
  /** Including the first one. */
  certificatesPerApiserver: z.number(),
  requests: z.number(),
  failed: z.number(),
  /** The longest time without a successful request. */
  longestMs: z.number(),
});

export type CertificatesResult = z.infer<typeof certificatesSchema>;

export function certificatesTable({ on, validity, etcd, minutes, ...found }: CertificatesResult): string {
  return [
    markdownTable(
      [`certificates of ${validity}, ${etcd} etcd, ${minutes} minutes`, 'measured'],
      [
        ['certificates that each apiserver presented', found.certificatesPerApiserver.toFixed(1)],
        ['failed requests', `${found.failed} of ${found.requests}`],
        ['longest time without a success', `${Math.round(found.longestMs)} ms`],
      ],
    ),
    '',
    describeEnvironment(on),
  ].join('\n');
}
