/** The cluster file and the files that it names, as they go into the storage beside each backup. */

import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { stringify } from 'yaml';
import * as z from 'zod';
import { keepOutOfGit } from '../local/keep-out-of-git.ts';
import { withPaths } from '../model/addon.ts';
import type { ClusterSpec } from '../model/cluster-spec.ts';
import { Failure } from '../model/failure.ts';
import { withExtrasPaths } from '../model/host-extras.ts';
import { withStoragePaths } from '../model/storage.ts';
import { recordText, storedValue } from '../model/stored-format.ts';
import { yamlStyle } from '../model/yaml-style.ts';
import { clusterFileData } from '../spec/cluster-file-data.ts';

const limitBytes = 8 << 20;

/** JSON with secrets, the same on every computer. It lacks the bundle and what logs in to the hosts. Throws CLUSTER_FILE if it is too large. */
export function packedClusterFile(spec: ClusterSpec): string {
  const files: Record<string, string> = {};
  let [count, bytes] = [0, 0];
  const add = (source: string, target: string): void => {
    if (!existsSync(source) || basename(source) === '.git') return;
    if (statSync(source).isDirectory()) {
      for (const name of readdirSync(source).sort()) add(join(source, name), `${target}/${name}`);
      return;
    }
    bytes += statSync(source).size;
    if (bytes > limitBytes) {
      throw new Failure('CLUSTER_FILE', `with ${source}, the files that the cluster file names exceed the 8 MB that a copy can hold`, {
        remedy:
          'move what the add-ons do not need out of their folders, or pack their charts: helm package; let a hook fetch a large file of spec.files',
      });
    }
    files[target] = readFileSync(source).toString('base64');
  };
  const packed = (source: string): string => {
    const target = `files/${++count}/${basename(source)}`;
    add(source, target);
    return `./${target}`;
  };
  const { kubernetes, network, backup, lab } = spec;
  const { podNetwork } = network;
  const { storage } = backup;
  const moved: ClusterSpec = {
    ...spec,
    bundle: undefined,
    hosts: spec.hosts.map((host) =>
      lab ? host : { ...host, ssh: { ...host.ssh, keyFile: undefined, password: undefined, knownHosts: undefined } },
    ),
    kubernetes: { ...kubernetes, files: kubernetes.files.map((file) => ({ ...file, source: packed(file.source) })) },
    network: { ...network, podNetwork: podNetwork.kind === 'manifest' ? { ...podNetwork, path: packed(podNetwork.path) } : podNetwork },
    registryOptions: (spec.registryOptions ?? []).map(({ caFile, login, ...rest }) => ({
      ...rest,
      caFile: caFile && packed(caFile),
      login: login?.password.kind === 'file' ? { ...login, password: { ...login.password, path: packed(login.password.path) } } : login,
    })),
    backup: { ...backup, ...(storage && { storage: withStoragePaths(storage, packed) }) },
    ...withExtrasPaths(spec, packed),
    ...(spec.addons && { addons: spec.addons.map((addon) => withPaths(addon, packed)) }),
  };
  files['cluster.yaml'] = Buffer.from(stringify(JSON.parse(JSON.stringify(clusterFileData(moved))), yamlStyle)).toString('base64');
  return recordText({ files });
}

const schema = z.object({ files: z.record(z.string().regex(/^(?!.*\/\.\.(\/|$))(cluster\.yaml$|files\/)/s), z.base64()) });

/** Writes cluster.yaml last, and replaces no file. */
export function unpackClusterFile(text: string, directory: string): void {
  for (const [name, content] of Object.entries(schema.parse(storedValue('the cluster file in the storage', text)).files)) {
    const path = join(directory, name);
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    if (existsSync(path)) continue;
    if (name !== 'cluster.yaml') keepOutOfGit(path);
    writeFileSync(path, Buffer.from(content, 'base64'), { mode: 0o600 });
  }
}
