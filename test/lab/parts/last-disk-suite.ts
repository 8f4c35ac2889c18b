/** Restores a cluster from the last disk, after all three control-plane nodes lost power and only one returned. */

import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import { shellProgram } from '../../../src/components/shell-program.ts';
import { powerOff, powerOn } from '../../../src/lab/power.ts';
import { quote } from '../../../src/model/quote.ts';
import { emit, healthyStatus, outputOf, trivet, trivetOk, until } from '../on-lab.ts';
import type { MemberSuite } from './member-suite.ts';
import { bootRemoved } from './returning-host.ts';

const admin = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';

const cutPeers = 'table inet cut-peers { chain input { type filter hook input priority 0; tcp dport 2380 drop; tcp sport 2380 drop; }; }';

/** In place of chown, it holds a restore after its preparation for as long as /run/held exists. */
const holdRestore = `#!/bin/sh
case $* in */trivet-restore) touch /run/held; timeout 300 sh -c 'while [ -e /run/held ]; do sleep 1; done' ;; esac
exec /usr/bin/chown "$@"
`;

/** The cluster of m1, m2, m3 and workers is healthy before and after. */
export function lastDiskSuite({ step, cluster }: MemberSuite): void {
  const lab = () => cluster().lab.name;
  const on = (command: string) => outputOf(lab(), 'm1', command);
  const run = (...args: readonly string[]) => trivet([...args, '-f', cluster().file]);
  const ok = (...args: readonly string[]) => trivetOk(...args, '-f', cluster().file);
  const lost = ['--lost', 'm2', '--lost', 'm3'];

  step('restore: keeps a write that is acknowledged when the quorum returns in the middle of it', async () => {
    const peers = (command: string) => Promise.all(['m1', 'm2'].map((host) => outputOf(lab(), host, command)));
    const own = `${admin} --server=https://127.0.0.1:6443 --tls-server-name=kubernetes`;
    await on(`printf %s ${quote([holdRestore])} > /usr/local/sbin/chown; chmod +x /usr/local/sbin/chown`);
    await peers(`nft ${quote([cutPeers])}; sleep 5`);
    const restore = run('restore', '-y');
    try {
      await until('the restore has chosen its source', 45, async () => (await on('ls /run/held')) !== '', 2000).finally(() =>
        peers('nft delete table inet cut-peers'),
      );
      const write = `${own} create configmap late-write || ${own} get configmap late-write`;
      await until('a write is acknowledged', 30, async () => (await on(write)) !== '');
    } finally {
      await on('rm -f /usr/local/sbin/chown /run/held');
    }
    expect(await restore).toMatchObject({ code: 1, stderr: expect.stringMatching(/has\s+accepted\s+writes/) });
    await ok('restore', '-y');
    await on(`${own} delete configmap late-write`);
    await healthyStatus(cluster().file);
  });

  step(
    'restore: the last disk has a write that no backup has',
    async () => {
      const older = JSON.parse(await ok('backup', 'now', '-o', 'json'));
      await on(`${admin} create configmap last-write`);
      for (const machine of ['m2', 'm3', 'm1']) await powerOff({ lab: lab(), machine, emit });
      await powerOn({ lab: lab(), machine: 'm1', emit });

      const files = 'find /var/lib/trivet-backup | sort';
      const before = await on(files);
      expect((await run('restore', ...lost, '--dry-run')).stdout).toMatch(/source +the disk of m1/);
      const refused = await run('restore', older.name, ...lost, '-y');
      expect([refused.code, refused.stderr]).toEqual([1, expect.stringMatching(/the disk of m1\s+still\s+has[\s\S]*--discard-changes/)]);
      expect((await run('restore', older.name, ...lost, '--discard-changes', '--dry-run')).stdout).toContain('default/last-write');
      expect(await on(files)).toBe(before);

      const made = JSON.parse(await ok('backup', 'now', '-o', 'json'));
      expect([made.disk, made.revision > older.revision]).toEqual(['m1', true]);
      // The restore must do without it.
      await Promise.all([rm(made.path), on(`rm /var/lib/trivet-backup/snapshots/${made.name}.tar.gz`)]);
      await ok('restore', ...lost, '-y');
      await on(`${admin} --server=https://127.0.0.1:6443 --tls-server-name=kubernetes delete configmap last-write`);

      for (const machine of ['m2', 'm3']) await bootRemoved(lab(), machine);
      await ok('up', '-y');
      expect((await healthyStatus(cluster().file)).etcd.voters).toBe(3);
      await ok('restore', '--delete-old-data', '-y');
    },
    { dead: ['m1', 'm2', 'm3'], removed: ['m2', 'm3'] },
  );

  step('the newest disk of an etcd that was killed under writes has every write that was acknowledged', async () => {
    const unused = Object.fromEntries(['cluster', 'host', 'keep', 'keep_days', 'endpoints', 'ca', 'cert', 'key'].map((name) => [name, 1]));
    const backup = shellProgram('components/backup/backup.sh', { ...unused, directory: '/var/lib/backup', copy_to: '', recipient: '' });
    const script = await readFile(join(import.meta.dirname, 'killed-etcd.sh'), 'utf8');
    await on(`printf %s ${quote([backup])} > /run/backup-program`);
    const printed = await on(`${quote(['unshare', '--net', '--mount', 'sh', '-c', script, 'killed-etcd', '/run/backup-program', '2'])}`);
    const disks = printed.split('\n').map((line) => line.split(' ').map(Number));
    for (const round of [1, 2]) {
      const own = disks.filter(([one]) => one === round).map(([, , term = 0, index = 0, missing]) => ({ term, index, missing }));
      const missing = own.toSorted((one, other) => other.term - one.term || other.index - one.index).map((disk) => disk.missing);
      // A write is acknowledged once two of three have it.
      expect(missing, printed).toEqual([0, 0, expect.any(Number)]);
    }
  });
}
