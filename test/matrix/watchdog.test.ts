/**
 * The fencing agent on Debian's own kernel, with the watchdog device of QEMU: about 12 minutes. The lab's nodes are its witnesses. An emulated
 * machine is too slow for a kubelet beside them, so it has only the credentials of one, and a process of that name.
 */

import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { hostDirectories } from '../../src/lab/lab-directories.ts';
import { runInLab } from '../../src/lab/run-in-lab.ts';
import { quote } from '../../src/model/quote.ts';
import { outputOf, until } from '../lab/on-lab.ts';
import { apply, dataLab, kubectl, lab, run, set } from '../lab/parts/data-lab.ts';
import { largeScratch } from '../lab/parts/own-releases.ts';
import { virtualMachine, vmHost } from '../lab/parts/virtual-machine.ts';

dataLab();
const scratch = largeScratch();
let vm: Awaited<ReturnType<typeof virtualMachine>>;

const boots = () => readFileSync(join(scratch, 'console'), 'utf8').match(/Linux version/g)?.length ?? 0;
const pledge = async () => JSON.parse((await kubectl(`get node vm -o 'jsonpath={.metadata.annotations.trivet\\.dev/fencing}'`)) || '{}');
const cut = (rules: string) => runInLab(lab, ['nft', `table bridge cut; delete table bridge cut; ${rules}`]);
const device = () => vm.run('cat /sys/class/watchdog/watchdog0/state');

beforeAll(async () => {
  set('fencing', { powerOff: 'false $TRIVET_HOST' });
  await run('up');
  const onM1 = (path: string) => join(hostDirectories(lab, 'm1').upper, path.replace('/usr/local/lib/trivet', '/opt/trivet/libexec'));
  const copied = [
    '/usr/local/lib/trivet/fencing-agent',
    '/etc/trivet/fencing/key',
    '/etc/kubernetes/pki/ca.crt',
    '/etc/systemd/system/trivet-fencing.service',
  ];
  vm = await virtualMachine(lab, scratch, Object.fromEntries(copied.map((path) => [path, onM1(path)])), { hasWatchdog: true });
  await vm.powerOn();
  const config = await outputOf(lab, 'm1', 'kubeadm kubeconfig user --client-name system:node:vm --org system:nodes');
  const pem = [...config.matchAll(/client-\w+-data: (\S+)/g)].map(([, data = '']) => atob(data)).join('');
  const masters = ['m1', 'm2', 'm3'];
  const addresses = { vm: vmHost.address, ...Object.fromEntries(masters.map((name, index) => [name, `192.0.2.1${index + 1}`])) };
  const settings = { node: 'vm', watchdog: '/dev/watchdog', masters, witnesses: masters, addresses };
  await apply({ apiVersion: 'v1', kind: 'Node', metadata: { name: 'vm' } });
  await vm.run(`set -e; printf %s ${quote([pem])} | install -D /dev/stdin /var/lib/kubelet/pki/kubelet-client-current.pem
printf %s ${quote([JSON.stringify(settings)])} > /etc/trivet/fencing/settings.json
cp /bin/sleep /usr/local/bin/kubelet; systemd-run -q /usr/local/bin/kubelet 1d; systemctl -q enable --now trivet-fencing; sync`);
});

afterAll(async () => {
  await cut('');
  await vm?.powerOff();
  rmSync(scratch, { recursive: true });
  await kubectl('delete node vm --ignore-not-found');
  set('fencing', 'none');
  await run('up');
});

const armed = () => until('the watchdog is armed', 30, async () => (await pledge()).seconds === 15 && (await device()) === 'active', 2000);

test('an agent that reaches its peers keeps the machine running, and one that is stopped disarms the device', async () => {
  await armed();
  await delay(30_000);
  await vm.run('systemctl kill -s KILL trivet-fencing');
  await delay(30_000);
  await armed();
  await vm.run('systemctl stop trivet-fencing');
  expect([await device(), await pledge()]).toEqual(['inactive', {}]);
  await delay(20_000);
  expect(boots()).toBe(1);
});

test('a machine that is cut off is reset before it would be fenced, and only once', async () => {
  await vm.run('systemctl start trivet-fencing');
  await armed();
  // Only the other hosts are dropped. Until its kernel stops, it refuses the connections of this test.
  const knock = `while ((SECONDS < 23)); do LC_ALL=C timeout 0.5 bash -c ': < /dev/tcp/${vmHost.address}/9' 2>&1 | grep -q refused && date +%s.%N; sleep 0.2; done`;
  const answers = runInLab(lab, ['bash', '-c', knock]);
  await cut('table bridge cut { chain cut { type filter hook forward priority 0; iifname vm drop; oifname vm drop; }; }');
  const since = Date.now() / 1000;
  const times = [...(await answers).stdout.matchAll(/[\d.]+/g)].map(([at]) => Number(at) - since);
  console.log(`the machine was reset ${times.at(-1)} s after it was cut off`);
  expect(times.at(-1)).toBeGreaterThan(14);
  expect(times.at(-1)).toBeLessThan(19);
  await until('it has booted', 120, async () => boots() === 2 && (await vm.run('systemctl is-active trivet-fencing')) === 'active', 3000);
  await delay(30_000);
  expect([boots(), await device()]).toEqual([2, 'inactive']);
});
