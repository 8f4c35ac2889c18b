/**
 * Hosts of a running cluster get new addresses while clients use it: beside the former ones, instead of them, and killed halfway. About ten
 * minutes. TRIVET_RENUMBER: the scheme, local-care, external-pair or vip-on-masters (default).
 */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Variant } from '../../bench/parts/variant.ts';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { type Lab, requireHost, requireLab } from '../../src/lab/lab-file.ts';
import { healthyStatus, outputOf, trivet, trivetOk } from '../lab/on-lab.ts';
import { hostDiagnostics } from '../lab/parts/host-state.ts';
import { fill, harmingNothing } from '../lab/parts/in-use.ts';
import { runKilledAfter } from '../lab/parts/kill-often.ts';
import { addAddress, inNetworkOf, secondOf } from '../lab/parts/second-address.ts';
import { lostWrites, outages, type SteadyClients, startSteadyClients } from '../lab/parts/steady-clients.ts';
import { storyLab } from '../lab/parts/story-lab.ts';

const name = 'renumber';
const file = join(labDirectories(name).directory, 'renumbered.yaml');
const variants: Readonly<Record<string, Variant>> = {
  'local-care': { scheme: 'local-care' },
  'external-pair': { scheme: 'external-pair', proxy: 'haproxy' },
};
const variant: Variant = variants[process.env.TRIVET_RENUMBER ?? ''] ?? { scheme: 'vip-on-masters', proxy: 'none' };
const hasPair = variant.scheme === 'external-pair';

// A lab that was kept has that of the last run.
const namespace = `clients-${Date.now()}`;
let lab: Lab;
let steady: SteadyClients | undefined;
let broken: string | undefined;

storyLab(name, file, { masters: 3, workers: 2, lb: hasPair ? 2 : 0, variant });
beforeAll(async () => {
  lab = await requireLab(name);
  await fill(name);
  steady = await startSteadyClients(lab, variant, { namespace });
});

afterAll(async () => {
  await steady?.stop().catch((error: unknown) => console.log(error));
  console.table(steady?.noticed.map(({ gapMs, ...row }) => ({ ...row, ...gapMs })));
});

/** After a failed step the others are skipped. */
function step(what: string, work: () => Promise<unknown>): void {
  test(what, { timeout: 20 * 60_000 }, async ({ skip }) => {
    if (broken !== undefined || steady === undefined) return skip(`${broken ?? 'the cluster'} failed`);
    broken = what;
    try {
      await steady.during(what, () => harmingNothing(name, work));
    } catch (error) {
      console.log(await hostDiagnostics(lab));
      throw error;
    }
    broken = undefined;
  });
}

const formerOf = (machine: string) => requireHost(lab, machine).address;
const newOf = (machine: string) => secondOf(formerOf(machine));
const addNew = (machine: string) => addAddress(name, machine, newOf(machine));

/** Without the sysctl, the kernel would remove the new address together with the former one, as it was added later. */
async function removeFormer(machine: string): Promise<void> {
  const promote = 'echo 1 > /proc/sys/net/ipv4/conf/eth0/promote_secondaries';
  await inNetworkOf(name, machine, 'sh', '-c', promote);
  await inNetworkOf(name, machine, 'ip', 'address', 'del', `${formerOf(machine)}/24`, 'dev', 'eth0');
}

/** Asks m3, which keeps its former address until the end. */
async function hasNewAddress(machine: string): Promise<void> {
  const admin = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
  const address = `-o 'jsonpath={.status.addresses[?(@.type=="InternalIP")].address}'`;
  expect(await outputOf(name, 'm3', `${admin} get node ${machine} ${address}`)).toBe(newOf(machine));
  const members = await outputOf(
    name,
    'm3',
    'cd /etc/kubernetes/pki/etcd; etcdctl --endpoints=https://127.0.0.1:2379 --cacert=ca.crt --cert=server.crt --key=server.key member list',
  );
  expect(members).not.toContain(`https://${formerOf(machine)}:`);
  if (machine.startsWith('m')) expect(members).toContain(`https://${newOf(machine)}:2380`);
  // The host's line for itself, outside this block, is part of its network configuration.
  const names = await outputOf(name, 'm3', "sed -n '/^# BEGIN trivet/,/^# END trivet/p' /etc/hosts");
  expect(names).toContain(`${newOf(machine)} ${machine}`);
  expect(names).not.toContain(`${formerOf(machine)} `);
}

