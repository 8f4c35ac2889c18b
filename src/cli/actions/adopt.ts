/** Implements trivet adopt: writes a cluster file for a running cluster that kubeadm created. Changes nothing on its hosts. */

import { lookup } from 'node:dns/promises';
import { dirname, resolve } from 'node:path';
import { enteredVariable } from '../../lab/run-in-lab.ts';
import { sshDefaults } from '../../local/ssh-defaults.ts';
import { Failure } from '../../model/failure.ts';
import { type RecoveredCluster, recoveredCluster } from '../../operations/adopt/recovered-cluster.ts';
import { type AdoptReport, surveyCluster } from '../../operations/adopt/survey-cluster.ts';
import { bindCluster } from '../../operations/local-files/bind-cluster.ts';
import { parseClusterFile } from '../../spec/parse-cluster-file.ts';
import { problemsFailure } from '../../spec/problem.ts';
import { renderClusterFile } from '../../spec/render-cluster-file.ts';
import { adoptText, endpointLine } from '../adopt-text.ts';
import type { ClusterOptions } from '../cluster-options.ts';
import { connectionFlags } from '../cluster-options.ts';
import { doctorJson, doctorText } from '../doctor-text.ts';
import { isForPrograms, type OutputFormat, printResult } from '../print-result.ts';
import { withCluster } from '../with-cluster.ts';
import { refuseExisting, writeNewFile } from '../write-new-file.ts';
import { diagnose } from './doctor.ts';

export interface AdoptOptions extends ClusterOptions {
  readonly output?: OutputFormat;
}

/** `targets`: [user@]HOST[:PORT], control-plane nodes. */
export async function adopt(targets: readonly string[], { file = 'cluster.yaml', output, ...connection }: AdoptOptions): Promise<void> {
  refuseExisting(file, '-f');
  const options = { ...connection, ...(await loginOf(targets, connection.user)) };
  await withCluster(options, { bundle: false, finds: true }, async (session) => {
    const lab = process.env[enteredVariable];
    const recovered = await recoveredCluster(session, (spec) => connectionFlags(spec, options), dirname(resolve(file)));
    if (recovered !== undefined) return writeRecovered({ ...recovered, spec: { ...recovered.spec, lab } }, file, output);
    const report = await surveyCluster(session, dirname(resolve(file)), lab);
    const text = renderClusterFile(report.spec, { sshDefaults: sshDefaults() });
    const result = parseClusterFile(text, { path: file, directory: dirname(resolve(file)), allowEven: true });
    if (result.kind === 'problems') throw problemsFailure(result.problems);
    if (!isForPrograms(output)) process.stdout.write(`${adoptText(report)}\n`);
    const cluster = await bindCluster({ ...report.spec, bundle: undefined }, session.emit, { files: false });
    const diagnosis = await diagnose({ ...session, cluster });
    await writeNewFile(text, file, '-f');
    await printResult(output, {
      data: { file, endpoint: endpointLine(report), unread: unread(report), ...doctorJson(diagnosis) },
      text: () => doctorText(diagnosis),
    });
    const planned = report.left.length === 0 ? 'no changes' : 'what up would change';
    process.stderr.write(`created ${file}; nothing was changed on the hosts\nnext: trivet plan -f ${file} shows ${planned}\n`);
  });
}

async function writeRecovered({ spec, notes }: RecoveredCluster, file: string, output: AdoptOptions['output']): Promise<void> {
  await writeNewFile(renderClusterFile(spec, { sshDefaults: sshDefaults() }), file, '-f');
  await printResult(output, {
    data: { file, recovered: true, notes },
    text: () =>
      `trivet already manages the cluster “${spec.name}”: recovered its cluster file from the control plane\n${notes.map((note) => `${note}\n`).join('')}`,
  });
  process.stderr.write(`created ${file}; nothing was changed on the hosts\n`);
}

/** Flags for the hosts that were named: they must be addresses. */
async function loginOf(targets: readonly string[], userFlag: string | undefined): Promise<Pick<ClusterOptions, 'master' | 'user'>> {
  const parts = targets.map((target) => {
    const [, user, host = '', port] = /^(?:([^:]+)@)?([^@:]+)(?::(\d+))?$/.exec(target) ?? [];
    if (host === '') throw new Failure('USAGE', `${target} is not a host`, { remedy: 'trivet adopt root@192.0.2.11' });
    return { user, host, port };
  });
  const users = new Set(parts.map(({ user }) => user ?? userFlag ?? parts[0]?.user));
  const [user] = users;
  if (users.size !== 1) {
    throw new Failure('USAGE', 'the hosts have different SSH users', {
      remedy: 'name one of them, and set ssh for the others in the cluster file',
    });
  }
  const master = await Promise.all(parts.map(async ({ host, port }) => `${await addressOf(host)}${port === undefined ? '' : `:${port}`}`));
  return { master, ...(user && { user }) };
}

async function addressOf(host: string): Promise<string> {
  if (/^[\d.]+$/.test(host)) return host;
  try {
    return (await lookup(host, { family: 4 })).address;
  } catch (cause) {
    const found = cause instanceof Error && 'code' in cause && cause.code === 'ENOTFOUND';
    const message = found ? `${host} has no IPv4 address` : `the name server did not answer for ${host}`;
    throw new Failure('USAGE', message, { remedy: 'name the host by its IP address', cause });
  }
}

function unread({ hosts }: AdoptReport): readonly string[] {
  return hosts.filter(({ software }) => typeof software === 'string').map(({ host }) => host.name);
}
