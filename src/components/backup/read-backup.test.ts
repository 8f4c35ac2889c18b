import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runSync } from '../../../test/fake-host/lasting-shell.ts';
import { readBackup } from './read-backup.ts';

const manifest = {
  ...{ formatVersion: 1, name: '20261218T165003Z-m1', cluster: 'c', host: 'm1', at: '2026-12-18T16:50:03Z', reason: 'timer' },
  ...{ revision: 1000, keys: 800, bytes: 300_000, caSha256: 'ca', kubernetesVersion: 'v1.34.4' },
};

test('readBackup: lists the packed keys, also one that was added as docs/backup.md describes', async () => {
  const root = mkdtempSync(join(tmpdir(), 'trivet-read-backup-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const run = (script: string) => expect(runSync('sh', ['-ec', script], { cwd: root })).toMatchObject({ status: 0 });
  mkdirSync(join(root, 'was/etc/kubernetes/pki'), { recursive: true });
  writeFileSync(join(root, 'was/etc/kubernetes/pki/ca.crt'), randomBytes(50_000));
  writeFileSync(join(root, 'manifest.json'), JSON.stringify(manifest));
  run(`head -c 300000 /dev/urandom > etcd.db; : > encryption; tar -cf files.tar -C was etc/kubernetes/pki/ca.crt
tar -czf backup.tar.gz manifest.json encryption files.tar etcd.db`);
  const path = join(root, 'backup.tar.gz');
  expect(await readBackup(path)).toMatchObject({ manifest, files: ['etc/kubernetes/pki/ca.crt'] });

  run(`mkdir -p unpacked/etc/kubernetes/pki && echo 'the key' > ca.key
tar -xzf backup.tar.gz -C unpacked
cp ca.key unpacked/etc/kubernetes/pki/
cd unpacked
tar -rf files.tar etc/kubernetes/pki/ca.key
tar -czf ../with-key.tar.gz manifest.json encryption files.tar etcd.db`);
  expect((await readBackup(join(root, 'with-key.tar.gz'))).files).toEqual(['etc/kubernetes/pki/ca.crt', 'etc/kubernetes/pki/ca.key']);
  expect((await readBackup(path)).encryption).toBeUndefined();
  run(`echo keys > was/etc/e.yaml; echo /etc/e.yaml > encryption; tar -chf files.tar -C was etc/e.yaml etc/e.yaml
tar -czf encrypted.tar.gz manifest.json encryption files.tar etcd.db`);
  expect((await readBackup(join(root, 'encrypted.tar.gz'))).encryption?.reveal()).toBe('keys\n');
  run('truncate -s 5000 etcd.db; tar -czf short.tar.gz manifest.json encryption files.tar etcd.db');
  await expect(readBackup(join(root, 'short.tar.gz'))).rejects.toThrow('its etcd.db has 5000 bytes instead of 300000');
  // Cut off in the packed keys, and in the data.
  for (const bytes of [20_000, 100_000]) {
    run(`head -c ${bytes} backup.tar.gz > half.tar.gz`);
    await expect(readBackup(join(root, 'half.tar.gz'))).rejects.toMatchObject({ code: 'BACKUP' });
  }
});
