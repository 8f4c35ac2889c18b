/** A script that was written for a release works in this one. test/releases has what each release offered. */

import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { commandTree } from '../../../src/cli/run-cli.ts';
import { packageRoot } from '../../../src/local/package-root.ts';
import { brokenPromises, commandLines, nameLines, resultLines, withoutHosts } from '../../releases/interface.ts';
import { type TrivetRunner, trivetRunner } from './run-trivet.ts';

const hosts = '--master 192.0.2.11 --master 192.0.2.12 --master 192.0.2.13 --node 192.0.2.21';
let trivet: TrivetRunner;

beforeAll(async () => {
  trivet = await trivetRunner();
});
beforeEach(() => rmSync(join(trivet.directory, 'cluster.yaml'), { force: true }));
afterAll(() => trivet.remove());

const script = (text: string) => trivet.run([], { shell: `set -e; ${text.replaceAll('trivet ', '"$@" ').replaceAll('HOSTS', hosts)}` });
const written = (name: string) => readFileSync(join(trivet.directory, name), 'utf8');

test('every command, flag, key, code, metric, exit code and JSON key of each release is still there', async () => {
  const present = [...commandLines(commandTree()), ...nameLines(packageRoot()), ...(await resultLines(withoutHosts, trivet.run))];
  expect(brokenPromises('interface', present)).toEqual({ '0.1.0/interface.txt': [], '0.2.0/interface.txt': [], '0.3.0/interface.txt': [] });
});

test.each(['> a.yaml', '> job.log', '| cat', ''])('init %s creates cluster.yaml, and names -o; it never replaces one', async (output) => {
  expect(await script(`trivet init HOSTS --name a ${output}`)).toMatchObject({ code: 0, stderr: expect.stringContaining('-o FILE') });
  expect(await script(`trivet init HOSTS --name b ${output}`)).toMatchObject({ stdout: '', stderr: expect.stringContaining('-o FILE') });
  expect(written('cluster.yaml')).toContain('name: a');
});

test('init > FILE also prints; with -o or -f, it creates no cluster.yaml', async () => {
  await script('trivet init HOSTS --name a > a.yaml; mv cluster.yaml created.yaml');
  expect(written('a.yaml')).toBe(written('created.yaml'));
  await script('trivet init HOSTS --name b -o b.yaml; trivet init HOSTS --name b -o - > c.yaml; trivet init -f b.yaml > full.txt');
  expect([written('c.yaml'), written('full.txt')]).toEqual([written('b.yaml'), expect.stringContaining('podSubnet')]);
  expect(existsSync(join(trivet.directory, 'cluster.yaml'))).toBe(false);
});

test('output that cannot be written is an error without a stack trace', async () => {
  expect(await script('trivet versions > /dev/full')).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/^error: .*no space left.*\nnext: .*\n$/),
  });
});

test('flags that agree with the cluster file are accepted', async () => {
  const flags = '--name a --vip 192.0.2.100 --version v1.34.4 --scheme vip-on-masters/haproxy --interface eth1 --runtime containerd';
  await script(`printf 'apiVersion: kubeadm.k8s.io/v1beta4\\nkind: ClusterConfiguration\\nclusterName: x\\n' > k.yaml`);
  const both = `${flags} --kubeadm-config k.yaml`;
  expect(await script(`trivet init HOSTS ${both} > cluster.yaml; trivet render m1 --offline ${both}`)).toMatchObject({ code: 0 });
});

test.each(['clean w1', 'clean --node 192.0.2.21 -y'])('%s points to remove', async (command) => {
  expect(await trivet.run(command.split(' '))).toMatchObject({ code: 2, stderr: expect.stringContaining('trivet remove') });
});
