/** After an interruption or a restore, other commands know what is unfinished. About ten minutes. */

import { existsSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { labNetwork } from '../../../src/lab/lab-plan.ts';
import { powerOff, powerOn } from '../../../src/lab/power.ts';
import type { Problem } from '../../../src/model/check.ts';
import { fetchedDirectory, localBackupDirectory } from '../../../src/operations/restore/known-backups.ts';
import { emit, expectNothingToChange, healthyStatus, onHost, outputOf, trivet, trivetOk, until } from '../../lab/on-lab.ts';
import { defaultsLab } from '../../lab/parts/defaults-lab.ts';
import { runKilledAfter } from '../../lab/parts/kill-often.ts';

const { name, file, run, kubectl, set, refusal } = defaultsLab();
const controlPlane = ['m1', 'm2', 'm3'];

async function findings(): Promise<readonly Problem[]> {
  const { code, stdout } = await trivet(['status', '-f', file, '-o', 'json']);
  expect(code).toBe(1);
  return JSON.parse(stdout).findings;
}

/** Returns the name of a backup that only a host has. */
async function backup(): Promise<string> {
  const directory = mkdtempSync(join(tmpdir(), 'trivet-records-'));
  await trivetOk('backup', 'now', '--to', directory, '-f', file);
  const [made = ''] = globSync(join(directory, '*.tar.gz'));
  rmSync(directory, { recursive: true });
  return basename(made, '.tar.gz');
}

async function killIn(phase: string, events: number, ...args: readonly string[]): Promise<void> {
  expect(await runKilledAfter(name, [...args, '-f', file], { phase, events, delayMs: 0 })).toMatchObject({ killed: true });
}

async function expectNothingLeft(backupName: string): Promise<void> {
  for (const host of controlPlane)
    expect((await onHost(name, host, 'ls -d /var/lib/trivet-backup/restore /var/lib/etcd/trivet-restore')).stdout).toBe('');
  expect([fetchedDirectory(name), join(localBackupDirectory(name), `${backupName}.tar.gz`)].filter(existsSync)).toEqual([]);
}

test('a restore that was killed before it replaced data is finished or abandoned, and up chooses neither', async () => {
  const made = await backup();
  await kubectl('create configmap after-backup');
  onTestFinished(async () => void (await kubectl('delete configmap after-backup --ignore-not-found')));
  await trivetOk('restore', made, '--discard-changes', '--dry-run', '-f', file);
  await expectNothingLeft(made);
  for (const phase of ['prepare-restore', 'stop-control-plane']) {
    await killIn(phase, phase === 'prepare-restore' ? 8 : 1, 'restore', made, '--discard-changes');
    const refused = await refusal('up');
    for (const part of [`a restore of ${made} is unfinished`, `trivet restore ${made} --discard-changes`, 'trivet restore --abandon'])
      expect(refused).toContain(part);
    await run('restore', '--abandon');
    await expectNothingLeft(made);
  }
  await healthyStatus(file);
  expect(await kubectl('get configmap after-backup -o name')).toContain('after-backup');
});

test('a node that loses power during a restore: every command names the restore, and its remedy finishes it', async () => {
  const made = await backup();
  // Holds m1 between the stop and the switch, which waits for this lock.
  const hold = 'until [ -e /var/lib/trivet-backup/restore/stopped ]; do sleep 0.01; done; flock /var/lib/etcd/member/snap/db sleep 60';
  await outputOf(name, 'm1', `systemd-run timeout 180 sh -c '${hold}'`);
  let pid = 0;
  const restoring = trivet(['restore', made, '--discard-changes', '-f', file, '-y'], {
    started: (started) => {
      pid = started;
    },
  });
  const switched = 'cd /var/lib/trivet-backup && cmp restore/stopped restored';
  for (const host of ['m2', 'm3'])
    await until(`${host} has the restored data`, 60, async () => (await onHost(name, host, switched)).code === 0);
  await powerOff({ lab: name, machine: 'm1', emit });
  // Saves the time until it notices.
  process.kill(pid, 'SIGKILL');
  await restoring;
  await powerOn({ lab: name, machine: 'm1', emit });
  await until('m1 can be reached', 60, async () => (await onHost(name, 'm1', 'true')).code === 0);

  const message = `a restore of ${made} is unfinished: the restored data are on m2, m3, and the former ones on m1`;
  const [first, ...others] = await findings();
  expect([first?.message, others.filter(({ severity }) => severity === 'error')]).toEqual([message, []]);
  const { stdout } = await trivet(['doctor', '-f', file]);
  expect([stdout.includes(`a restore of ${made} is unfinished`), /firewall|kube-proxy/.test(stdout)]).toEqual([true, false]);
  expect(await refusal('up')).toContain(`a restore of ${made} is unfinished`);
  await run(...(/finish it: trivet (.*)/.exec(first?.remedy ?? '')?.[1] ?? '').split(' '));
  await healthyStatus(file);
  await expectNothingLeft(made);

  const plan = await trivet(['restore', made, '--discard-changes', '--dry-run', '-f', file]);
  expect(Number(/lost +(\d+) changes/.exec(plan.stdout)?.[1])).toBeLessThan(10_000);
});

test('a change of settings that stops after m1 is unfinished until up has run', async () => {
  const before = readFileSync(file, 'utf8');
  onTestFinished(() => writeFileSync(file, before));
  set('kubernetes.kubeadm', { clusterConfiguration: { scheduler: { extraArgs: [{ name: 'v', value: '1' }] } } });
  // Three steps, each started and changed.
  await killIn('control-plane-settings', 6, 'up');
  expect((await findings())[0]).toMatchObject({ message: 'a change of settings is unfinished', remedy: 'finish it: trivet up' });
  const { stdout } = await trivet(['doctor', '-f', file]);
  expect([stdout.includes('a change of settings is unfinished'), stdout.includes('the same everywhere')]).toEqual([true, false]);
  writeFileSync(file, before);
  await run('up');
  await healthyStatus(file);
});

test('a damaged record is named, and never taken for an absent one', async () => {
  const path = '/var/lib/trivet/upgrade.json';
  onTestFinished(async () => void (await outputOf(name, 'm2', `rm -f ${path}`)));
  await outputOf(name, 'm2', `echo '{"from":"v1.' > ${path}`);
  expect((await findings())[0]).toMatchObject({ host: 'm2', message: `${path} is damaged (it is not JSON)` });
  expect(await refusal('up')).toContain(`${path} is damaged`);
});

test('a backup with another address: restore stores the present one again, and up repairs a certificate that lacks it', async () => {
  const { address } = (await healthyStatus(file)).endpoint;
  const admin = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
  await kubectl(`-n kube-system get configmap kubeadm-config -o json | sed s/${address}/${labNetwork.vip}/g | ${admin} replace -f -`);
  await kubectl('-n kube-system annotate --overwrite secret trivet-cluster trivet.dev/sha256=earlier');
  expect(await run('restore', await backup(), '--discard-changes')).toContain('follow the cluster file again');
  expect(await kubectl('-n kube-system get configmap kubeadm-config -o jsonpath={.data}')).toContain(address);

  // As on a node that has joined with the settings of the backup.
  const pki = '/etc/kubernetes/pki';
  const flags =
    '--kubernetes-version $(kubeadm version -o short) --control-plane-endpoint apiserver.cluster.local --apiserver-advertise-address 192.0.2.13';
  await outputOf(name, 'm3', `rm ${pki}/apiserver.* && kubeadm init phase certs apiserver ${flags}`);
  const found = await findings().finally(() => run('up'));
  const message = `the apiserver's certificate is not valid for ${address}`;
  expect(found).toContainEqual(expect.objectContaining({ host: 'm3', message, remedy: 'trivet up' }));
  await healthyStatus(file);
});

test('after a restore of a backup from before a move, the API has the new endpoint', async () => {
  const before = readFileSync(file, 'utf8');
  const made = await backup();
  onTestFinished(async () => {
    writeFileSync(file, before);
    await run('endpoint', 'move', '--keep-old');
    await run('endpoint', 'retire', '--now');
  }, 600_000);
  await run('endpoint', 'move', '--to', 'vip-on-masters/haproxy', '--vip', labNetwork.vip, '--keep-old');
  await run('endpoint', 'retire', '--now');
  await run('restore', made, '--discard-changes');
  expect(await kubectl('-n kube-system get configmap kubeadm-config -o jsonpath={.data}')).toContain(labNetwork.vip);
  const [server = 'none'] = /server: \S+/.exec(await outputOf(name, 'm1', 'grep server: /etc/kubernetes/admin.conf')) ?? [];
  expect(server).not.toMatch(/:6443$/);
  for (const map of ['-n kube-system kube-proxy', '-n kube-public cluster-info'])
    expect(await kubectl(`get configmap ${map} -o jsonpath={.data}`)).toContain(server);
  await healthyStatus(file);
  await expectNothingToChange(file);
});
