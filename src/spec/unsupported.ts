/** Settings that other tools have and trivet does not: each with its reason or its counterpart here. */

import type { Path } from './finding.ts';
import { record } from './record.ts';

export const dockerReason =
  'Docker is not supported: Kubernetes removed dockershim in 1.24. trivet installs containerd, which runs the same images; leave this out';

/** True for any spelling of Docker: docker, cri-dockerd, unix:///var/run/dockershim.sock. */
export function isDocker(value: unknown): boolean {
  return typeof value === 'string' && /docker/i.test(value);
}

/** Keys under which other tools choose a runtime. */
const runtimeKeys = ['containerRuntime', 'container_runtime', 'container_manager', 'containerManager', 'runtime', 'cri'];

/** Keys of other tools, and what takes their place below spec, in a host, or in network. */
const synonyms: Readonly<Record<'spec' | 'host' | 'network', Readonly<Record<string, string>>>> = {
  spec: {
    ...toEach('controlPlaneEndpoint', 'endpoint', 'apiEndpoint', 'apiServer', 'controlPlane', 'loadBalancer'),
    ...toEach('controlPlaneEndpoint: {address: …}', 'vip', 'virtualIP', 'virtualIp', 'address'),
    ...toEach('hosts', 'masters', 'nodes', 'workers', 'machines', 'servers', 'controllers'),
    ...toEach('kubernetes: {version: …}', 'version', 'kubernetesVersion', 'k8sVersion'),
    ...toEach('scheme', 'ha', 'highAvailability', 'mode'),
    ...toEach('network: {cni: …}', 'cni', 'networkPlugin'),
    ...toEach('network: {podSubnet: …}', 'podSubnet', 'podCIDR', 'podCidr', 'clusterCIDR'),
    ...toEach('network: {serviceSubnet: …}', 'serviceSubnet', 'serviceCIDR', 'serviceCidr'),
  },
  host: {
    ...toEach('address', 'ip', 'host', 'publicAddress', 'publicIP'),
    ...toEach('internalAddress', 'privateAddress', 'privateIP', 'internalIP', 'internalIp'),
    ...toEach('name', 'hostname', 'hostName'),
    ...toEach('roles', 'role'),
  },
  network: {
    ...toEach('podSubnet', 'podCIDR', 'podCidr', 'clusterCIDR'),
    ...toEach('serviceSubnet', 'serviceCIDR', 'serviceCidr'),
    ...toEach('cni', 'plugin', 'provider'),
    ...toEach('dnsDomain', 'domain', 'clusterDomain'),
  },
};

function toEach(key: string, ...others: readonly string[]): Readonly<Record<string, string>> {
  return Object.fromEntries(others.map((other) => [other, key]));
}

/** The key of this format that means the same as another tool's key at the end of the path. */
export function synonymOf(path: Path): string | undefined {
  const parent =
    path.length === 2 && path[0] === 'spec' ? 'spec' : path.at(-3) === 'hosts' ? 'host' : path.at(-2) === 'network' ? 'network' : undefined;
  return parent === undefined ? undefined : new Map(Object.entries(synonyms[parent])).get(String(path.at(-1)));
}

/** More than "unknown key", for keys that people bring from other tools. */
export function otherToolsKey(path: Path): string | undefined {
  const key = String(path.at(-1));
  if (key === 'docker') return dockerReason;
  if (runtimeKeys.includes(key)) return 'unknown key; the container runtime is always containerd, so leave this out';
  if (/^(passwd|password|passphrase)$/i.test(key)) {
    return 'unknown key; write ssh: {password: {env: VARIABLE}}, {file: PATH} or {prompt: true}, never the password itself';
  }
  if (path.at(-3) === 'hosts' && ['user', 'port', 'keyFile', 'knownHosts'].includes(key)) return `unknown key; write ssh: {${key}: …}`;
  if (key === '<<') return 'unknown key; YAML 1.2 has no merge keys (<<), so write the keys out or use ssh: *anchor';
  return undefined;
}

/** Why a value that is understood is not supported. */
export function unsupportedValue(path: Path, value: unknown): string | undefined {
  if (runtimeKeys.includes(String(path.at(-1)))) return isDocker(value) ? dockerReason : undefined;
  if (typeof value !== 'string') return undefined;
  if (/address$/i.test(String(path.at(-1))) && /^[a-z][a-z0-9.-]*$/i.test(value)) return 'host names are not supported; use the IP address';
  if (/^[0-9a-f:]*:[0-9a-f:.]*$/i.test(value) && value.includes('::')) return 'IPv6 is not supported yet';
  return undefined;
}

/** The API groups of the tools whose files `trivet init --from` reads. */
const toolsByGroup = new Map([
  ['apps.sealos.io', 'sealos'],
  ['k0sctl.k0sproject.io', 'k0sctl'],
  ['kubeadm.k8s.io', 'kubeadm'],
]);

/** The tool that a file belongs to, by its apiVersion. undefined for cluster files and unknown ones. */
export function otherTool(data: unknown): string | undefined {
  const { apiVersion } = record(data);
  return typeof apiVersion === 'string' ? toolsByGroup.get(apiVersion.split('/')[0] ?? '') : undefined;
}

/** An object for kubectl, and no cluster file with a typo. */
export function isManifest(data: unknown): boolean {
  const { apiVersion, kind, spec } = record(data);
  return /^(?!trivet)([\w.-]+\/)?v\d/.test(String(apiVersion)) && /^(?!Cluster$)[A-Z]/.test(String(kind)) && !('hosts' in record(spec));
}

/** In INI or YAML format. */
export function isAnsibleInventory(text: string): boolean {
  return !/\bapiVersion\b/.test(text) && /^\[(all|etcd|kube[_-]\w+)(:\w+)?\]|\bansible_(host|user)\b/m.test(text);
}
