/** The result of tunnel.ts in Gbit/s, and its table. */

import { z } from 'zod';
import { figure, markdownTable, median } from './figures.ts';
import { describeEnvironment, environmentSchema } from './surroundings.ts';

export const tunnelSchema = z.object({ on: environmentSchema, routes: z.array(z.number()), tunnel: z.array(z.number()) });

export function tunnelTable({ on, routes, tunnel }: z.infer<typeof tunnelSchema>): string {
  const row = ['median, Gbit/s', figure(median(routes), 1), figure(median(tunnel), 1), figure(median(tunnel) / median(routes), 2)];
  return `${markdownTable(['one TCP connection', 'plain routes', 'tunnel', 'ratio'], [row])}\n\n${describeEnvironment(on)}`;
}
