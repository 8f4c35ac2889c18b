/** Runs check-arguments.sh with a simulated program, which prints the messages of the real ones. */

import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runSync } from '../../../test/fake-host/lasting-shell.ts';
import { shellProgram } from '../shell-program.ts';

const directory = mkdtempSync(join(tmpdir(), 'trivet-arguments-'));
afterAll(() => rmSync(directory, { recursive: true }));

function write(path: string, content: string): void {
  mkdirSync(dirname(join(directory, path)), { recursive: true });
  writeFileSync(join(directory, path), content, { mode: 0o755 });
}

write('unshare', '#!/bin/sh\nshift; exec "$@"\n');
write('systemctl', '#!/bin/sh\necho MainPID=7\n');
write(
  'v2/kube',
  String.raw`#!/bin/sh
case "$0 $*" in
  *--experimental-x*) printf 'flag provided but not defined: -experimental-x\nUsage:\n' ;;
  *--gone=1*) echo 'Error: unknown flag: --gone' ;;
  *--lost*) echo 'Error: unknown flag: --lost' ;;
  *pod-infra* | *POD_IP*) echo 'Error: invalid argument' ;;
  *--version | *--write-config-to=*) exit ;;
  *gates.yaml*) printf 'panic: unrecognized feature gate: Gone\n\ngoroutine 1 [running]:\n' ;;
  *invalid.yaml*) echo 'E1225 "command failed" err="invalid configuration, path: &TypeMeta{secret trivet-stop}"' ;;
  *plugins=Gone*) printf '%s\n' 'E1225 "command failed" err="enable-admission-plugins plugin \"Gone\" is unknown"' ;;
  *x/v1alpha1*) echo 'E1225 "command failed" err="group version x/v1alpha1 that has not been registered"' ;;
  *=trivet-stop) echo 'E1225 "command failed" err="unknown tls version trivet-stop"' ;;
  *) echo 'E1225 "command failed" err="failed to read egress selector config"' ;;
esac
exit 1
`,
);

function check(name: string, words: string, stored = '', version = 'v2') {
  write('7/cmdline', `${name} ${words} `.replaceAll(' ', '\0'));
  const parameters = { proxy_config: '', stored, proc: directory, programs: directory, run: directory };
  const origin = name.startsWith('kube-') ? ['image', words.replaceAll(' ', '\n')] : [`${name}.service`, ''];
  const argv = ['-c', shellProgram('components/upgrade/check-arguments.sh', parameters), 'check', version, name, ...origin];
  const { status, stdout, stderr } = runSync('sh', argv, { env: { PATH: `${directory}:/usr/bin:/bin` } });
  return [status, stdout + stderr];
}

test.each([
  ['kubelet', '--config=config.yaml --pod-infra-container-image=pause'],
  ['kube-apiserver', '--runtime-config=api/all=true --advertise-address $(POD_IP)'],
  ['kube-proxy', '--config=config.conf'],
])('check-arguments.sh accepts %s %s', (name, words) => {
  expect(check(name, words, 'x/v1beta1 ys')).toEqual([0, '']);
});

test.each([
  ['kube-scheduler', '--gone 1 --lost', /not know --gone\n.*not know --lost\n$/],
  ['etcd', '--experimental-x=1', /^etcd of v2 does not know --experimental-x\n$/],
  ['kubelet', '--config=gates.yaml', /settings: unrecognized feature gate: Gone\n$/],
  ['kubelet', '--config=invalid.yaml', /settings: invalid configuration\n$/],
  ['kube-apiserver', '--enable-admission-plugins=Gone', /plugin "Gone" is unknown\n$/],
  ['kube-apiserver', '--runtime-config=x/v1alpha1=true', /x\/v1alpha1 that has not been registered\n$/],
])('check-arguments.sh refuses %s %s', (name, words, message) => {
  expect(check(name, words)).toEqual([1, expect.stringMatching(message)]);
});

test('check-arguments.sh refuses objects that are stored in an API that is gone', () => {
  expect(check('kube-apiserver', '--v=1', 'x/v1beta1 ys\nx/v1alpha1 zs')).toEqual([1, expect.stringMatching(/^.*get -A zs\.x\)\n$/)]);
});

test('check-arguments.sh notes a program whose image cannot be mounted, but none that is still to be uploaded', () => {
  write('ctr', '#!/bin/sh\nexit 1\n');
  expect(check('kube-scheduler', '--gone', '', 'v3')).toEqual([0, '']);
  expect(existsSync(join(directory, 'trivet-untried'))).toBe(false);
  write('v3/kubelet', '');
  expect(check('kube-scheduler', '--gone', '', 'v3')).toEqual([0, '']);
  expect(readFileSync(join(directory, 'trivet-untried'), 'utf8')).toBe('kube-scheduler v3\n');
});
