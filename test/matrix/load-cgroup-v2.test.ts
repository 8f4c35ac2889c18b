/**
 * The control plane comes first on Debian's own kernel, with cgroup v2. An emulated machine is too slow to measure Kubernetes, so systemd
 * gets the slices and weights that a kubelet asks it for, with small programs in them.
 */

import { readFileSync, rmSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { priorityProgram, priorityScript, priorityUnit } from '../../src/components/priority/priority.ts';
import { takers } from '../../src/health/starved.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { quote } from '../../src/model/quote.ts';
import { bind, specOf } from '../fake-host/rehearsal.ts';
import { emit } from '../lab/on-lab.ts';
import { largeScratch } from '../lab/parts/own-releases.ts';
import { virtualMachine } from '../lab/parts/virtual-machine.ts';

const name = 'load-v2';
const scratch = largeScratch();
const uid = (digit: string, dash: string) => [8, 4, 4, 4, 12].map((length) => digit.repeat(length)).join(dash);
const slices = {
  etcd: `kubepods-burstable-pod${uid('e', '')}.slice`,
  burstable: `kubepods-burstable-pod${uid('1', '_')}.slice`,
  guaranteed: `kubepods-pod${uid('2', '_')}.slice`,
};
const pods = '/sys/fs/cgroup/kubepods.slice';
const etcd = `${pods}/kubepods-burstable.slice/${slices.etcd}`;
const start = (pod: keyof typeof slices, script: string, flags = '') =>
  `systemd-run -q --collect ${flags} --unit ${pod} --slice ${slices[pod]} -p IOAccounting=yes sh -c '${script}'`;
const spin = (pod: keyof typeof slices) => start(pod, 'while :; do :; done');
let vm: Awaited<ReturnType<typeof virtualMachine>>;
let findings: () => Promise<string>;

beforeAll(async () => {
  await labDown(name, { emit });
  const { clusterFile } = await labUp({ name, shape: { masters: 1, workers: 0, etcd: 0, lb: 0 }, emit });
  const cluster = bind(specOf(readFileSync(clusterFile, 'utf8')), undefined);
  const host = cluster.hosts[0] ?? expect.fail();
  const fact = takers(cluster, { ...host, roles: ['worker'] });
  findings = async () => JSON.stringify(fact.parse({ code: 0, stderr: '', stdout: await vm.run(`${quote(fact.argv)}; true`) }, host));
  vm = await virtualMachine(name, scratch, {});
  await vm.powerOn();
  await vm.run(`set -e
printf %s ${quote([priorityScript(cluster, host)])} | install -D /dev/stdin ${priorityProgram}
printf %s ${quote([priorityUnit])} > /etc/systemd/system/trivet-priority.service
mkdir -p /var/log/pods/{kube-system_etcd-m1_${uid('e', '')},shop_burstable_${uid('1', '-')},shop_guaranteed_${uid('2', '-')}}
give() { systemctl set-property --runtime "$@"; }
give kubepods.slice CPUWeight=39 MemoryMax=300M; give kubepods-burstable.slice CPUWeight=16
give ${slices.etcd} CPUWeight=4; give ${slices.burstable} CPUWeight=12; give ${slices.guaranteed} CPUWeight=24`);
});

afterAll(async () => {
  await vm?.powerOff();
  rmSync(scratch, { recursive: true });
  await labDown(name, { emit });
});

/** Of the CPU time of all pods, once the weights have settled. */
async function shareOfEtcd(after: string) {
  const read = `grep -h usage_usec ${etcd}/cpu.stat ${pods}/cpu.stat`;
  const text = await vm.run(`set -e; ${after}; sleep 12; ${read}; sleep 4; ${read}`);
  const [own = 0, all = 0, ownLater = 0, allLater = 0] = text.match(/\d+/g)?.map(Number) ?? [];
  return (ownLater - own) / (allLater - all);
}

test('etcd gets CPU time before pods of every class, also after restarts and a reload, until the service stops', async () => {
  expect(await shareOfEtcd(`${spin('etcd')}; ${spin('burstable')}; ${spin('guaranteed')}`)).toBeLessThan(0.2);
  expect(await shareOfEtcd('systemctl start trivet-priority')).toBeGreaterThan(0.9);
  expect(await shareOfEtcd(`systemctl stop ${slices.etcd}; ${spin('etcd')}; systemctl daemon-reload`)).toBeGreaterThan(0.9);
  expect(await vm.run(`${priorityProgram} check; ionice -p $(cat ${etcd}/*/cgroup.procs)`)).toBe('realtime: prio 4');
  expect(await findings()).toMatch(/lacks CPU time: .*the pod shop\/guaranteed/);
  expect(await shareOfEtcd('systemctl stop trivet-priority')).toBeLessThan(0.2);
});

test("a pod that eats memory dies, and takes etcd's pages only without the service", async () => {
  await vm.run(`systemctl stop etcd burstable guaranteed; systemctl start trivet-priority
${start('etcd', 'dd if=/dev/zero of=/db bs=1M count=50 conv=fsync && touch /written; sleep 900')}
until [ -e /written ]; do sleep 1; done; sleep 8`);
  const cachedMiB = async () =>
    Number(await vm.run(`! ${start('burstable', 'tail /dev/zero', '--wait')} && sed -n 's/^file //p' ${etcd}/memory.stat`)) / 2 ** 20;
  expect(await cachedMiB()).toBeGreaterThanOrEqual(50);
  await vm.run('systemctl stop trivet-priority');
  expect(await cachedMiB()).toBeLessThan(10);
  expect(await vm.run('systemctl is-active etcd')).toBe('active');
});
