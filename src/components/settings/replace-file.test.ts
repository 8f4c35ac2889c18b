/** Runs replace-file.sh beside a simulated kubelet: `sleep` replaces the pod when its file has changed, and only advances the clock. */

import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { addPodProcess, addProcess } from '../../../test/fake-host/fake-processes.ts';
import { runSync } from '../../../test/fake-host/lasting-shell.ts';
import { passTime } from '../../../test/fake-host/run-program.ts';
import { shellProgram } from '../shell-program.ts';
import { areReplaced } from './replace-file.ts';

let directory = '';
let component = '';
const at = (name: string) => join(directory, name);
const text = (name: string) => readFileSync(at(name), 'utf8');
const manifest = (flag: string, image = 'one') =>
  `metadata:\n  name: ${component}\nspec:\n  containers:\n  - command:\n    - ${component}\n    - --${flag}\n    image: ${image}\n`;
const program = (name: string, body: string) => writeFileSync(at(`bin/${name}`), `#!/bin/sh\ncd ${directory}\n${body}\n`, { mode: 0o755 });
const file = 'manifests/pod.yaml';

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'trivet-replace-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

/**
 * With --bad the component ends at once, each time with another log; with --waiting it does so until the time 100, for want of etcd. The
 * kubelet ignores changes while there is a file `stuck`, and before the time in `late`. A round takes 10 s.
 */
const kubelet = (name: string) => `${passTime(10)}
now=\${now%%.*}
[ ! -e stuck ] && [ "$now" -ge "$(cat late)" ] || exit 0
cmp -s seen ${file} || { cp ${file} seen; echo $(($(cat pid) + 1)) > pid; rm -rf proc/1??; }
pid=$(cat pid) uid=$(tr -d ' ' < seen | md5sum | cut -c 1-32)
logs=pods/kube-system_${name}-m1_$uid/${name}
mkdir -p "$logs"
n=$(ls "$logs" | wc -l)
if grep -q bad seen; then
  echo "2026-12-18T17:00:00Z stderr F Error: unknown flag: --bad, try $n" > "$logs/$n.log"
elif grep -q waiting seen && [ "$now" -lt 100 ]; then
  echo "2026-12-18T17:00:00Z stderr F Error creating leases: error creating storage factory: context deadline exceeded" > "$logs/$n.log"
elif mkdir proc/$pid 2> /dev/null; then
  echo ${name} > proc/$pid/comm
  echo "0::/kubepods/pod$uid/1" > proc/$pid/cgroup
  sed -n 's/^    - //p' seen | tr '\\n' '\\0' > proc/$pid/cmdline
fi`;

function start(name: string, flag = 'former'): void {
  component = name;
  for (const each of ['bin', 'proc', 'manifests']) mkdirSync(at(each));
  for (const [each, content] of Object.entries({ [file]: manifest(flag), seen: '', pid: '100', late: '0', clock: '0.00 0\n' })) {
    writeFileSync(at(each), content);
  }
  program('sleep', kubelet(name));
  program('systemctl', '[ "$1" = stop ] || rm -f stuck');
  program('curl', 'printf 200');
  program('sync', '');
  run(['sleep']);
}

function run([command = '', ...args]: readonly string[], input = '') {
  const env = { PATH: `${at('bin')}:/usr/bin:/bin`, proc: at('proc'), pods: at('pods'), clock: at('clock'), manifests: at('manifests') };
  return runSync(command, args, { input, env });
}

function replace(content: string, functions = '') {
  const script = shellProgram('components/settings/replace-file.sh', { component, file: at(file), address: '192.0.2.11' });
  const { status, stdout, stderr } = run(['sh', '-c', `${functions}\n${script}`], content);
  return { status, stdout, stderr, file: text(file), left: readdirSync(at('manifests')).filter((name) => name.startsWith('.')) };
}

/** Kills the program once it has written the file. */
function interrupt(content: string): void {
  program('sleep', 'kill -KILL $PPID');
  expect(replace(content).file).toBe(content);
  program('sleep', kubelet(component));
}

const isReplaced = (content: string) => run(areReplaced([{ component, path: at(file), content }])).status === 0;
const seconds = () => Number.parseInt(text('clock'), 10);

