/** Compiles and runs kubeadm's end-to-end suite, test/e2e_kubeadm of Kubernetes. */

import { copyFile, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { goEnvironment } from '../../../src/bundle/go-programs.ts';
import { labDirectories } from '../../../src/lab/lab-directories.ts';
import { requireHost, requireLab } from '../../../src/lab/lab-file.ts';
import { runInLab } from '../../../src/lab/run-in-lab.ts';
import { cacheDirectory } from '../../../src/local/directories.ts';
import { packageRoot } from '../../../src/local/package-root.ts';
import { runLocal } from '../../../src/local/run-local.ts';
import type { RunResult } from '../../../src/model/connection.ts';
import { outputOf } from '../../lab/on-lab.ts';

/** Returns the path of the program. With the flags of a bundle's build, most of its packages are in Go's cache. */
export async function compileKubeadmSuite(minor: string): Promise<string> {
  const cwd = join(cacheDirectory(), 'e2e-kubeadm', minor);
  await mkdir(cwd, { recursive: true });
  for (const file of ['go.mod', 'go.sum']) await copyFile(join(packageRoot(), 'src', 'versions', minor, file), join(cwd, file));
  const flags = ['-c', '-mod=mod', '-vet=off', '-trimpath', '-tags', 'providerless', '-ldflags', '-s -w', '-o', 'suite'];
  const options = { cwd, env: goEnvironment, timeoutSeconds: 1800 };
  const { code, stderr } = await runLocal(['go', 'test', ...flags, 'k8s.io/kubernetes/test/e2e_kubeadm'], options);
  if (code !== 0) throw new Error(stderr);
  return join(cwd, 'suite');
}

export async function runKubeadmSuite(program: string, lab: string): Promise<RunResult> {
  // The suite expects a token and uploaded certificates, as kubeadm init leaves them for some hours. trivet deletes both after each join.
  const admin = '--kubeconfig /etc/kubernetes/admin.conf';
  await outputOf(lab, 'm1', `kubeadm token create --ttl 10m ${admin} > /dev/null`);
  await outputOf(lab, 'm1', `kubeadm init phase upload-certs --upload-certs --config /etc/trivet/certificates.yaml ${admin} > /dev/null`);
  const { address } = requireHost(await requireLab(lab), 'm1');
  const kubeconfig = join(labDirectories(lab).directory, 'e2e.conf');
  const text = await outputOf(lab, 'm1', 'cat /etc/kubernetes/admin.conf');
  await writeFile(kubeconfig, text.replace(/server: .*/, `server: https://${address}:6443`), { mode: 0o600 });
  // After each spec it waits for all nodes, and the virtual one of `lab fill` has no kubelet.
  const flags = [`--kubeconfig=${kubeconfig}`, '--ginkgo.no-color', '--allowed-not-ready-nodes=1'];
  return runInLab(lab, [program, ...flags], { timeoutSeconds: 600 });
}
