import {
  chownSync,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { changeKubeconfig, kubeconfigPath } from './kubeconfig-file.ts';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'trivet-kubeconfig-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

test('kubeconfigPath: chooses the file that kubectl writes', () => {
  const [one, two] = [join(directory, 'one'), join(directory, 'two')];
  expect(kubeconfigPath({})).toBe(join(homedir(), '.kube', 'config'));
  expect(kubeconfigPath({ KUBECONFIG: `${one}:${two}` })).toBe(two);
  writeFileSync(one, '');
  expect(kubeconfigPath({ KUBECONFIG: `${one}:${two}` })).toBe(one);
});

test('changeKubeconfig: writes with mode 0600, through a link, and leaves no lock', async () => {
  const [real, link] = [join(directory, 'real'), join(directory, 'config')];
  writeFileSync(real, 'old', { mode: 0o644 });
  symlinkSync(real, link);
  await changeKubeconfig(link, (text) => `${text} and new`);
  expect(readFileSync(real, 'utf8')).toBe('old and new');
  expect(lstatSync(link).isSymbolicLink()).toBe(true);
  expect(statSync(real).mode & 0o777).toBe(0o600);
  expect(existsSync(`${real}.lock`)).toBe(false);
});

test('changeKubeconfig: a change that fails leaves the file as it was', async () => {
  const path = join(directory, 'config');
  writeFileSync(path, 'old');
  const failing = () => {
    throw new Error('no');
  };
  await expect(changeKubeconfig(path, failing)).rejects.toThrow('no');
  expect(readFileSync(path, 'utf8')).toBe('old');
  expect(existsSync(`${path}.lock`)).toBe(false);
});

test('changeKubeconfig: refuses while another program holds the lock', async () => {
  const path = join(directory, 'kube', 'config');
  mkdirSync(join(directory, 'kube'));
  writeFileSync(`${path}.lock`, '');
  await expect(changeKubeconfig(path, () => 'new')).rejects.toMatchObject({ code: 'KUBECONFIG' });
  expect(existsSync(path)).toBe(false);
  expect(existsSync(`${path}.lock`)).toBe(true);
});

test('changeKubeconfig: replaces only a regular file', async () => {
  await expect(changeKubeconfig(directory, () => 'new')).rejects.toMatchObject({ message: `${directory} is not a regular file` });
});

test.runIf(process.getuid?.() === 0)('changeKubeconfig: under sudo, the file keeps its owner', async () => {
  const path = join(directory, 'config');
  writeFileSync(path, 'old');
  chownSync(path, 1000, 1000);
  await changeKubeconfig(path, () => 'new');
  expect(statSync(path)).toMatchObject({ uid: 1000, gid: 1000 });
});

test('changeKubeconfig: reads UTF-16, as PowerShell writes it', async () => {
  const path = join(directory, 'config');
  writeFileSync(path, '\uFEFFkind: Config\r\n', 'utf16le');
  await changeKubeconfig(path, (text) => text);
  expect(readFileSync(path, 'utf8')).toBe('kind: Config\r\n');
});

test('changeKubeconfig: a path that cannot be created is a failure with a remedy', async () => {
  writeFileSync(join(directory, 'file'), '');
  for (const path of ['/proc/x/y', '/proc/x', join(directory, 'file/y'), join(directory, 'file/x/y')]) {
    await expect(
      changeKubeconfig(path, () => ''),
      path,
    ).rejects.toMatchObject({ remedy: expect.stringMatching(/^name /) });
  }
});

test('changeKubeconfig: leaves a file in GBK as it is', async () => {
  const [path, bytes] = [join(directory, 'config'), Buffer.from('current-context: \xc9\xfa\xb2\xfa\n', 'latin1')];
  writeFileSync(path, bytes);
  await expect(changeKubeconfig(path, (text) => text)).rejects.toThrow('neither UTF-8 nor UTF-16');
  expect(readFileSync(path)).toEqual(bytes);
});
