/** Phase: stores the settings in the cluster, once its nodes have them, and applies those of kube-proxy, which reads them there. */

import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { parse, stringify } from 'yaml';
import { isAdopted, nodes, reachableHosts } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Json, JsonObject } from '../../model/json.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import type { Action, Step } from '../../model/step.ts';
import { asGoReads, yamlStyle } from '../../model/yaml-style.ts';
import { applyDifference, asObject } from '../apply-difference.ts';
import { hostEnvironment } from '../host/environment.ts';
import { founder } from '../kubeadm/first-master.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { type ClusterSettings, clusterSettings, settingsDocuments, withoutLockedGates } from '../kubeadm/kubeadm-config.ts';
import { kubectl } from '../kubeadm/kubectl.ts';
import { addonWorkloads } from '../kubeadm-addons/addon-workloads.ts';
import { restartSteps } from '../kubeadm-addons/restart-kube-proxy.ts';
import { shellProgram } from '../shell-program.ts';
import { currentSettings, type StoredKubeProxy, settingsAnnotation, storedSettings } from './cluster-settings.ts';
import { describeDifference, settingChanges } from './describe-difference.ts';
import { renderedSettings } from './rendered-settings.ts';
import { sameSettings, wantedSettings } from './settings.ts';

/**
 * A node without a record of its own has what the cluster stores. So only the endpoint is stored while a node is off: the next run must still
 * be able to tell what that node lacks.
 */
export const publishSettings: Phase = {
  name: 'publish-settings',
  summary: 'configure kube-proxy; store changed settings for nodes that join',
  usualSeconds: 1,
  hosts: nodes,
  adopted: true,
  plan: async ({ cluster, host, read }) => {
    const master = await completedMaster(cluster, read);
    if (host !== (master ?? (await founder(cluster, read)))) return [];
    // A dry run of a cluster that does not exist yet.
    if (master === undefined) return [recordStep(host, clusterSettings(cluster, await read(host, hostEnvironment)))];
    const before = await currentSettings(cluster, master, read);
    const wanted = wantedSettings(cluster, before);
    const { kubeProxy, given, complete: live } = await read(master, storedSettings);
    const proxy = kubeProxy === undefined ? [] : await kubeProxySteps({ cluster, host, read }, kubeProxy, before, wanted);
    const isOff = reachableHosts(cluster, nodes(cluster)).length < nodes(cluster).length;
    const after = isOff ? withEndpointOf(wanted, before) : wanted;
    if (sameSettings({ ...before }, { ...after }))
      return given === undefined && !isAdopted(cluster) && !isOff ? [...proxy, recordStep(master, before)] : proxy;
    const uploaded = {
      ...after,
      cluster: withoutLockedGates(withEdits(live.cluster, before.cluster, after.cluster), cluster.kubernetes.version),
      kubelet: withEdits(live.kubelet, before.kubelet, after.kubelet),
    };
    return [...proxy, publishStep(master, after, uploaded)];
  },
};

/** Only nodes that join read these, as do the successors of lost ones after a restore. kubeadm stores no settings of an earlier version. */
function withEndpointOf({ cluster }: ClusterSettings, before: ClusterSettings): ClusterSettings {
  if (cluster.kubernetesVersion !== before.cluster.kubernetesVersion) return before;
  const { controlPlaneEndpoint = null } = cluster;
  const apiServer = { ...asObject(before.cluster.apiServer), certSANs: asObject(cluster.apiServer).certSANs ?? null };
  return { ...before, cluster: { ...before.cluster, controlPlaneEndpoint, apiServer } };
}

/** `live` lacks kubeadm's defaults. A changed value that nobody has edited is taken whole, so a list keeps its order. */
function withEdits(live: JsonObject, before: JsonObject, after: JsonObject): JsonObject {
  const unedited = Object.entries(after).filter(
    ([key, value]) => !sameSettings(value, before[key]) && sameSettings(live[key] ?? before[key], before[key]),
  );
  return { ...asObject(applyDifference(live, before, after)), ...Object.fromEntries(unedited) };
}

/** Without it, only the first control-plane node could tell trivet's settings from changes made by hand. */
function recordStep(host: Host, settings: ClusterSettings): Step {
  const action = { ...patchAction('kubeadm-config', JSON.stringify(settings)), optional: true } as const;
  return { id: 'publish-settings/record', host: host.name, title: 'record the settings in the cluster', bookkeeping: true, action };
}

