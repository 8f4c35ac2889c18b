/** The results of operations.ts and their tables. */

import { z } from 'zod';
import { figure, goal, markdownTable, measuredSeconds, median, seconds, worst } from './figures.ts';
import { describeEnvironment, environmentSchema } from './surroundings.ts';

/** Programs that change nothing on a healthy cluster. `typed`: kubectl and etcdctl over SSH. */
export const readers = ['status', 'doctor', 'up', 'typed'] as const;

const renewalSchema = z.object({
  seconds: z.number(),
  /** New connections to the endpoint meanwhile. */
  requests: z.number(),
  failed: z.number(),
  /** The longest time without a success. */
  longestMs: z.number(),
});

export const operationsSchema = z.object({
  on: environmentSchema,
  /** Seconds of each run, interleaved. */
  readers: z.record(z.enum(readers), z.array(z.number())),
  renewal: z.object({ trivet: renewalSchema.optional(), byHand: renewalSchema.optional() }),
});

export type Operations = z.infer<typeof operationsSchema>;

const rows: Readonly<Record<(typeof readers)[number], { readonly name: string; readonly limit?: number }>> = {
  status: { name: '`trivet status`', limit: 1.5 },
  doctor: { name: '`trivet doctor`' },
  up: { name: '`trivet up` with nothing to do', limit: 4 },
  typed: { name: '`kubectl get nodes,pods -A` and `etcdctl endpoint status --cluster` by SSH' },
};

export function operationsTable({ on, readers: times, renewal }: Operations): string {
  return [
    markdownTable(
      ['4 hosts', 'runs', 'median', 'worst', 'ratio of medians', 'goal'],
      readers.map((reader) => {
        const { name, limit } = rows[reader];
        const own = times[reader];
        const most = own.length === 0 ? Number.NaN : worst(own);
        const ratio = median(own) / median(times.typed);
        return [
          name,
          String(own.length),
          seconds(median(own)),
          seconds(most),
          figure(ratio, 1),
          limit === undefined ? '' : goal(ratio, limit),
        ];
      }),
    ),
    '',
    markdownTable(
      ['certificates renewed on 3 control-plane nodes', 'time', 'new connections', 'failed', 'goal', 'longest time without a success'],
      [
        renewalRow('`trivet certs renew`', renewal.trivet, 0),
        renewalRow('`kubeadm certs renew all`, and the static pods restarted', renewal.byHand),
      ],
    ),
    '',
    describeEnvironment(on),
  ].join('\n');
}

function renewalRow(name: string, measured: z.infer<typeof renewalSchema> | undefined, limit?: number): readonly string[] {
  const { requests = Number.NaN, failed = Number.NaN, longestMs = Number.NaN } = measured ?? {};
  const compared = limit === undefined ? '' : goal(failed, limit);
  return [name, measuredSeconds(measured?.seconds), figure(requests, 0), figure(failed, 0), compared, figure(longestMs, 0, ' ms')];
}
