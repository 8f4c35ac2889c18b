/** Flags that select a cluster: a cluster file, or sealos-compatible flags instead of one. */

import { homedir } from 'node:os';
import { type Command, Option } from 'commander';
import { sshDefaults } from '../local/ssh-defaults.ts';
import type { ClusterSpec } from '../model/cluster-spec.ts';
import { Failure } from '../model/failure.ts';
import { firstUser } from '../spec/host-addresses.ts';
import { problemsFailure, type SpecResult } from '../spec/problem.ts';
import type { SpecFlags } from '../spec/spec-flags.ts';
import { defaultKubernetesVersion, versionsToBuild } from '../versions/versions.ts';
import { addParagraph } from './help/help-text.ts';
import { addKeptClusterOption } from './kept-cluster-option.ts';

export interface ClusterOptions {
  readonly file?: string;
  /** Not a flag: takes the place of the file's content in a dry run of a command that would change it. */
  readonly fileText?: string;
  /** Not a flag. */
  readonly knownNames?: ReadonlyMap<string, string>;
  /** Name of a cluster that `up` has kept on this computer. */
  readonly cluster?: string;
  readonly allowEven?: boolean;
  readonly master?: readonly string[];
  readonly node?: readonly string[];
  readonly lb?: readonly string[];
  readonly scheme?: string;
  readonly user?: string;
  readonly port?: string;
  readonly pk?: string;
  readonly passwd?: string;
  readonly passwdFile?: string;
  readonly passwdEnv?: string;
  readonly askPasswd?: boolean;
  readonly vip?: string;
  readonly version?: string;
  readonly pkg?: string;
  readonly pkgUrl?: string;
  readonly pkgSha256?: string;
  readonly kubeadmConfig?: string;
  readonly interface?: string;
  readonly runtime?: string;
  readonly name?: string;
}

const instead = 'Cluster (instead of a file):';
const connection = 'Connection:';

const options: readonly (readonly [group: string, flags: string, description: string])[] = [
  [instead, '--master <ip>', 'control-plane node; repeatable, also IP,IP or IP-IP or NAME=IP or USER@IP:PORT'],
  [instead, '--node <ip>', 'worker; same format (alias: --worker)'],
  [instead, '--lb <ip>', 'load balancer host of the scheme external-pair; also IP,IP or NAME=IP'],
  [instead, '--scheme <name>', 'high-availability scheme; see trivet schemes'],
  [instead, '--vip <ip>', 'virtual IP of the API: an unused address on the network of the control-plane nodes'],
  [instead, '--interface <name>', 'network interface of the virtual IP (default: detected)'],
  [instead, '--name <name>', 'name of the cluster (default: kubernetes)'],
  [instead, '--version <version>', `Kubernetes version (default: ${defaultKubernetesVersion})`],
  [instead, '--kubeadm-config <file>', "kubeadm configuration, merged into trivet's"],
  [instead, '--runtime <name>', 'container runtime (only containerd)'],
  [connection, '--user <name>', 'SSH user (default: that of ~/.ssh/config, or root)'],
  [connection, '--port <number>', 'SSH port (default: that of ~/.ssh/config, or 22)'],
  [connection, '--pk <file>', 'SSH private key'],
  [connection, '--passwd <password>', 'SSH password (visible in ps; prefer --passwd-file)'],
  [connection, '--passwd-file <file>', 'file with the SSH password'],
  [connection, '--passwd-env <variable>', 'environment variable with the SSH password'],
  [connection, '--ask-passwd', 'prompt for the SSH password'],
  ['Offline bundle:', '--pkg <path>', 'directory or .tar file (default: the one that trivet bundle create made)'],
  ['Offline bundle:', '--pkg-url <url>', 'URL of a .tar file to download; requires --pkg-sha256'],
  ['Offline bundle:', '--pkg-sha256 <digest>', 'SHA-256 of the download'],
];

