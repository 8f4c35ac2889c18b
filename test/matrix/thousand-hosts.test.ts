/** Needs no lab, but some minutes of CPU time. */

import { test } from 'vitest';
import { liveWith } from '../fake-host/large-life.ts';

test('up, join, status, doctor, upgrade and remove complete on 1,000 fake hosts', () => liveWith(1000), 3_600_000);
