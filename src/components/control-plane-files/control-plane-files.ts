/** The cluster file's files for the control plane (audit policy, encryption keys …): their steps, and how pods mount them. */

import type { Cluster, ControlPlaneFile } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Json, JsonObject } from '../../model/json.ts';
import type { Step } from '../../model/step.ts';
import { fileStep } from '../steps.ts';

/**
 * Nothing reads a new file until a manifest mounts it. The link at the path that users know is for people and for backups. `phase`: which
 * creates or changes the control plane on the host.
 */
export function fileSteps({ controlPlaneFiles = [] }: Cluster, host: Host, phase: string): readonly Step[] {
  return controlPlaneFiles.flatMap(({ path, hostPath, content }): readonly Step[] => [
    fileStep(host, `${phase}${hostPath}`, hostPath, content, { title: `copy ${path}`, mode: 0o600 }),
    {
      id: `${phase}${path}`,
      host: host.name,
      title: `link ${path} to the copy`,
      action: { kind: 'link', path, target: hostPath },
    },
  ]);
}

/** `extraVolumes` of a component of the control plane. */
export function fileMounts(files: readonly ControlPlaneFile[]): JsonObject {
  if (files.length === 0) return {};
  return {
    extraVolumes: files.map(({ path, hostPath }) => ({
      name: volumeName(path),
      hostPath,
      mountPath: path,
      readOnly: true,
      pathType: 'File',
    })),
  };
}

/** The files whose paths occur in the configuration of a component. */
export function filesNamedIn(configuration: Json | undefined, { controlPlaneFiles = [] }: Cluster): readonly ControlPlaneFile[] {
  const text = JSON.stringify(configuration ?? null);
  return controlPlaneFiles.filter(({ path }) => text.includes(path));
}

/** A DNS label of at most 63 characters. */
function volumeName(path: string): string {
  return `file-${path
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, '-')
    .slice(-57)
    .replaceAll(/^-+|-+$/g, '')}`;
}
