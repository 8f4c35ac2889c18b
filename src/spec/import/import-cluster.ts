/** The files of sealos, kubeasz, k0sctl, kubespray or kubeadm → a cluster for trivet, with notes on what is different. To add a tool, add a line. */

import pLimit from 'p-limit';
import { Failure } from '../../model/failure.ts';
import { mostHosts } from '../../model/host.ts';
import { parseIpv4 } from '../../model/ipv4.ts';
import { record } from '../record.ts';
import { type CompletedCluster, type CompleteOptions, completeCluster, type ResolvedName } from './complete-cluster.ts';
import type { ForeignCluster, ForeignHost, Note, ParsedFile, Tool } from './foreign-cluster.ts';
import { k0sctl } from './k0sctl.ts';
import { kubeadm } from './kubeadm.ts';
import { kubeasz } from './kubeasz.ts';
import { groupNames, kubespray } from './kubespray.ts';
import { isVault, parseFile } from './parse-file.ts';
import type { ReadSource } from './read-source.ts';
import { sealos } from './sealos.ts';

/** kubeasz before kubespray, whose groups it shares, and kubeadm last: sealos embeds its documents. */
export const tools: readonly Tool[] = [sealos, k0sctl, kubeasz, kubespray, kubeadm];

export interface ImportOptions extends Omit<CompleteOptions, 'names'> {
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** undefined if the host name has no IPv4 address. */
  readonly resolve: (name: string) => Promise<ResolvedName | undefined>;
  /** Hosts given on the command line, for files without any. */
  readonly hosts: readonly ForeignHost[];
  /** Settings given on the command line: they win. */
  readonly overrides: Partial<Pick<ForeignCluster, 'name' | 'version' | 'scheme'>> & {
    readonly vip?: string | undefined;
    readonly user?: string | undefined;
  };
}

export interface ImportedCluster extends CompletedCluster {
  readonly tool: Tool;
}

/** Throws CLUSTER_FILE if no file defines a cluster, or one that trivet cannot build. */
export async function importCluster({ source, candidates, below }: ReadSource, options: ImportOptions): Promise<ImportedCluster> {
  const parsed = candidates.map(parseFile);
  const found = parsed.flatMap((file) => {
    const tool = tools.find((each) => each.recognises(file));
    return tool === undefined ? [] : [{ tool, file }];
  });
  const [first] = found;
  if (first === undefined) throw unrecognised(source.path, parsed, await below());
  const rivals = found.filter(({ tool }) => tool !== first.tool && !(tool === kubeadm || first.tool === kubeadm));
  if (rivals.length > 0) {
    throw new Failure('CLUSTER_FILE', `${source.path} has clusters of several tools`, {
      remedy: `name one of the files: ${found.map(({ file }) => file.path).join(', ')}`,
    });
  }
  const { tool, file } = first;
  if (file.problems.length > 0) {
    if (isTemplate(file)) throw template(source.path, file);
    throw new Failure('CLUSTER_FILE', `${source.path} cannot be read`, {
      remedy: 'correct the file, and run the command again',
      findings: file.problems,
    });
  }
  const foreign = tool.read(file, source, options.environment);
  if (foreign.hosts.length > 0 && options.hosts.length > 0 && tool !== kubeadm) {
    throw new Failure('USAGE', `the hosts are in ${source.path}`, { remedy: 'leave out the addresses, and add hosts to the new file' });
  }
  const cluster = withOverrides(withHosts(foreign, options.hosts), options.overrides);
  if (cluster.hosts.length > mostHosts) {
    throw new Failure('CLUSTER_FILE', `${source.path} has ${cluster.hosts.length} hosts, and a cluster has at most ${mostHosts}`, {
      remedy: 'divide them among several clusters',
    });
  }
  const names = await resolveNames(cluster, options.resolve);
  const completed = completeCluster(cluster, source.path, { ...options, names });
  const others = found.slice(1).map(({ file: other }) => other.path);
  const notes = others.length === 0 ? [] : [{ settings: others, text: `not read, because ${file.path} defines a cluster too` }];
  const groups = new Set(groupNames(file));
  const isPart = (other: ParsedFile): boolean =>
    groupNames(other).some((name) => /^(all|etcd|kube[-_]node|k8s[-_]cluster|ex[-_]lb)$/.test(name) || groups.has(name));
  const parts = parsed.filter((other) => !found.some((one) => one.file === other) && isPart(other)).map(({ path }) => path);
  if (parts.length > 0)
    notes.push({
      settings: parts,
      text: `not read: trivet reads one inventory file. Add its hosts to a copy of ${file.path}, or to this file`,
    });
  if (tool === kubeadm && options.hosts.length === 0) {
    const text = `kubeadm's files name only the first one. To add the others: trivet init --from ${source.path} IP IP IP --worker IP`;
    notes.unshift({ settings: ['hosts'], text });
  }
  const repeated = file.repeated.map((text) => ({ settings: [], text }));
  return { ...completed, tool, notes: [...notes, ...completed.notes, ...repeated] };
}

