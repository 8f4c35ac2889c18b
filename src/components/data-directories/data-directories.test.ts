import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import type { ReadFact } from '../../model/fact.ts';
import { dataDirectories } from './data-directories.ts';

const file = clusterFile({ masters: 1, workers: 0 });

test('spec.directories: not one that others fill later, as reset deletes its content', () => {
  const withPath = (path: string) => specOf(`${file}  directories: {kubelet: ${path}}\n`);
  for (const path of ['/opt', '/home/', '/usr/local/bin', '/var/tmp/k']) expect(() => withPath(path), path).toThrow();
  expect(withPath('/opt/kubelet').directories).toEqual({ kubelet: '/opt/kubelet' });
});

test.each([
  ['link', 'symbolic link'],
  ['link/new', 'symbolic link'],
  ['used', 'not an empty'],
  ['none/new', 'there is no directory'],
])('dataDirectories: refuses %s', async (name, text) => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'trivet-data-')));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, 'used/.hidden'), { recursive: true });
  symlinkSync('gone', join(root, 'link'));
  const cluster = { ...bind(specOf(file), undefined), directories: { kubelet: join(root, name) } };
  const read: ReadFact = async (_, { argv: [program = '', ...args], parse }) =>
    parse({ code: 0, stderr: '', stdout: program === 'sh' ? spawnSync(program, args, { encoding: 'utf8' }).stdout : '' });
  expect(await dataDirectories.run({ cluster, hosts: cluster.hosts, read })).toMatchObject([{ message: expect.stringContaining(text) }]);
});
