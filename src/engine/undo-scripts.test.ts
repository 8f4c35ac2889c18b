import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdtempSync, realpathSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { PROVE_GONE } from './undo-scripts.ts';

test.each([
  ['kubelet', true],
  ['kubectl', false],
])(
  'a running %s counts as left behind: %s',
  async (name, isLeft) => {
    const directory = realpathSync(mkdtempSync(join(tmpdir(), 'trivet-gone-')));
    const program = join(directory, 'kube');
    copyFileSync('/bin/sh', program);
    symlinkSync(program, join(directory, name));
    const child = spawn(join(directory, name));
    onTestFinished(() => void child.kill());
    await once(child, 'spawn');
    const { stdout } = spawnSync('sh', ['-c', PROVE_GONE, 'prove', '--', program], { encoding: 'utf8' });
    expect(stdout.includes(`process ${child.pid}: ${program}`)).toBe(isLeft);
  },
  60_000,
);