/** How a command uses these flags. Each accepts all of them; its help shows only those that it is for. */
export type ClusterUse =
  /** All; -f names the file that it creates. */
  | 'creates-file'
  /** All. */
  | 'creates'
  /** The new hosts. */
  | 'joins'
  /** The new address and load balancers. */
  | 'moves'
  /** None: it works only with a cluster file. */
  | 'needs-file'
  /** A paragraph: it finds the cluster by the address of a control-plane node alone. */
  | 'finds'
  /** A paragraph: they replace the cluster file. */
  | 'replace-file';

const paragraphs: Partial<Readonly<Record<ClusterUse, string>>> = {
  finds:
    'Without a cluster file: --master IP, the address of any control-plane node. --user, --port, --pk and --passwd-file say how to connect.',
  'replace-file': 'Instead of a cluster file, the cluster flags of trivet up work here too.',
};

export function addClusterOptions(command: Command, use: ClusterUse = 'replace-file'): Command {
  const collect = (value: string, before: readonly string[] = []) => [...before, value];
  const hidden = use !== 'creates' && use !== 'creates-file';
  const file = new Option('-f, --file <file>', 'cluster file; - reads standard input (default: cluster.yaml)');
  command.addOption(file.hideHelp(use === 'creates-file'));
  if (use !== 'creates-file') addKeptClusterOption(command, { joins: use === 'joins', finds: use === 'finds' });
  command.addOption(new Option('--allow-even', 'allow an even number of control-plane nodes').hideHelp(hidden));
  for (const [group, flags, description] of options) {
    const heading =
      use === 'joins' && /^--(master|node) /.test(flags)
        ? 'New hosts:'
        : use === 'moves' && /^--(vip|lb) /.test(flags)
          ? 'New endpoint:'
          : undefined;
    const option = new Option(flags, description).helpGroup(heading ?? group).hideHelp(hidden && heading === undefined);
    command.addOption(/^--(master|node|lb) /.test(flags) ? option.argParser(collect) : option);
  }
  const paragraph = paragraphs[use];
  return paragraph === undefined ? command : addParagraph(command, paragraph);
}

/** For a command that takes hosts as arguments. */
export function addConnectionOptions(command: Command): Command {
  for (const [group, flags, description] of options) if (group === connection) command.option(flags, description);
  return command;
}

/**
 * Returns the spec and reports warnings. Throws CLUSTER_FILE, or USAGE for flags, with all problems. An even number of members is refused only for a new cluster:
 * an existing one passes through it while hosts come and go.
 */
export async function readClusterSpec(options: ClusterOptions, warn: (message: string) => void): Promise<ClusterSpec> {
  const result = await read(options, warn);
  if (result.kind === 'ok') {
    for (const warning of result.warnings) warn(warning);
    return result.spec;
  }
  const failure = problemsFailure(result.problems);
  if (failure.code !== 'EVEN_MASTERS' && failure.code !== 'EVEN_ETCD') throw failure;
  return { ...(await readClusterSpec({ ...options, allowEven: true }, warn)), refusedIfNew: failure };
}

async function read(given: ClusterOptions, warn: (message: string) => void): Promise<SpecResult> {
  // --version takes a minor, as upgrade and bundle create do. Only the file must name the patch.
  const newest = /^v?\d+\.\d+$/.test(given.version ?? '') ? versionsToBuild(given.version ?? '') : undefined;
  const options = newest === undefined ? given : { ...given, version: newest.kubernetes };
  const { file = 'cluster.yaml', allowEven = false } = options;
  const byFlags = options.master !== undefined || options.node !== undefined;
  if (byFlags && options.file !== undefined) {
    throw new Failure('USAGE', '--file cannot be combined with --master and --node', {
      remedy: `add the hosts to ${file}, or leave out --file`,
    });
  }
  const directory = process.cwd();
  if (byFlags) {
    const { specFromFlags } = await import('../spec/spec-from-flags.ts');
    const flags = await specFlags(options, warn);
    return specFromFlags(
      { ...flags, pkg: flags.pkg ?? (await createdBundle(flags.version)) },
      { directory, allowEven, sshDefaults: sshDefaults() },
    );
  }
  const result = await readFile(file, allowEven, options.fileText);
  if (result.kind === 'problems') return result;
  const { overrideSpec, refuseOtherValues } = await import('../spec/override-spec.ts');
  const { masters: _, nodes: __, ...flags } = await specFlags(given, warn);
  const context = { directory, home: homedir() };
  await refuseOtherValues(result.spec, flags, nameOf(file), context);
  return { ...result, spec: overrideSpec(result.spec, flags, context) };
}