const healthy = async () => expect((await healthyStatus(file)).problems).toEqual([]);

step('refused, and the cluster file stays as it was', async () => {
  const before = await readFile(file, 'utf8');
  const refusal = async (...args: readonly string[]) => {
    const { code, stderr } = await trivet([...args, '-f', file, '-y']);
    expect([code === 0, await readFile(file, 'utf8')]).toEqual([false, before]);
    return stderr;
  };
  // Nobody answers there, so `up` would only skip the host.
  expect(await refusal('renumber', 'w2', newOf('w2'))).toContain(`make it reachable at ${newOf('w2')}`);
  expect(await refusal('renumber', 'm1', formerOf('m2'))).toContain(formerOf('m2'));
  await addNew('w2');
  expect(await refusal('replace', 'w2', newOf('w2'))).toContain(`trivet renumber w2 ${newOf('w2')}`);
});

step('a worker with both addresses', async () => {
  await trivetOk('renumber', 'w2', newOf('w2'), '-f', file, '-y');
  await hasNewAddress('w2');
  await removeFormer('w2');
  await healthy();
});

step('the founder of the cluster, with both addresses', async () => {
  await addNew('m1');
  await trivetOk('renumber', 'm1', newOf('m1'), '-f', file, '-y');
  await hasNewAddress('m1');
  await healthy();
});

step('a control-plane node that has lost its former address', async () => {
  await addNew('m2');
  await removeFormer('m2');
  await trivetOk('renumber', 'm2', newOf('m2'), '-f', file, '-y');
  await hasNewAddress('m2');
  await healthy();
});

for (const machine of hasPair ? ['l1', 'l2'] : []) {
  step(`the load balancer ${machine}`, async () => {
    await addNew(machine);
    await trivetOk('renumber', machine, newOf(machine), '-f', file, '-y');
    const peers = await outputOf(name, machine === 'l1' ? 'l2' : 'l1', 'cat /etc/keepalived/keepalived.conf');
    expect([peers.includes(`${newOf(machine)}\n`), peers.includes(`${formerOf(machine)}\n`)]).toEqual([true, false]);
    await removeFormer(machine);
    await healthy();
  });
}

step('up continues after kill -9', async () => {
  // m1 moves back: it still has its former address.
  const { killed, last } = await runKilledAfter(name, ['renumber', 'm1', formerOf('m1'), '-f', file], { events: 30, delayMs: 100 });
  console.log(`killed at ${last}`);
  expect(killed).toBe(true);
  await trivetOk('up', '-f', file, '-y');
  await healthy();
});

test('no acknowledged write is lost, and clients were served', async () => {
  const acknowledged = (await steady?.stop()) ?? [];
  expect(acknowledged.length).toBeGreaterThan(500);
  expect(await lostWrites(lab, 'm3', acknowledged, namespace)).toEqual([]);
  expect(outages(steady?.noticed ?? [])).toEqual([]);
});

test('up renumbers several hosts, one after another, by the cluster file alone', async () => {
  const machines = ['m1', 'm3', 'w1'];
  for (const machine of machines) await addNew(machine);
  const text = await readFile(file, 'utf8');
  const edited = machines.reduce((all, machine) => all.replace(new RegExp(`${formerOf(machine)}\\b`), newOf(machine)), text);
  await writeFile(file, edited);
  await trivetOk('up', '-f', file, '-y');
  for (const machine of machines) await hasNewAddress(machine);
  for (const machine of machines) await removeFormer(machine);
  await healthy();
  expect(JSON.parse(await trivetOk('up', '-f', file, '-y', '-o', 'json'))).toMatchObject({ changed: 0, skipped: [] });
});
