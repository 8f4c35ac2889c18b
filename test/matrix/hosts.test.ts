/** Hosts of other distributions: the private root and the distribution's own programs, an old kernel, and data on another disk. */

import { cpSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parseDocument } from 'yaml';
import { hashFile } from '../../src/bundle/hash-file.ts';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { powerOff, powerOn } from '../../src/lab/power.ts';
import { toolsFolderIn } from '../../src/versions/host-tools.ts';
import { emit, expectNothingToChange, healthyStatus, onHost, outputOf, testBundle, trivet, trivetOk } from '../lab/on-lab.ts';
import { untilDoctorFindsNothing } from '../lab/parts/doctor-suite.ts';
import { endLabAfterAll } from '../lab/parts/end-lab.ts';
import { largeScratch } from '../lab/parts/own-releases.ts';

const name = 'hoststest';
const file = labDirectories(name).clusterFile;
const scratch = largeScratch();
const both = ['m1', 'w1'];
const on = (host: string, command: string) => outputOf(name, host, command);
const run = (...args: readonly string[]) => trivetOk(...args, '-f', file, '-y');
const processOf = (unit: string) => `/proc/$(systemctl show --property MainPID --value ${unit})`;
/** Only trivet is deceived: the kernel stays that of this computer. */
const oldKernel = `printf '#!/bin/sh\\n[ "$1" = -r ] && echo 4.18.0-553.el8_10.x86_64 || exec /bin/uname "$@"\\n' > /usr/local/bin/uname; chmod +x /usr/local/bin/uname`;

afterAll(() => rmSync(scratch, { recursive: true }));
endLabAfterAll(name, file);

describe('two stripped hosts', () => {
  // Kubernetes creates these empty directories where a host lacks them.
  const files =
    "find /opt /usr /etc /data ! -name '*-' ! -name .pwd.lock | grep -vxE '/etc/ssl(/certs)?|/usr/lib/modules|/usr/libexec/kubernetes.*' | sort; cat /etc/passwd /etc/group";
  let before: string[];

  beforeAll(async () => {
    await freshLab(['stripped'], await testBundle());
    setKeys({
      scheme: { kind: 'vip-on-masters', proxy: 'haproxy' },
      controlPlaneEndpoint: { address: '192.0.2.100', port: 8443 },
      directories: { containerd: '/data/containerd', kubelet: '/data/kubelet' },
    });
    await on('w1', oldKernel);
  });

  test('a noexec /opt is refused before any change, and so is a missing or used directory', async () => {
    await on('m1', 'mount -t tmpfs -o noexec none /opt; mkdir -p /data/kubelet/mine');
    const { stderr } = await trivet(['up', '-f', file, '-y']);
    await on('m1', 'umount /opt; rm -r /data');
    for (const found of ['m1: /opt is mounted with noexec', 'm1: /data/kubelet is not an empty', 'w1: there is no directory /data/'])
      expect(stderr).toContain(found);
    for (const host of both) expect((await onHost(name, host, 'ls -d /var/lib/trivet/* /opt/*')).stdout).toBe('');
  });

  test('so are a small /opt, foreign files in it, a dead link and a missing program', async () => {
    await on('m1', 'mount -t tmpfs -o size=100m none /opt; mkdir -p /opt/trivet/tools');
    await on('w1', 'ln -s /nowhere /opt/trivet; mv /usr/bin/find /root');
    const { stderr } = await trivet(['up', '-f', file, '-y']);
    await on('m1', 'umount /opt');
    await on('w1', 'rm /opt/trivet; mv /root/find /usr/bin');
    for (const found of ['m1: 0.1 GB free on /opt', 'm1: /opt/trivet/tools is in the way', 'w1: /opt/trivet is a file, or a link'])
      expect(stderr).toContain(found);
    expect(stderr).toMatch(/nothing was changed.*w1: find is not installed.*dnf install -y findutils/s);
  });

  test('form a cluster whose programs load no library of the host, and whose kube-proxy uses iptables for an old kernel', async () => {
    // The lab's disk for images takes the place of a second one.
    const disk = 'mkdir /data /var/lib/containerd/lost+found; mount --bind /var/lib/containerd/lost+found /data';
    const atBoot = "echo '/var/lib/containerd/lost+found /data none bind' >> /etc/fstab";
    for (const host of both) await on(host, `${disk}; ${atBoot}; systemctl daemon-reload`);
    before = await Promise.all(both.map((host) => on(host, files)));
    await run('up');
    for (const unit of ['keepalived', 'trivet-balancer']) {
      const libraries = (await on('m1', `cat ${processOf(unit)}/maps`)).match(/\/\S+\.so/g);
      expect(libraries?.filter((path) => !path.startsWith('/opt/trivet/'))).toEqual([]);
    }
    expect(await on('m1', 'curl -s http://127.0.0.1:10249/proxyMode')).toBe('iptables');
    expect(await onHost(name, 'w1', 'crictl ps')).toMatchObject({ stdout: expect.stringContaining('kube-proxy'), stderr: '' });
    await untilDoctorFindsNothing(file);
    await expectNothingToChange(file);
  });

  test('keep their data on the other disk, also after a power cut, and mount each volume once', async () => {
    await powerOff({ lab: name, machine: 'w1', emit });
    await powerOn({ lab: name, machine: 'w1', emit });
    await untilDoctorFindsNothing(file);
    for (const host of both) {
      await on(host, 'test /data/kubelet/pods -ef /var/lib/kubelet/pods && test /data/containerd -ef /var/lib/containerd');
      const mounts = await on(host, 'findmnt -lno TARGET');
      expect(mounts).toContain('/var/lib/kubelet/pods/');
      expect(mounts).not.toContain('/data/kubelet/');
    }
  });

  test('run the programs of a refreshed bundle, and lose the former ones', async () => {
    setKeys({ bundle: await withRenamedTools(await testBundle(), 'tools-000000000000') });
    await run('up');
    for (const unit of ['keepalived', 'trivet-balancer'])
      expect(await on('m1', `readlink ${processOf(unit)}/exe`)).toContain('/tools-000000000000/');
    for (const host of both) expect(await on(host, 'ls -d /opt/trivet/tools-*')).toBe('/opt/trivet/tools-000000000000');
    await healthyStatus(file);
  });

  test('have the same files and users as before after a reset', async () => {
    await run('reset');
    expect(await Promise.all(both.map((host) => on(host, files)))).toEqual(before);
  });
});

