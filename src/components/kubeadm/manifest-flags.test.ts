import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { runProgram } from '../../../test/fake-host/run-program.ts';
import { podsOf, staticPods } from '../../health/doctor/static-pods.ts';
import type { Fact } from '../../model/fact.ts';
import { ownSoftware } from '../../operations/adopt/own-software.ts';
import { endpointAsBuilt } from '../host/endpoint-as-built.ts';
import { lines } from '../host/sections.ts';
import { shellFunctions, shellProgram } from '../shell-program.ts';
import { flagsIn } from './manifest-flags.ts';

const block = (items: readonly string[]) =>
  `metadata:\n  name: pod\nspec:\n  containers:\n  - command:\n    - program\n${items.map((item) => `    - ${item}\n`).join('')}    image: pod:v1\n`;

const styles: Readonly<Record<string, (flags: readonly string[]) => string>> = {
  plain: block,
  'double quotes': (flags) => block(flags.map((flag) => `"${flag}"`)),
  'single quotes': (flags) => block(flags.map((flag) => `'${flag}'`)),
  comments: (flags) => block(flags.map((flag) => `${flag} # checked\n#    - ${flag}0`)),
  'values of their own': (flags) => block(flags.flatMap((flag) => flag.split('=').map((word) => `"${word}"`))),
  'repeated flags': (flags) => block([...flags.map((flag) => `${flag}0`), ...flags]),
  'CR LF': (flags) => block(flags).replaceAll('\n', '\r\n'),
  'flow style': (flags) => block([]).replace(/command:\n.*/, `command: [program]\n    args: ${JSON.stringify(flags)}`),
};

describe.each(Object.entries(styles))('a manifest with %s', (_, write) => {
  const root = mkdtempSync(join(tmpdir(), 'trivet-flags-'));
  const apiserver = write(['--bind-address=192.0.2.12', '--secure-port=8443']);
  writeFileSync(join(root, 'kube-apiserver.yaml'), apiserver);
  const run = (script: string, args: readonly string[] = [], fakes = {}) =>
    runProgram(script.replaceAll('/etc/kubernetes/manifests', root), args, { curl: '', systemctl: '', ss: '', ...fakes });
  const read = <T>({ argv: [, , script = '', , ...args], parse }: Fact<T>): T => parse({ ...run(script, args), code: 0 });

  test('flagsIn and flag_of agree', () => {
    expect(Object.fromEntries(flagsIn(apiserver))).toEqual({ 'bind-address': '192.0.2.12', 'secure-port': '8443' });
    expect(run(`${shellFunctions('static-pod.sh')}flag_of kube-apiserver secure-port`).stdout).toBe('8443\n');
  });

  test('the facts have its flags', () => {
    expect(read(endpointAsBuilt('127.0.0.1')).bindAddress).toBe('192.0.2.12');
    expect(read(ownSoftware({ address: '127.0.0.1', port: 6443 })).apiserver?.port).toBe(8443);
    const { stdout } = run(staticPods.reads?.manifests ?? '');
    expect(podsOf({ lines: () => lines(stdout) })[0]?.flags.slice(-2)).toEqual(['--bind-address=192.0.2.12', '--secure-port=8443']);
  });

  test("kubeadm-reset.sh deletes etcd's data", () => {
    mkdirSync(join(root, 'data'));
    writeFileSync(join(root, 'etcd.yaml'), write([`--data-dir=${root}/data`]));
    const program = shellProgram('components/kubeadm/kubeadm-reset.sh', { remove_pods: 'true', proc: root, pods: root });
    expect(run(program, ['true'], { rm: '' })).toMatchObject({
      status: 0,
      calls: expect.arrayContaining([`rm -rf --one-file-system -- ${root}/data/member`]),
    });
  });
});

test('flagsIn: a flag alone is true, and a damaged manifest has none', () => {
  expect([...flagsIn(block(['--profiling', '--v=2', '--debug']))].join(' ')).toBe('profiling,true v,2 debug,true');
  expect([flagsIn('').size, flagsIn('spec: [').size]).toEqual([0, 0]);
});
