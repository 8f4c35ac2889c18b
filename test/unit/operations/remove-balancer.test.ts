/** Removes and replaces a load balancer that is off, on fake hosts. */

import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Bundle } from '../../../src/model/bundle.ts';
import { Failure } from '../../../src/model/failure.ts';
import { remove, replace } from '../../../src/operations/members/stages.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { fakeTime } from '../../fake-host/kubernetes-answers.ts';
import { livingCluster } from '../../fake-host/living-cluster.ts';

let directory = '';
let bundle: Bundle;
let text = '';

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-remove-'));
  bundle = await fakeBundle(directory);
  text = await readFile(join(import.meta.dirname, '../../../examples/external-pair-haproxy.yaml'), 'utf8');
});
afterAll(() => rm(directory, { recursive: true }));

const peersOf = (fake: Awaited<ReturnType<typeof livingCluster>>['fake'], name: string) =>
  fake.machines.get(name)?.files.get('/etc/keepalived/keepalived.conf')?.content;

test('a load balancer that is off is removed: first a record by which it notices, then its peer drops it', async () => {
  const { fake, cluster, plan, run, powerOff } = await livingCluster(text, bundle);
  powerOff('l1');
  const { cluster: target, leaving } = await plan(['l1']);
  const removedAt = leaving[0]?.removedAt ?? 0;
  const { error, steps } = await run(remove, target);
  expect(error).toBeUndefined();
  expect([...fake.applied]).toContain(`trivet.dev/removed-balancer-192.0.2.41=${removedAt}`);
  const changed = steps('changed');
  expect(changed.indexOf('m1 record-balancers/l1')).toBeGreaterThanOrEqual(0);
  expect(changed.indexOf('m1 record-balancers/l1')).toBeLessThan(changed.indexOf('l2 endpoint/keepalived-config'));
  expect(peersOf(fake, 'l2')).not.toContain('192.0.2.41');
  const rest = { ...cluster, hosts: cluster.hosts.filter(({ name }) => name !== 'l1') };
  expect((await run(up, rest)).result?.changed).toBe(0);
});

test('the record has the time of the cluster: with that of an operator whose clock is behind, it would seem older than the last join', async () => {
  const { plan, powerOff } = await livingCluster(text, bundle);
  powerOff('l1');
  const { leaving } = await plan(['l1']);
  expect(leaving).toMatchObject([{ removedAt: fakeTime }]);
});

test('another host takes the place of a load balancer that is off', async () => {
  const { fake, cluster, plan, run, powerOff, machineOf } = await livingCluster(text, bundle);
  powerOff('l1');
  const former = cluster.hosts.find(({ name }) => name === 'l1');
  if (former === undefined) throw new Error('no l1');
  const joining = { ...former, name: 'l3', address: '192.0.2.43', internalAddress: '192.0.2.43' };
  machineOf(joining);
  const { leaving } = await plan(['l1'], cluster, [joining]);
  const hosts = cluster.hosts.map((host) => (host === former ? joining : host));
  expect((await run(replace, { ...cluster, hosts, leaving })).error).toBeUndefined();
  expect(peersOf(fake, 'l2')).toContain('192.0.2.43');
  expect(fake.machines.get('l2')?.files.get('/etc/trivet/fenced-peers')?.content).toBe('192.0.2.43\n');
});

test('refuses if the other one does not serve, or if the removed one would claim the VIP at its next boot', async () => {
  const { fake, plan, powerOff } = await livingCluster(text, bundle);
  powerOff('l1');
  const refusal = async () =>
    plan(['l1']).then(
      () => 'accepted',
      (error: unknown) => (error instanceof Failure ? `${error.message}. ${error.remedy}` : String(error)),
    );
  fake.anonymous = false;
  expect(await refusal()).toMatch(/^l1 cannot be reached, and would claim the virtual IP .* anonymous .*delete 192\.0\.2\.41 .* on l2,/);
  fake.machines.get('l2')?.files.delete('/etc/trivet/fenced-peers');
  expect(await refusal()).toMatch(/would claim the virtual IP .* trivet-fence-balancer/);
  const keepalived = fake.machines.get('l2')?.units.get('keepalived.service');
  if (keepalived !== undefined) keepalived.active = false;
  expect(await refusal()).toMatch(/^l1 cannot be reached, and no other load balancer holds the virtual IP/);
});