describe('Debian 12 with its own programs, beside a stripped host', () => {
  const host = (name: string, last: number, role: string) => ({ name, address: `192.0.2.${last}`, roles: [role] });
  const hosts = [host('m1', 11, 'master'), host('w1', 21, 'worker')];

  beforeAll(async () => {
    const bundle = join(scratch, 'two-releases');
    await trivetOk('bundle', 'create', '--from', 'source', '--release', 'trixie,bookworm', '--output', bundle);
    await freshLab(['bookworm', 'stripped'], bundle);
    setKeys({ scheme: { kind: 'local-proxy', proxy: 'nginx' }, controlPlaneEndpoint: undefined, programs: 'host', containerd: 'host' });
  });

  test('preflight names the packages for dnf', async () => {
    await expect(run('up')).rejects.toThrow(/w1: .*dnf install -y .*conntrack-tools .*nginx nginx-mod-stream; or remove spec.programs/s);
  });

  test('its older nft reads the rules of kube-proxy', async () => {
    // As while dpkg works for a killed run: this package of the host must not become trivet's.
    expect(await on('m1', 'dpkg-trigger --no-await /etc/dbus-1/system.d && dpkg-query -s dbus')).toContain('triggers-pending');
    setKeys({ hosts: hosts.slice(0, 1) });
    await on('m1', 'mkdir -p /etc/selinux; echo SELINUX=disabled > /etc/selinux/config');
    await run('up');
    expect(await on('m1', 'ls /opt/trivet/scripts/libexec')).toContain('pod-routes');
    expect(await on('m1', 'nft --version; nft list ruleset')).toMatch(/v1\.0\.6.*table ip kube-proxy.*map service-ips/s);
    expect(await on('m1', 'cat /var/lib/trivet/receipt.ndjson')).not.toContain('"dbus"');
  });

  test('a node whose kernel is too old for the mode of kube-proxy is refused', async () => {
    setKeys({ hosts, programs: undefined, containerd: undefined });
    await on('w1', oldKernel);
    await expect(run('up').finally(() => on('w1', 'rm /usr/local/bin/uname'))).rejects.toThrow(/w1: its kernel is older than 5.13/);
  });

  test('it keeps its programs running, while a new host gets those of the bundle', async () => {
    const running = `for process in ${processOf('trivet-balancer')} ${processOf('containerd')}; do echo $process; readlink $process/exe; done`;
    const before = await on('m1', running);
    await run('up');
    expect(await on('m1', running)).toBe(before);
    expect(before).toContain('/usr/sbin/nginx');
    expect(await on('w1', running)).toMatch(/\/opt\/trivet\/tools-\w+\/bin\/nginx/);
    await healthyStatus(file);
    await run('reset');
    expect(await on('m1', 'find /opt /usr/local -name trivet')).toBe('');
  });
});

async function freshLab(os: readonly string[], bundle: string): Promise<void> {
  await labDown(name, { emit });
  await labUp({ name, shape: { masters: 1, workers: 1, etcd: 0, lb: 0, os }, bundle, vip: true, emit });
}

function setKeys(keys: Readonly<Record<string, unknown>>): void {
  const document = parseDocument(readFileSync(file, 'utf8'));
  for (const [key, value] of Object.entries(keys)) {
    if (value === undefined) document.deleteIn(['spec', key]);
    else document.setIn(['spec', key], value);
  }
  writeFileSync(file, document.toString({ lineWidth: 0 }));
}

/** As after an update of one of Debian's packages. */
async function withRenamedTools(bundle: string, folder: string): Promise<string> {
  const copy = join(scratch, 'refreshed');
  cpSync(bundle, copy, { recursive: true });
  const text = readFileSync(join(copy, 'manifest.json'), 'utf8');
  const former = toolsFolderIn(text) ?? '';
  renameSync(join(copy, 'binaries', former), join(copy, 'binaries', folder));
  const path = `binaries/${folder}/tools.tar.gz`;
  const tar = gunzipSync(readFileSync(join(copy, path)))
    .toString('latin1')
    .replaceAll(former, folder);
  writeFileSync(join(copy, path), gzipSync(Buffer.from(tar, 'latin1'), { level: 1 }));
  const manifest = JSON.parse(text.replaceAll(former, folder));
  Object.assign(
    manifest.files.find((one: { path: string }) => one.path === path),
    await hashFile(join(copy, path)),
  );
  writeFileSync(join(copy, 'manifest.json'), JSON.stringify(manifest));
  return copy;
}
