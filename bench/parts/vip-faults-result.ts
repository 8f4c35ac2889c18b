/** The gaps that the tests of the virtual IP and of settings measure, and their table. */

import { z } from 'zod';
import { figure, goal, markdownTable } from './figures.ts';
import { loadResult, saveResult } from './results.ts';
import { describeEnvironment, environmentSchema, surroundings } from './surroundings.ts';

/** What happens, and the goal in seconds. */
const cases = {
  'frozen 3.5': ['all apiservers are frozen for 3.5 s: no holder', 2],
  'frozen 10': ['the same for 10 s', 2],
  kubelets: ['all kubelets are stopped: no new connection', 8],
  settings: ['`up` changes the settings of all apiservers: no new connection', 10],
} as const;

export const vipFaultsSchema = z.record(z.string(), z.object({ on: environmentSchema, seconds: z.number() }));

export async function saveVipFigure(name: keyof typeof cases, seconds: number): Promise<void> {
  const stored = vipFaultsSchema.parse((await loadResult('vip-faults')) ?? {});
  await saveResult('vip-faults', { ...stored, [name]: { on: await surroundings(), seconds: Number(seconds.toFixed(2)) } });
}

export function vipFaultsTable(stored: z.infer<typeof vipFaultsSchema>): string {
  const rows = Object.entries(cases).map(([name, [what, limit]]) => {
    const seconds = stored[name]?.seconds ?? Number.NaN;
    return [what, figure(seconds, 1, ' s'), goal(seconds, limit, ' s')];
  });
  const places = new Set(Object.values(stored).map(({ on }) => describeEnvironment(on)));
  return `${markdownTable(['', 'longest gap', 'goal'], rows)}\n\n${[...places].join('\n')}`;
}
