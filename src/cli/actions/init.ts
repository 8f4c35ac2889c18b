/** Implements trivet init: creates a cluster file from flags. Never writes an invalid file, and never overwrites one. */

import { existsSync, fstatSync, readFileSync, statSync } from 'node:fs';
import { sshDefaults } from '../../local/ssh-defaults.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { quote } from '../../model/quote.ts';
import { withoutBundleWarning } from '../../versions/versions.ts';
import { type ClusterOptions, readClusterSpec } from '../cluster-options.ts';
import { writeNewFile } from '../write-new-file.ts';

export interface InitOptions extends ClusterOptions {
  /** - for standard output. */
  readonly output?: string;
  readonly full?: boolean;
  /** A file or a folder of another tool. */
  readonly from?: string;
}

const usual = 'cluster.yaml';

/** `addresses`: more control-plane nodes, beside those of --master. */
export async function init(addresses: readonly string[], { output: named, full = false, from, ...given }: InitOptions): Promise<void> {
  const output = named ?? (given.file === undefined ? undefined : '-');
  const options = addresses.length === 0 ? given : { ...given, master: [...addresses, ...(given.master ?? [])] };
  if (from !== undefined) {
    const { initFrom } = await import('./init-from.ts');
    await initFrom(from, { ...options, output: output ?? usual, full });
    return printIfRedirected(output);
  }
  const [first = ''] = addresses;
  if (/[a-z/]/i.test(first) && existsSync(first)) {
    throw new Failure('USAGE', `${first} is a file, not the address of a host`, { remedy: `trivet init --from ${first}` });
  }
  const { exampleClusterFile, renderClusterFile } = await import('../../spec/render-cluster-file.ts');
  if (Object.keys(options).length === 0) {
    const target = output ?? '-';
    await write(exampleClusterFile({ full }), target);
    const next = target === '-' ? 'create one for your hosts: trivet init IP IP IP --worker IP' : `replace the addresses in ${target}`;
    process.stderr.write(`This is an example; ${next}\n`);
    return;
  }
  if (options.file !== undefined && options.master !== undefined) {
    throw new Failure('USAGE', '--file names a cluster file to read, not the one to create', {
      remedy: `trivet init -o ${options.file} …`,
    });
  }
  const warnings: string[] = [];
  // Without hosts, validation reports what is missing.
  const flags = options.file === undefined ? { ...options, master: options.master ?? [] } : options;
  const spec = await readClusterSpec(flags, (message) => warnings.push(message));
  if (spec.refusedIfNew !== undefined) throw spec.refusedIfNew;
  if (options.passwd !== undefined) warnings.push('the password is not stored: export TRIVET_PASSWD before you run trivet up');
  warnings.push(...withoutBundleWarning(spec.kubernetes.version));
  for (const message of warnings) process.stderr.write(`warning: ${message}\n`);
  const hasWorkers = options.file !== undefined || spec.hosts.some(({ roles }) => roles.includes('worker'));
  if (!hasWorkers) process.stderr.write('no --worker is given, so the control-plane nodes run your pods too\n');
  const hosts = spec.hosts.map(
    (host): Host => (hasWorkers || !host.roles.includes('master') ? host : { ...host, roles: [...host.roles, 'worker'] }),
  );
  const withDefaults = full || (options.file !== undefined && named === undefined);
  await write(
    renderClusterFile(
      { ...spec, hosts, ...(options.file === undefined && { nodeFailover: 'fast' }) },
      { full: withDefaults, sshDefaults: sshDefaults() },
    ),
    output ?? usual,
  );
  printIfRedirected(output);
}

function isStandardOutput(path: string): boolean {
  const [stdout, file] = [fstatSync(1), statSync(path, { throwIfNoEntry: false })];
  return stdout.dev === file?.dev && stdout.ino === file.ino;
}

/** The next program in a pipe may expect the file; in CI, where the output is a pipe too, the next command expects cluster.yaml. */
function printIfRedirected(output: string | undefined): void {
  // With `>> cluster.yaml`, the file would have its text twice.
  if (output !== undefined || process.stdout.isTTY || isStandardOutput(usual)) return;
  process.stdout.write(readFileSync(usual, 'utf8'));
  process.stderr.write(`for another file than ${usual}: trivet init … -o FILE; to only print it: -o -\n`);
}

async function write(text: string, target: string): Promise<void> {
  if (target === '-') {
    process.stdout.write(text);
    return;
  }
  await writeNewFile(text, target, '-o');
  process.stderr.write(`created ${target}\nnext: trivet up${target === usual ? '' : ` -f ${quote([target])}`}\n`);
}