describe('replace-file.sh', () => {
  test('replaces the file once the component runs with it', () => {
    start('kube-scheduler');
    expect(replace(manifest('wanted'))).toEqual({ status: 0, stdout: '', stderr: '', file: manifest('wanted'), left: [] });
    expect(isReplaced(manifest('wanted'))).toBe(true);
  });

  test('restores the former file if the component keeps ending, and prints its reason; a program of the same name does not count', () => {
    start('kube-scheduler');
    addProcess(directory, 7, ['kube-scheduler', '--bad'], '/system.slice/docker-1.scope');
    expect(replace(manifest('bad'))).toEqual({
      status: 1,
      stdout: 'Error: unknown flag: --bad, try 1\nkube-scheduler runs with its former settings again\n',
      stderr: '',
      file: manifest('former'),
      left: [],
    });
  });

  test('restarts a kubelet that does not start the new pod', () => {
    start('kube-scheduler', 'bad');
    writeFileSync(at('stuck'), '');
    expect(replace(manifest('wanted'))).toMatchObject({ status: 0, stderr: '', file: manifest('wanted') });
  });

  test('reports a component that does not run with its former file either', () => {
    start('kube-scheduler', 'bad-too');
    const { status, stdout, file: left } = replace(manifest('bad'));
    expect([status, left]).toEqual([1, manifest('bad-too')]);
    expect(stdout).toContain('kube-scheduler does not run with its former settings either');
  });

  test('goes back by the clock from an etcd that runs, but does not answer', () => {
    start('etcd');
    program('etcdctl', `grep -q former seen || { ${passTime(30)}; exit 1; }`);
    expect(replace(manifest('deaf'))).toMatchObject({ status: 1, file: manifest('former'), stdout: expect.stringContaining('again') });
    expect(seconds()).toBeLessThan(300);
  });

  test('ends an apiserver that has no etcd, for which the kubelet would wait', () => {
    start('etcd', 'bad');
    // Above the kernel's limit: no process on this computer gets the signal.
    addPodProcess(directory, { pid: 99_000_100, name: 'kube-apiserver' });
    writeFileSync(at('stuck'), '');
    program('curl', 'printf 500');
    program('etcdctl', '');
    program('systemctl', '[ "$1" = start ] && [ ! -e proc/99000100 ] && rm stuck');
    const kill = 'kill() { [ "$1" != -KILL ] || rm -r "$proc/$2"; }';
    expect(replace(manifest('wanted'), kill)).toMatchObject({ status: 0, file: manifest('wanted') });
  });

  test('an apiserver that waits for etcd has not crashed', () => {
    start('kube-apiserver');
    expect(replace(manifest('waiting'))).toMatchObject({ status: 0, file: manifest('waiting') });
  });

  test('after an interruption, the pod from before does not count as the new one', () => {
    start('kube-scheduler');
    interrupt(manifest('former', 'two'));
    writeFileSync(at('late'), '100');
    expect(replace(manifest('former', 'two'))).toMatchObject({ status: 0, left: [] });
    expect(text('seen')).toBe(manifest('former', 'two'));
  });

  test('after an interruption, the former file is accepted by the pod that still has it', () => {
    start('kube-scheduler');
    interrupt(manifest('wanted'));
    expect(replace(manifest('former'))).toMatchObject({ status: 0, file: manifest('former'), left: [] });
  });

  test.each([0, 3])('%i rounds after an interruption, the former settings in another layout make the former pod', (rounds) => {
    start('kube-scheduler');
    interrupt(manifest('bad'));
    for (let round = 0; round < rounds; round += 1) run(['sleep']);
    const indented = manifest('former').replace('name:', '  name:');
    expect(replace(indented)).toMatchObject({ status: 0, file: indented, left: [] });
  });

  test.each([
    ['pod.yaml.bak', () => manifest('former')],
    ['saved.json', () => '{"metadata":{"name":"kube-scheduler"},"spec":{}}'],
  ])('refuses before any change while %s defines the same pod', (name, content) => {
    start('kube-scheduler');
    writeFileSync(at('manifests/other.yaml'), manifest('former').replace('name: kube-scheduler', 'name: kube-scheduler-batch'));
    expect(isReplaced(manifest('former'))).toBe(true);
    writeFileSync(at(`manifests/${name}`), content());
    expect(replace(manifest('wanted'))).toMatchObject({ status: 1, file: manifest('former'), stdout: expect.stringContaining(name) });
    expect([existsSync(at('manifests/.pod.yaml.trivet-former')), isReplaced(manifest('former'))]).toEqual([false, false]);
  });
});

test.each([
  ['the same', '--a=1\n    - --b', ['--a=1', '--b'], true],
  ['another value', '--a=2', ['--a=1'], false],
  ['one too few', '--a=1\n    - --b', ['--a=1'], false],
  ['one too many', '--a=1', ['--a=1', '--b'], false],
  [
    'quotes, variables and folded lines',
    "--a=1\n    - '--b=x: y'\n    - --c=$(IP)\n    - --d=x\n      y",
    ['--a=1', '--b=x: y', '--c=1', '--d=x y'],
    true,
  ],
  ['a sidecar', '--a=1\n  - command:\n    - proxy\n    - --e', ['--a=1'], true],
])('areReplaced: compares the arguments of the running process: %s', (_, flags, args, expected) => {
  start('kube-scheduler', 'bad');
  addPodProcess(directory, { pid: 200, name: component, args });
  const content = manifest(flags.slice(2));
  writeFileSync(at(file), content);
  expect(isReplaced(content)).toBe(expected);
});
