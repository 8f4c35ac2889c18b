/** The version and its bundle in the cluster file. */

import { readFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { Failure } from '../../model/failure.ts';
import { decodeText } from '../../model/text.ts';
import { planFileChange, writeFileChange } from '../../operations/local-files/edit-cluster-file.ts';
import { withVersion } from '../../spec/edit-version.ts';
import { parseClusterFile } from '../../spec/parse-cluster-file.ts';
import { readYaml } from '../../spec/read-yaml.ts';
import { valueAt } from '../../spec/record.ts';
import type { RunOptions } from '../change-cluster.ts';
import { clusterFileOf } from '../cluster-options.ts';
import { readStandardInput } from '../standard-input.ts';

/** Whether the file or a flag names a version, which is otherwise trivet's default. */
export async function statesVersion(options: RunOptions): Promise<boolean> {
  if (options.version !== undefined) return true;
  const file = options.file === '-' ? '-' : clusterFileOf(options);
  if (file === undefined) return false;
  const { documents } = readYaml(await (file === '-' ? readStandardInput() : readFile(file).then(decodeText)));
  return documents.some(({ value }) => valueAt(['spec', 'kubernetes', 'version'], value) !== undefined);
}

/** Returns what the operator should know, or has left to do. */
export async function updateFile(options: RunOptions, version: string, bundle: string | undefined): Promise<readonly string[]> {
  if (options.file === '-') return [`now set spec.kubernetes.version to ${version} in the cluster file, and spec.bundle to its bundle`];
  const file = clusterFileOf(options);
  if (file === undefined) return [`from now on, run trivet with --version ${version}`];
  const byHand = `now set spec.kubernetes.version to ${version}${bundle === undefined ? '' : ` and spec.bundle to ${bundle}`} in ${file}`;
  try {
    const change = await planFileChange(file, `with ${version}`, (text) =>
      withVersion(text, version, bundle === bundleIn(text, file) ? undefined : bundle),
    );
    if (change === undefined || !(await writeFileChange(change))) return [byHand];
    return change.after === change.before ? [] : [`${file} names the version and its bundle`];
  } catch (error) {
    // The cluster has the version: this must not look like a failure of it.
    if (error instanceof Failure) return [`${byHand}: ${error.message}`];
    throw error;
  }
}

/** The absolute path of the bundle that the file names, which may have the new version too. */
function bundleIn(text: string, path: string): string | undefined {
  const parsed = parseClusterFile(text, { path, directory: dirname(resolve(path)), allowEven: true });
  return parsed.kind === 'ok' ? parsed.spec.bundle : undefined;
}
