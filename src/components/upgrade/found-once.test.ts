import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { existingFlag as flag } from '../kubeadm/found-etcd.ts';
import { shellProgram } from '../shell-program.ts';

const alone = '--initial-cluster=m3=https://192.0.2.13:2380';

test.each([[alone], [`${alone},m1=https://192.0.2.11:2380`, flag]])(
  'found-once.sh bars only a member that has lost its log: %s',
  (...flags) => {
    const root = mkdtempSync(join(tmpdir(), 'trivet-founded-'));
    const [manifest, member, wal] = [join(root, 'etcd.yaml'), join(root, 'joined'), join(root, 'member/wal')];
    const own = ['--name=m3', `--data-dir=${root}`, '--initial-advertise-peer-urls=https://192.0.2.13:2380'];
    const pod = (...more: string[]) =>
      `  containers:\n  - command:\n${['etcd', ...more, ...own].map((word) => `    - ${word}\n`).join('')}    name: etcd\n`;
    const after = (change: () => unknown) => {
      change();
      execFileSync('sh', ['-c', shellProgram('components/upgrade/found-once.sh', { manifest, flag, member })]);
      return readFileSync(manifest, 'utf8');
    };
    mkdirSync(wal, { recursive: true });
    expect(after(() => writeFileSync(manifest, pod(...flags)))).toBe(pod(...flags));
    expect(after(() => [member, join(wal, '0.wal')].map((path) => writeFileSync(path, '')))).toBe(pod(...flags));
    expect([after(() => rmSync(wal, { recursive: true })), after(() => undefined)]).toEqual([pod(flag, alone), pod(flag, alone)]);
    expect(readdirSync(root).sort()).toEqual(['etcd.yaml', 'joined', 'member']);
  },
);
