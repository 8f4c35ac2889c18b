/** The figures of test/matrix/routine.test.ts, dead-nodes.test.ts and vip-timers.test.ts, and their tables. Times are in seconds. */

import { z } from 'zod';
import { figure, goal, markdownTable, median } from './figures.ts';
import { describeEnvironment, environmentSchema } from './surroundings.ts';

const count = z.object({ requests: z.number(), failed: z.number() });
const work = z.object({ seconds: z.number(), api: count, writes: count, application: count, writeGap: z.number() });
export type Work = z.infer<typeof work>;

export const rebootSchema = z.object({ on: environmentSchema, reboot: work, rebootByHand: work });
export const defragSchema = z.object({ on: environmentSchema, defrag: work, defragByHand: work });

export function rebootTable({ on, reboot, rebootByHand }: z.infer<typeof rebootSchema>): string {
  return workTable(on, ['`trivet reboot`', reboot], ['drain, reboot, uncordon', rebootByHand]);
}

export function defragTable({ on, defrag, defragByHand }: z.infer<typeof defragSchema>): string {
  return workTable(on, ['`trivet etcd defrag`', defrag], ['`etcdctl defrag --cluster`', defragByHand]);
}

function workTable(on: z.infer<typeof environmentSchema>, own: readonly [string, Work], byHand: readonly [string, Work]): string {
  const row = (what: string, { seconds, api, writes, application, writeGap }: Work, peer?: Work) => [
    what,
    `${figure(seconds, 0, ' s')}${peer === undefined ? '' : ` (${figure(seconds / peer.seconds, 2)} ×)`}`,
    ...[api, writes, application].map(({ failed, requests }) => `${failed} of ${requests}`),
    figure(writeGap, 1, ' s'),
    peer === undefined ? '–' : goal(api.failed + writes.failed + application.failed, 0, ' failed'),
  ];
  const rows = [row(...own, byHand[1]), row(...byHand)];
  return `${markdownTable(['', 'duration', 'failed: new connections', 'writes', 'application', 'longest gap of writes', 'goal'], rows)}\n\n${describeEnvironment(on)}`;
}

const death = z.object({ failing: z.number(), replaced: z.number(), off: z.number() });
const choice = z.object({ worker: death, leader: death, writesPerSecond: z.number() });
export const deadNodesSchema = z.object({ on: environmentSchema, standard: choice, fast: choice });

export function deadNodesTable({ on, standard, fast }: z.infer<typeof deadNodesSchema>): string {
  const rows = (what: string, victim: 'worker' | 'leader', failingGoal: number, replacedGoal: number) => {
    const [own, peer] = [fast[victim], standard[victim]];
    const replaced = (one: typeof own) => (one.replaced < one.off ? figure(one.replaced, 1, ' s') : `not within ${one.off} s`);
    return [
      [
        `${what}: requests fail until`,
        figure(own.failing, 1, ' s'),
        figure(peer.failing, 1, ' s'),
        figure(own.failing / peer.failing, 2),
        goal(own.failing, failingGoal, ' s'),
      ],
      [
        'its pod is replaced after',
        replaced(own),
        replaced(peer),
        peer.replaced < peer.off ? figure(own.replaced / peer.replaced, 2) : '–',
        goal(own.replaced, replacedGoal, ' s'),
      ],
    ];
  };
  const writes = [
    'writes to an idle etcd in a second',
    figure(fast.writesPerSecond, 1),
    figure(standard.writesPerSecond, 1),
    figure(fast.writesPerSecond / standard.writesPerSecond, 2),
    '–',
  ];
  const all = [...rows('a worker dies', 'worker', 15, 35), ...rows("the controllers' leader dies", 'leader', 25, 45), writes];
  return `${markdownTable(['', '`fast`', '`standard`', 'ratio', 'goal'], all)}\n\n${describeEnvironment(on)}`;
}

export const vipTimersSchema = z.object({
  on: environmentSchema,
  gaps: z.array(z.number()),
  results: z.array(z.string()),
  minutes: z.number(),
  failovers: z.number(),
});

export function vipTimersTable({ on, gaps, results, minutes, failovers }: z.infer<typeof vipTimersSchema>): string {
  const rows = [
    [
      'gap of new connections',
      `${figure(median(gaps), 2, ' s')} (${figure(Math.min(...gaps), 2)} to ${figure(Math.max(...gaps), 2)})`,
      goal(median(gaps), 0.45, ' s'),
    ],
    ['drills that passed', `${results.filter((result) => result === 'pass').length} of ${results.length}`, 'all'],
    [`false failovers in ${minutes} minutes`, String(failovers), goal(failovers, 0, '')],
  ];
  return `${markdownTable(['', 'measured', 'goal'], rows)}\n\n${describeEnvironment(on)}`;
}
