/** Implements trivet past, past log and past diff. They need the storage, and no host. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { utc } from '../../archive/moment.ts';
import { filesOfCluster, type OpenArchive, refuseEmpty } from '../../archive/open-archive.ts';
import { changeText } from '../../archive/past/difference.ts';
import { changesBetween, objectLog, type PastQuery } from '../../archive/past/history.ts';
import { withPastApi } from '../../archive/past/past-apiserver.ts';
import { withMoment } from '../../archive/rebuild.ts';
import { requireLinux } from '../../local/platform.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import { Failure } from '../../model/failure.ts';
import { quote } from '../../model/quote.ts';
import { momentFlag, noStorage, type StorageFlags, specWithStorage, withStorage } from '../backup/with-storage.ts';
import { type OutputFormat, printResult, printWarning } from '../print-result.ts';

export interface PastOptions extends StorageFlags {
  readonly at?: string;
  readonly from?: string;
  readonly to?: string;
  readonly namespace?: string;
  readonly showSecrets?: boolean;
  readonly showStatus?: boolean;
  readonly output?: OutputFormat;
}

/** Throws USAGE. */
export async function pastSpec(options: PastOptions): Promise<ClusterSpec> {
  requireLinux('trivet past, which starts etcd and an apiserver,');
  if (!/^[a-z0-9-]{1,63}$/.test(options.namespace ?? 'default')) {
    throw new Failure('USAGE', `${JSON.stringify(options.namespace)} is not the name of a namespace`, {
      remedy: 'trivet past -- kubectl get namespaces',
    });
  }
  const spec = await specWithStorage(options);
  if (spec === undefined) throw noStorage();
  return spec;
}

export function withPast<T>(
  options: PastOptions,
  spec: ClusterSpec,
  authorities: readonly string[],
  work: (archive: OpenArchive) => Promise<T>,
): Promise<T> {
  if (process.stderr.isTTY) process.stderr.write('opening the past (usually 10 s)\n');
  const at = momentFlag(options.at ?? options.to, true);
  return withStorage(options, spec, (archive) => {
    refuseEmpty(archive);
    return work({ ...archive, files: filesOfCluster(archive.files, authorities, at) });
  });
}

/** Exits as the program does. */
export async function pastRun([name = '', ...args]: readonly string[], options: PastOptions): Promise<void> {
  const spec = await pastSpec(options);
  if (/(^|\/)(kubectl|helm)$/.test(name) && args.some((word) => /^--kubeconfig(=|$)/.test(word))) {
    throw new Failure('USAGE', `with --kubeconfig, ${name} would reach the running cluster instead of the past`, {
      remedy: 'leave that flag out',
    });
  }
  const at = momentFlag(options.at);
  await withPast(options, spec, [], (archive) =>
    withMoment(archive, at, (scratch, reached) =>
      withPastApi(archive, scratch, spec.network.serviceSubnet, async ({ kubeconfig }) => {
        process.stderr.write(`${spec.name} as of ${utc(reached.at)}, revision ${reached.revision}; read-only\n`);
        const path = [process.env.PATH, dirname(await archive.program('kubectl'))].join(delimiter);
        const env = { ...process.env, PATH: path, KUBECONFIG: kubeconfig, KUBECACHEDIR: join(scratch.directory, 'cache') };
        const [code, signal] = await once(spawn(name, args, { env, stdio: 'inherit' }), 'close').catch((cause: unknown) => {
          throw new Failure('USAGE', `${name} is not a program on this computer`, { remedy: 'trivet past --help', cause });
        });
        process.exitCode = code ?? 128 + Object(constants.signals)[signal];
      }),
    ),
  );
}

/** `object`: undefined for a diff. */
export async function pastChanges(object: string | undefined, options: PastOptions): Promise<void> {
  const spec = await pastSpec(options);
  const { namespace, showSecrets = false, showStatus = false } = options;
  const [from, to] = [momentFlag(options.from ?? '24h', !options.from), momentFlag(options.to)];
  if (from === undefined || from > (to ?? from))
    throw new Failure('USAGE', '--from must be earlier than --to', { remedy: 'for the last hour: --from 1h' });
  const query: PastQuery = { serviceSubnet: spec.network.serviceSubnet, namespace, showSecrets, showStatus, from, to, warn: printWarning };
  const changes = await withPast(options, spec, [], (archive) =>
    object === undefined ? changesBetween(archive, query) : objectLog(archive, object, query),
  );
  const last = changes.at(-1);
  const before = last?.change === 'deleted' && 'at' in last && Date.parse(String(last.at)) - 1000;
  const back =
    before && last.namespace
      ? `To bring it back: ${quote(['trivet', 'past', 'restore', '-n', last.namespace, last.object, '--at', utc(before)])}\n`
      : '';
  await printResult(options.output, {
    data: { changes },
    text: () => changes.map((one) => `${'at' in one ? `${one.at}  ` : ''}${changeText(one)}`).join('') || 'nothing has changed\n',
  });
  process.stderr.write(back);
}
