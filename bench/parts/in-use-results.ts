/** The results of guard.ts, backup-alarm.ts and the matrix tests in-use and large-etcd, and their tables. */

import { z } from 'zod';
import { figure, goal, markdownTable, median, seconds } from './figures.ts';
import { describeEnvironment, environmentSchema } from './surroundings.ts';

const times = z.array(z.number());

export const guardSchema = z.object({
  on: environmentSchema,
  commands: z.array(z.object({ command: z.string(), without: times, guarded: times })),
});

export function guardTable({ on, commands }: z.infer<typeof guardSchema>): string {
  const rows = commands.map(({ command, without, guarded }) => {
    const added = median(guarded) - median(without);
    return [
      `\`${command}\``,
      ...[median(without), median(guarded), added].map((value) => seconds(value, 2)),
      goal(added, command.startsWith('remove') ? 0.5 : 1, ' s'),
    ];
  });
  return `${markdownTable(['decision of', 'without the guard', 'with it', 'added', 'goal'], rows)}\n\n${describeEnvironment(on)}`;
}

export const alarmSchema = z.object({ on: environmentSchema, without: times, alarm: times });

export function alarmTable({ on, without, alarm }: z.infer<typeof alarmSchema>): string {
  const row = ['median', seconds(median(without), 1), seconds(median(alarm), 1), figure(median(alarm) / median(without), 2)];
  return `${markdownTable(['`trivet backup now`', 'no alarm', 'NOSPACE', 'ratio'], [row])}\n\n${describeEnvironment(on)}`;
}

export const largeEtcdSchema = z.object({
  on: environmentSchema,
  megabytes: z.number(),
  backupSeconds: z.number(),
  restoreSeconds: z.number(),
});

export function largeEtcdTable({ on, megabytes, backupSeconds, restoreSeconds }: z.infer<typeof largeEtcdSchema>): string {
  const row = [`${megabytes} MB`, seconds(backupSeconds, 0), seconds(restoreSeconds, 0)];
  return `${markdownTable(['data', '`trivet backup now`', '`trivet restore`'], [row])}\n\n${describeEnvironment(on)}`;
}

export const storySchema = z.object({
  on: environmentSchema,
  steps: z.array(
    z.object({
      step: z.string(),
      seconds: z.number(),
      acknowledgedWrites: z.number(),
      compared: z.number(),
      disrupted: z.array(z.string()),
      status: z.object({ whileRefused: z.number() }),
    }),
  ),
});

/** The test stores only a run in which nothing was lost. */
export function storyTable({ on, steps }: z.infer<typeof storySchema>): string {
  const head = ['step', 'time', 'acknowledged writes, all kept', 'objects and files compared', 'pods under a budget that ended'];
  const rows = steps.map((one) => [
    one.step,
    seconds(one.seconds, 0),
    ...[one.acknowledgedWrites, one.compared, one.disrupted.length].map(String),
  ]);
  const refused = steps.reduce((sum, { status }) => sum + status.whileRefused, 0);
  const status = `Runs of \`trivet status\` while every write failed: ${refused}; none of them said "healthy".`;
  return `${markdownTable(head, rows)}\n\n${status}\n\n${describeEnvironment(on)}`;
}
