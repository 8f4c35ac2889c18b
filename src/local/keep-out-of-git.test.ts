import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { writeNewFile } from '../cli/write-new-file.ts';
import { keepOutOfGit } from './keep-out-of-git.ts';

let root = '';
const git = (...args: readonly string[]) => execFileSync('git', ['-C', root, ...args], { encoding: 'utf8', stdio: 'pipe' });
const writeKey = (name: string) => writeNewFile('key', join(root, name), '--to', 0o600);
function added(): readonly string[] {
  git('add', '-A');
  return git('ls-files', '-z').split('\0').slice(0, -1);
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'trivet-git-'));
  git('init');
  mkdirSync(join(root, 'sub'));
});

test.each(['ana.kubeconfig', 'sub/ana.kubeconfig', '#a [b]* ', '!a', ':a', '-a', 'a\nb', 'ключ'])(
  'git add -A takes the cluster file, but not the key %j',
  async (name) => {
    await writeKey(name);
    await writeNewFile('hosts', join(root, 'sub/cluster.yaml'), '-o');
    expect(added()).toEqual(['sub/cluster.yaml']);
  },
);

test('keepOutOfGit: lists a file once, and follows a link from outside', () => {
  const link = join(mkdtempSync(join(tmpdir(), 'trivet-home-')), 'config');
  writeFileSync(join(root, 'sub/config'), 'key');
  symlinkSync(join(root, 'sub/config'), link);
  keepOutOfGit(link);
  keepOutOfGit(link);
  expect([added(), readFileSync(join(root, '.git/info/exclude'), 'utf8').match(/sub\/config/g)]).toEqual([[], ['sub/config']]);
});

test('keepOutOfGit: in a linked work tree', async () => {
  git('-c', 'user.name=a', '-c', 'user.email=a@example.org', 'commit', '--allow-empty', '-m', 'first');
  git('worktree', 'add', `${root}-linked`);
  root = `${root}-linked`;
  await writeKey('key');
  expect(added()).toEqual([]);
});

test('no key goes into a file that git tracks, or that .gitignore includes', async () => {
  writeFileSync(join(root, 'tracked'), '');
  writeFileSync(join(root, '.gitignore'), '!*.conf\n');
  added();
  await expect(writeKey('tracked')).rejects.toMatchObject({ remedy: expect.stringContaining('rm -r --cached -- tracked') });
  await expect(writeKey('admin.conf')).rejects.toThrow('.gitignore includes it');
  expect([readFileSync(join(root, 'tracked'), 'utf8'), existsSync(join(root, 'admin.conf'))]).toEqual(['', false]);
});
