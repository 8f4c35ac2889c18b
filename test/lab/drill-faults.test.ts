/** Injects faults on a real host: each has its effect and no other, and is undone early, at its limit, and if the operator is killed. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { type Connections, openConnections } from '../../src/connection/open-connections.ts';
import { unavailableReason } from '../../src/drill/faults/available.ts';
import type { InjectInput } from '../../src/drill/faults/fault.ts';
import { faultNamed } from '../../src/drill/faults/faults.ts';
import { faultsLeftOn } from '../../src/drill/faults/faults-left.ts';
import { inject } from '../../src/drill/faults/inject.ts';
import { monotonicMs } from '../../src/drill/probes/monotonic.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import { labStatus } from '../../src/lab/lab-status.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { powerOn } from '../../src/lab/power.ts';
import { labSwitchNamespace, runInLab } from '../../src/lab/run-in-lab.ts';
import { packageRoot } from '../../src/local/package-root.ts';
import type { Cluster } from '../../src/model/cluster.ts';
import type { Connection } from '../../src/model/connection.ts';
import type { Host } from '../../src/model/host.ts';
import { bind, specOf } from '../fake-host/rehearsal.ts';
import { emit, until } from './on-lab.ts';
import { emptyStatus } from './parts/empty-status.ts';

const lab = 'faults';
// The same as in the tests of trivet care, so that they share an image.
const packages = ['conntrack', 'curl', 'iproute2', 'ipvsadm', 'kmod', 'nftables'];
const signal = new AbortController().signal;
/** Stands in for another control-plane node: an address of this computer in the lab's network. */
const otherMaster = '192.0.2.12';
let file = '';
let cluster: Cluster;
let victim: Host;
let connections: Connections;
let connection: Connection;

beforeAll(async () => {
  await labDown(lab, { emit });
  file = (await labUp({ name: lab, shape: { masters: 1, workers: 0, etcd: 0, lb: 0 }, packages, etcdDiskMb: 256, vip: true, emit }))
    .clusterFile;
  const text = readFileSync(file, 'utf8');
  const others = [otherMaster, '192.0.2.13'].map((address, index) => `    - {name: m${index + 2}, address: ${address}, roles: [master]}\n`);
  cluster = { ...bind(specOf(`${text}${others.join('')}`), undefined) };
  const [first] = cluster.hosts;
  if (first === undefined) throw new Error('the lab has no machine');
  victim = first;
  connections = openConnections({ environment: process.env, prefix: ['nsenter', `--net=${labSwitchNamespace(lab)}`] });
  connection = await connections.connect(victim);
  await inLab('ip', 'address', 'add', `${otherMaster}/24`, 'dev', 'br0');
  await onVictim('mkdir -p /run/sshd; /usr/sbin/sshd -p 2222');
});

afterEach(async () => {
  expect(await traces()).toBe('');
});

afterAll(async () => {
  await connections?.closeAll();
  await labDown(lab, { emit });
});

