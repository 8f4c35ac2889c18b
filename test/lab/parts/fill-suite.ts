/** Fills a cluster, and proves that the comparison and the watch on budgets notice harm. */

import { expect } from 'vitest';
import type { Lab } from '../../../src/lab/lab-file.ts';
import { outputOf, trivet, trivetOk } from '../on-lab.ts';
import { fill, harmingNothing } from './in-use.ts';

export interface FillSuite {
  /** Registers a test. */
  readonly step: (what: string, work: () => Promise<void>) => void;
  /** Available once the tests run: a healthy cluster with m1 and w1. */
  readonly cluster: () => { readonly lab: Lab };
}

const admin = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';

/** The cluster is filled after each test. */
export function fillSuite({ step, cluster }: FillSuite): void {
  const lab = () => cluster().lab.name;

  step('lab fill: a second run changes nothing', async () => {
    await fill(lab());
    expect(await harmingNothing(lab(), () => fill(lab()))).toMatchObject({ accepted: [], disrupted: [] });
    expect(await trivetOk('lab', 'fill', '--check', '--name', lab())).toMatch(/: (\d+) of \1 /);
  });

  step('lab fill --check and the watch on budgets notice harm, and the next fill repairs it', async () => {
    const harm = async () => {
      await outputOf(lab(), 'w1', 'rm -r /var/lib/etcd/default');
      await outputOf(
        lab(),
        'm1',
        `${admin} -n shop delete pod -l app=web --wait=false; ${admin} label node w1 example.com/rack=r2 --overwrite`,
      );
    };
    await expect(harmingNothing(lab(), harm)).rejects.toMatchObject({
      actual: expect.arrayContaining([expect.stringContaining('budget shop/web demands 2')]),
    });
    const { code, stdout } = await trivet(['lab', 'fill', '--check', '--name', lab(), '-o', 'json']);
    expect([code, JSON.parse(stdout).differences]).toEqual([
      1,
      [
        { kind: 'label', name: 'example.com/rack', host: 'w1', change: 'changed', details: ['value: r1 → r2'] },
        { kind: 'file', name: '/var/lib/etcd/default/member/snap/db', host: 'w1', change: 'gone' },
      ],
    ]);
    await fill(lab());
  });
}
