/** Runs the scripts of an upgrade beside simulated programs. `sleep` takes no time, and lets the simulated processes go on. */

import {
  appendFileSync,
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { addPodProcess, addProcess } from '../../../test/fake-host/fake-processes.ts';
import { runSync } from '../../../test/fake-host/lasting-shell.ts';
import { passTime } from '../../../test/fake-host/run-program.ts';
import { type ShellParameters, shellProgram } from '../shell-program.ts';

/** The scripts send signals: no process on this computer may have these ids, so they are above the kernel's limit of 4194304. */
const apiserver = 99_000_100;
const kubelet = 99_000_200;

/** Only this advances the scripts' clock, so that a busy computer misses no deadline. */
const takesLong = passTime(60);

/** For a fake systemctl. */
const mainProcess = `[ $1 != show ] || { echo MainPID=${kubelet}; exit; }`;

let directory = '';
const at = (name: string) => join(directory, name);
const text = (name: string) => readFileSync(at(name), 'utf8');

function program(name: string, body: string): void {
  writeFileSync(at(`bin/${name}`), `#!/bin/sh\ncd "${directory}" || exit\nsay() { echo "$*" >> log; }\n${body}\n`);
  chmodSync(at(`bin/${name}`), 0o755);
}

function process(pid: number, name: string, exe?: string): void {
  if (exe === undefined) addPodProcess(directory, { pid, name });
  else {
    addProcess(directory, pid, [name], `/system.slice/${name}.service`);
    symlinkSync(at(exe), at(`proc/${pid}/exe`));
  }
}

function run(file: string, parameters: ShellParameters, { args = [], input = '' }: { args?: readonly string[]; input?: string } = {}) {
  const { status, stdout, stderr } = runSync('sh', ['-c', shellProgram(`components/upgrade/${file}`, parameters), 'upgrade', ...args], {
    input,
    env: { PATH: `${at('bin')}:/usr/bin:/bin`, clock: at('proc/uptime'), pods: at('pods'), manifests: at('manifests') },
    timeout: 30_000,
  });
  return { status, stdout, stderr };
}

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'trivet-upgrade-'));
  for (const name of ['bin', 'proc', 'manifests', 'kubelet', 'new', 'old']) mkdirSync(at(name));
  writeFileSync(at('log'), '');
  writeFileSync(at('proc/uptime'), '0.00\n');
  program(
    'etcdctl',
    `case "$*" in
  *'member list') echo '8e9e, started, m2, https://192.0.2.12:2380, https://192.0.2.12:2379, false' ;;
  *) say "etcdctl \${*#*server.key }" ;;
esac`,
  );
});
afterEach(() => rmSync(directory, { recursive: true }));