/** The hosts of the command line replace those of the file, and keep the name, labels and taints of the same address. */
function withHosts(cluster: ForeignCluster, given: readonly ForeignHost[]): ForeignCluster {
  if (given.length === 0) return cluster;
  const hosts = given.map((host) => {
    const known = cluster.hosts.find(({ address }) => address === host.address);
    return { ...known, ...host, name: host.name ?? known?.name };
  });
  const notes = cluster.hosts
    .filter(({ name, address }) => !hosts.some((host) => host.address === address && host.name === (name ?? host.name)))
    .map(({ name, address }): Note => ({ settings: [`the host ${name ?? address}`], text: 'replaced by the hosts of the command line' }));
  return { ...cluster, hosts, notes: [...notes, ...cluster.notes] };
}

function withOverrides(cluster: ForeignCluster, { name, version, scheme, vip, user }: ImportOptions['overrides']): ForeignCluster {
  const hosts = user === undefined ? cluster.hosts : cluster.hosts.map((host) => ({ ...host, ssh: { ...host.ssh, user } }));
  const endpoint = vip === undefined ? cluster.endpoint : { ...cluster.endpoint, address: vip };
  const chosen = scheme ?? (vip === undefined || hosts.some(({ roles }) => roles.includes('lb')) ? cluster.scheme : undefined);
  const named = { name: name ?? cluster.name, version: version ?? cluster.version };
  return { ...cluster, ...named, hosts, scheme: chosen, ...(endpoint === undefined ? {} : { endpoint }) };
}

async function resolveNames(
  { hosts, endpoint }: ForeignCluster,
  resolve: ImportOptions['resolve'],
): Promise<ReadonlyMap<string, ResolvedName>> {
  const texts = [...hosts.flatMap(({ address, internalAddress }) => [address, internalAddress]), endpoint?.address];
  // Anything else is no name, and must not reach a program as an option.
  const names = new Set(
    texts.filter((text) => text !== undefined && parseIpv4(text) === undefined && /^[a-z0-9][\w.-]{0,252}$/i.test(text)),
  );
  const limit = pLimit(16);
  const found = await Promise.all(Array.from(names, (name = '') => limit(async () => [name, await resolve(name)] as const)));
  return new Map(found.flatMap(([name, resolved]) => (resolved === undefined ? [] : [[name, resolved] as const])));
}

/** Says what the file is, if that is known. */
function unrecognised(path: string, files: readonly ParsedFile[], below: readonly string[]): Failure {
  const names = tools.map(({ name }) => name);
  const known = `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
  const encrypted = files.filter(isVault).map((file) => file.path);
  const problems = files.flatMap((file) => file.problems);
  const [document] = files.flatMap(({ documents }) => documents).map(record);
  const { apiVersion, kind } = document ?? {};
  const fail = (message: string, remedy: string, findings: readonly string[] = []) =>
    new Failure('CLUSTER_FILE', message, { remedy, findings });
  if (below.length > 0) return fail(`${path} is not the folder of a cluster`, `name one: trivet init --from ${below[0]}`, below);
  if (encrypted.length > 0)
    return fail(`${path} is encrypted with ansible-vault`, 'decrypt a copy: ansible-vault decrypt --output COPY FILE');
  const unfilled = files.find(isTemplate);
  if (unfilled !== undefined) return template(path, unfilled);
  if (problems.length > 0) return fail(`${path} cannot be read`, 'correct the file, and run the command again', problems.slice(0, 20));
  if (String(apiVersion).startsWith('trivet.dev/')) return fail(`${path} is a cluster file of trivet already`, `trivet plan -f ${path}`);
  if (kind === 'Config' && document !== undefined && 'clusters' in document) {
    return fail(`${path} is a kubeconfig: it names no hosts`, 'for a running kubeadm cluster: trivet adopt root@HOST');
  }
  if (kind === 'ConfigMap' && 'ClusterConfiguration' in record(document?.data)) {
    const remedy = 'to manage that cluster: trivet adopt root@HOST. For a new one, name a file with the text of data.ClusterConfiguration';
    return fail(`${path} is the kubeadm-config ConfigMap of a cluster`, remedy);
  }
  const isConfig = files.some(({ text }) => /^(K8S_VER|kube_network_plugin|kube_version|KUBE_RESERVED_ENABLED)\s*[:=]/m.test(text));
  if (isConfig) return fail(`${path} has settings, but no hosts`, 'name the folder with the inventory');
  const what = typeof apiVersion === 'string' && typeof kind === 'string' ? ` (${apiVersion.slice(0, 60)} ${kind.slice(0, 60)})` : '';
  return fail(
    `${path}${what} is not a cluster that trivet recognises`,
    `it reads files of ${known}. Otherwise: trivet init IP IP IP --worker IP`,
  );
}

/** Outside quotes and comments, the braces of Go's templates and of Jinja are not valid YAML. */
function isTemplate({ text, problems }: ParsedFile): boolean {
  return problems.length > 0 && /^[^#"'\n]*\{[{%]/m.test(text);
}

function template(path: string, { text }: ParsedFile): Failure {
  const remedy = /sealos|\.Values\b/.test(text)
    ? 'name the Clusterfile that sealos keeps: ~/.sealos/NAME/Clusterfile'
    : 'name the file that was made from it, or replace each {{ … }} with its value';
  return new Failure('CLUSTER_FILE', `${path} is a template`, { remedy });
}
