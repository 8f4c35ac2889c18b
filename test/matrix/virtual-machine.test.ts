/** Debian's own kernel, with modules, cgroup v2 and AppArmor: as the computer of a lab, and as a node that loses its page cache. */

import { appendFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { careExecutable } from '../../src/bundle/care-executable.ts';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { completedMarker } from '../../src/model/receipt.ts';
import { emit, expectNothingToChange, healthyStatus, testBundle, trivet, trivetOk } from '../lab/on-lab.ts';
import { endLabAfterAll } from '../lab/parts/end-lab.ts';
import { largeScratch } from '../lab/parts/own-releases.ts';
import { virtualMachine, vmHost } from '../lab/parts/virtual-machine.ts';

const name = 'vmtest';
const file = labDirectories(name).clusterFile;
const scratch = largeScratch();
const up = ['up', '-f', file, '-y'];
let vm: Awaited<ReturnType<typeof virtualMachine>>;

beforeAll(async () => {
  const bundle = await testBundle();
  await labDown(name, { emit });
  const { lab } = await labUp({ name, shape: { masters: 1, workers: 0, etcd: 0, lb: 0 }, bundle, emit });
  writeFileSync(file, readFileSync(file, 'utf8').replace('  hosts:', '  network: {tunnel: always}\n$&'));
  // The lab reaches no mirror.
  const files = { '/root/bundle': bundle, [`/root/.cache/trivet/images/${basename(lab.image)}`]: lab.image };
  vm = await virtualMachine(name, scratch, { ...files, '/root/trivet': (await careExecutable()).path });
  await Promise.all([vm.powerOn(), trivetOk(...up)]);
});

afterAll(async () => {
  await vm?.powerOff();
  rmSync(scratch, { recursive: true });
});
endLabAfterAll(name, file);

describe('as a laptop with swap, whose disk is 90 % full', () => {
  const onPracticeHost = (command: string) => vm.run(`./trivet lab ssh m1 -- '${command}'`);

  beforeAll(async () => {
    await vm.run('fallocate -l 256M /swap && mkswap -q /swap && swapon /swap && fallocate -l 48G /films');
    expect(await vm.run('stat -fc %T /sys/fs/cgroup; df --output=pcent /; lsmod | grep -c br_netfilter || true')).toMatch(
      /^cgroup2fs\n.*\n (8[6-9]|9\d)%\n0$/,
    );
  });
  afterAll(() => vm.run('./trivet lab down --all -y; swapoff -a; rm /swap /films'));

  test('lab up boots a host that sees no swap, and leaves the bridges of the computer unfiltered', async () => {
    await vm.run('./trivet lab up --masters 1 --workers 0 --bundle bundle');
    expect(await onPracticeHost('cat /proc/swaps; systemctl is-system-running --wait; cat /sys/fs/cgroup/cgroup.controllers')).toMatch(
      /^running\ncpuset cpu .*memory .*pids/,
    );
    expect(await vm.run('cat /proc/sys/net/bridge/bridge-nf-call-iptables')).toBe('0');
  });

  test('the preflight of up passes, and kubeadm accepts the kernel', async () => {
    const { steps } = JSON.parse(await vm.run('./trivet plan -f .local/state/trivet/labs/demo/cluster.yaml -o json'));
    expect(steps.length).toBeGreaterThan(20);
    await vm.run(
      'for name in kubeadm kubelet; do ln bundle/binaries/kube .local/state/trivet/labs/demo/machines/m1/containerd/$name; done',
    );
    const checks = await onPracticeHost('PATH=$PATH:/var/lib/containerd kubeadm init phase preflight -v 1 2>&1 || true');
    expect(checks, checks).toContain('running system verification checks');
    // Others fail, for what up has not installed yet.
    expect(checks, checks).not.toMatch(/ERROR SystemVerification|Swap\]/);
  });
});

describe('as a worker', () => {
  beforeAll(() => appendFileSync(file, `    - {name: ${vmHost.name}, address: ${vmHost.address}, roles: [worker]}\n`));

  // One run each, which continues from what the disk has of the last.
  test.each([
    ['while its programs arrive', 'test -L /opt/trivet/tools'],
    ['after the import of the images', 'test -e /var/log/trivet/images-pin.log'],
    ['as soon as it counts as joined', `test -e ${completedMarker}`],
  ])('loses power during up, %s', async (_, condition) => {
    const running = trivet(up);
    const reached = vm.run(`until ${condition}; do sleep 1; done`);
    expect(await Promise.race([reached, running])).toBe('');
    await vm.powerOff();
    const [{ code }] = await Promise.all([running, vm.powerOn()]);
    expect(code).not.toBe(0);
  });

  test('recovers with the next up: its pods reach the others through the tunnel', async () => {
    // Emulated, it is busy for minutes after its boot.
    await vm.run('until crictl ps --name kube-proxy -q | grep -q .; do sleep 20; done; sleep 30');
    const { code, stderr } = await trivet(up);
    expect(code, stderr).toBe(0);
    await healthyStatus(file);
    expect(await vm.run('cat /sys/module/apparmor/parameters/enabled; ip -s link show type vxlan')).toMatch(/^Y\n.*RX:[^\n]*\n +[1-9]/s);
    await expectNothingToChange(file);
  });
});
