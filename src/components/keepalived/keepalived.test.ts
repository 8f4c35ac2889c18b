/** Priorities within keepalived's limits. */

import { describe, expect, test } from 'vitest';
import { clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { masters } from '../../model/cluster.ts';
import { priorityOf } from './keepalived.ts';

describe('priorityOf', () => {
  test.each([1, 3, 5, 7, 9])('%i hosts: all different, highest first, with a sixth of an interval for a late advert', (count) => {
    const among = masters(specOf(clusterFile({ masters: count, workers: 0 })));
    const priorities = among.map((host) => priorityOf(among, host));
    expect(priorities).toEqual([...new Set(priorities)].sort((one, other) => other - one));
    for (const priority of priorities) expect([priority >= 1, (256 - priority) / 256 > 1 / 6]).toEqual([true, true]);
  });
});
