/** Reads the cluster file's files for the control plane from the operator's disk. */

import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { authenticationPath, authenticationText } from '../../components/kubeadm/security/oidc.ts';
import type { ControlPlaneFile } from '../../model/cluster.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import { Failure } from '../../model/failure.ts';
import { fileProblem } from '../../model/file-problem.ts';
import { Secret } from '../../model/secret.ts';

/** Throws CLUSTER_FILE if one cannot be read. */
export async function readControlPlaneFiles(spec: ClusterSpec): Promise<readonly ControlPlaneFile[]> {
  const files = await Promise.all(spec.kubernetes.files.map(({ path, source }) => readOne(path, source)));
  if (spec.oidc === undefined) return files;
  const path = authenticationPath(spec);
  const own = files.find((one) => one.path === path);
  return [...files.filter((one) => one !== own), controlPlaneFile(path, authenticationText(spec, spec.oidc, own?.content.reveal()))];
}

async function readOne(path: string, source: string): Promise<ControlPlaneFile> {
  const content = await readFile(source, 'utf8').catch((cause: unknown) => {
    throw new Failure('CLUSTER_FILE', `${source} ${fileProblem(cause)}`, {
      remedy: 'correct spec.kubernetes.files in the cluster file',
      cause,
    });
  });
  return controlPlaneFile(path, content);
}

/** A part of the digest is enough to tell versions apart, and says little about a key. */
export function controlPlaneFile(path: string, content: string): ControlPlaneFile {
  const digest = createHash('sha256').update(path).update('\0').update(content).digest('hex').slice(0, 12);
  return { path, hostPath: `/etc/kubernetes/files/${digest}/${path.slice(path.lastIndexOf('/') + 1)}`, content: new Secret(content) };
}
