/** Flags beside a cluster file: they can change the connection and the bundle for one run, but not the cluster. */

import { isDeepStrictEqual } from 'node:util';
import type { ClusterSpec } from '../model/cluster-spec.ts';
import { Failure } from '../model/failure.ts';
import type { PasswordSource } from '../model/host.ts';
import { schemeOfShortForm } from '../schemes/schemes.ts';
import { absolutePath, type PathContext } from './cluster-spec.ts';
import { hostAddresses } from './host-addresses.ts';
import type { SpecFlags } from './spec-flags.ts';

/** Flags that describe the cluster, and the key of the file to change instead. */
const ofTheFile = {
  lbs: ['--lb', 'spec.hosts'],
  scheme: ['--scheme', 'spec.scheme'],
  name: ['--name', 'metadata.name'],
  vip: ['--vip', 'spec.controlPlaneEndpoint.address'],
  version: ['--version', 'spec.kubernetes.version'],
  kubeadmConfig: ['--kubeadm-config', 'spec.kubernetes.kubeadm'],
  interface: ['--interface', 'spec.scheme.interface'],
  runtime: ['--runtime', 'spec.kubernetes.containerRuntime'],
} as const;

/** Throws USAGE for flags that describe another cluster than the file does. */
export async function refuseOtherValues(spec: ClusterSpec, flags: Partial<SpecFlags>, file: string, context: PathContext): Promise<void> {
  const { lbs = [], scheme = '', version = '', kubeadmConfig } = flags;
  const balancers = lbs.map(hostAddresses).flatMap((found) => (found.kind === 'ok' ? found.hosts.map(({ address }) => address) : ['']));
  const options = { ...spec.schemeOptions };
  const agrees: Readonly<Record<string, boolean>> = {
    lbs: isDeepStrictEqual(
      new Set(balancers),
      new Set(spec.hosts.flatMap(({ roles, address }) => (roles.includes('lb') ? [address] : []))),
    ),
    scheme: isDeepStrictEqual({ ...options, ...schemeOfShortForm(scheme) }, options),
    name: flags.name === spec.name,
    vip: flags.vip === spec.endpoint.address,
    version: `${spec.kubernetes.version}.`.startsWith(`${version.replace(/^v?/, 'v')}.`),
    kubeadmConfig: kubeadmConfig !== undefined && (await hasKubeadmConfig(spec, kubeadmConfig, context)),
    interface: flags.interface === options.interface,
    runtime: flags.runtime === 'containerd',
  };
  const given = new Map(Object.entries(flags));
  const refused = Object.entries(ofTheFile).flatMap(([key, names]) => (given.get(key) === undefined || agrees[key] ? [] : [names]));
  if (refused.length === 0) return;
  throw new Failure(
    'USAGE',
    `${refused.map(([flag]) => flag).join(' and ')} ${refused.length === 1 ? 'differs' : 'differ'} from the cluster file`,
    {
      remedy: `set ${refused.map(([, key]) => key).join(' and ')} in ${file}`,
    },
  );
}

async function hasKubeadmConfig({ kubernetes }: ClusterSpec, path: string, context: PathContext): Promise<boolean> {
  const { readKubeadm } = await import('./spec-from-flags.ts');
  const found = await readKubeadm(path, context, []);
  const own = new Map(Object.entries(kubernetes.kubeadm));
  return (
    found !== undefined &&
    Object.entries(found.spec.kubeadm).every(([key, value]) => isDeepStrictEqual(own.get(key.replace('Configuration', '')), value))
  );
}

/** The flags apply to every host, even one with its own ssh settings. */
export function overrideSpec(spec: ClusterSpec, flags: Partial<SpecFlags>, context: PathContext): ClusterSpec {
  const { user, port, pk, pkg } = flags;
  if (port !== undefined && !(/^[1-9]\d{0,4}$/.test(port) && Number(port) <= 65535)) {
    throw new Failure('USAGE', `--port ${port} is not a port`, { remedy: 'a number from 1 to 65535' });
  }
  const password = passwordOf(flags, context);
  const ssh = {
    ...(user === undefined ? {} : { user }),
    ...(port === undefined ? {} : { port: Number(port) }),
    ...(pk === undefined ? {} : { keyFile: absolutePath(pk, context) }),
    ...(password === undefined ? {} : { password }),
  };
  return {
    ...spec,
    bundle: pkg === undefined ? spec.bundle : absolutePath(pkg, context),
    hosts: spec.hosts.map((host) => ({ ...host, ssh: { ...host.ssh, ...ssh } })),
  };
}

function passwordOf({ passwdFile, passwdEnv, passwdPrompt }: Partial<SpecFlags>, context: PathContext): PasswordSource | undefined {
  if (passwdFile !== undefined) return { kind: 'file', path: absolutePath(passwdFile, context) };
  if (passwdEnv !== undefined) return { kind: 'environment', variable: passwdEnv };
  return passwdPrompt ? { kind: 'prompt' } : undefined;
}
