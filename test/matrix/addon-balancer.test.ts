/** MetalLB alone, on one control-plane node and two workers, which leave two cores the room for a conclusive drill: about 5 minutes. */

import { beforeAll, expect, test } from 'vitest';
import { labDown } from '../../src/lab/lab-down.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { emit, testBundle } from '../lab/on-lab.ts';
import { addonLab } from '../lab/parts/addon-lab.ts';
import { endLabAfterAll, keptLab } from '../lab/parts/end-lab.ts';
import { drillAnnouncer, expectBalanced, metallb } from '../lab/parts/load-balancer.ts';

const name = 'addon-balancer';
const { file, set, run, bundle } = addonLab(name);

beforeAll(async () => {
  if (await keptLab(name)) return;
  await labDown(name, { emit });
  await labUp({ name, shape: { masters: 1, workers: 2, etcd: 0, lb: 0 }, bundle: await testBundle(), emit });
  set('addons', [metallb]);
  await bundle();
  await run('up');
}, 90 * 60_000);
endLabAfterAll(name, file);

test('a LoadBalancer address answers', () => expectBalanced(name));

test('another node takes it over while its announcer is off', () =>
  drillAnnouncer(name, 'm1', (gap) => {
    console.log(`gap: ${gap} s`);
    expect(gap).toBeGreaterThan(0);
  }));
