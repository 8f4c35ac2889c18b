/** The figures of test/matrix/repairs.test.ts and rotation.test.ts. Times are in seconds. */

import { z } from 'zod';
import { environmentSchema } from './surroundings.ts';

export const repairsSchema = z.object({ on: environmentSchema, votesAgain: z.array(z.number()) });
