/** Invalid files, flags and bundles: each is refused with all its problems at once. Needs no hosts. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { sampleContents, writeSampleBundle } from '../../src/bundle/sample-bundle.ts';
import { packageRoot } from '../../src/local/package-root.ts';
import { defaultKubernetesVersion } from '../../src/versions/versions.ts';
import { trivet } from './on-lab.ts';
import { changed, expectNoTrace, expectRefusal, given, goodFile, scratch } from './parts/refusals.ts';

describe('a cluster file', () => {
  test.each([
    ['an unknown key', changed('address: 192.0.2.21', 'adress: 192.0.2.21'), /:11:18 .*adress: unknown key; did you mean address\?/],
    ['a wrong type', changed('roles: [worker]', 'roles: 7'), /:11:46 .*roles/],
    ['a duplicate key', changed('{name: demo}', '{name: demo, name: demo}'), /:3:\d+ duplicate key/],
    ['a duplicate name', changed('name: m2', 'name: m1'), /:9:14 .*name m1 is already used by spec\.hosts\[0\]/],
    ['a duplicate address', changed('address: 192.0.2.12', 'address: 192.0.2.11'), /:9:27 .*192\.0\.2\.11 is already used by m1/],
    ['a VIP that is a host', changed('address: 192.0.2.100', 'address: 192.0.2.13'), /:6:68 .*192\.0\.2\.13 is the address of m3/],
    ['a VIP in the network of services', changed('192.0.2.100}', '10.96.0.9}'), /:6:68 .*serviceSubnet/],
    ['a VIP far from the masters', changed('192.0.2.100}', '198.51.100.9}'), /:6:68 .*is not on the network of/],
    ['Docker as runtime', changed('kubernetes: {', 'kubernetes: {containerRuntime: docker, '), /:5:\d+ .*dockershim/],
    ['no master', goodFile.replaceAll('[master]', '[worker]'), /no host has the role master/],
    ['another version of the format', changed('v1alpha1', 'v2'), /:1:13 .*apiVersion/],
    ['YAML that does not parse', `${goodFile}  : [`, /:12:\d+ /],
    ['plain text', 'hello\n', /:1:1 /],
    ['no content', '', /cluster\.yaml/],
    ['a list', '- 1\n- 2\n', /:1:1 /],
    ['binary content', Buffer.from([0, 255, 254, 1, 10, 200]), /cluster\.yaml/],
    ['an alias without its anchor', changed('{name: demo}', '*demo'), /:3:\d+ /],
  ])('with %s is refused, with line and column', async (_, text, words) => {
    expectRefusal(await trivet(['plan', '-f', given(text)]), 'CLUSTER_FILE', words);
  });

  test('with many problems is refused with all of them, without repeating a password', async () => {
    const golden = join(packageRoot(), 'src/spec/golden');
    const result = await trivet(['plan', '-f', join(golden, 'bad-cluster.yaml')]);
    expectRefusal(result, 'CLUSTER_FILE');
    const expected = readFileSync(join(golden, 'bad-cluster.problems.txt'), 'utf8').match(/^cluster\.yaml:\d+:\d+/gm) ?? [];
    expect(result.stderr.match(/cluster\.yaml:\d+:\d+/g)?.length).toBe(expected.length);
    expect(result.stderr).not.toContain('hunter2');
  });

  test('with two control-plane nodes is refused, with the reason', async () => {
    const two = given(changed('    - {name: m3, address: 192.0.2.13, roles: [master]}\n', ''));
    expectRefusal(await trivet(['up', '-f', two, '-y']), 'EVEN_MASTERS', /:9:\d+ .*the cluster stops when either one fails.*--allow-even/);
  });

  test('that is missing or a directory is refused, with its path', async () => {
    expectRefusal(await trivet(['plan', '-f', join(scratch, 'none.yaml')]), 'CLUSTER_FILE_MISSING', 'none.yaml');
    expectRefusal(await trivet(['plan', '-f', scratch]), 'CLUSTER_FILE', scratch);
  });

  test('of a lab that is not running shows the command that starts it', async () => {
    const file = given(changed('spec:\n', 'spec:\n  lab: nosuchlab\n'));
    expectRefusal(await trivet(['plan', '-f', file]), 'LAB_MISSING', 'trivet lab up --name nosuchlab');
  });
});

describe('flags', () => {
  const version = ['--version', defaultKubernetesVersion];
  const two = [...version, '--master', '192.0.2.12', '--master', '192.0.2.13'];
  const three = [...two, '--master', '192.0.2.11'];

  test.each([
    ['an invalid address', ['plan', '--master', '192.0.2.300'], 'USAGE', /--master 192\.0\.2\.300/],
    ['two masters', ['plan', ...two, '--vip', '192.0.2.100'], 'EVEN_MASTERS', /the cluster stops when either one fails/],
    ['a VIP that is a master', ['plan', ...three, '--vip', '192.0.2.12'], 'USAGE', /--vip: 192\.0\.2\.12 is the address of/],
    ['Docker', ['plan', ...three, '--vip', '192.0.2.100', '--runtime', 'docker'], 'USAGE', /--runtime.*dockershim/],
    ['a file as well', ['plan', ...three, '-f', 'x.yaml'], 'USAGE', /cannot be combined/],
    ['a URL without its checksum', ['plan', ...three, '--pkg-url', 'http://192.0.2.9/b.tar'], 'USAGE', /--pkg-sha256/],
  ])('with %s are refused', async (_, args, code, words) => {
    expectRefusal(await trivet(args), code, words);
  });

  test.each([[['nonsense']], [['up', '--nonsense']], [['plan', '-o', 'xml']], [['up', '-f']]])(
    'that are unknown or lack a value, %j, are refused with the usage',
    async (args) => {
      const result = await trivet(args);
      expect(result.code).toBe(2);
      expect(result.stderr).toMatch(/error( USAGE)?: /);
      expectNoTrace({ ...result, stderr: result.stderr.replaceAll('undefined', '') });
    },
  );

  test('--passwd is accepted with a warning that other users can read it, and is not printed', async () => {
    const result = await trivet(['init', ...version, '--master', '192.0.2.11', '--passwd', 'hunter2', '-o', '-']);
    expect(result.code).toBe(0);
    expect(result.stderr).toMatch(/warning: --passwd: all users of this computer can see the password/);
    expect(result.stdout).toContain('kind: Cluster');
    expect(`${result.stdout}${result.stderr}`).not.toContain('hunter2');
  });
});

describe('a bundle', () => {
  const file = (bundle: string) => given(changed('spec:\n', `spec:\n  bundle: ${bundle}\n`));
  const sample = async () => {
    const directory = mkdtempSync(join(scratch, 'bundle-'));
    await writeSampleBundle(directory);
    return directory;
  };

  test('with one changed byte is refused before any connection', async () => {
    const bundle = await sample();
    const { path, text } = sampleContents.kube;
    writeFileSync(join(bundle, path), text.replace('K', 'X'));
    expectRefusal(await trivet(['up', '-y', '-f', file(bundle)]), 'BUNDLE', /binaries\/kube: SHA-256 is [0-9a-f]+… instead of/, /next: /);
    expectRefusal(await trivet(['bundle', 'verify', bundle]), 'BUNDLE', /binaries\/kube/);
  });

  test('with a missing image and an unknown file is refused, with both', async () => {
    const bundle = await sample();
    rmSync(join(bundle, sampleContents.cluster.path));
    writeFileSync(join(bundle, 'images', 'extra.tar'), 'x');
    expectRefusal(await trivet(['up', '-y', '-f', file(bundle)]), 'BUNDLE', /images\/cluster\.tar: missing/, /images\/extra\.tar: not in/);
  });

  test('that is missing or has a damaged manifest is refused, with its path', async () => {
    expectRefusal(await trivet(['plan', '-f', file('/nowhere/bundle')]), 'BUNDLE', '/nowhere/bundle');
    const bundle = await sample();
    writeFileSync(join(bundle, 'manifest.json'), '{"formatVersion": 1,');
    expectRefusal(await trivet(['plan', '-f', file(bundle)]), 'BUNDLE', bundle);
  });
});