describe('faults of the network', () => {
  test('machine-isolated: leaves only the operator’s SSH and loopback; is listed; is idempotent; an early recovery disarms the undo', async () => {
    const before = monotonicMs();
    const injected = await injectFault('machine-isolated', { id: 'one' });
    expect(injected.atMs).toBeGreaterThan(before);
    expect(injected.atMs).toBeLessThan(monotonicMs());
    expect([await answers(22), await answers(2222), await answers(22, otherMaster)]).toEqual([true, false, false]);
    expect(await onVictim('bash -c "exec 3<> /dev/tcp/127.0.0.1/2222; head -c 4 <&3"')).toBe('SSH-');
    expect(await faultsLeftOn(connections.connect, [victim])).toEqual([
      expect.stringMatching(
        /^machine-isolated of drill one is on m1: m1 undoes it by itself in \d+ s; to undo it now: ssh root@192.0.2.11 sh \/var/,
      ),
    ]);
    await expect(injectFault('machine-mute', { id: 'two' })).rejects.toMatchObject({
      code: 'DRILL_FAULT',
      message: expect.stringContaining('drill one'),
    });
    expect(await answers(2222)).toBe(false);
    const again = await injectFault('machine-isolated', { id: 'one' });
    const healed = await again.recover();
    expect(healed.atMs).toBeLessThan(monotonicMs());
    expect(await answers(2222)).toBe(true);
    expect(await again.recover()).toEqual(healed);
    await injected.recover();
  });

  test.each<[string, boolean]>([
    ['machine-deaf', false],
    ['machine-mute', false],
    ['master-cut-off', true],
    ['multicast-blocked', true],
    ['packet-loss', true],
  ])('%s is injected and undone; clients are served meanwhile: %s', async (fault, served) => {
    const injected = await injectFault(fault);
    if (fault !== 'packet-loss') expect(await answers(2222)).toBe(served);
    expect(await onVictim('nft list table inet trivet-drill')).toContain('drop');
    if (fault === 'master-cut-off') expect(await answers(2222, otherMaster)).toBe(false);
    await injected.recover();
    expect([await answers(2222), await answers(2222, otherMaster)]).toEqual([true, true]);
  });

  test('machine-power-off without a power switch: the host is unreachable, also for the operator, until its limit', async () => {
    const limitSeconds = 6;
    const injected = await injectFault('machine-power-off', { limitSeconds });
    await until('the host is unreachable', 5, async () => !(await answers(22)), 50);
    const healed = await injected.recover();
    expect(healed.atMs - injected.atMs).toBeGreaterThan((limitSeconds - 2) * 1000);
    expect(healed.atMs - injected.atMs).toBeLessThan((limitSeconds + 30) * 1000);
    expect(await answers(2222)).toBe(true);
  });

  test('if the operator is killed, the host undoes the fault itself, at its limit', async () => {
    const limitSeconds = 8;
    const child = spawn(
      process.execPath,
      [join(packageRoot(), 'test/lab/parts/inject-and-wait.ts'), file, 'machine-isolated', 'orphan', String(limitSeconds)],
      {
        stdio: ['ignore', 'pipe', 'inherit'],
      },
    );
    const [line] = await once(createInterface({ input: child.stdout }), 'line');
    expect(line).toBe('injected');
    const injectedMs = monotonicMs();
    child.kill('SIGKILL');
    expect(await answers(2222)).toBe(false);
    await until('the host answers again', 60, () => answers(2222), 100);
    const seconds = (monotonicMs() - injectedMs) / 1000;
    console.log(`undone after ${seconds.toFixed(1)} s, with a limit of ${limitSeconds} s`);
    expect(seconds).toBeGreaterThan(limitSeconds / 2);
    // The record of the recovery time, which no operator has read yet.
    await until(
      'the record of the recovery',
      30,
      async () => (await onVictim('cat /run/trivet-drill-orphan.healed; rm /run/trivet-drill-orphan.healed')).startsWith('healed '),
      200,
    );
    await until('nothing of the fault is left', 30, async () => (await traces()) === '', 200);
  });
});

describe('faults of processes', () => {
  beforeAll(async () => {
    const unit = '[Service]\nExecStart=/bin/sleep infinity\nRestart=always\nRestartSec=200ms\n';
    await connection.write('/etc/systemd/system/kubelet.service', unit, { mode: 0o644, owner: 'root:root' });
    // Must ignore processes that only resemble a static pod: pods of the API have a UUID.
    await onVictim(`cp /bin/sleep /run/kube-apiserver; systemctl daemon-reload; systemctl start kubelet
mkdir -p /var/log/pods/kube-system_kube-apiserver-m1_16bba7278c142d71d32e7d1b4f666c8c/kube-apiserver
systemd-run -q --unit=static -p Restart=always --slice=kubepods-burstable-pod16bba7278c142d71d32e7d1b4f666c8c.slice /run/kube-apiserver infinity
systemd-run -q --unit=user --slice=kubepods-burstable-pod16bba727_8c14_2d71_d32e_7d1b4f666c8c.slice /run/kube-apiserver infinity
/run/kube-apiserver infinity > /dev/null 2>&1 &`);
  });

  const pidOf = (unit: string) => onVictim(`systemctl show -p MainPID --value ${unit}`);
  const stateOf = async (unit: string) => (await onVictim(`sed -n 's/^State:.//p' /proc/${await pidOf(unit)}/status`)).slice(0, 1);

  test.each([
    ['kubelet', 'kubelet'],
    ['apiserver', 'static'],
  ] as const)('%s: killed and restarted give a new process; frozen keeps the same one', async (name, unit) => {
    const first = await pidOf(unit);
    const others = await pidOf('user');
    await (await injectFault(`${name}-killed`)).recover();
    const second = await pidOf(unit);
    expect(second).not.toBe(first);
    await (await injectFault(`${name}-restarted`)).recover();
    const third = await pidOf(unit);
    expect(third).not.toBe(second);
    const frozen = await injectFault(`${name}-frozen`);
    expect([await stateOf(unit), await stateOf('user')]).toEqual(['T', 'S']);
    await frozen.recover();
    expect([await stateOf(unit), await pidOf(unit), await pidOf('user')]).toEqual(['S', third, others]);
  });

  test('recovers even if the frozen process was killed and replaced meanwhile', async () => {
    const frozen = await injectFault('apiserver-frozen');
    await onVictim(`kill -9 ${await pidOf('static')}`);
    await frozen.recover();
    expect(await stateOf('static')).toBe('S');
  });
});

