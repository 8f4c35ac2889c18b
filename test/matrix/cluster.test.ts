/** Builds a cluster on real hosts, grows it from one control-plane node to three, causes failures, and resets it. */

import { writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { beforeAll, expect, test } from 'vitest';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import type { Lab } from '../../src/lab/lab-file.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { powerOff, powerOn } from '../../src/lab/power.ts';
import { defaultKubernetesVersion } from '../../src/versions/versions.ts';
import {
  emit,
  expectNothingToChange,
  healthyStatus,
  onHost,
  outputOf,
  testBundle,
  trivet,
  trivetOk,
  until,
  vipHolder,
  vipHolders,
} from '../lab/on-lab.ts';
import { drillSuite } from '../lab/parts/drill-suite.ts';
import { endLabAfterAll, keptLab } from '../lab/parts/end-lab.ts';
import { networkSuite } from '../lab/parts/network-suite.ts';
import { vipSuite } from '../lab/parts/vip-suite.ts';

const lab = 'clustertest';
const masters = ['m1', 'm2', 'm3'];
const all = [...masters, 'w1'];
const file = labDirectories(lab).clusterFile;
const small = join(labDirectories(lab).directory, 'one-master.yaml');
const admin = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';

let machines: Lab;

beforeAll(async () => {
  machines = (await keptLab(lab)) ?? (await createHosts());
});

async function createHosts(): Promise<Lab> {
  const bundle = await testBundle();
  await labDown(lab, { emit });
  const made = (await labUp({ name: lab, shape: { masters: 3, workers: 1, etcd: 0, lb: 0 }, bundle, vip: true, emit })).lab;
  const text = await readFile(file, 'utf8');
  writeFileSync(small, text.replace(/^.*name: (m2|m3),.*\n/gm, ''));
  return made;
}

endLabAfterAll(lab, file);

test('plan on new hosts lists the steps and changes nothing', async () => {
  const plan = JSON.parse(await trivetOk('plan', '-f', file, '--verbose', '-o', 'json'));
  expect(plan.steps.map((step: { id: string }) => step.id)).toContain('first-master/kubeadm-init');
  expect(plan.steps.filter((step: { id: string }) => step.id === 'join-masters/etcd-join')).toHaveLength(2);
  expect((await onHost(lab, 'm1', 'test -e /var/lib/trivet')).code).toBe(1);
});

test('up builds a cluster of one control-plane node and a worker', async () => {
  await trivetOk('up', '-f', small, '-y');
  // `up` has waited for them; a busy kubelet may report late once.
  await until(
    'two nodes are Ready',
    30,
    async () => (await outputOf(lab, 'm1', `${admin} get nodes --no-headers | grep -cw Ready`)) === '2',
  );
});

test('up joins new hosts, control-plane nodes too, without restarting the existing apiserver', async () => {
  const apiserver = await outputOf(lab, 'm1', 'pgrep -x kube-apiserver');
  await trivetOk('up', '-f', file, '-y');
  expect((await healthyStatus(file)).etcd).toMatchObject({ voters: 3, healthy: 3, quorum: 2, spare: 1 });
  expect(await outputOf(lab, 'm1', 'pgrep -x kube-apiserver')).toBe(apiserver);
});

test('up again changes nothing', async () => {
  await expectNothingToChange(file);
  await until('plan --exit-code ends with 0', 30, async () => (await trivet(['plan', '-f', file, '--exit-code'])).code === 0);
});

test('kubelets use the local apiserver on control-plane nodes, and the endpoint on workers', async () => {
  expect(await outputOf(lab, 'm2', "grep -o 'server: .*' /etc/kubernetes/kubelet.conf")).toBe('server: https://192.0.2.12:6443');
  expect(await outputOf(lab, 'w1', "grep -o 'server: .*' /etc/kubernetes/kubelet.conf")).toBe(
    'server: https://apiserver.cluster.local:6443',
  );
});

test('refuses a second operator while one is at work', async () => {
  await onHost(lab, 'm1', 'mkdir -p /run/trivet');
  const [first, second] = await Promise.all([trivet(['up', '-f', file, '-y']), delay(1500).then(() => trivet(['up', '-f', file, '-y']))]);
  const codes = [first.code, second.code].sort();
  // If the first finished before the second started, both succeed.
  if (codes[1] !== 0) expect(`${first.stderr}${second.stderr}`).toContain('error LOCKED');
  const holder = onHost(lab, 'm1', 'exec 9> /run/trivet/operator.lock; flock 9; echo $$ > /run/holder; exec sleep 900', 1000);
  await until('the lock is taken', 30, async () => (await onHost(lab, 'm1', 'test -s /run/holder')).code === 0);
  const refused = await trivet(['up', '-f', file, '-y']);
  expect(refused.code).toBe(1);
  expect(refused.stderr).toContain('error LOCKED');
  await outputOf(lab, 'm1', 'kill $(cat /run/holder)');
  await holder;
});

networkSuite(lab);

test.each(['w1', 'm1'])(
  'after nft flush ruleset and ip route flush on %s, status reports it, and Services work again within 20 s',
  async (machine) => {
    const clusterIp = await outputOf(lab, 'm1', `${admin} get service hello -o jsonpath={.spec.clusterIP}`);
    const kernelState = () =>
      outputOf(lab, machine, "nft list tables | grep -E ' (trivet|kube-proxy)' | sort; ip -o route show proto 201 | sort");
    const before = await kernelState();
    // As a reload of nftables.service and a restart of systemd-networkd do.
    await outputOf(lab, machine, 'systemctl kill -s STOP trivet-kernel-state; nft flush ruleset; ip route flush proto 201');
    const status = JSON.parse((await trivet(['status', '-f', file, '-o', 'json'])).stdout);
    await outputOf(lab, machine, 'systemctl kill -s CONT trivet-kernel-state');
    expect(status.problems).toContainEqual(expect.stringMatching(`${machine}: missing in the kernel: `));
    const seconds = await until(
      'the Service answers',
      20,
      async () => (await onHost(lab, machine, `curl -sf -m 1 http://${clusterIp}/`)).code === 0,
      200,
    );
    console.log(`ruleset and routes emptied on ${machine}: Services answer after ${seconds.toFixed(1)} s`);
    await until('nothing is missing', 30, async () => (await onHost(lab, machine, '/usr/local/lib/trivet/kernel-state check')).code === 0);
    // Also finds what no component has declared to kernel-state.
    await expect.poll(kernelState, { timeout: 30_000 }).toBe(before);
  },
);

/** A drill below measures the effect on clients. */
test('if the VIP holder loses power, the VIP moves; after the boot the host has its routes', async () => {
  const holder = await vipHolder(lab, masters);
  await powerOff({ lab, machine: holder, emit });
  await until('the VIP on another host', 30, async () => (await vipHolders(lab, masters)).some((name) => name !== holder));
  await vipHolder(lab, masters);
  await powerOn({ lab, machine: holder, emit });
  await healthy();
  await vipHolder(lab, masters);
  // Its pod routes are restored at boot.
  const address = await outputOf(lab, 'm1', `${admin} get pods -l app=hello -o jsonpath='{.items[?(@.spec.nodeName=="w1")].status.podIP}'`);
  await until(
    'the pod network after the boot',
    60,
    async () => (await onHost(lab, holder, `curl -sf -m 2 http://${address.split(' ')[0]}:8080/`)).code === 0,
  );
});

vipSuite(lab);

test('eight quick crashes stop no service for good', async () => {
  const units = ['kubelet', 'containerd', 'keepalived', 'trivet-vip-watch', 'trivet-api-gate', 'trivet-etcd-watch'];
  await outputOf(lab, 'm2', `for i in 1 2 3 4 5 6 7 8; do systemctl kill -s KILL ${units.join(' ')}; sleep 0.6; done`);
  for (const unit of units)
    await until(`${unit} runs`, 30, async () => (await onHost(lab, 'm2', `systemctl is-active ${unit}`)).code === 0);
  await healthy();
});

test('the VIP returns to the first host with preempt, and stays without it', async () => {
  const preempting = join(labDirectories(lab).directory, 'preempt.yaml');
  writeFileSync(
    preempting,
    (await readFile(file, 'utf8')).replace('scheme: vip-on-masters', 'scheme: {kind: vip-on-masters, preempt: true}'),
  );
  await trivetOk('up', '-f', preempting, '-y');
  await until('the VIP on m1', 60, async () => (await vipHolders(lab, masters)).includes('m1'));
  expect(await vipHolder(lab, masters)).toBe('m1');
  await outputOf(lab, 'm1', 'systemctl stop keepalived');
  await until('the VIP on another host', 30, async () => !(await vipHolders(lab, masters)).includes('m1'));
  await outputOf(lab, 'm1', 'systemctl start keepalived');
  await until('the VIP back on m1', 40, async () => (await vipHolders(lab, masters)).includes('m1'));
  expect(await vipHolder(lab, masters)).toBe('m1');
  await trivetOk('up', '-f', file, '-y');
  await outputOf(lab, 'm1', 'systemctl stop keepalived');
  await until('the VIP on another host', 30, async () => !(await vipHolders(lab, masters)).includes('m1'));
  await outputOf(lab, 'm1', 'systemctl start keepalived');
  await delay(5000);
  expect(await vipHolders(lab, masters)).not.toContain('m1');
  await healthy();
});

test('with one control-plane node off, up works on the others; the next run completes it', async () => {
  const directory = labDirectories(lab).directory;
  const text = await readFile(file, 'utf8');
  const variant = (name: string, changed: string) => {
    expect(changed).not.toBe(text);
    writeFileSync(join(directory, name), changed);
    return join(directory, name);
  };
  const labelled = variant('labelled.yaml', text.replace(/(name: w1,.*?)}/, '$1, labels: {disk: ssd}}'));
  await powerOff({ lab, machine: 'm3', emit });
  // The label and its record, and the cluster file that m1 and m2 keep.
  expect(await trivet(['plan', '-f', labelled, '--exit-code'])).toMatchObject({ code: 2 });
  expect(JSON.parse(await trivetOk('up', '-f', labelled, '-y', '-o', 'json'))).toMatchObject({ changed: 5, skipped: ['m3'] });
  expect(await outputOf(lab, 'm1', `${admin} get nodes -l disk=ssd -o name`)).toBe('node/w1');
  const without = await trivet(['up', '-f', variant('without-m3.yaml', text.replace(/^.*name: m3,.*\n/m, '')), '-y', '--allow-even']);
  expect([without.code, without.stderr]).toEqual([1, expect.stringContaining('cluster-members: m3 (192.0.2.13) is a control-plane node')]);
  const newer = variant('newer.yaml', text.replace(/^ *bundle:.*\n/m, '').replace(/(version: v1)\.\d+/, '$1.99'));
  const upgraded = await trivet(['up', '-f', newer, '-y']);
  expect([upgraded.code, upgraded.stderr]).toEqual([
    1,
    expect.stringContaining(`set spec.kubernetes.version to ${defaultKubernetesVersion}`),
  ]);
  await powerOn({ lab, machine: 'm3', emit });
  await healthy();
  // Only the cluster file that m3 keeps.
  expect(JSON.parse(await trivetOk('up', '-f', labelled, '-y', '-o', 'json'))).toMatchObject({ changed: 1, skipped: [] });
});

