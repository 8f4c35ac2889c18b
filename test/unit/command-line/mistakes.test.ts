/** Common mistakes on the command line and in the cluster file, with the answer that helps. */

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { everyVariant } from '../../parts/every-point.ts';
import { type TrivetRunner, trivetRunner } from './run-trivet.ts';

let trivet: TrivetRunner;
beforeAll(async () => {
  trivet = await trivetRunner();
});
afterAll(() => trivet.remove());

const good = `apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata:
  name: demo
spec:
  kubernetes:
    version: v1.34.4
  controlPlaneEndpoint:
    address: 192.0.2.100
  hosts:
    - { name: m1, address: 192.0.2.11, roles: [master] }
    - { name: m2, address: 192.0.2.12, roles: [master] }
    - { name: m3, address: 192.0.2.13, roles: [master] }
    - { name: w1, address: 192.0.2.21, roles: [worker] }
`;

function file(name: string, text: string): string {
  writeFileSync(join(trivet.directory, name), text);
  return name;
}

describe.concurrent('a mistake in the cluster file', () => {
  test.each(
    everyVariant<readonly [what: string, from: string, to: string, answer: RegExp]>([
      ['one space too few', '\n  hosts:', '\n hosts:', /:10:1 .*hosts starts in column 2, the keys beside it in column 3: add 1 space\n/],
      ['a tab', '\n  hosts:', '\n\thosts:', /:10:1 a tab in the indentation; YAML allows only spaces/],
      ['a misspelled key', 'm1, address', 'm1, adress', /:11:\d+ .*adress: unknown key; did you mean address\?/],
      ["another tool's key", 'controlPlaneEndpoint', 'endpoint', /unknown key; did you mean controlPlaneEndpoint\?/],
      ['a version without its patch number', 'v1.34.4', '1.34', /1\.34 is incomplete: write v1\.34\.4/],
      ['an invalid address', '192.0.2.11,', '192.0.2.312,', /expected an IPv4 address such as 192\.0\.2\.11/],
      ['a host name as an address', '192.0.2.11,', 'm1.example.org,', /host names are not supported; use the IP address/],
      [
        'a VIP among the pods',
        '192.0.2.100',
        '10.244.3.7',
        /has 1 problem\n.*inside podSubnet 10\.244\.0\.0\/16; .*for example in 192\.0\.2\.0\/24/,
      ],
    ]),
  )('%s', async (what, from, to, answer) => {
    const { code, stderr } = await trivet.run(['render', 'm1', '--offline', '-f', file(`${what}.yaml`, good.replace(from, to))]);
    expect(stderr).toMatch(answer);
    expect(code).toBe(1);
  });

  test("another tool's file: the command that converts it", async () => {
    const text = 'apiVersion: apps.sealos.io/v1beta1\nkind: Cluster\nspec: {hosts: []}\n---\nkind: Config\n';
    const { code, stderr } = await trivet.run(['plan', '-f', file('Clusterfile', text)]);
    expect(stderr).toMatch(/Clusterfile:1:13 a file of sealos; expected a cluster file; trivet init --from Clusterfile creates one/);
    expect(code).toBe(1);
  });

  test('no version: the default', async () => {
    const path = file('no-version.yaml', good.replace('  kubernetes:\n    version: v1.34.4\n', ''));
    expect(await trivet.run(['render', 'm1', '--offline', '-f', path])).toMatchObject({ code: 0, stderr: '' });
  });

  test('a missing bundle', async () => {
    const { stderr } = await trivet.run(['plan', '-f', file('no-bundle.yaml', good.replace('spec:\n', 'spec:\n  bundle: nope.tar\n'))]);
    expect(stderr).toMatch(
      /there is no bundle at .*nope\.tar\nnext: trivet bundle create --output .*nope\.tar; the first time it takes minutes/,
    );
  });

  test('two control-plane nodes', async () => {
    const { stderr } = await trivet.run(['up', '-f', file('two.yaml', good.replace(/.*m3.*\n/, ''))]);
    expect(stderr).toMatch(/with 2 control-plane nodes the cluster stops when either one fails; expected 1 or 3; --allow-even accepts 2/);
  });

  test('an empty file, which a failed redirection leaves', async () => {
    expect((await trivet.run(['plan', '-f', file('empty.yaml', '')])).stderr).toMatch(/the file is empty; .*trivet init creates one/);
    expect((await trivet.run(['init', '192.0.2.11', '-o', 'empty.yaml'])).stderr).toContain('created empty.yaml');
  });
});

