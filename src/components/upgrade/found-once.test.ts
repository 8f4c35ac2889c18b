import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { existingFlag as flag } from '../kubeadm/found-etcd.ts';
import { shellProgram } from '../shell-program.ts';

test('found-once.sh adds the flag once, and not while etcd runs', () => {
  const proc = mkdtempSync(join(tmpdir(), 'trivet-founded-'));
  const manifest = join(proc, 'etcd.yaml');
  const pod = (added: string) => `  containers:\n  - command:\n    - etcd\n${added}    - --name=m1\n    name: etcd\n`;
  const withProcess = (name: string) => {
    writeFileSync(join(proc, '7/comm'), `${name}\n`);
    execFileSync('sh', ['-c', shellProgram('components/upgrade/found-once.sh', { manifest, flag, proc })]);
    return readFileSync(manifest, 'utf8');
  };
  mkdirSync(join(proc, '7'));
  writeFileSync(manifest, pod(''));
  expect(['etcd', 'etcd-watch', 'sh'].map(withProcess)).toEqual([pod(''), pod(`    - ${flag}\n`), pod(`    - ${flag}\n`)]);
  expect(readdirSync(proc).sort()).toEqual(['7', 'etcd.yaml']);
});