describe('replace-behind.sh', () => {
  const etcdProcess = 99_000_300;
  /** Stands for replace-file.sh. */
  const replaces = (name: string, more = '') => `cat > "${directory}/manifests/${name}.yaml"; ${more}`;
  const base64 = (content: string) => `${Buffer.from(content).toString('base64')}\n`;
  const replace = (apiserver: string, etcd: string, programs = [replaces('kube-apiserver'), replaces('etcd')]) =>
    run(
      'replace-behind.sh',
      { successor: '192.0.2.12', proc: at('proc'), manifests: at('manifests') },
      { args: programs, input: `${base64(apiserver)}${base64(etcd)}` },
    );

  beforeEach(() => {
    process(apiserver, 'kube-apiserver');
    process(etcdProcess, 'etcd');
    writeFileSync(at('manifests/kube-apiserver.yaml'), 'one\n');
    writeFileSync(at('manifests/etcd.yaml'), 'one\n');
    program('systemctl', 'say "$*" with $(cat manifests/*)');
    // A process ends while the script waits for that.
    program('sleep', '[ "$1" != 0.2 ] || for one in proc/[0-9]*; do say "$(cat $one/comm) ended"; rm -r $one; break; done');
  });

  test('etcd ends after the apiserver, once another member leads; then the kubelet starts both', () => {
    expect(replace('two\n', 'two\n').status).toBe(0);
    expect(text('log')).toBe(
      'stop kubelet with one one\nkube-apiserver ended\netcdctl move-leader 8e9e\netcd ended\nstart kubelet with two two\n',
    );
  });

  test.each(['', 'one\n'])('leaves an etcd alone that is elsewhere, or stays the same: %j', (etcd) => {
    expect(replace('two\n', etcd).status).toBe(0);
    expect(text('log')).toBe('stop kubelet with one one\nkube-apiserver ended\nstart kubelet with one two\n');
  });

  test('goes on after an interruption between the writing of a manifest and its proof', () => {
    writeFileSync(at('manifests/.kube-apiserver.yaml.trivet-former'), 'zero\n');
    expect(replace('one\n', 'two\n', ['cat > /dev/null; echo proved', replaces('etcd')])).toMatchObject({ status: 0, stdout: 'proved\n' });
    expect(text('log')).toContain('kube-apiserver ended\netcdctl move-leader 8e9e\netcd ended\n');
  });

  test('fails with the reason if one of them does not run', () => {
    const failing = [replaces('kube-apiserver', 'echo it panics; exit 1'), replaces('etcd')];
    expect(replace('two\n', 'two\n', failing)).toMatchObject({ status: 1, stdout: 'it panics\n' });
    expect(replace('three\n', 'three\n', [replaces('kube-apiserver'), replaces('etcd', 'exit 1')]).status).toBe(1);
  });

  test('restarts the kubelet once the former manifest is back', () => {
    const started = (manifests: string) => `until grep -q 'start kubelet with ${manifests}' ${at('log')}; do /bin/sleep 0.05; done`;
    const goesBack = `${started('one two')}; echo one > ${at('manifests/kube-apiserver.yaml')}; ${started('one one')}; exit 1`;
    expect(replace('two\n', '', [replaces('kube-apiserver', goesBack), '']).status).toBe(1);
    expect(text('log').match(/start kubelet.*/g)).toEqual(['start kubelet with one two', 'start kubelet with one one']);
  });

  test('ends nothing while a copy defines one of the pods too', () => {
    writeFileSync(at('manifests/etcd.yaml.bak'), 'metadata:\n  name: etcd\n');
    expect(replace('two\n', 'two\n')).toMatchObject({ status: 1, stdout: expect.stringContaining('etcd.yaml.bak defines etcd too') });
    expect(text('log')).toBe('');
  });

  test('ends nothing if the manifest of the apiserver cannot be written', () => {
    const failing = ['echo no space left; exit 1', replaces('etcd')];
    expect(replace('two\n', 'two\n', failing)).toMatchObject({ status: 1, stdout: 'no space left\n' });
    expect(text('log')).toBe('stop kubelet with one one\nstart kubelet with one one\n');
  });
});

