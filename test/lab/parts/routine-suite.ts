/** The commands for routine work, once each, on a cluster of m1, m2, m3 and w1 that is in use. */

import { expect, test } from 'vitest';
import { raiseAlarm } from '../../../bench/parts/raise-alarm.ts';
import { labStatus } from '../../../src/lab/lab-status.ts';
import { healthyStatus, outputOf, trivet, trivetOk, until } from '../on-lab.ts';
import { addonLab } from './addon-lab.ts';

type Step = (what: string, work: () => Promise<void>) => void;

const status = async (file: string) => (await trivet(['status', '-f', file])).stdout;

export const bootOf = (lab: string, host: string) => outputOf(lab, host, 'cat /proc/sys/kernel/random/boot_id');

export function routineSuite(name: string, step: Step): void {
  const { file, run, kubectl, refusal } = addonLab(name);

  test('the arguments of exec and ssh reach the hosts as typed', async () => {
    const words = ['a  b', "it's", '$HOME', '*', '`id`;', '', '-o', 'json', '主机\n'];
    const printed = words.map((word) => `[${word}]`).join('');
    expect(await trivetOk('exec', '-f', file, '--on', 'master', '--', 'printf', '[%s]', ...words)).toMatch(/^--- m\d, m\d, m\d\n/);
    expect(await trivetOk('exec', '-f', file, '--on', 'w1', '--', 'printf', '[%s]', ...words)).toBe(`--- w1\n${printed}\n`);
    expect(await trivetOk('ssh', '-f', file, 'w1', '--', 'printf', '[%s]', ...words)).toBe(printed);
    const mixed = await trivet(['exec', '-f', file, '--', 'test', '-e', '/etc/kubernetes/admin.conf']);
    expect([mixed.code, mixed.stdout.split('\n')[1]]).toEqual([1, '--- w1: exit status 1']);
  });

  step('maintenance takes a host out, and no reboot risks the quorum meanwhile', async () => {
    await run('maintenance', 'start', 'm2');
    expect(await status(file)).toMatch(/^m2 .* maintenance /m);
    expect(await trivetOk('logs', 'm2', 'etcd', '-f', file)).toContain('closed etcd server');
    expect(await refusal('reboot', 'm3', '--allow-downtime')).toContain('1 of 3 members of etcd would be left');
    expect(await refusal('up')).toContain('trivet maintenance end m2');
    await trivetOk('lab', 'power', 'off', 'm2', '--name', name);
    expect(await status(file)).toMatch(/^m2 .* maintenance /m);
    await trivetOk('lab', 'power', 'on', 'm2', '--name', name);
    expect(await outputOf(name, 'm2', 'systemctl start kubelet; systemctl is-active kubelet || true')).toBe('inactive');
    await run('maintenance', 'end', 'm2');
    expect(await kubectl('get node m2')).toContain(' Ready ');
    await healthyStatus(file);
  });

  step('a reboot stops at a command that fails, and continues', async () => {
    const before = await bootOf(name, 'm3');
    const reboot = ['reboot', 'm3', '--if-required', '--run', 'rm "/run/it\'s $(hostname)" && touch /run/reboot-required'];
    expect(await refusal(...reboot)).toMatch(/cannot remove[\s\S]*trivet maintenance end m3/);
    expect(await bootOf(name, 'm3')).toBe(before);
    await outputOf(name, 'm3', 'touch "/run/it\'s $(hostname)"');
    expect(await run(...reboot)).toContain('rebooted m3');
    expect(await bootOf(name, 'm3')).not.toBe(before);
    await healthyStatus(file);
    expect(await run('reboot', '--if-required')).toContain('no host required');
  });

  step('etcd defrag clears the alarm of a full etcd', async () => {
    await outputOf(name, 'm1', raiseAlarm);
    const { code, stdout } = await trivet(['etcd', 'status', '-f', file]);
    expect([code, stdout]).toEqual([1, expect.stringMatching(/leader.*MiB.* ms[\s\S]*alarms: NOSPACE[\s\S]*trivet etcd defrag/)]);
    await run('etcd', 'defrag');
    await kubectl('annotate --overwrite namespace default defragmented=$RANDOM');
    await healthyStatus(file);
  });
}

export function stopSuite(name: string, step: Step): void {
  const { file, run, kubectl, refusal } = addonLab(name);

  step('stop and start keep every pod', async () => {
    const pods = () => kubectl("-n shop get pods -o 'jsonpath={..metadata.uid}'");
    const before = await pods();
    const { code, stderr } = await trivet(['stop', '--days', '400', '--power-off', '-f', file, '-y']);
    expect([code, stderr]).toEqual([0, expect.stringContaining('within 400 days')]);
    await until('all hosts are off', 60, async () => (await labStatus()).some((lab) => lab.name === name && lab.state === 'off'));
    for (const host of ['m1', 'm2', 'm3']) await trivetOk('lab', 'power', 'on', host, '--name', name);
    expect(await refusal('start')).toContain('--without w1');
    await trivetOk('lab', 'power', 'on', 'w1', '--name', name);
    expect(await refusal('up')).toContain('trivet start');
    for (const host of ['m1', 'w1'])
      expect(await outputOf(name, host, "grep -hsxE 'hello|kubelet|kube-apiserver' /proc/[0-9]*/comm || true")).toBe('');
    expect(await status(file)).toMatch(/stopped by trivet stop\n +trivet start\n$/);
    await run('start');
    await healthyStatus(file);
    expect(await pods()).toBe(before);
    expect(await trivetOk('backup', 'list', '-f', file)).toContain('before stopping');
  });
}
