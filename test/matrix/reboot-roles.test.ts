/** Reboots of load balancers, hosts of etcd, workers in batches and an only control-plane node: about 10 minutes. */

import { readFileSync } from 'node:fs';
import { beforeAll, beforeEach, expect, test } from 'vitest';
import { labDown } from '../../src/lab/lab-down.ts';
import { requireLab } from '../../src/lab/lab-file.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { emit, expectNothingToChange, healthyStatus, testBundle, trivetOk } from '../lab/on-lab.ts';
import { addonLab } from '../lab/parts/addon-lab.ts';
import { endLabAfterAll, keptLab } from '../lab/parts/end-lab.ts';
import { startSteadyClients } from '../lab/parts/steady-clients.ts';

const name = 'reboot-roles';
const { file, set, run, refusal } = addonLab(name);

beforeAll(async () => {
  if (await keptLab(name)) return;
  await labDown(name, { emit });
  await labUp({ name, shape: { masters: 1, workers: 3, etcd: 3, lb: 2 }, bundle: await testBundle(), vip: true, emit });
  // On saturated cores, the health checks of haproxy time out, and it ends sessions.
  set('scheme', 'external-pair/nginx');
  set('etcd', { topology: 'external' });
  await run('up');
}, 90 * 60_000);
endLabAfterAll(name, file);
beforeEach(() => healthyStatus(file).then(() => undefined), 600_000);

/** Returns the events of the run. */
async function reboot(hosts: string[], ...flags: string[]) {
  const { rebooted, clients, log } = JSON.parse(await run('reboot', ...hosts, ...flags, '-o', 'json'));
  expect([rebooted.toSorted(), clients.lostWrites]).toEqual([hosts, 0]);
  return readFileSync(log, 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
}

test('the virtual IP moves under 30 new connections a second, and none fails', async () => {
  const options = { namespace: `clients-${Date.now()}`, pace: { everyMs: 40, othersEveryMs: 200 } };
  const clients = await startSteadyClients(await requireLab(name), { scheme: 'external-pair' }, options);
  await clients.during('', () => reboot(['l1', 'l2'])).finally(clients.stop);
  console.log(JSON.stringify(clients.noticed));
  expect(clients.noticed).toMatchObject([{ failures: [] }]);
  expect(await trivetOk('exec', '-f', file, '--on', 'lb', '--', 'nft', 'list', 'tables')).not.toContain('hand-over');
});

test('one worker reboots alone, then two together', async () => {
  const events = await reboot(['w1', 'w2', 'w3'], '--workers-at-once', '2');
  const turns = events.flatMap(({ phase, state }) => (state === 'changed' && ['hand-over', 'rebooted'].includes(phase) ? [phase] : []));
  expect(turns.join(' ')).toBe('hand-over rebooted hand-over hand-over rebooted rebooted');
});

test('an etcd on its own hosts is rebooted and defragmented', async () => {
  await reboot(['e1', 'e2', 'e3']);
  expect(JSON.parse(await run('etcd', 'defrag', '-o', 'json')).members).toHaveLength(3);
});

test('the only control-plane node reboots only with --allow-downtime', async () => {
  expect(await refusal('reboot', 'm1')).toContain('--allow-downtime');
  await reboot(['m1'], '--allow-downtime');
});

test('hosts of every role stop and start', async () => {
  await run('stop');
  await run('start');
  await healthyStatus(file);
  await expectNothingToChange(file);
});
