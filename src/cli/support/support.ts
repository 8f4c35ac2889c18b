/** Implements trivet support: one archive with what a helper needs to know about a cluster, without secrets. */

import { readdir, readFile, stat } from 'node:fs/promises';
import { release } from 'node:os';
import { join } from 'node:path';
import { isSea } from 'node:sea';
import { stateDirectory } from '../../local/directories.ts';
import { runLocal } from '../../local/run-local.ts';
import { masters } from '../../model/cluster.ts';
import { Failure } from '../../model/failure.ts';
import { quote } from '../../model/quote.ts';
import { alignColumns, size } from '../../model/text.ts';
import { hostReport, kubernetesReport, type Part } from '../../operations/inspect/host-report.ts';
import { readStatus } from '../../operations/inspect/read-status.ts';
import { portableClusterFile } from '../../spec/portable-cluster-file.ts';
import { diagnose } from '../actions/doctor.ts';
import type { ClusterOptions } from '../cluster-options.ts';
import { doctorJson } from '../doctor-text.ts';
import { describeFailure } from '../print-error.ts';
import { version } from '../version.ts';
import { type Session, withCluster } from '../with-cluster.ts';
import { refuseExisting } from '../write-new-file.ts';
import { type Redacted, redact, redactData } from './redact.ts';
import { writeArchive } from './write-archive.ts';

export interface SupportOptions extends ClusterOptions {
  /** Path of the archive. */
  readonly output?: string;
}

/** Also works without a cluster that answers, or without a valid cluster file: the reason is in the archive then. */
export async function support({ output, ...options }: SupportOptions): Promise<void> {
  if (output !== undefined) refuseExisting(output, '-o');
  const stamp = new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '');
  const { name, parts } = await readCluster(options);
  const all = [...(await thisComputer()), ...parts, ...(await runLogs(name))];
  const directory = ['trivet-support', ...(name === undefined ? [] : [name]), stamp].join('-');
  const path = output ?? `${directory}.tar.gz`;
  const removed = await writeRedacted(path, directory, all);
  process.stdout.write(`${path}, ${size((await stat(path)).size)}:\n${contents(all)}`);
  process.stderr.write(
    `Keys, tokens and passwords were removed (${removed} places); names of hosts and pods, and addresses, were not.
Nothing was sent anywhere. Read it before you pass it on: tar -xzf ${quote([path])}\n`,
  );
}

/** Returns the number of places that were removed. */
export async function writeRedacted(path: string, directory: string, parts: readonly Part[]): Promise<number> {
  const redacted = parts.map((part) => ({ ...part, ...redactPart(part) }));
  await writeArchive(path, directory, new Map(redacted.map((part) => [part.path, part.text])));
  return redacted.reduce((sum, part) => sum + part.removed, 0);
}

async function readCluster(options: ClusterOptions): Promise<{ readonly name?: string; readonly parts: readonly Part[] }> {
  try {
    return await withCluster(options, { bundle: false, finds: true }, async (session) => {
      const { cluster } = session;
      process.stderr.write(`reading ${cluster.hosts.map(({ name }) => name).join(', ')}\n`);
      return { name: cluster.name, parts: await clusterParts(session) };
    });
  } catch (error) {
    if (!(error instanceof Failure) || ['INTERRUPTED', 'USAGE'].includes(error.code)) throw error;
    // A wrong name: the archive would have the logs of other clusters.
    if (error.code === 'CLUSTER_FILE_MISSING' && (options.cluster ?? options.file) !== undefined) throw error;
    const text = `${describeFailure(error)}\n`;
    process.stderr.write(`${text}The archive is made without the cluster.\n`);
    return { parts: [{ path: 'error.txt', about: 'why the cluster was not read', text }] };
  }
}

export async function clusterParts(session: Pick<Session, 'cluster' | 'connect' | 'reader' | 'signal'>): Promise<readonly Part[]> {
  const { cluster, connect, signal } = session;
  const data = async (path: string, about: string, read: () => Promise<unknown>): Promise<Part> => {
    try {
      return { path, about, text: JSON.stringify(await read()) };
    } catch (error) {
      // Also a defect: it is what the helper looks for.
      signal.throwIfAborted();
      const reason = error instanceof Error ? (error.stack ?? error.message) : String(error);
      return { path, about: `${about}: failed`, text: JSON.stringify({ error: reason }) };
    }
  };
  const reports = await Promise.all([
    data('status.json', 'trivet status', () => readStatus(cluster, connect, signal)),
    data('doctor.json', 'trivet doctor', async () => doctorJson(await diagnose(session))),
    kubernetesReport(masters(cluster), connect, signal),
    ...cluster.hosts.map((host) => hostReport(host, connect, signal)),
  ]);
  return [{ path: 'cluster.yaml', about: 'the cluster file, without credentials', text: portableClusterFile(cluster) }, ...reports.flat()];
}

async function thisComputer(): Promise<readonly Part[]> {
  const versionOf = async (...argv: readonly string[]) => {
    const result = await runLocal(argv, { timeoutSeconds: 10 }).catch(() => undefined);
    return `${argv[0]}: ${result === undefined ? 'not installed' : `${result.stdout}${result.stderr}`.trim()}\n`;
  };
  const own = `trivet ${version}, ${isSea() ? 'as an executable' : 'with Node'} ${process.version}, ${process.platform} ${release()} ${process.arch}\n`;
  const others = await Promise.all([versionOf('ssh', '-V'), versionOf('kubectl', 'version', '--client')]);
  return [{ path: 'computer.txt', about: 'versions of trivet, ssh and kubectl on this computer', text: `${own}${others.join('')}` }];
}

const logsKept = 3;
const logLines = 3000;

/** The newest logs of commands that changed this cluster; of any cluster if its name is unknown. */
async function runLogs(cluster: string | undefined): Promise<readonly Part[]> {
  const directory = join(stateDirectory(), 'logs');
  const names = (await readdir(directory).catch(() => [])).filter(
    (name) => /\.ndjson$/.test(name) && name.startsWith(cluster === undefined ? '' : `${cluster}-`),
  );
  const time = (name: string) => /\d{4}-\d\d-\d\dT.*/.exec(name)?.[0] ?? '';
  const newest = names.toSorted((one, other) => time(one).localeCompare(time(other))).slice(-logsKept);
  return Promise.all(
    newest.map(async (name) => {
      const lines = (await readFile(join(directory, name), 'utf8')).split('\n').slice(-logLines);
      return { path: `runs/${name}`, about: 'events of a run of trivet', text: lines.join('\n') };
    }),
  );
}

function redactPart({ path, text }: Part): Redacted {
  return path.endsWith('.json') ? redactData(JSON.parse(text)) : redact(text);
}

/** One line for each kind of file: `hosts/{m1,m2}/kubelet.log`. */
function contents(parts: readonly Part[]): string {
  const kinds = Map.groupBy(parts, ({ path, about }) => `${path.replace(/^hosts\/[^/]+/, 'hosts/*')}\n${about}`);
  const rows = [...kinds].map(([kind, group]) => {
    const [pattern = '', about = ''] = kind.split('\n');
    const hosts = group.map(({ path }) => path.split('/')[1]);
    return [pattern.replace('*', hosts.length === 1 ? (hosts[0] ?? '') : `{${hosts.join(',')}}`), about] as const;
  });
  return alignColumns(rows)
    .map((line) => `  ${line}\n`)
    .join('');
}
