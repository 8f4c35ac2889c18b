/** What scripts for earlier releases do with a healthy cluster of m1, m2, m3 and w1 under vip-on-masters. Only adds a backup. */

import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { labDirectories } from '../../../src/lab/lab-directories.ts';
import { enterLab } from '../../../src/lab/run-in-lab.ts';
import { packageRoot } from '../../../src/local/package-root.ts';
import { runLocal } from '../../../src/local/run-local.ts';
import { brokenPromises, onCluster, resultLines } from '../../releases/interface.ts';
import { healthyStatus, trivet, trivetOk } from '../on-lab.ts';

export async function expectOldScriptsToWork(lab: string): Promise<void> {
  const { clusterFile: file, directory } = labDirectories(lab);
  await healthyStatus(file);
  await trivetOk('backup', 'now', '-f', file);
  const present = await resultLines(onCluster, (args) => trivet([...args, '-f', file]));
  expect(brokenPromises('cluster', present)).toEqual({ '0.1.0/cluster.txt': [], '0.2.0/cluster.txt': [], '0.3.0/cluster.txt': [] });

  const cwd = await mkdtemp(join(tmpdir(), 'trivet-old-scripts-'));
  const env = {
    KUBECONFIG: join(cwd, 'own'),
    T: join(packageRoot(), 'trivet'),
    FILE: file,
    KEY: join(directory, 'key'),
    PATH: `${cwd}:${process.env.PATH}`,
  };
  // No flag names the file of host keys, and that of the operator must not get those of the lab.
  await writeFile(join(cwd, 'ssh'), `#!/bin/sh\nexec /usr/bin/ssh -o UserKnownHostsFile=${cwd}/keys "$@"\n`, { mode: 0o755 });
  const script = (text: string) => runLocal(enterLab(lab, ['sh', '-ec', text]), { cwd, env });
  try {
    const printed = await script('"$T" kubeconfig -f "$FILE" -o - > admin.conf; "$T" kubeconfig -f "$FILE" -o - | cmp - admin.conf');
    expect([printed.code, existsSync(env.KUBECONFIG)], printed.stderr).toEqual([0, false]);
    expect(await readFile(join(cwd, 'admin.conf'), 'utf8')).toContain('server: https://192.0.2.100:6443');
    expect(await script('"$T" kubeconfig -f "$FILE"; test -s own')).toMatchObject({ code: 0, stdout: '' });

    // By their order, the first address would be m1.
    const flags = `--master 192.0.2.13,192.0.2.12,192.0.2.11 --vip 192.0.2.100 --name ${lab} --pk "$KEY"`;
    const rendered = await script(`"$T" render m1 ${flags} --node 198.51.100.21`);
    expect(rendered.stdout, rendered.stderr).toContain('192.0.2.11 m1\n');
    expect(await script(`"$T" clean ${flags} --dry-run`)).toMatchObject({ code: 2, stderr: expect.stringContaining('trivet remove') });
    expect(await script(`"$T" clean ${flags} --node 198.51.100.21`)).toMatchObject({ stderr: expect.stringContaining('CONFIRMATION') });
  } finally {
    await rm(cwd, { recursive: true });
  }
}