describe('replace-kubelet.sh', () => {
  const parameters = () => ({
    program: at('new/kubelet'),
    address: '192.0.2.11',
    control_plane: 'kube-controller-manager etcd',
    successor: '192.0.2.12',
    link: at('bin/kubelet'),
    directory: at('kubelet'),
    former: at('former-kubelet'),
    proc: at('proc'),
    settled: 2,
  });
  const replace = (...args: readonly string[]) => run('replace-kubelet.sh', parameters(), { args, input: 'new: true\n' });

  beforeEach(() => {
    for (const version of ['old', 'new']) {
      writeFileSync(at(`${version}/kubelet`), `#!/bin/sh\n[ ${version} = old ]\n`);
      chmodSync(at(`${version}/kubelet`), 0o755);
    }
    symlinkSync(at('old/kubelet'), at('bin/kubelet'));
    writeFileSync(at('kubelet/config.yaml'), 'new: false\n');
    writeFileSync(
      at('kubelet/kubeadm-flags.env'),
      'KUBELET_KUBEADM_ARGS="--node-ip=1 --pod-infra-container-image=registry.k8s.io/pause:3.10.1 --v=2"\n',
    );
    process(apiserver, 'kube-apiserver');
    process(kubelet, 'kubelet', 'old/kubelet');
    program('sleep', `[ ! -e stopped ] || [ ! -e proc/${apiserver} ] || { say "apiserver ended"; rm -r proc/${apiserver}; }`);
    program('curl', 'case "$*" in *http_code*) printf 200 ;; esac');
    program('journalctl', 'echo panic');
    program('sync', '');
    // `broken`: the new kubelet ends at once.
    program(
      'systemctl',
      `case $1 in
  stop) say "kubelet stopped"; rm -rf proc/${kubelet}; touch stopped ;;
  start)
    version=$(basename "$(dirname "$(readlink bin/kubelet)")")
    say "kubelet $version started"
    rm -f stopped
    [ -e broken ] && [ "$version" = new ] && exit 1
    mkdir -p proc/${apiserver} proc/${kubelet}
    echo kube-apiserver > proc/${apiserver}/comm
    echo "0::/kubepods/pod$(ls pods | sed 's/.*_//')/1" > proc/${apiserver}/cgroup
    echo kubelet > proc/${kubelet}/comm
    ln -sfn "$(readlink bin/kubelet)" proc/${kubelet}/exe ;;
  show) case $2 in *MainPID) echo MainPID=${kubelet} ;; *) echo NRestarts=0 ;; esac ;;
esac`,
    );
  });

  test('the apiserver ends before the kubelet is replaced, and a flag that the new one does not know goes', () => {
    expect(replace('--check').status).toBe(1);
    expect(replace()).toEqual({ status: 0, stdout: '', stderr: '' });
    expect(text('log')).toBe('kubelet stopped\napiserver ended\netcdctl move-leader 8e9e\nkubelet new started\n');
    expect([text('kubelet/config.yaml'), text('kubelet/kubeadm-flags.env')]).toEqual([
      'new: true\n',
      'KUBELET_KUBEADM_ARGS="--node-ip=1 --v=2"\n',
    ]);
    expect([readlinkSync(at('bin/kubelet')), existsSync(at('former-kubelet'))]).toEqual([at('new/kubelet'), false]);
    expect(replace('--check').status).toBe(0);
  });

  test('restores the former kubelet, its configuration and its flags if the new one does not run', () => {
    appendFileSync(at('broken'), '');
    expect(replace()).toEqual({ status: 1, stdout: 'panic\nthe former kubelet runs again\n', stderr: '' });
    expect([text('kubelet/config.yaml'), text('kubelet/kubeadm-flags.env')]).toEqual([
      'new: false\n',
      expect.stringContaining('--pod-infra-container-image='),
    ]);
    expect([readlinkSync(at('bin/kubelet')), existsSync(at('former-kubelet'))]).toEqual([at('old/kubelet'), false]);
  });

  test('restores the former kubelet in time if the new one runs, but does not answer', () => {
    program(
      'curl',
      `[ "$(readlink bin/kubelet)" = "${at('old/kubelet')}" ] || { ${takesLong}; exit 28; }; case "$*" in *http_code*) printf 200 ;; esac`,
    );
    const { status, stdout } = run('replace-kubelet.sh', parameters(), { input: 'new: true\n' });
    expect([status, stdout]).toEqual([1, 'panic\nthe former kubelet runs again\n']);
  });

  test('a full disk leaves a complete configuration, with which the next run can go on', () => {
    appendFileSync(at('broken'), '');
    // As on a full disk: the target is emptied before the first write fails.
    program(
      'cp',
      `case "$*" in *former-kubelet/config.yaml*) for last; do :; done; [ -d "$last" ] && last=$last/config.yaml; : > "$last"; exit 1 ;; esac; exec /bin/cp "$@"`,
    );
    expect(replace().status).toBe(1);
    expect(text('kubelet/config.yaml')).toBe('new: true\n');
    expect(readlinkSync(at('bin/kubelet'))).toBe(at('old/kubelet'));
  });

  test('a link that cannot be written is a failure: the former kubelet does not count as the new one', () => {
    program('ln', 'case "$*" in *new/kubelet*) exit 1 ;; esac; exec /bin/ln "$@"');
    expect(replace()).toMatchObject({ status: 1, stdout: expect.stringContaining('the former kubelet runs again') });
    expect(text('kubelet/config.yaml')).toBe('new: false\n');
  });

  test('after a power loss halfway, it is not done, and the files from before are still known', () => {
    mkdirSync(at('former-kubelet'));
    writeFileSync(at('former-kubelet/link'), `${at('old/kubelet')}\n`);
    writeFileSync(at('former-kubelet/config.yaml'), 'new: false\n');
    rmSync(at('bin/kubelet'));
    symlinkSync(at('new/kubelet'), at('bin/kubelet'));
    expect(replace('--check').status).toBe(1);
    appendFileSync(at('broken'), '');
    expect(replace().status).toBe(1);
    expect([readlinkSync(at('bin/kubelet')), text('kubelet/config.yaml')]).toEqual([at('old/kubelet'), 'new: false\n']);
  });
});

