/** Implements trivet init --from: creates a cluster file from the files of another tool. Connects to no host. */

import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, resolve } from 'node:path';
import { sshDefaults } from '../../local/ssh-defaults.ts';
import { Failure } from '../../model/failure.ts';
import type { Role } from '../../model/host.ts';
import { quote } from '../../model/quote.ts';
import { schemeOf } from '../../schemes/schemes.ts';
import { absolutePath } from '../../spec/cluster-spec.ts';
import { firstUser, hostAddresses } from '../../spec/host-addresses.ts';
import type { ForeignHost, Note } from '../../spec/import/foreign-cluster.ts';
import { type ImportedCluster, importCluster } from '../../spec/import/import-cluster.ts';
import { readSource } from '../../spec/import/read-source.ts';
import { parseClusterFile } from '../../spec/parse-cluster-file.ts';
import { problemsFailure } from '../../spec/problem.ts';
import { renderClusterFile } from '../../spec/render-cluster-file.ts';
import { versionsToBuild } from '../../versions/versions.ts';
import { type ClusterOptions, connectionFlags } from '../cluster-options.ts';
import { resolveName } from '../resolve-name.ts';
import { wrap } from '../wrap.ts';
import { refuseExisting, writeNewFile } from '../write-new-file.ts';

export interface InitFromOptions extends ClusterOptions {
  /** - for standard output. */
  readonly output: string;
  readonly full: boolean;
}

/** `from`: a file or a folder of another tool; - for standard input. */
export async function initFrom(from: string, { output, full, ...options }: InitFromOptions): Promise<void> {
  if (options.file !== undefined) {
    throw new Failure('USAGE', '--from cannot be combined with --file', { remedy: `trivet init --from ${from} -o ${options.file}` });
  }
  if (output !== '-') refuseExisting(output, '-o');
  const {
    name,
    version,
    scheme,
    vip,
    kubeadmConfig,
    interface: carrier,
    runtime,
    pkg,
    pkgUrl,
    master: _,
    node: __,
    lb: ___,
    ...others
  } = options;
  const refused = Object.entries({
    '--kubeadm-config': kubeadmConfig,
    '--interface': carrier,
    '--runtime': runtime,
    '--pkg': pkg ?? pkgUrl,
  });
  const [flag] = refused.flatMap(([each, value]) => (value === undefined ? [] : [each]));
  if (flag !== undefined) {
    throw new Failure('USAGE', `--from cannot be combined with ${flag}`, { remedy: 'leave it out, and change the new file' });
  }
  const directory = output === '-' ? process.cwd() : dirname(resolve(output));
  const home = homedir();
  const read = await readSource(from);
  const imported = await importCluster(read, {
    directory,
    home,
    environment: process.env,
    resolve: resolveName,
    findKey: (path) =>
      [process.cwd(), dirname(resolve(from))].map((start) => absolutePath(path, { directory: start, home })).find(existsSync),
    hosts: hostsOf(options),
    overrides: { name, version: version === undefined ? undefined : versionsToBuild(version).kubernetes, scheme, vip, user: options.user },
  });
  refuseIgnored(imported, { '--name': name, '--vip': vip, '--scheme': scheme });
  const spec = await connectionFlags(imported.spec, others);
  // Some of the fast timers among the other tool's own would be neither.
  const hasTimers = /node-monitor-|nodeLeaseDuration|leader-elect-|-toleration-seconds/.test(JSON.stringify(spec.kubernetes.kubeadm));
  const text = `${heading(imported, from)}${renderClusterFile(hasTimers ? spec : { ...spec, nodeFailover: 'fast' }, { full, sshDefaults: sshDefaults() })}`;
  const result = parseClusterFile(text, { path: output, directory, allowEven: true });
  if (result.kind === 'problems') throw problemsFailure(result.problems);
  if (output === '-') {
    process.stdout.write(text);
    return;
  }
  await writeNewFile(text, output, '-o');
  const lines = imported.notes.map((note) => `- ${noteText(note)}`);
  process.stderr.write(`${[`read ${imported.tool.name}'s ${plain(from)}`, ...lines, `created ${output}, with these notes`].join('\n')}\n`);
  process.stderr.write(`${runningCluster(imported)}\nnext: trivet plan${output === 'cluster.yaml' ? '' : ` -f ${quote([output])}`}\n`);
}

/** What does not fit is left out of another tool's cluster, with a note; a flag is not. */
function refuseIgnored(
  { spec, notes }: ImportedCluster,
  flags: Readonly<Record<'--name' | '--vip' | '--scheme', string | undefined>>,
): void {
  const used = { '--name': spec.name, '--vip': spec.endpoint.address, '--scheme': schemeOf(spec.schemeOptions).variant };
  for (const [flag, value] of Object.entries(flags)) {
    const actual = Object.entries(used).find(([name]) => name === flag)?.[1] ?? '';
    if (value === undefined || actual === value || actual.startsWith(`${value}/`)) continue;
    const findings = notes.map(noteText).filter((text) => /^(the endpoint|spec\.scheme|spec\.controlPlaneEndpoint)/.test(text));
    throw new Failure('USAGE', `${flag} ${value} does not fit this cluster`, { remedy: 'choose another value, or leave it out', findings });
  }
}

/** The hosts of the command line. */
function hostsOf({ master = [], node = [], lb = [] }: ClusterOptions): readonly ForeignHost[] {
  const of = (texts: readonly string[], role: Role) =>
    texts.flatMap((text) => {
      const found = hostAddresses(text);
      if (found.kind === 'wrong') throw new Failure('USAGE', `${found.typed}: ${found.message}`, { remedy: `write ${found.expected}` });
      return found.hosts.map(
        ({ address, name, user, port }): ForeignHost => ({ address, name, roles: [role], ssh: { user: user ?? firstUser(master), port } }),
      );
    });
  return [...of(master, 'master'), ...of(node, 'worker'), ...of(lb, 'lb')];
}

/** Comments at the top of the new file. */
function heading(imported: ImportedCluster, from: string): string {
  const lines = [
    `Written by trivet init --from ${plain(from)} (${imported.tool.name}).`,
    runningCluster(imported),
    ...(imported.notes.length === 0 ? [] : ['', 'What differs from that file, and what is left for you:']),
  ];
  const notes = imported.notes.flatMap((note) => wrap(noteText(note), 110).map((line, index) => `${index === 0 ? '- ' : '  '}${line}`));
  return [...lines, ...notes, ''].map((line) => `# ${line}`.trimEnd()).join('\n').concat('\n'); // biome-ignore format: one idea
}

function runningCluster({ tool, spec }: ImportedCluster): string {
  const master = spec.hosts.find(({ roles }) => roles.includes('master'));
  const then = tool.usesKubeadm
    ? `If the cluster runs already: trivet adopt ${master?.ssh.user}@${master?.address}${master?.ssh.port === 22 ? '' : `:${master?.ssh.port}`}`
    : `trivet cannot take over a cluster that ${tool.name} has created, as that is not made with kubeadm.`;
  return `This file is for hosts without Kubernetes. ${then}`;
}

function noteText({ settings, text }: Note): string {
  return plain(settings.length === 0 ? text : `${settings.join(', ')}: ${text}`);
}

/** Text of the other file cannot end a comment or control the terminal. */
function plain(text: string): string {
  return text.replaceAll(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]+/gu, ' ');
}
