/** Runs PURGE with the real dpkg, on a database of its own. */

import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runSync } from '../../test/fake-host/lasting-shell.ts';
import { PURGE } from './undo-scripts.ts';

const canPurge = process.getuid?.() === 0 && spawnSync('dpkg', ['--version']).status === 0;

test.skipIf(!canPurge)('PURGE keeps what a later package needs, and a package whose configuration was edited', () => {
  const directory = mkdtempSync(join(tmpdir(), 'trivet-purge-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const more = {
    docker: 'Depends: containerd\n',
    containerd: 'Depends: runc\n',
    runc: '',
    nftables: `Conffiles:\n ${directory}/nftables.conf ${'0'.repeat(32)}\n`,
    socat: 'Depends: libwrap\n',
    libwrap: '',
  };
  const common = 'Status: install ok installed\nVersion: 1\nArchitecture: all\nMaintainer: none\nDescription: none\n';
  for (const name of ['info', 'updates']) mkdirSync(join(directory, name));
  for (const name of Object.keys(more)) writeFileSync(join(directory, `info/${name}.list`), '');
  const status = Object.entries(more).map(([name, fields]) => `Package: ${name}\n${common}${fields}\n`);
  writeFileSync(join(directory, 'status'), status.join(''));
  writeFileSync(join(directory, 'nftables.conf'), 'edited\n');
  writeFileSync(join(directory, '.dpkg.cfg'), `log ${directory}/log\n`);
  const env = { PATH: '/usr/bin:/bin:/usr/sbin:/sbin', DPKG_ADMINDIR: directory, HOME: directory };
  const run = (verb: string) => runSync('sh', ['-c', PURGE, 'purge', verb, ...Object.keys(more).slice(1)], { env });
  expect(run('check')).toMatchObject({ status: 1, stdout: 'package socat\npackage libwrap\n' });
  expect([run('purge').status, run('check').status]).toEqual([0, 0]);
  expect(runSync('dpkg', ['--get-selections'], { env }).stdout.replaceAll(/\s+install\n/g, ' ')).toBe('containerd docker nftables runc ');
});
