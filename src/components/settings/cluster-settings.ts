/** The settings that the cluster has, as they were given to kubeadm. */

import * as z from 'zod';
import type { ConfigMap } from '../../model/api-objects.ts';
import { type Cluster, masters, reachableHosts } from '../../model/cluster.ts';
import { type Fact, parseOnce, type ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { isObject, type JsonObject } from '../../model/json.ts';
import { type RecordDefinition, readRecord } from '../../model/stored-format.ts';
import { lastLine } from '../../model/text.ts';
import { apiFunction, jsonLines } from '../kubeadm/api-curl.ts';
import { initConfigPath } from '../kubeadm/first-master.ts';
import type { ClusterSettings } from '../kubeadm/kubeadm-config.ts';
import { readDocument, readDocuments } from '../kubeadm/yaml-documents.ts';
import { shellFunctions } from '../shell-program.ts';
import { withoutDefaults } from './kubeadm-defaults.ts';

/** On kubeadm's ConfigMaps, as JSON: what trivet gave to kubeadm last, without kubeadm's defaults. Like kubectl's last-applied-configuration. */
export const settingsAnnotation = 'trivet.dev/settings';

const object = z.custom<JsonObject>(isObject, 'expected an object');

export const settingsSchema = z.object({ cluster: object, kubelet: object, kubeProxy: object });

export const givenSettings = annotationOf('kubeadm-config', 'the settings that trivet gave to kubeadm last', settingsSchema);
export const givenProxySettings = annotationOf('kube-proxy', 'the settings that trivet gave to kube-proxy last', object);

function annotationOf<T>(configMap: string, purpose: string, schema: RecordDefinition<T>['schema']): RecordDefinition<T> {
  const remedy = `kubectl -n kube-system annotate configmap ${configMap} ${settingsAnnotation}-; then: trivet up`;
  return { place: `the annotation ${settingsAnnotation} of the ConfigMap ${configMap}`, purpose, version: 1, schema, remedy };
}

export interface StoredSettings {
  /** From the annotation; undefined: not recorded yet. */
  readonly given: ClusterSettings | undefined;
  /** From the ConfigMaps, without kubeadm's defaults. `kubeProxy` is empty if there is none. */
  readonly complete: ClusterSettings;
  /** undefined: the cluster has no kube-proxy of kubeadm. */
  readonly kubeProxy: StoredKubeProxy | undefined;
}

export interface StoredKubeProxy {
  /** The text of config.conf. */
  readonly config: string;
  /** From the annotation of its own ConfigMap, which changes together with the text. */
  readonly given: JsonObject | undefined;
}

/**
 * `master`: a complete control-plane node. Until the settings are recorded in the cluster, the file of kubeadm init has them, on the node
 * where the cluster was created. If that one is gone, kubeadm's ConfigMaps have them.
 */
export async function currentSettings(cluster: Cluster, master: Host, read: ReadFact): Promise<ClusterSettings> {
  const [{ given, complete }, ...founding] = await Promise.all([
    read(master, storedSettings),
    ...reachableHosts(cluster, masters(cluster)).map((host) => read(host, foundingSettings)),
  ]);
  if (given !== undefined) return given;
  return founding.find((settings) => settings !== undefined) ?? complete;
}

/** For preflight. undefined: the API does not answer, which other checks report. */
export async function settingsIfReadable(cluster: Cluster, master: Host, read: ReadFact): Promise<ClusterSettings | undefined> {
  return currentSettings(cluster, master, read).catch((error: unknown) => {
    if (error instanceof Failure && error.code === 'KUBERNETES_UNREACHABLE') return undefined;
    throw error;
  });
}

const configMaps = '/api/v1/namespaces/kube-system/configmaps';

/** Several tries: the endpoint may be moving. */
export const storedSettings: Fact<StoredSettings> = {
  name: 'stored-settings',
  lasting: true,
  argv: [
    'sh',
    '-c',
    // As lists: one without items is no error.
    `${shellFunctions('deadline.sh')}${apiFunction}
get() { all=$(api ${['kubeadm-config', 'kubelet-config', 'kube-proxy'].map((name) => `'${configMaps}?fieldSelector=metadata.name%3D${name}'`).join(' ')}); }
retry 15 1 get && printf '%s\\n' "$all"`,
  ],
  timeoutSeconds: 60,
  secret: true,
  parse: parseOnce(({ code, stdout, stderr }) => {
    if (code !== 0 || !stdout.includes('ClusterConfiguration')) {
      throw new Failure('KUBERNETES_UNREACHABLE', `cannot read the cluster's settings: ${lastLine(stderr)}`, {
        remedy: 'on that host: kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system get configmap kubeadm-config',
      });
    }
    return parseStoredSettings(stdout);
  }),
};

/** `stdout`: lists of ConfigMaps, each on a line. */
export function parseStoredSettings(stdout: string): StoredSettings {
  const lists: readonly { readonly items: readonly ConfigMap[] }[] = jsonLines(stdout).map((list) => Object(list));
  const all = lists.flatMap(({ items }) => items);
  const find = (name: string) => all.find(({ metadata }) => metadata.name === name);
  const document = (name: string, key: string): JsonObject => readDocument(find(name)?.data?.[key] ?? '{}');
  const annotation = (name: string) => find(name)?.metadata.annotations?.[settingsAnnotation];
  const given = annotation('kubeadm-config');
  const givenProxy = annotation('kube-proxy');
  const config = find('kube-proxy')?.data?.['config.conf'];
  return {
    given: readRecord(givenSettings, given || undefined),
    complete: withoutDefaults({
      cluster: document('kubeadm-config', 'ClusterConfiguration'),
      kubelet: document('kubelet-config', 'kubelet'),
      kubeProxy: document('kube-proxy', 'config.conf'),
    }),
    kubeProxy: config === undefined ? undefined : { config, given: readRecord(givenProxySettings, givenProxy || undefined) },
  };
}

/** undefined on all control-plane nodes but the first. */
const foundingSettings: Fact<ClusterSettings | undefined> = {
  name: 'founding-settings',
  lasting: true,
  argv: ['cat', initConfigPath],
  secret: true,
  parse: parseOnce(({ code, stdout }) => {
    const documents = code === 0 ? readDocuments(stdout) : [];
    const [cluster, kubelet, kubeProxy] = ['ClusterConfiguration', 'KubeletConfiguration', 'KubeProxyConfiguration'].map((kind) =>
      documents.find((document) => document.kind === kind),
    );
    return cluster === undefined || kubelet === undefined || kubeProxy === undefined ? undefined : { cluster, kubelet, kubeProxy };
  }),
};