drillSuite({ step: (what, work) => test(what, work), cluster: () => ({ lab: machines, file }) });

test('reset removes everything in the receipts and verifies it; plan then starts from scratch', async () => {
  const before = await trivet(['reset', '-f', file]);
  expect(before.stderr).toContain('CONFIRMATION');
  // After a kill it continues.
  for (const seconds of [4, 6]) {
    const killed = await trivet(['reset', '-f', file, '-y'], {
      started: (pid) => setTimeout(() => process.kill(pid, 'SIGKILL'), seconds * 1000),
    });
    expect(killed.code).toBe(137);
  }
  await trivetOk('reset', '-f', file, '-y');
  for (const machine of all) {
    const inKernel = await onHost(
      lab,
      machine,
      'ip -o address show | grep -v " lo \\| eth0 "; ip -o address show to 192.0.2.100/32; ip route show table all proto 201; nft list tables; grep -o " /var/lib/kubelet/[^ ]*\\| /run/netns/[^ ]*" /proc/mounts; ls /sys/class/net | grep -v "^lo$\\|^eth0$"',
    );
    expect([machine, inKernel.stdout]).toEqual([machine, '']);
    const left = await onHost(
      lab,
      machine,
      'ls -d /etc/kubernetes /var/lib/trivet /opt/trivet /usr/local/bin/kubelet /etc/containerd /etc/keepalived /etc/systemd/system/kubelet.service /etc/cni /opt/cni 2>/dev/null; grep -l trivet /etc/hosts; pgrep -x "kubelet|containerd|keepalived|etcd|kube-apiserver"; ls -A /var/lib/etcd /var/lib/kubelet | grep -v :; dpkg -l containerd keepalived 2>/dev/null | grep ^ii',
    );
    expect(
      left.stdout
        .trim()
        .replace(/^\/var\/lib.*$/gm, '')
        .trim(),
    ).toBe('');
  }
  const again = await trivet(['reset', '-f', file, '-y']);
  expect(again.stdout).toContain('nothing to remove');
  const plan = JSON.parse(await trivetOk('plan', '-f', file, '--verbose', '-o', 'json'));
  expect(plan.steps.map((step: { id: string }) => step.id)).toContain('first-master/kubeadm-init');
});

const healthy = () => healthyStatus(file);
