/** Makes a program of a bundle runnable on this computer: rclone, kubectl, kube-apiserver, etcd or etcdutl. */

import { constants, existsSync } from 'node:fs';
import { access, chmod, copyFile, mkdir, symlink } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { runsHere } from '../local/platform.ts';
import { runLocal } from '../local/run-local.ts';
import { type Bundle, type BundleFile, isRclone, partsOf } from '../model/bundle.ts';
import { parseJson } from '../model/json.ts';

/** Returns its path in `directory`; undefined if the bundle lacks it, or is for another kind of computer. */
export async function localProgram(bundle: Bundle, name: string, directory: string): Promise<string | undefined> {
  const manifest = partsOf(bundle).find((one) => runsHere(one.manifest.architecture))?.manifest;
  if (manifest === undefined) return undefined;
  const path = join(directory, name);
  if (existsSync(path)) return path;
  await mkdir(directory, { recursive: true });
  const isIt = (file: BundleFile) =>
    name === 'rclone' ? isRclone(file) : file.part === 'binary' && [name, 'kube'].includes(basename(file.path));
  const isImage = (reference: string) => reference.includes(`/${name}:`);
  const file = manifest.files.find(isIt) ?? manifest.files.find(({ images }) => images?.some(isImage));
  if (file === undefined) return undefined;
  const source = join(bundle.directory, file.path);
  if (isRclone(file)) await runLocal(['tar', '-xzof', source, '-C', directory]);
  else if (file.part === 'image') await unpackProgram(source, isImage, name, directory);
  else {
    // A bundle on a memory stick has lost its modes.
    await access(source, constants.X_OK).then(
      () => symlink(source, path),
      () => copyFile(source, path).then(() => chmod(path, 0o755)),
    );
  }
  return existsSync(path) ? path : undefined;
}

/** From an archive in the OCI layout. The official programs are static. */
async function unpackProgram(archive: string, isImage: (reference: string) => boolean, name: string, directory: string): Promise<void> {
  type Entry = { readonly digest: string; readonly annotations: Readonly<Record<string, string>> };
  const blob = ({ digest }: Entry) => `blobs/${digest.replace(':', '/')}`;
  const read = async (path: string, key: string): Promise<readonly Entry[]> =>
    Object(parseJson((await runLocal(['tar', '-xOf', archive, path])).stdout))[key] ?? [];
  const image = (await read('index.json', 'manifests')).find(({ annotations }) => Object.values(annotations).some(isImage));
  for (const layer of image ? (await read(blob(image), 'layers')).toReversed() : []) {
    const script = 'tar -xOf "$0" "$1" | gzip -dcf | tar -xo --strip-components=3 -C "$2" "usr/local/bin/$3"';
    if ((await runLocal(['sh', '-c', script, archive, blob(layer), directory, name])).code === 0) return;
  }
}