describe.concurrent('a mistake on the command line', () => {
  test('the first command needs only addresses, and creates no file if one is wrong', async () => {
    const { code, stdout } = await trivet.run(['init', 'root@192.0.2.11', '192.0.2.12-13', '--worker', '192.0.2.21', '-o', '-']);
    expect(code).toBe(0);
    expect(stdout.match(/name: [mw]\d/g)).toEqual(['name: m1', 'name: m2', 'name: m3', 'name: w1']);
    expect(await trivet.run(['init', '192.0.2.311', '-o', 'wrong.yaml'])).toMatchObject({ code: 2 });
    expect(existsSync(join(trivet.directory, 'wrong.yaml'))).toBe(false);
  });

  test('without a terminal, init creates the file too, and still feeds a pipe', async () => {
    const shell =
      'mkdir piped && cd piped && "$@" init 192.0.2.11-13 --worker 192.0.2.21 | "$@" render m3 --offline -f - >/dev/null && cat cluster.yaml';
    expect(await trivet.run([], { shell })).toEqual({
      code: 0,
      stdout: expect.stringContaining('name: m3'),
      stderr: 'created cluster.yaml\nnext: trivet up\nfor another file than cluster.yaml: trivet init … -o FILE; to only print it: -o -\n',
    });
  });

  test('kubeconfig -o json writes no file of that name', async () => {
    expect(await trivet.run(['kubeconfig', '-o', 'json'])).toMatchObject({ code: 2, stderr: expect.stringContaining('-o -') });
  });

  test('the help of init explains --worker, which its example uses', async () => {
    expect((await trivet.run(['init', '--help'])).stdout).toMatch(/--node <ip> .*alias:\s+--worker/);
  });

  test.each(['--from', '--only'])('up %s with an unknown phase lists the phases, although no host answers', async (flag) => {
    const { code, stderr } = await trivet.run(['up', '-f', file(`phase${flag}.yaml`, good), flag, 'nonsense']);
    expect(code).toBe(2);
    expect(stderr).toMatch(/up has no phase nonsense[\s\S]*first-master/);
    expect(stderr).not.toContain('checking');
  });

  test('-f before the command', async () => {
    const { code } = await trivet.run(['-f', file('before.yaml', good), 'render', 'm1', '--offline']);
    expect(code).toBe(0);
  });

  test('another address beside a file is refused', async () => {
    const { code, stderr } = await trivet.run(['plan', '-f', file('beside.yaml', good), '--vip', '192.0.2.5']);
    expect({ code, stderr }).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('set spec.controlPlaneEndpoint.address in beside.yaml'),
    });
  });

  test('no cluster file after up: the one that up has kept', async () => {
    const kept = join(trivet.home, '.local', 'state', 'trivet', 'clusters');
    mkdirSync(kept, { recursive: true });
    writeFileSync(join(kept, 'demo.yaml'), good);
    const { stdout, stderr } = await trivet.run(['status']);
    expect(stderr).toContain(`using ${join(kept, 'demo.yaml')}`);
    expect(stdout).toContain('demo is unhealthy');
    expect((await trivet.run(['status', '--cluster', 'demo'])).stdout).toContain('demo is unhealthy');
    expect((await trivet.run(['status', '--cluster', 'other'])).stderr).toMatch(/knows no cluster other\n {2}demo\n/);
    for (const line of ['plan', 'certs', 'reset --cluster demo --dry-run', 'up -y --cluster demo']) {
      expect((await trivet.run(line.split(' '))).stderr, line).toMatch(/^using .*demo\.yaml\n[\s\S]*connection timed out/);
    }
    for (const line of ['reset', 'up -y', 'remove w1 -y', 'doctor --fix -y', 'access revoke ana -y', 'access add ana --role view -y']) {
      expect((await trivet.run(line.split(' '))).stderr, line).toMatch(/does not guess the cluster\nnext: add --cluster demo/);
    }
  });

  test.each(everyVariant(['status', 'doctor', 'kubeconfig', 'certs', 'backup list', 'reset --dry-run', 'remove w1', 'restore']))(
    '%s groups hosts that do not answer, and names the command to try',
    async (line) => {
      const { stdout, stderr } = await trivet.run([...line.split(' '), '-f', file('grouped.yaml', good)]);
      expect(stdout + stderr).toMatch(
        /m2, m3(, w1)?: (unreachable: )?cannot connect by SSH: connection timed out\n.*ssh root@192\.0\.2\.11\n/s,
      );
    },
  );

  test('hosts that do not answer are listed together, with one command to try', async () => {
    const { stderr } = await trivet.run(['plan', '-f', file('off.yaml', good)]);
    expect(stderr).toContain('m1, m2, m3, w1: cannot connect by SSH: connection timed out. Try: ssh root@192.0.2.11\n');
  });

  test('a kubeconfig is not touched when no control-plane node answers', async () => {
    const path = join(trivet.directory, file('kubeconfig', 'mine'));
    expect(await trivet.run(['kubeconfig', '-f', file('silent.yaml', good), '-o', path])).toMatchObject({ code: 1, stdout: '' });
    expect(readFileSync(path, 'utf8')).toBe('mine');
  });

  test('-o wide where there is nothing more to show', async () => {
    const { code, stderr } = await trivet.run(['certs', 'status', '-o', 'wide']);
    expect({ code, stderr }).toMatchObject({ code: 2, stderr: expect.stringContaining('the text shows everything') });
  });

  test('-f - reads the cluster file from standard input, and errors name it', async () => {
    const read = `"$@" render m1 --offline -f -`;
    expect(await trivet.run([], { shell: `${read} < ${file('input.yaml', good)}` })).toMatchObject({ code: 0, stderr: '' });
    const { stderr } = await trivet.run([], { shell: `echo 'kind: Cluste' | ${read}` });
    expect(stderr).toContain('<stdin>:1:');
    expect(await trivet.run(['remove', 'w1', '-f', '-'])).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('save the cluster file'),
    });
  });

  test.each(
    everyVariant<readonly [string, (text: string) => unknown]>([
      ['json', JSON.parse],
      ['yaml', parse],
    ]),
  )('-o %s: results and errors have the version of the format', async (format, read) => {
    const results = await Promise.all(
      [['schemes'], ['versions'], ['status', '-f', 'none.yaml']].map((args) => trivet.run([...args, '-o', format])),
    );
    expect(results.map(({ stdout }) => read(stdout))).toMatchObject([
      { formatVersion: 1, schemes: expect.any(Array) },
      { formatVersion: 1, versions: expect.any(Array) },
      { formatVersion: 1, kind: 'Error', code: 'CLUSTER_FILE_MISSING' },
    ]);
  });

  test('-o name prints one name a line', async () => {
    expect((await trivet.run(['drill', 'list', '-o', 'name'])).stdout).toMatch(/^([a-z0-9-]+\n)+$/);
    expect((await trivet.run(['status', '-o', 'name', '-f', file('names.yaml', good)])).stdout).toBe('m1\nm2\nm3\nw1\n');
  });

  test('-o json with a wrong file: the error is JSON', async () => {
    const { code, stdout } = await trivet.run(['status', '-o', 'json', '-f', file('list.yaml', '- 1\n')]);
    expect(code).toBe(1);
    expect(JSON.parse(stdout)).toMatchObject({ kind: 'Error', code: 'CLUSTER_FILE', problems: [expect.stringContaining('list.yaml:1:1')] });
  });

  test('no command: the help', async () => {
    expect(await trivet.run([])).toMatchObject({ code: 2, stderr: expect.stringMatching(/^Highly available .*\n\nStart:\n/) });
  });

  test('plan --exit-code: 2 means changes, so a wrong flag is 1', async () => {
    expect(await trivet.run(['plan', '--exit-code', '--nonsense'])).toMatchObject({ code: 1 });
    expect(await trivet.run(['plan', '--nonsense'])).toMatchObject({ code: 2 });
  });

  test('a reader that closes the pipe, and yes without a terminal', async () => {
    const piped = await trivet.run([], { shell: '"$@" schemes | head -1' });
    expect(piped).toMatchObject({ code: 0, stderr: '' });
    expect(piped.stdout).not.toContain('\u001B');
    const { stderr } = await trivet.run([], { shell: `yes | "$@" reset -f ${file('reset.yaml', good)}` });
    expect(stderr).toMatch(/there is no terminal; nothing was changed\nnext: run the command again with -y/);
  });

  test('a narrow terminal: errors and lists break between words', async () => {
    const lines = ['schemes', 'drill list', `plan -f ${file('narrow.yaml', good.replace('kind', 'kynd'))}`, 'destroy'];
    const shell = `script -qec "stty cols 60; ${lines.map((line) => `$* ${line}`).join('; ')}" /dev/null`;
    const { stdout } = await trivet.run([], { shell });
    expect(stdout).toContain('trivet reset deletes');
    expect(stdout.split('\r\n').filter((line) => line.length > 60)).toEqual([]);
  });

  test('a terminal without a size', async () => {
    const { stdout } = await trivet.run([], { shell: `script -qec "stty rows 0 cols 0; $* plan -f ${file('tty.yaml', good)}" /dev/null` });
    expect(stdout).toContain('preflight found 4 errors');
    expect(stdout).not.toContain('RangeError');
  });

  test.each(everyVariant([undefined, 'init', 'up', 'drill run']))('COLUMNS=60: the help of %s fits', async (command) => {
    const { stdout } = await trivet.run([...(command?.split(' ') ?? []), '--help'], { env: { COLUMNS: '60' } });
    expect(stdout.split('\n').filter((line) => line.length > 60)).toEqual([]);
  });
});
