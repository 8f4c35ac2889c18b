import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { quote } from '../model/quote.ts';
import { forLoginShell, readOutcome, rootCommandLine, startedGroup, stdinMarker, unsentMarker } from './remote-script.ts';
import { scriptOutput } from './script-output.ts';

const token = 'trivet-0123';
const ofScript = (stdout: string) => scriptOutput(token).take(Buffer.from(stdout)).toString();

function inShell(script: string, input = '', root: 'root' | 'sudo-with-password' = 'root') {
  const command = rootCommandLine({ token, root, script, timeoutSeconds: 20 });
  // Without sudo: only the script inside is tested.
  const bare = command.replace("env LC_ALL=C sudo -k -S -p '' -- ", '');
  const { status, stdout, stderr } = spawnSync('sh', ['-c', bare], { input, encoding: 'utf8' });
  return readOutcome(token, status ?? 255, ofScript(`noise of a shell\n${stdout}`), `lecture\n${stderr}`);
}

test('rootCommandLine: returns output and exit status exactly, despite surrounding output', () => {
  const outcome = inShell(quote(['sh', '-c', "printf 'a\\nb'; printf c >&2; exit 255"]));
  expect(outcome).toEqual({ kind: 'finished', result: { code: 255, stdout: 'a\nb', stderr: 'c' } });
});

test('rootCommandLine: returns the status of a command that exits its shell', () => {
  expect(inShell('exit 7')).toMatchObject({ kind: 'finished', result: { code: 7 } });
});

test('rootCommandLine: returns 128+n after signal n', () => {
  expect(inShell(quote(['sh', '-c', 'kill -KILL $$']))).toMatchObject({ kind: 'finished', result: { code: 137 } });
});

test("rootCommandLine: passes standard input to the command without sudo's part", () => {
  expect(inShell('cat', `hunter2\n${stdinMarker(token)}\nreal\n`, 'sudo-with-password')).toMatchObject({ result: { stdout: 'real\n' } });
  expect(inShell('cat', `${stdinMarker(token)}\nreal\n`, 'sudo-with-password')).toMatchObject({ result: { stdout: 'real\n' } });
});

test('readOutcome: not-started without a start marker, cut-off without an exit marker, unsent outside the open connection', () => {
  expect(readOutcome(token, 1, '', 'sudo: a password is required\n').kind).toBe('not-started');
  expect(readOutcome(token, 255, 'x', `${token}-start-41;half`)).toEqual({ kind: 'cut-off', code: 255, stderr: 'half' });
  expect(readOutcome(token, 255, '', `${unsentMarker(token)}\n`).kind).toBe('unsent');
});

test('readOutcome: ignores markers in a listing of the command line', () => {
  const listing = rootCommandLine({ token, root: 'root', script: 'ps ax >&2', timeoutSeconds: 1 });
  expect(readOutcome(token, 0, '', `${token}-start-41;${listing}${token}-exit-0;`)).toEqual({
    kind: 'finished',
    result: { code: 0, stdout: '', stderr: listing },
  });
});

test('startedGroup: reads the process group from the start marker', () => {
  expect(startedGroup(token, `x${token}-start-4711;`)).toBe(4711);
  expect(startedGroup(token, 'x')).toBeUndefined();
});

test('rootCommandLine: removes the proxies of the login: requests between hosts must not use them', () => {
  const command = rootCommandLine({ token, root: 'root', script: 'env', timeoutSeconds: 20 });
  const env = { ...process.env, https_proxy: 'http://192.0.2.1:3128', HTTP_PROXY: 'http://192.0.2.1:3128', no_proxy: 'x' };
  expect(spawnSync('sh', ['-c', command], { env, encoding: 'utf8' }).stdout).not.toMatch(/_proxy=/i);
});

test('forLoginShell: fish and csh get a line without anything that they read differently; others the line itself', () => {
  const line = rootCommandLine({ token, root: 'root', script: quote(['printf', "it's\\n!\n"]), timeoutSeconds: 20 });
  expect(forLoginShell('/bin/bash', line)).toBe(line);
  const safe = forLoginShell('/usr/bin/fish', line);
  expect(safe).toMatch(/^\/bin\/sh -c '[^'\\\n!]+'$/);
  expect(forLoginShell('/bin/tcsh', line)).toBe(safe);
  const { status, stdout, stderr } = spawnSync('sh', ['-c', safe], { encoding: 'utf8' });
  expect(readOutcome(token, status ?? 255, ofScript(stdout), stderr)).toMatchObject({
    kind: 'finished',
    result: { code: 0, stdout: "it's\n!\n" },
  });
});

test('rootCommandLine: the umask, language and tool settings of the login do not apply', () => {
  const script = 'umask; echo "$LC_ALL$KUBECONFIG$ETCDCTL_ENDPOINTS"';
  const command = rootCommandLine({ token, root: 'root', script, timeoutSeconds: 20 });
  const env = { ...process.env, LC_ALL: 'de_DE.UTF-8', KUBECONFIG: '/etc/rancher/k3s/k3s.yaml', ETCDCTL_ENDPOINTS: 'https://etcd:2379' };
  expect(ofScript(spawnSync('sh', ['-c', `umask 077; ${command}`], { env, encoding: 'utf8' }).stdout)).toBe('0022\nC\n');
});
