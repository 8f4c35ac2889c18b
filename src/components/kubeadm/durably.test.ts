import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runProgram } from '../../../test/fake-host/run-program.ts';
import { keptKubernetesFiles } from '../host/kept-files.ts';
import { durably } from './durably.ts';

const pki = '/etc/kubernetes/pki';

function run(files: Readonly<Record<string, string>>, kubeadm = '', fakes = {}) {
  const root = mkdtempSync(join(tmpdir(), 'trivet-durably-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), text);
  }
  const [, , script = ''] = durably([], '/var/lib/done');
  const { status, calls } = runProgram(`export root=${root}\n${script.replaceAll(/\/(etc|var)\//g, `${root}$&`)}`, ['kubeadm'], {
    kubeadm,
    sync: '',
    touch: '',
    ...fakes,
  });
  return { status, calls: calls.join('\n').replaceAll(root, ''), left: readdirSync(join(root, pki)) };
}

test('durably: creates the marker after the files are on the disk, and not after a failure', () => {
  const files = { [`${pki}/ca.key`]: 'key' };
  expect(run(files).calls).toMatch(/kubeadm.*\nsync [^\n]*pki\/ca.key\ntouch \/var\/lib\/done\nsync \/var\/lib\/done$/s);
  expect(run(files, 'exit 3')).toMatchObject({ status: 3, calls: expect.not.stringContaining('touch') });
});

test('durably: removes what a power cut has left empty, sets its key aside, and leaves the files of the user', () => {
  const whole = { [`${pki}/a.crt`]: 'certificate', [`${pki}/a.key`]: 'key', [`${pki}/notes`]: '' };
  const lost = { [`${pki}/b.crt`]: '', [`${pki}/b.key`]: 'key', [`${pki}/sa.pub`]: '', [`${pki}/sa.key`]: '' };
  const users = { [`${pki}/ca.crt`]: '', [`${pki}/ca.key`]: 'key', [`${keptKubernetesFiles}/pki/ca.key`]: 'key' };
  expect(run({ ...whole, ...lost, ...users }).left).toEqual(['a.crt', 'a.key', 'b.key.unpaired', 'ca.crt', 'ca.key', 'notes']);
});

test('durably: fails for an error that only a sync during the command was told of', () => {
  const sync = '[ -e $state ] || { : > $state; /bin/sleep 0.1; echo Input/output error; }';
  const result = run({ [`${pki}/ca.key`]: 'key' }, 'until [ -e $state ]; do /bin/sleep 0.01; done', { sync, sleep: '' });
  expect(result).toMatchObject({ status: 1, calls: expect.not.stringContaining('touch') });
});

test('durably: keeps a kubelet.conf that is empty only while the kubelet writes it', () => {
  const conf = '/etc/kubernetes/kubelet.conf';
  const isKept = (sleep: string) => run({ [`${pki}/ca.key`]: 'key', [conf]: '' }, `test -e $root${conf}`, { sleep }).status === 0;
  expect([isKept(`[ ! -e $root${conf} ] || echo text > $root${conf}`), isKept('')]).toEqual([true, false]);
});
