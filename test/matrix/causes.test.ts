/** status and doctor name the cause, and doctor --production what a cluster with a database lacks: about 25 minutes. */

import { spawn } from 'node:child_process';
import { expect, onTestFinished, test } from 'vitest';
import { enterLab } from '../../src/lab/run-in-lab.ts';
import { healthyStatus, outputOf, trivet } from '../lab/on-lab.ts';
import { dataLab, file, hosts, installDatabase, kubectl, lab, run, set } from '../lab/parts/data-lab.ts';
import { publicCases } from '../lab/parts/public-cases.ts';

dataLab();

async function findings(...command: string[]): Promise<readonly string[]> {
  const all: Record<string, string>[] = JSON.parse((await trivet([...command, '-f', file, '-o', 'json'])).stdout).findings;
  return all.map(({ severity, check, message, remedy }) => `${severity} ${check}: ${message}; ${remedy}`);
}
const errors = async (command: string) => (await findings(command)).filter((line) => line.startsWith('error'));

/** A node that is not Ready has its workloads named too. */
const causes = async () => (await errors('status')).filter((line) => !/^error (workloads|replicas)/.test(line));
const soon = { timeout: 60_000, interval: 1000 };

test.for(publicCases.map((one) => [one.name, one] as const))(
  'status names only the cause, and its remedy works: %s',
  async ([, { on, plant, says, cure }]) => {
    if (plant.includes('/root/admin.conf'))
      await outputOf(lab, on, `cat > /root/admin.conf <<'END'\n${await outputOf(lab, 'm1', 'cat /etc/kubernetes/admin.conf')}\nEND`);
    await outputOf(lab, on, plant);
    try {
      await expect.poll(causes, soon).toEqual([expect.stringMatching(says)]);
    } finally {
      await (typeof cure === 'string' ? outputOf(lab, on, cure) : trivet([...cure, '-f', file, '-y']));
    }
    await healthyStatus(file);
  },
);

test('status notices that the DNS still asks a former name server, and doctor --fix restarts it (rancher/rancher#26272)', async () => {
  const noSuchName = `const s = require('dgram').createSocket('udp4').bind(53, '192.0.2.53');
s.on('message', (m, from) => s.send(Buffer.concat([m.subarray(0, 2), Buffer.from([0x81, 0x83]), m.subarray(4)]), from.port, from.address))`;
  const serve = `ip address replace 192.0.2.53/32 dev lo; exec "$0" -e "$1"`;
  const [program = '', ...args] = enterLab(lab, ['sh', '-c', serve, process.execPath, noSuchName]);
  const server = spawn(program, args, { detached: true, stdio: 'inherit' });
  const use = (address: string) => Promise.all(hosts.map((host) => outputOf(lab, host, `echo nameserver ${address} > /etc/resolv.conf`)));
  onTestFinished(async () => {
    process.kill(-Number(server.pid));
    await use('192.0.2.1');
  });
  await use('192.0.2.53');
  await expect.poll(causes, soon).toEqual([expect.stringMatching(/pods do not resolve what hosts resolve.*doctor --fix/)]);
  await trivet(['doctor', '--fix', '-f', file, '-y']);
  expect(await errors('doctor')).toEqual([]);
  await healthyStatus(file);
});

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
  const expected = [
    expect.stringMatching(/^error crashes: etcd keeps crashing: .*trivet replace m3$/),
    expect.stringMatching(/^error workloads: they have lost a replica/),
  ];
  await expect.poll(() => errors('status'), { timeout: 180_000, interval: 5000 }).toEqual(expected);
  console.log((await trivet(['status', '-f', file])).stdout);
  await expect.poll(() => errors('doctor'), { timeout: 180_000, interval: 5000 }).toEqual(expected);
  set('repair', true);
  await run('replace', 'm3');
  await healthyStatus(file);
});
