/** Simulates how kubeadm renders settings: static pods with arguments, variables and volumes, the kubelet's and kube-proxy's configuration. */

import { parseAllDocuments, stringify } from 'yaml';
import { asList, asObject } from '../../src/components/apply-difference.ts';
import type { Json, JsonObject } from '../../src/model/json.ts';
import type { FakeCluster } from './fake-cluster.ts';

/** By text: a fake cluster reads the same few files again and again, and parsing YAML takes most of the time. */
const parsed = new Map<string, readonly JsonObject[]>();

/** The documents of a YAML file. */
export function parseDocuments(text: string): readonly JsonObject[] {
  const known = parsed.get(text) ?? parseAllDocuments(text).map((document): JsonObject => document.toJS() ?? {});
  parsed.set(text, known);
  return known;
}

/** By JSON, for the same reason. */
const written = new Map<string, string>();

function toYaml(value: JsonObject): string {
  const key = JSON.stringify(value);
  const known = written.get(key) ?? stringify(value);
  written.set(key, known);
  return known;
}

/** The documents of a kubeadm configuration by kind. */
export function documentsOf(text: string): ReadonlyMap<string, JsonObject> {
  return new Map(parseDocuments(text).map((document) => [String(document.kind), document]));
}

/** The documents that joining nodes download. */
export function storedDocuments({ configMaps }: FakeCluster): ReadonlyMap<string, JsonObject> {
  return documentsOf([...configMaps.values()].flatMap(({ data }) => Object.values(data)).join('\n---\n'));
}

/** Stores the documents as kubeadm does: with its defaults, and without touching annotations of kubeadm-config. */
export function storeSettings({ configMaps }: FakeCluster, documents: ReadonlyMap<string, JsonObject>): void {
  const put = (name: string, key: string, kind: string, defaults: JsonObject) => {
    const annotations = name === 'kubeadm-config' ? (configMaps.get(name)?.annotations ?? {}) : {};
    configMaps.set(name, { annotations, data: { [key]: toYaml({ ...defaults, ...documents.get(kind) }) } });
  };
  put('kubeadm-config', 'ClusterConfiguration', 'ClusterConfiguration', { certificatesDir: '/etc/kubernetes/pki', dns: {} });
  put('kubelet-config', 'kubelet', 'KubeletConfiguration', kubeletDefaults);
  if (!configMaps.has('kube-proxy')) put('kube-proxy', 'config.conf', 'KubeProxyConfiguration', kubeProxyDefaults);
}

const kubeletDefaults = { rotateCertificates: true, syncFrequency: '0s' };
const kubeProxyDefaults = { bindAddress: '0.0.0.0', conntrack: { maxPerCore: null } };

/** The files that a phase of kubeadm init writes. */
export function renderPhase(phase: string, documents: ReadonlyMap<string, JsonObject>): Readonly<Record<string, string>> {
  const cluster = documents.get('ClusterConfiguration') ?? {};
  const version = String(cluster.kubernetesVersion);
  switch (phase) {
    case 'control-plane all':
      return {
        'kube-apiserver.yaml': pod('kube-apiserver', version, cluster.apiServer, etcdServers(cluster)),
        'kube-controller-manager.yaml': pod('kube-controller-manager', version, cluster.controllerManager),
        'kube-scheduler.yaml': pod('kube-scheduler', version, cluster.scheduler),
      };
    case 'etcd local':
      return {
        'etcd.yaml': pod('etcd', String(asObject(asObject(cluster.etcd).local).imageTag ?? '3.6.5-0'), asObject(cluster.etcd).local),
      };
    case 'kubelet-start':
      return { 'config.yaml': toYaml({ ...kubeletDefaults, ...documents.get('KubeletConfiguration') }) };
    case 'addon kube-proxy --print-manifest': {
      const data = { 'config.conf': toYaml({ ...kubeProxyDefaults, ...documents.get('KubeProxyConfiguration') }) };
      return { output: toYaml({ kind: 'ConfigMap', metadata: { name: 'kube-proxy' }, data }) };
    }
    default:
      throw new Error(`the fake kubeadm does not render ${phase}`);
  }
}

function etcdServers({ etcd }: JsonObject): readonly string[] {
  const endpoints = asList(asObject(asObject(etcd).external).endpoints);
  return endpoints.length === 0 ? [] : [`--etcd-servers=${endpoints.join(',')}`];
}

function pod(name: string, tag: string, settings: Json | undefined, more: readonly string[] = []): string {
  const { extraArgs, extraEnvs, extraVolumes } = asObject(settings);
  const [args, env, volumes] = [extraArgs, extraEnvs, extraVolumes].map((list) => asList(list).map(asObject));
  const command = [name, '--leader-elect=true', ...more, ...(args ?? []).map((arg) => `--${arg.name}=${arg.value}`)];
  const volumeMounts = [
    { name: 'k8s-certs', mountPath: '/pki' },
    ...(volumes ?? []).map((each) => ({ name: each.name ?? '', mountPath: each.mountPath ?? '' })),
  ];
  return toYaml({
    kind: 'Pod',
    metadata: { name },
    spec: {
      containers: [{ name, image: `registry.k8s.io/${name}:${tag}`, command, ...(env?.length ? { env } : {}), volumeMounts }],
      volumes: [
        { name: 'k8s-certs', hostPath: { path: '/pki' } },
        ...(volumes ?? []).map((each) => ({ name: each.name ?? '', hostPath: { path: each.hostPath ?? '' } })),
      ],
    },
  });
}