test('relink-etcd.sh restores the former etcd in time if the new one runs, but does not answer', () => {
  for (const version of ['old', 'new']) writeFileSync(at(`${version}/etcd`), '');
  symlinkSync(at('old/etcd'), at('bin/etcd'));
  process(kubelet, 'etcd', 'old/etcd');
  program('sleep', '');
  program('journalctl', 'echo waiting for its peers');
  program('systemctl', `${mainProcess}; ln -sfn "$(readlink bin/etcd)" proc/${kubelet}/exe`);
  program('etcdctl', `[ "$(readlink bin/etcd)" = "${at('old/etcd')}" ] || { ${takesLong}; exit 1; }`);
  const { status, stdout } = run('relink-etcd.sh', {
    ...{ program: at('new/etcd'), unit: 'trivet-etcd.service', member: '192.0.2.31', successor: '', apiserver: '' },
    ...{ ca: 'ca', cert: 'cert', key: 'key', link: at('bin/etcd'), former: at('former-etcd'), proc: at('proc') },
  });
  expect([status, stdout, readlinkSync(at('bin/etcd'))]).toEqual([
    1,
    'waiting for its peers\netcd runs with its former version again\n',
    at('old/etcd'),
  ]);
});

test.each([
  [100, 1],
  [4000, 0],
])('relink-etcd.sh: a member with %d MB that needs 5 minutes to start', (megabytes, status) => {
  for (const version of ['old', 'new']) writeFileSync(at(`${version}/etcd`), '');
  symlinkSync(at('old/etcd'), at('bin/etcd'));
  process(kubelet, 'etcd', 'old/etcd');
  program('stat', `echo ${megabytes}000000`);
  program('sleep', '');
  program('journalctl', '');
  program('systemctl', `${mainProcess}; ln -sfn "$(readlink bin/etcd)" proc/${kubelet}/exe`);
  program('etcdctl', `[ "$(cut -d . -f 1 "$clock")" -ge 300 ] || { ${takesLong}; exit 1; }`);
  const parameters = {
    ...{ program: at('new/etcd'), unit: 'trivet-etcd.service', member: '192.0.2.31', successor: '', apiserver: '' },
    ...{ ca: 'ca', cert: 'cert', key: 'key', link: at('bin/etcd'), former: at('former-etcd'), proc: at('proc') },
  };
  expect(run('relink-etcd.sh', parameters).status).toBe(status);
});

test('relink-etcd.sh: the apiserver beside it ends first, then another member leads; a version that does not run goes back', () => {
  for (const version of ['old', 'new']) writeFileSync(at(`${version}/etcd`), '');
  symlinkSync(at('old/etcd'), at('bin/etcd'));
  process(apiserver, 'kube-apiserver');
  process(kubelet, 'etcd', 'old/etcd');
  program('sleep', `mv proc/${apiserver} ended 2> /dev/null && say "apiserver ended"; true`);
  program('journalctl', 'echo panic');
  program(
    'systemctl',
    `${mainProcess}; say "$*"; [ ! -e broken ] || [ "$(readlink bin/etcd)" != "${at('new/etcd')}" ] || exit 1; ln -sfn "$(readlink bin/etcd)" proc/${kubelet}/exe`,
  );
  program(
    'etcdctl',
    `case "$*" in
  *'member list') echo '8e9e, started, e2, https://192.0.2.32:2380, https://192.0.2.32:2379, false' ;;
  *move-leader*) say "leader moved" ;;
esac`,
  );
  const replace = (...args: readonly string[]) =>
    run(
      'relink-etcd.sh',
      {
        ...{ program: at('new/etcd'), unit: 'trivet-etcd.service', member: '192.0.2.31', successor: '192.0.2.32', apiserver: 'yes' },
        ...{ ca: 'ca', cert: 'cert', key: 'key', link: at('bin/etcd'), former: at('former-etcd'), proc: at('proc') },
      },
      { args },
    );
  appendFileSync(at('broken'), '');
  expect(replace()).toEqual({ status: 1, stdout: 'panic\netcd runs with its former version again\n', stderr: '' });
  expect([readlinkSync(at('bin/etcd')), replace('--check').status]).toEqual([at('old/etcd'), 1]);
  rmSync(at('broken'));
  expect(replace().status).toBe(0);
  expect(text('log')).toMatch(/^apiserver ended\nleader moved\nrestart trivet-etcd.service\n/);
  expect([readlinkSync(at('bin/etcd')), replace('--check').status]).toEqual([at('new/etcd'), 0]);
});
