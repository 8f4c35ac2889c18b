/** The cluster file as it is kept in the cluster: every setting, but nothing secret and nothing that only one computer has. */

import { basename } from 'node:path';
import { stringify } from 'yaml';
import { definitionOf } from '../addons/named-addons.ts';
import { type Addon, withPaths } from '../model/addon.ts';
import type { ClusterSpec, EtcdOptions } from '../model/cluster-spec.ts';
import { withExtrasPaths } from '../model/host-extras.ts';
import type { Json, JsonObject } from '../model/json.ts';
import { isObject } from '../model/json.ts';
import { withStoragePaths } from '../model/storage.ts';
import { yamlStyle } from '../model/yaml-style.ts';
import { clusterFileData } from './cluster-file-data.ts';
import { record } from './record.ts';

/** With all settings, because a later version may have other defaults. */
export function portableClusterFile(spec: ClusterSpec): string {
  const { kubernetes, hosts, network, backup } = spec;
  const { podNetwork } = network;
  const { kubeadm } = kubernetes;
  const portable: ClusterSpec = {
    ...spec,
    kubernetes: {
      ...kubernetes,
      files: kubernetes.files.map(({ path, source }) => ({ path, source: basename(source) })),
      kubeadm: { ...kubeadm, init: withoutSecrets(kubeadm.init), join: withoutSecrets(kubeadm.join) },
    },
    hosts: hosts.map((host) => ({ ...host, ssh: { ...host.ssh, keyFile: undefined, password: undefined, knownHosts: undefined } })),
    etcdOptions: portableEtcd(spec.etcdOptions),
    network: { ...network, podNetwork: podNetwork.kind === 'manifest' ? { ...podNetwork, path: basename(podNetwork.path) } : podNetwork },
    bundle: undefined,
    registryOptions: (spec.registryOptions ?? []).map((registry) => ({ ...registry, login: undefined, caFile: undefined })),
    lab: undefined,
    backup: { ...backup, ...(backup.storage && { storage: withStoragePaths(backup.storage, basename) }) },
    ...withExtrasPaths(spec, basename),
    ...(spec.addons && { addons: spec.addons.map(portableAddon) }),
  };
  // JSON drops the keys without a value.
  return `# Kept by trivet up, for trivet status, doctor and kubeconfig --master IP.\n${stringify(record(JSON.parse(JSON.stringify(clusterFileData(portable)))), yamlStyle)}`;
}

/** Values may be passwords. The name of a file takes their place, so that `up` with this copy refuses to go on without them. */
function portableAddon(addon: Addon): Addon {
  const secret = ['values', ...(definitionOf(addon)?.secret ?? [])].filter((key) => key in addon);
  const valuesFiles = secret.length === 0 ? addon.valuesFiles : [...(addon.valuesFiles ?? []), `${addon.name}-values.yaml`];
  return withPaths({ ...addon, ...Object.fromEntries(secret.map((key) => [key, undefined])), valuesFiles }, basename);
}

/** The names of the files remain, so that the file is valid; only `up` reads them. */
function portableEtcd(options: EtcdOptions): EtcdOptions {
  if (options.kind !== 'foreign') return options;
  const { caFile, certFile, keyFile } = options;
  return { ...options, caFile: basename(caFile), certFile: basename(certFile), keyFile: basename(keyFile) };
}

/** kubeadm's join configuration may contain tokens and keys. */
function withoutSecrets(configuration: JsonObject): JsonObject {
  return Object.fromEntries(
    Object.entries(configuration).flatMap(([key, value]): readonly (readonly [string, Json])[] => {
      if (/^(bootstrapTokens|certificateKey|discovery|.*token.*|.*password.*)$/i.test(key)) return [];
      return [[key, isObject(value) ? withoutSecrets(value) : value]];
    }),
  );
}