async function readFile(file: string, allowEven: boolean, text: string | undefined): Promise<SpecResult> {
  const { decodeClusterFile, readSpec } = await import('../spec/read-spec.ts');
  if (file !== '-') return readSpec(file, { allowEven, text, sshDefaults: sshDefaults() });
  const [{ readStandardInput }, { parseClusterFile }] = await Promise.all([
    import('./standard-input.ts'),
    import('../spec/parse-cluster-file.ts'),
  ]);
  return parseClusterFile(await readStandardInput((bytes) => decodeClusterFile(bytes, nameOf(file))), {
    path: nameOf(file),
    directory: process.cwd(),
    allowEven,
    sshDefaults: sshDefaults(),
  });
}

function nameOf(file: string): string {
  return file === '-' ? '<stdin>' : file;
}

/** Applies the flags that say how to connect; the others described a cluster whose file was found. */
export async function connectionFlags(spec: ClusterSpec, options: ClusterOptions): Promise<ClusterSpec> {
  const { overrideSpec } = await import('../spec/override-spec.ts');
  const { user, port, pk, passwdFile, passwdEnv, passwdPrompt } = await specFlags({ ...options, pkg: '' }, () => undefined);
  const flags = { user, port, pk, passwdFile, passwdEnv, passwdPrompt };
  return overrideSpec(spec, flags, { directory: process.cwd(), home: homedir() });
}

async function specFlags(options: ClusterOptions, warn: (message: string) => void): Promise<SpecFlags> {
  const { master: masters = [], node: nodes = [], lb: lbs, passwd, askPasswd: passwdPrompt, pkgUrl, pkgSha256, ...rest } = options;
  const { file: _, allowEven: __, cluster: ___, fileText: ____, ...flags } = rest;
  return {
    ...flags,
    user: flags.user ?? firstUser(masters),
    masters,
    nodes,
    lbs,
    passwdPrompt,
    passwdEnv: passwd === undefined ? flags.passwdEnv : hidePassword(passwd, warn),
    pkg: flags.pkg ?? (pkgUrl === undefined ? undefined : await fetched(pkgUrl, pkgSha256)),
  };
}

/** The bundle that `trivet bundle create` left in the cache for this version; undefined if there is none. */
async function createdBundle(version: string = defaultKubernetesVersion): Promise<string | undefined> {
  const { createdBundle: find } = await import('../bundle/find-bundle.ts');
  return find(version);
}

/** Moves a password given on the command line into this process's environment, from where it is read like any other. */
function hidePassword(password: string, warn: (message: string) => void): string {
  warn('--passwd: all users of this computer can see the password while trivet runs; use --passwd-file or --ask-passwd');
  process.env.TRIVET_PASSWD = password;
  return 'TRIVET_PASSWD';
}

async function fetched(url: string, sha256: string | undefined): Promise<string> {
  // sealos accepts a local path here.
  if (!/^https?:/i.test(url)) return url;
  if (sha256 === undefined) {
    throw new Failure('USAGE', '--pkg-url requires --pkg-sha256', {
      remedy: `on the server: sha256sum ${url.slice(url.lastIndexOf('/') + 1)}`,
    });
  }
  const { fetchBundle } = await import('../bundle/fetch-bundle.ts');
  return fetchBundle(url, sha256);
}

/** undefined: the cluster is given by flags. Throws USAGE for standard input. */
export function clusterFileOf({ file, master, node }: ClusterOptions): string | undefined {
  if (file === '-') {
    throw new Failure('USAGE', 'this command changes the cluster file, so it cannot read it from standard input', {
      remedy: 'save the cluster file, and name it with -f FILE',
    });
  }
  return master === undefined && node === undefined ? (file ?? 'cluster.yaml') : undefined;
}
