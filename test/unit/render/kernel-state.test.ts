/** Compares the nftables tables that `up` creates with those that it declares: only declared ones are restored, and reported by `status`. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { reveal } from '../../../src/model/secret.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { fakeCluster } from '../../fake-host/fake-cluster.ts';
import { kubernetesMachine } from '../../fake-host/kubernetes-answers.ts';
import { bind, rehearse, specOf } from '../../fake-host/rehearsal.ts';

const examples = join(import.meta.dirname, '../../../examples');

test.each([
  ['three-masters-vip.yaml', ['inet trivet-api-gate', 'inet trivet-vrrp', 'ip trivet-pods']],
  ['external-pair-lvs.yaml', ['inet trivet-api-gate', 'inet trivet-vrrp', 'ip trivet-lvs', 'ip trivet-pods']],
])('%s: every table that reset deletes is declared with keepStep() on the same host', async (name, tables) => {
  const cluster = bind(specOf(readFileSync(join(examples, name), 'utf8'), name), undefined);
  const machines = cluster.hosts.map((host) => kubernetesMachine({ cluster: fakeCluster(), host }));
  const { result } = await rehearse(up, cluster, machines, { mode: 'plan' });
  const created = new Set<string>();
  const declared = new Set<string>();
  for (const { host, action, undo } of result?.planned ?? []) {
    const undone = undo !== undefined && 'argv' in undo ? undo.argv.join(' ') : '';
    for (const [, table] of undone.matchAll(/nft delete table (\w+ trivet-[\w-]+)/g)) created.add(`${host}: ${table}`);
    if (action.kind !== 'file' || !action.path.startsWith('/etc/trivet/kernel-state/')) continue;
    for (const [, table] of reveal(action.content).matchAll(/^table (.* trivet-.*)$/gm)) declared.add(`${host}: ${table}`);
  }
  expect([...declared].toSorted()).toEqual([...created].toSorted());
  expect([...new Set([...created].map((table) => table.replace(/.*: /, '')))].toSorted()).toEqual(tables);
});
