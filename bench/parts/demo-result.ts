/** The result of demo.ts and its table. */

import { z } from 'zod';
import { goal, markdownTable, seconds } from './figures.ts';
import { describeEnvironment, environmentSchema } from './surroundings.ts';

export const demoSchema = z.object({
  on: environmentSchema,
  /** From the start of npm to its end. */
  seconds: z.number(),
  /** As the demo prints them. */
  parts: z.array(z.object({ title: z.string(), seconds: z.number() })),
  drillFailed: z.boolean(),
  bundleMegabytes: z.number(),
});

export type DemoResult = z.infer<typeof demoSchema>;

/** Parses the times at the end of the demo's output; empty if it did not get there. */
export function partsIn(output: string): DemoResult['parts'] {
  const [, times = ''] = /^Times\n(.*?)^ {2}total /ms.exec(output) ?? [];
  return [...times.matchAll(/^ {2}(.+?) +([\d.]+) s$/gm)].map(([, title = '', time]) => ({ title, seconds: Number(time) }));
}

export function demoTable({ on, seconds: total, parts, drillFailed, bundleMegabytes }: DemoResult): string {
  return [
    markdownTable(
      [`one run from an empty cache, with a bundle of ${bundleMegabytes.toFixed(0)} MB`, 'time', 'goal'],
      [
        ...parts.map((part) => [part.title, seconds(part.seconds, 1), '']),
        ['`npm run demo`', seconds(total, 1), drillFailed ? '**the drill failed**' : goal(total, 900, ' s')],
      ],
    ),
    '',
    describeEnvironment(on),
  ].join('\n');
}
