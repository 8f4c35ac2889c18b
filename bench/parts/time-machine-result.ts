/** The figures of test/matrix/time-machine.test.ts, in seconds, and of bench/recorder.ts, in milliseconds; and their tables. */

import { z } from 'zod';
import { figure, goal, markdownTable, median } from './figures.ts';
import { describeEnvironment, environmentSchema } from './surroundings.ts';

const number = z.number();
const pair = z.object({ own: number, peer: number });

export const timeMachineSchema = z.object({
  on: environmentSchema,
  lag: number,
  lagAfterDeath: number,
  destroyed: z.object({ acknowledged: number, lost: number, seconds: number }),
  restore: pair,
  firstAnswer: number,
  namespace: z.object({ objects: number, seconds: number }),
  idle: z.object({ percent: number, megabytes: number, own: number }),
  hashes: number,
});

export function timeMachineTable(result: z.infer<typeof timeMachineSchema>): string {
  const { destroyed, restore, namespace, idle } = result;
  const row = (what: string, value: number, limit: number, unit: string, more = '') => [
    what,
    figure(value, unit === ' ×' ? 2 : 1, unit) + more,
    goal(value, limit, unit),
  ];
  const ratio = (what: string, { own, peer }: z.infer<typeof pair>, limit: number, unit: string) =>
    row(what, own / peer, limit, ' ×', ` (${figure(own, 1)} and ${figure(peer, 1, unit)})`);
  const rows = [
    row('recovery point', result.lag, 2, ' s'),
    row("the same when the recorder's host dies", result.lagAfterDeath, 15, ' s'),
    row(
      'lost with all control-plane nodes',
      destroyed.seconds,
      2,
      ' s',
      ` (${destroyed.lost} of ${destroyed.acknowledged} acknowledged writes)`,
    ),
    ratio('restore from the archive, to a plain one', restore, 1.5, ' s'),
    row('first answer from the past', result.firstAnswer, 15, ' s'),
    row(`a namespace of ${namespace.objects} objects is back`, namespace.seconds, 25, ' s'),
    row('idle recorder with its rclone: share of a core', idle.percent, 2, ' %'),
    row('their memory', idle.megabytes, 80, ' MB', ` (${figure(idle.own, 0)} without the pages of their programs)`),
    ['rebuilt revisions with the hash of the cluster', `${result.hashes} of ${result.hashes}`, 'all'],
  ];
  return `${markdownTable(['', 'measured', 'goal'], rows)}\n\n${describeEnvironment(result.on)}`;
}

export const recorderSchema = z.object({
  on: environmentSchema,
  rounds: z.array(z.object({ alone: number, recorder: number, watch: number })),
});

export function recorderTable({ on, rounds }: z.infer<typeof recorderSchema>): string {
  const row = (what: string, kind: keyof (typeof rounds)[number]) => {
    const ratios = rounds.map((round) => round[kind] / round.alone);
    return [
      what,
      figure(median(rounds.map((round) => round[kind])), 2, ' ms'),
      kind === 'alone' ? '–' : `${figure(median(ratios), 2)} (${figure(Math.min(...ratios), 2)} to ${figure(Math.max(...ratios), 2)})`,
      kind === 'recorder' ? goal(median(ratios), 1.05, ' ×') : '–',
    ];
  };
  const rows = [row('etcd alone', 'alone'), row('with the recorder', 'recorder'), row('with `etcdctl watch` to /dev/null', 'watch')];
  return `${markdownTable(['500 writes a second', 'median write', 'ratio', 'goal'], rows)}\n\n${describeEnvironment(on)}`;
}
