/** A broken release: an image whose apiserver crashes. The checks before an upgrade pass, as they try a compiled bundle's own program. */

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { hostArchitecture } from '../../../src/bundle/bundle-paths.ts';
import { goEnvironment } from '../../../src/bundle/go-programs.ts';
import { writeImageArchive } from '../../../src/bundle/image-archive.ts';
import { requireHost, requireLab } from '../../../src/lab/lab-file.ts';
import { labSshCommand } from '../../../src/lab/lab-ssh.ts';
import { enterLab } from '../../../src/lab/run-in-lab.ts';
import { runLocal } from '../../../src/local/run-local.ts';
import { outputOf } from '../../lab/on-lab.ts';

const source = 'package main\n\nfunc main() { panic("this release is broken") }\n';

/** The hosts must have the real image already. Returns the function that puts it back. */
export async function plantCrashingImage(lab: string, hosts: readonly string[], version: string): Promise<() => Promise<void>> {
  const image = (component: string) => `registry.k8s.io/${component}:${version}`;
  const cwd = await mkdtemp(join(tmpdir(), 'trivet-crashing-'));
  const run = async (...argv: readonly string[]) => {
    const { code, stderr } = await runLocal(argv, { cwd, env: goEnvironment, timeoutSeconds: 300 });
    if (code !== 0) throw new Error(stderr);
  };
  try {
    await writeFile(join(cwd, 'main.go'), source);
    await run('go', 'build', '-trimpath', 'main.go');
    const entries = [{ kind: 'file', path: 'usr/local/bin/kube-apiserver', source: join(cwd, 'main'), mode: 0o755 }] as const;
    const crashing = { references: [image('kube-apiserver')], layers: [{ name: 'crash', entries }] };
    await writeImageArchive(join(cwd, 'image.tar'), hostArchitecture(), [crashing]);
    for (const host of hosts) {
      const ssh = labSshCommand(lab, requireHost(await requireLab(lab), host), ['ctr -n k8s.io images import -']);
      await run('sh', '-c', '"$@" < image.tar', 'sh', ...enterLab(lab, ssh));
    }
  } finally {
    await rm(cwd, { recursive: true });
  }
  return async () => {
    // In a compiled bundle, they are one image.
    for (const host of hosts)
      await outputOf(lab, host, `ctr -n k8s.io images tag --force ${image('kube-scheduler')} ${image('kube-apiserver')}`);
  };
}
