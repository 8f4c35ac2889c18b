/** status and doctor name the cause, and doctor --production what a cluster with a database lacks: about 10 minutes. */

import { expect, test } from 'vitest';
import { healthyStatus, outputOf, trivet } from '../lab/on-lab.ts';
import { dataLab, file, installDatabase, kubectl, lab, run, set } from '../lab/parts/data-lab.ts';

dataLab();

async function findings(...command: string[]): Promise<readonly string[]> {
  const all: Record<string, string>[] = JSON.parse((await trivet([...command, '-f', file, '-o', 'json'])).stdout).findings;
  return all.map(({ severity, check, message, remedy }) => `${severity} ${check}: ${message}; ${remedy}`);
}
const errors = async (command: string) => (await findings(command)).filter((line) => line.startsWith('error'));

test('doctor --production names what the defaults lack, but not the replicas of the database', async () => {
  await installDatabase();
  expect(await findings('doctor', '--production')).toEqual([
    expect.stringContaining('off-site'),
    expect.stringContaining('nobody gets alerts'),
    expect.stringMatching(/one node each: Deployment cnpg-system\/cnpg-controller-manager;/),
    expect.stringContaining('shared-credentials'),
  ]);
  await kubectl('label namespace cnpg-system trivet.dev/production=false');
  expect((await findings('doctor', '--production')).join()).not.toContain('single-replicas');
  await kubectl('label namespace cnpg-system trivet.dev/production-');
});

test("zeroed pages in a member's database are named first, with only the workloads beside them; the remedy works", {
  timeout: 30 * 60_000,
}, async () => {
  set('repair', false);
  await run('up');
  const zero = 'dd if=/dev/zero of=/var/lib/etcd/member/snap/db bs=4096 seek=2 count=500 conv=notrunc';
  const signal = (name: string) => `pkill -${name} -f '^(/\\S+/)?etcd '`;
  await outputOf(lab, 'm3', `${signal('STOP')}; ${zero} || exit; ${signal('KILL')}; true`);
  await expect.poll(() => kubectl('get node m3'), { timeout: 180_000, interval: 3000 }).toContain('NotReady');
  const causes = [
    expect.stringMatching(/^error crashes: etcd keeps crashing: .*trivet replace m3$/),
    expect.stringMatching(/^error workloads: they have lost a replica/),
  ];
  await expect.poll(() => errors('status'), { timeout: 180_000, interval: 5000 }).toEqual(causes);
  console.log((await trivet(['status', '-f', file])).stdout);
  await expect.poll(() => errors('doctor'), { timeout: 180_000, interval: 5000 }).toEqual(causes);
  set('repair', true);
  await run('replace', 'm3');
  await healthyStatus(file);
});