describe('other faults', () => {
  test('etcd-disk-full fills the disk completely, and frees it again', async () => {
    const injected = await injectFault('etcd-disk-full');
    expect((await connection.run(['dd', 'if=/dev/zero', 'of=/var/lib/etcd/more', 'bs=4k', 'count=1'])).stderr).toContain('No space left');
    await injected.recover();
    expect(await onVictim('rm -f /var/lib/etcd/more; ls /var/lib/etcd | grep -v lost+found; true')).toBe('');
  });

  test('machine-reboot is verified by a new boot id; the host’s undo stays armed', async () => {
    const bootId = 'cat /proc/sys/kernel/random/boot_id';
    const before = await onVictim(bootId);
    const real = { ...cluster, lab: undefined };
    const injected = await injectFault('machine-reboot', { view: { cluster: real, status: emptyStatus } });
    // Hosts of the lab stay off after a reboot; real ones would not. powerOn() would wait for sshd of a host that is still shutting down.
    await until('the host is off', 90, async () => (await labStatus()).find(({ name }) => name === lab)?.state === 'off', 200);
    await powerOn({ lab, machine: 'm1', emit });
    expect(await onVictim('systemctl is-active trivet-drill-undo-test.timer')).toBe('active');
    await injected.recover();
    expect(await onVictim(bootId)).not.toBe(before);
  });

  test.each<[string, RegExp]>([
    ['clock-moved', /container/],
    ['machine-frozen', /only in a lab/],
    ['machine-reboot', /power switch/],
    ['containerd-killed', /does not run there/],
    ['vip-drift', /does not run there/],
    ['balancer-killed', /has no balancer/],
    ['scheduler-frozen', /no kube-scheduler of a static pod/],
  ])('%s is not available there, with the reason; inject() refuses it and leaves nothing', async (fault, why) => {
    const input = { fault: named(fault), victim, view: { cluster, status: emptyStatus }, connect: connections.connect, power: undefined };
    expect(await unavailableReason(input)).toMatch(why);
    await expect(injectFault(fault)).rejects.toMatchObject({ code: 'DRILL_FAULT', message: expect.stringMatching(why) });
  });
});

function named(name: string) {
  const fault = faultNamed(name);
  if (fault === undefined) throw new Error(`no fault ${name}`);
  return fault;
}

function injectFault(fault: string, more: Partial<InjectInput> = {}) {
  const view = { cluster, status: emptyStatus };
  return inject({
    fault: named(fault),
    victim,
    view,
    connect: connections.connect,
    power: undefined,
    id: 'test',
    limitSeconds: 120,
    signal,
    ...more,
  });
}

async function onVictim(script: string): Promise<string> {
  const { code, stdout, stderr } = await connection.run(['sh', '-c', script]);
  if (code !== 0) throw new Error(`${script}: exit ${code}: ${stdout}${stderr}`);
  return stdout.trim();
}

function inLab(...argv: readonly string[]) {
  return runInLab(lab, argv, { timeoutSeconds: 20 });
}

/** Whether sshd answers on that port. */
async function answers(port: number, from = '192.0.2.1'): Promise<boolean> {
  const { stdout } = await inLab('curl', '-s', '--interface', from, '--max-time', '1', `telnet://${victim.address}:${port}`);
  return stdout.startsWith('SSH-');
}

/** Everything that a drill has left on the host. */
function traces(): Promise<string> {
  return onVictim(`ls -d /var/lib/trivet-drill /run/trivet-drill* /etc/systemd/system/*trivet-drill* /etc/systemd/system/*/*trivet-drill* 2> /dev/null
nft list tables | grep trivet-drill
systemctl list-units --all --plain --no-legend 'trivet-drill*'
true`);
}
