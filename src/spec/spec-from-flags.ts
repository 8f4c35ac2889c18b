/** The flags that replace a cluster file → ClusterSpec; problems name the flag. */

import { readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { resolve } from 'node:path';
import { decodeText } from '../model/text.ts';
import { defaultScheme, everyScheme, schemeOfShortForm } from '../schemes/schemes.ts';
import { absolutePath } from './cluster-spec.ts';
import { flagProblem, givenByFlag, problemOfFlag } from './flag-problem.ts';
import { type FlagHost, hostAddresses } from './host-addresses.ts';
import type { KubeadmConfigFile } from './kubeadm-config-file.ts';
import type { ParseOptions } from './parse-cluster-file.ts';
import type { Problem, SpecResult } from './problem.ts';
import type { SpecFlags } from './spec-flags.ts';
import { dockerReason, isDocker } from './unsupported.ts';

/** Never throws because of the flags. */
export async function specFromFlags(flags: SpecFlags, options: Omit<ParseOptions, 'path'>): Promise<SpecResult> {
  const { home = homedir(), allowEven = false, sshDefaults } = options;
  const context = { directory: resolve(options.directory), home, allowEven, sshDefaults };
  const problems: Problem[] = [...contradictions(flags)];
  if (flags.masters.length === 0) problems.push(problemOfFlag('--master', 'missing', 'the IP address of a control-plane node'));
  const { knownNames: known = new Map<string, string>() } = flags;
  const hosts = [
    ...hostsOf('--master', flags.masters, 'm', 'master', known, problems),
    ...hostsOf('--node', flags.nodes, 'w', 'worker', known, problems),
    ...hostsOf('--lb', flags.lbs ?? [], 'l', 'lb', known, problems),
  ];
  const kubeadm = flags.kubeadmConfig === undefined ? undefined : await readKubeadm(flags.kubeadmConfig, context, problems);
  const { validate } = await import('./validate.ts');
  const { spec, findings, warnings } = validate(clusterData(flags, hosts, kubeadm?.spec), context);
  const unreadableHosts = problems.some((problem) => /^--(master|node|lb)\b/.test(problem.path));
  for (const finding of findings) {
    // With a malformed or missing address the number of control-plane nodes is unknown.
    if (unreadableHosts && finding.path.length <= 3 && finding.path[1] === 'hosts') continue;
    const fromFlag = flagProblem(flags, finding, hosts);
    problems.push(givenByFlag(flags, finding.path) ? fromFlag : (kubeadm?.place(finding) ?? fromFlag));
  }
  if (spec !== undefined && problems.length === 0) return { kind: 'ok', spec, warnings };
  return { kind: 'problems', problems };
}

function contradictions(flags: SpecFlags): readonly Problem[] {
  const passwords = [flags.passwdFile && '--passwd-file', flags.passwdEnv && '--passwd-env', flags.passwdPrompt && '--ask-passwd'];
  const given = passwords.filter((flag) => typeof flag === 'string' && flag !== '');
  const found = given.length > 1 ? [problemOfFlag(given.join(' '), 'more than one source of the password', 'only one of them')] : [];
  if (flags.runtime === undefined || flags.runtime === 'containerd') return found;
  const reason = isDocker(flags.runtime) ? dockerReason : `${JSON.stringify(flags.runtime)} is not supported`;
  return [...found, problemOfFlag('--runtime', reason, isDocker(flags.runtime) ? '' : 'containerd')];
}

interface NamedHost extends FlagHost {
  readonly flag: string;
  readonly name: string;
  readonly role: string;
}

function hostsOf(
  flag: string,
  texts: readonly string[],
  prefix: string,
  role: string,
  known: ReadonlyMap<string, string>,
  problems: Problem[],
): readonly NamedHost[] {
  const hosts = texts.flatMap((text) => {
    const addresses = hostAddresses(text);
    if (addresses.kind === 'ok') return addresses.hosts;
    problems.push(problemOfFlag(`${flag} ${addresses.typed}`, addresses.message, addresses.expected));
    return [];
  });
  const taken = new Set(known.values());
  let number = 0;
  return hosts.map((host, index) => {
    const name = host.name ?? known.get(host.address);
    if (name !== undefined) return { ...host, flag, name, role };
    number = Math.max(number, index) + 1;
    while (taken.has(`${prefix}${number}`)) number += 1;
    return { ...host, flag, name: `${prefix}${number}`, role };
  });
}

export async function readKubeadm(
  path: string,
  context: { readonly directory: string; readonly home: string },
  problems: Problem[],
): Promise<KubeadmConfigFile | undefined> {
  const { readKubeadmConfig } = await import('./kubeadm-config-file.ts');
  try {
    const file = readKubeadmConfig(decodeText(await readFile(absolutePath(path, context))), path);
    problems.push(...file.problems);
    return file;
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? ` (${String(error.code)})` : '';
    problems.push(problemOfFlag('--kubeadm-config', `${path} cannot be read${code}`, 'a file of kubeadm documents'));
    return undefined;
  }
}

/** The cluster file's data with the same meaning. */
function clusterData(flags: SpecFlags, hosts: readonly NamedHost[], kubeadm: KubeadmConfigFile['spec'] | undefined) {
  return {
    apiVersion: 'trivet.dev/v1alpha1',
    kind: 'Cluster',
    metadata: { name: flags.name ?? 'kubernetes' },
    spec: {
      kubernetes: { version: flags.version ?? kubeadm?.version, kubeadm: kubeadm?.kubeadm },
      bundle: flags.pkg,
      ssh: {
        user: flags.user,
        port: flags.port !== undefined && /^\d+$/.test(flags.port) ? Number(flags.port) : flags.port,
        keyFile: flags.pk,
        password: passwordOf(flags),
      },
      controlPlaneEndpoint: { ...kubeadm?.controlPlaneEndpoint, ...(flags.vip === undefined ? {} : { address: flags.vip }) },
      scheme: schemeOf(flags),
      network: kubeadm?.network,
      hosts: hosts.map(({ name, address, role, user, port }) => ({
        name,
        address,
        roles: [role],
        ssh: user === undefined && port === undefined ? undefined : { ...(user && { user }), ...(port !== undefined && { port }) },
      })),
    },
  };
}

/** undefined: the file's default. */
function schemeOf({ scheme, vip, interface: carrier }: SpecFlags) {
  // As in sealos, whose default --vip is an address that every node keeps to itself.
  const ofVip = everyScheme.find(({ address }) => address.kind === 'every-node' && address.default === vip);
  if (scheme === undefined && carrier === undefined) return ofVip?.name;
  return { ...schemeOfShortForm(scheme ?? defaultScheme(true).name), ...(carrier === undefined ? {} : { interface: carrier }) };
}

function passwordOf(flags: SpecFlags) {
  if (flags.passwdFile !== undefined) return { file: flags.passwdFile };
  if (flags.passwdEnv !== undefined) return { env: flags.passwdEnv };
  return flags.passwdPrompt ? { prompt: true } : undefined;
}
