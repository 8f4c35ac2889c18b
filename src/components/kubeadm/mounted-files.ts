/** Check: what the control plane reads from its hosts is mounted, and on every control-plane node. */

import type { Check, Problem } from '../../model/check.ts';
import { type Cluster, masters } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import { isObject, type JsonObject } from '../../model/json.ts';
import { asList, asObject } from '../apply-difference.ts';
import { kubernetesState } from './kubernetes-state.ts';
import { apiserverManifest } from './security/level.ts';

/** kubeadm writes these itself. */
const ofKubeadm =
  /^\/etc\/kubernetes\/?$|^\/etc\/kubernetes\/pki(\/(etcd\/?|(etcd\/)?(ca|sa|server|peer|healthcheck-client|apiserver[\w-]*|front-proxy[\w-]*)\.(crt|key|pub)))?$/;

function existing(paths: readonly string[]): Fact<readonly string[]> {
  return {
    name: `existing ${paths.join(' ')}`,
    argv: ['ls', '-d', ...paths],
    parse: ({ stdout }) => stdout.split('\n').filter((path) => path !== ''),
  };
}

function mountsOf(manifest: string): readonly string[] {
  return Array.from(manifest.matchAll(/ mountPath: (\S+)/g), ([, path = '']) => withoutSlash(path));
}

/** Otherwise the first control-plane node starts, and the others wait for an apiserver that cannot; or a running one crashes. */
export const mountedFiles: Check = {
  name: 'mounted-files',
  run: async ({ cluster, hosts, read }) => {
    const named = namedFiles(cluster);
    const paths = [...new Set([...mountedPaths(cluster), ...named.flatMap(({ onHost }) => onHost ?? [])])];
    const unmounted = named.filter(({ onHost }) => onHost === undefined);
    if (paths.length + unmounted.length === 0) return [];
    const control = masters(cluster).filter((host) => hosts.includes(host));
    const found = await Promise.all(
      control.map(async (host): Promise<readonly Problem[]> => {
        const manifest = (await read(host, kubernetesState)).completed ? await read(host, apiserverManifest) : '';
        // What a running apiserver has already, perhaps by a change made by hand, is no concern.
        const isNew = (path: string) => !manifest.includes(path) && !mountsOf(manifest).some((mount) => path.startsWith(`${mount}/`));
        const there = paths.length === 0 ? [] : await read(host, existing(paths));
        const problem = (path: string, message: string): Problem => ({
          severity: 'error',
          check: 'mounted-files',
          host: host.name,
          message,
          remedy: `let trivet copy it to every control-plane node: spec.kubernetes.files: [{path: ${path}, source: FILE-ON-THIS-COMPUTER}], without an extraVolume; or copy and mount it yourself`,
        });
        return [
          ...paths
            .filter((path) => !there.includes(path) && !manifest.includes(path))
            .map((path) => problem(path, `${path} does not exist, and the control plane mounts it: it would not start`)),
          ...unmounted
            .filter(({ path }) => isNew(path))
            .map(({ argument, path }) => problem(path, `${argument} is ${path}, which the apiserver does not mount: it would not start`)),
        ];
      }),
    );
    return found.flat();
  },
};

/** The paths on the host of all extraVolumes that nothing creates. */
function mountedPaths(cluster: Cluster): readonly string[] {
  return ['apiServer', 'controllerManager', 'scheduler']
    .flatMap((component) => listOf(cluster, component, 'extraVolumes'))
    .flatMap(({ hostPath, pathType }) =>
      typeof hostPath !== 'string' || String(pathType).endsWith('OrCreate') || ofKubeadm.test(hostPath) ? [] : [withoutSlash(hostPath)],
    );
}

/** Arguments of the apiserver that name a file without which it does not start. */
const fileArguments = [
  ...['admission-control-config-file', 'audit-policy-file', 'audit-webhook-config-file', 'authentication-config'],
  ...['authentication-token-webhook-config-file', 'authorization-config', 'authorization-webhook-config-file'],
  ...['egress-selector-config-file', 'encryption-provider-config', 'oidc-ca-file', 'token-auth-file', 'tracing-config-file'],
];

/** kubeadm mounts these by itself. */
const alwaysMounted = /^\/(etc\/(kubernetes\/pki|ssl\/certs|pki|ca-certificates)|usr\/(local\/)?share\/ca-certificates)\//;

interface NamedFile {
  readonly argument: string;
  /** In the pod. */
  readonly path: string;
  /** undefined: no volume contains it. */
  readonly onHost: string | undefined;
}

/** The files that the apiserver's arguments name, except those that trivet or kubeadm writes. */
function namedFiles(cluster: Cluster): readonly NamedFile[] {
  const { kubeadm, files } = cluster.kubernetes;
  // Patches may add volumes, and kubeadm mounts the directory of the certificates wherever it is.
  if ((kubeadm.init.patches ?? kubeadm.join.patches ?? kubeadm.cluster.certificatesDir) !== undefined) return [];
  const volumes = listOf(cluster, 'apiServer', 'extraVolumes')
    .map(({ hostPath, mountPath }) => ({ hostPath: withoutSlash(String(hostPath)), mountPath: withoutSlash(String(mountPath)) }))
    .sort((one, other) => other.mountPath.length - one.mountPath.length);
  return listOf(cluster, 'apiServer', 'extraArgs').flatMap(({ name, value: path }) => {
    if (typeof name !== 'string' || !fileArguments.includes(name) || typeof path !== 'string' || !path.startsWith('/')) return [];
    const volume = volumes.find(({ mountPath }) => `${path}/`.startsWith(`${mountPath}/`));
    const onHost = volume ? volume.hostPath + path.slice(volume.mountPath.length) : alwaysMounted.test(path) ? path : undefined;
    const isWritten = files.some((file) => file.path === path || file.path === onHost) || ofKubeadm.test(onHost ?? '');
    return isWritten ? [] : [{ argument: name, path, onHost }];
  });
}

function listOf({ kubernetes: { kubeadm } }: Cluster, component: string, key: string): readonly JsonObject[] {
  return asList(asObject(kubeadm.cluster[component])[key]).filter(isObject);
}

function withoutSlash(path: string): string {
  return path.replace(/(.)\/+$/, '$1');
}
