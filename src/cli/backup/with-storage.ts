/** Opens the storage that the flags or the cluster file name, with the key and the programs that this computer has. */

import { existsSync } from 'node:fs';
import { delimiter, dirname, join, resolve } from 'node:path';
import { withPrivateDirectory } from '../../archive/guarded-process.ts';
import { parseMoment, utc } from '../../archive/moment.ts';
import type { OpenArchive } from '../../archive/open-archive.ts';
import { filesOfCluster } from '../../archive/open-archive.ts';
import { storageAccess } from '../../archive/storage/access.ts';
import { readBackupKey } from '../../archive/storage/keys.ts';
import { withRclone } from '../../archive/storage/rclone.ts';
import { allFolders, listSealed } from '../../archive/storage/sealed-files.ts';
import { bundleWithRclone, createdBundle } from '../../bundle/find-bundle.ts';
import { localProgram } from '../../bundle/local-program.ts';
import { openBundle } from '../../bundle/open-bundle.ts';
import { stateDirectory } from '../../local/directories.ts';
import type { Bundle } from '../../model/bundle.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import { Failure } from '../../model/failure.ts';
import { placeOf } from '../../model/storage.ts';
import { minorOf } from '../../versions/versions.ts';
import { type ClusterOptions, readClusterSpec } from '../cluster-options.ts';
import { enterLab } from '../enter-lab.ts';
import { printWarning } from '../print-result.ts';

export interface StorageFlags extends ClusterOptions {
  readonly storage?: string;
  readonly credentials?: string;
  readonly backupKey?: string;
  /** No flag: the command also works with backups alone, if the changes cannot be listed. */
  readonly backupsSuffice?: boolean;
}

export function keyPath({ backupKey }: StorageFlags, spec: ClusterSpec | undefined): string {
  const beside = join(dirname(spec?.backup.storage?.sealFile ?? '.'), 'backup.key');
  return backupKey ?? (existsSync(beside) ? beside : 'backup.key');
}

/** The cluster file, if it or a flag names a storage. This process then runs in the network of its lab, so call it first. */
export async function specWithStorage(options: StorageFlags): Promise<ClusterSpec | undefined> {
  const spec = await readClusterSpec({ ...options, allowEven: true }, () => undefined);
  if (options.storage === undefined && spec.backup.storage === undefined) return undefined;
  enterLab(spec.lab);
  return spec;
}

export function noStorage(): Failure {
  return new Failure('USAGE', 'the cluster file names no storage, so the past is not recorded', {
    remedy: 'set spec.backup.copies.url and spec.backup.archive (docs/time-machine.md), or name a storage: --storage URL',
  });
}

/** `files` has those of all clusters of the name; without `spec`, of all clusters. */
export async function withStorage<T>(
  options: StorageFlags,
  spec: ClusterSpec | undefined,
  work: (archive: OpenArchive) => Promise<T>,
): Promise<T> {
  const own = spec?.backup.storage;
  const given = options.storage === undefined || options.storage.includes(':') ? options.storage : resolve(options.storage);
  const url = given ?? own?.url ?? '';
  // Credentials go only to their own server.
  const server = (text: string) =>
    JSON.stringify(placeOf(text), (key, value) => (key === 'path' || key === 'version_at' ? undefined : value));
  const access = await storageAccess(
    url,
    options.credentials ?? (server(url) === server(own?.url ?? '') ? own?.credentialsFile : undefined),
  );
  return withPrivateDirectory(join(stateDirectory(), 'scratch'), async (directory) => {
    let opened: Promise<Bundle | undefined> | undefined;
    const program = async (name: string): Promise<string> => {
      opened ??= bundleOf(options, spec);
      const installed = (process.env.PATH ?? '')
        .split(delimiter)
        .map((folder) => resolve(folder, name))
        .find(existsSync);
      const bundle = await opened;
      const path = (bundle && (await localProgram(bundle, name, join(directory, 'bin')))) ?? installed;
      if (path !== undefined) return path;
      throw new Failure('TOOL_MISSING', `${name} is neither in a bundle for this computer nor installed on it`, {
        remedy:
          process.platform !== 'linux'
            ? `install it (brew install ${name.replace('etcdutl', 'etcd')}), or run this on Linux`
            : `trivet bundle create${spec ? ` --kubernetes ${minorOf(spec.kubernetes.version)}` : ''}, or name a bundle with --pkg`,
      });
    };
    return withRclone(await program('rclone'), access, async (store) => {
      const of = { cluster: spec?.name ?? options.name };
      const files = await listSealed(store, allFolders, of).catch(async (error: unknown) => {
        if (!(error instanceof Failure) || error.code !== 'STORAGE') throw error;
        const backups = await listSealed(store, ['backups', 'files'], of);
        const message = `the archived changes cannot be listed: ${error.message}`;
        if (!options.backupsSuffice)
          throw new Failure('STORAGE', message, { remedy: 'its backups can still be used: trivet backup list, then trivet restore NAME' });
        printWarning(message);
        return backups;
      });
      const [latest] = filesOfCluster(files, []);
      const earlier = spec && files.findLast(({ ca }) => ca !== latest?.ca);
      if (earlier)
        printWarning(
          `the storage also holds an earlier cluster of this name, until ${utc(earlier.at)}; its files have _${earlier.ca}_ in their names`,
        );
      return work({ store, files, directory, program, key: () => readBackupKey(keyPath(options, spec)) });
    });
  });
}

async function bundleOf({ pkg }: StorageFlags, spec: ClusterSpec | undefined): Promise<Bundle | undefined> {
  const version = spec?.kubernetes.version;
  const path =
    pkg ?? (spec?.bundle && existsSync(spec.bundle) ? spec.bundle : await (version ? createdBundle(version) : bundleWithRclone()));
  return path === undefined
    ? undefined
    : openBundle(resolve(path), { emit: () => undefined, ...(version && { version }), trust: spec?.bundleTrust });
}

/** The value of --at, --from or --to. undefined: the newest state. */
export function momentFlag(text: string | undefined, quietly = false): number | undefined {
  return text === undefined || text === 'now'
    ? undefined
    : parseMoment(text, Date.now(), (line) => quietly || process.stderr.write(`${line}\n`));
}

/** Runs `otherwise` if the storage cannot be opened. */
export function withStorageOr<T>(
  options: StorageFlags,
  spec: ClusterSpec,
  work: (archive: OpenArchive) => Promise<T>,
  otherwise: (why: Failure) => Promise<T>,
): Promise<T> {
  let isOpen = false;
  return withStorage(options, spec, (archive) => {
    isOpen = true;
    return work(archive);
  }).catch((error: unknown) => (isOpen || !(error instanceof Failure) ? Promise.reject(error) : otherwise(error)));
}