/** `uploaded`: `settings` with the changes that were made by hand in the ConfigMaps. */
function publishStep(host: Host, settings: ClusterSettings, uploaded: ClusterSettings): Step {
  const given = JSON.stringify(settings);
  return {
    id: 'publish-settings/store',
    host: host.name,
    title: 'store the settings in the cluster, for nodes that join',
    bookkeeping: true,
    action: {
      kind: 'command',
      argv: ['sh', '-c', shellProgram('components/settings/publish-settings.sh', {})],
      stdin: `${patchOf(given)}\n${settingsDocuments(host, uploaded)}`,
      check: hasAnnotation('kubeadm-config', given),
      timeoutSeconds: 180,
      hint: `${kubectl} -n kube-system get configmap kubeadm-config -o yaml`,
    },
  };
}

/** A record of its own, in the same object as the configuration: they change together. */
async function kubeProxySteps(
  { cluster, host, read }: PlanInput,
  { config, given = undefined }: StoredKubeProxy,
  before: ClusterSettings,
  after: ClusterSettings,
): Promise<readonly Step[]> {
  const former = { ...before, kubeProxy: given ?? before.kubeProxy };
  const text = sameSettings(former.kubeProxy, after.kubeProxy)
    ? undefined
    : await newConfig({ cluster, host, read }, config, former, after);
  const latest = text === undefined ? given : after.kubeProxy;
  // Never changed since the cluster was created.
  if (latest === undefined) return [];
  const record = JSON.stringify(latest);
  const formerRecord = JSON.stringify(former.kubeProxy);
  const back = text === undefined ? undefined : { configMap: patchOf(formerRecord, config), version: versionOf(formerRecord) };
  const { kubeProxy } = await read(host, addonWorkloads);
  return [
    ...(text === undefined ? [] : [changeStep(host, record, config, text)]),
    ...restartSteps({ cluster, host, read }, 'publish-settings', kubeProxy, versionOf(record), back),
  ];
}

function changeStep(host: Host, record: string, config: string, text: string): Step {
  const [from, to] = [config, text].map((one): Json => parse(one, asGoReads));
  return {
    id: 'publish-settings/kube-proxy',
    host: host.name,
    title: `change kube-proxy: ${describeDifference(from, to).join(', ')}`,
    effects: { changes: [{ verb: 'change', object: 'kube-proxy', fields: settingChanges(from, to), hosts: [] }] },
    action: patchAction('kube-proxy', record, text),
  };
}

function patchAction(configMap: string, record: string, proxyConfig?: string): Extract<Action, { kind: 'command' }> {
  return {
    kind: 'command',
    argv: ['sh', '-c', `${kubectl} -n kube-system patch configmap ${configMap} --type merge --patch-file /dev/stdin`],
    stdin: patchOf(record, proxyConfig),
    check: hasAnnotation(configMap, record),
    timeoutSeconds: 60,
    hint: `${kubectl} -n kube-system get configmap ${configMap} -o yaml`,
  };
}

function patchOf(record: string, proxyConfig?: string): string {
  const data = proxyConfig === undefined ? undefined : { 'config.conf': proxyConfig };
  return JSON.stringify({ metadata: { annotations: { [settingsAnnotation]: record } }, data });
}

/** A patch of the DaemonSet that replaces its pods whenever the record changes. */
function versionOf(record: string): JsonObject {
  return { spec: { template: { metadata: { annotations: { [settingsAnnotation]: hash('sha256', record) } } } } };
}

/** undefined: it stays. */
async function newConfig(
  { read, host }: PlanInput,
  config: string,
  before: ClusterSettings,
  after: ClusterSettings,
): Promise<string | undefined> {
  const renderings = await read(host, renderedSettings(host, 'addon kube-proxy --print-manifest', [before, after]));
  const [former, next] = renderings.map((file): Json => {
    const map = file('output').find(({ kind, metadata }) => kind === 'ConfigMap' && asObject(metadata).name === 'kube-proxy');
    return parse(String(asObject(map?.data)['config.conf']), asGoReads);
  });
  const live: JsonObject = parse(config, asGoReads);
  const wanted = applyDifference(live, former, next);
  return isDeepStrictEqual(live, wanted) ? undefined : stringify(wanted, yamlStyle);
}

function hasAnnotation(configMap: string, text: string): readonly string[] {
  const path = `jsonpath={.metadata.annotations.${settingsAnnotation.replaceAll('.', '\\.')}}`;
  return [
    'sh',
    '-c',
    `${kubectl} -n kube-system get configmap "$1" -o "$2" | sha256sum | grep -q "^$3 "`,
    'annotation',
    configMap,
    path,
    hash('sha256', text),
  ];
}
