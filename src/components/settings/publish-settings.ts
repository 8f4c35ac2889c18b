/** Phase: stores the settings in the cluster, once its nodes have them, and applies those of kube-proxy, which reads them there. */

import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { parse, stringify } from 'yaml';
import { type Json, type JsonObject, nodes, reachableHosts } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { asGoReads, yamlStyle } from '../../model/yaml-style.ts';
import { addonWorkloads } from '../addons/addon-workloads.ts';
import { restartSteps } from '../addons/restart-kube-proxy.ts';
import { applyDifference, asObject } from '../apply-difference.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { type ClusterSettings, settingsDocuments } from '../kubeadm/kubeadm-config.ts';
import { kubectl } from '../kubeadm/kubectl.ts';
import { shellProgram } from '../shell-program.ts';
import { currentSettings, type StoredKubeProxy, settingsAnnotation, storedSettings } from './cluster-settings.ts';
import { describeDifference } from './describe-difference.ts';
import { renderedSettings } from './rendered-settings.ts';
import { sameSettings, wantedSettings } from './settings.ts';

/**
 * A node without a record of its own has what the cluster stores. So nothing is stored while a node is off: the next run must still be able
 * to tell what that node lacks.
 */
export const publishSettings: Phase = {
  name: 'publish-settings',
  summary: 'configure kube-proxy; store changed settings for nodes that join',
  usualSeconds: 1,
  hosts: nodes,
  adopted: true,
  plan: async ({ cluster, host, read }) => {
    const master = await completedMaster(cluster, read);
    if (master === undefined || host !== master) return [];
    const before = await currentSettings(cluster, master, read);
    const after = wantedSettings(cluster, before);
    const { kubeProxy } = await read(master, storedSettings);
    const proxy = kubeProxy === undefined ? [] : await kubeProxySteps({ cluster, host, read }, kubeProxy, before, after);
    const complete = reachableHosts(cluster, nodes(cluster)).length === nodes(cluster).length;
    return complete && !sameSettings({ ...before }, { ...after }) ? [...proxy, publishStep(master, after)] : proxy;
  },
};

function publishStep(host: Host, settings: ClusterSettings): Step {
  const given = JSON.stringify(settings);
  const patch = JSON.stringify({ metadata: { annotations: { [settingsAnnotation]: given } } });
  return {
    id: 'publish-settings/store',
    host: host.name,
    title: 'store the settings in the cluster, for nodes that join',
    action: {
      kind: 'command',
      argv: ['sh', '-c', shellProgram('components/settings/publish-settings.sh', {})],
      stdin: `${patch}\n${settingsDocuments(host, settings)}`,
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
  const version = { spec: { template: { metadata: { annotations: { [settingsAnnotation]: digest(record) } } } } };
  const { kubeProxy } = await read(host, addonWorkloads);
  return [
    ...(text === undefined ? [] : [changeStep(host, record, config, text)]),
    ...restartSteps({ cluster, host, read }, 'publish-settings', kubeProxy, version),
  ];
}

function changeStep(host: Host, record: string, config: string, text: string): Step {
  return {
    id: 'publish-settings/kube-proxy',
    host: host.name,
    title: `change kube-proxy: ${describeDifference(parse(config, asGoReads), parse(text)).join(', ')}`,
    action: {
      kind: 'command',
      argv: ['sh', '-c', `${kubectl} -n kube-system patch configmap kube-proxy --type merge --patch-file /dev/stdin`],
      stdin: JSON.stringify({ metadata: { annotations: { [settingsAnnotation]: record } }, data: { 'config.conf': text } }),
      check: hasAnnotation('kube-proxy', record),
      timeoutSeconds: 60,
      hint: `${kubectl} -n kube-system get configmap kube-proxy -o yaml`,
    },
  };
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
    digest(text),
  ];
}

function digest(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
