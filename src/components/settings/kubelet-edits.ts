/** What was changed by hand in the configuration of the kubelets, and the phase that takes it back. */

import type { Change } from '../../model/change.ts';
import { type Cluster, nodes, reachableHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { JsonObject } from '../../model/json.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import { applyDifference, asObject } from '../apply-difference.ts';
import { keptPods } from '../drain/kept-pods.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { kubernetesState } from '../kubeadm/kubernetes-state.ts';
import { readDocument, writeDocument } from '../kubeadm/yaml-documents.ts';
import { currentSettings } from './cluster-settings.ts';
import { describeDifference, settingChanges } from './describe-difference.ts';
import { withoutDefaults } from './kubeadm-defaults.ts';
import { kubeletPart } from './phases.ts';
import { renderedSettings } from './rendered-settings.ts';
import { replaceFileStep } from './replace-file.ts';
import { kubeletConfigPath, withReservation } from './reservation.ts';
import { sameSettings, wantedSettings } from './settings.ts';
import { settingsOnHost } from './settings-steps.ts';

/** Each field from its present value to that of the cluster file. */
export async function kubeletEdits(cluster: Cluster, read: ReadFact): Promise<readonly Change[]> {
  const each = reachableHosts(cluster, nodes(cluster)).map(async (host): Promise<readonly Change[]> => {
    // This run may be the one that repairs the API.
    const found = await unlessUnreadable(compared({ cluster, host, read }));
    return found ? [{ verb: 'change', object: 'kubelet', fields: settingChanges(found.live, found.wanted), hosts: [host.name] }] : [];
  });
  return (await Promise.all(each)).flat();
}

/** For a rolling stage. */
export function revertKubelets(hosts: readonly Host[]): Phase {
  return {
    name: 'kubelet-edits',
    summary: 'take back edits of the kubelet configuration',
    usualSeconds: 10,
    hosts: () => hosts,
    watch: keptPods,
    plan: async (input) => {
      const { live, wanted } = (await compared(input)) ?? {};
      if (wanted === undefined) return [];
      const file = { component: 'kubelet', path: kubeletConfigPath, content: writeDocument(wanted) };
      const about = { changes: describeDifference(live, wanted), fields: settingChanges(live, wanted) };
      return [replaceFileStep(input.host, { id: 'kubelet-edits/kubelet', ...file, ...about })];
    },
  };
}

/** undefined: no edit. The configuration of an adopted host is the user's, and so is one that kubeadm patches for them. */
async function compared({ cluster, host, read }: PlanInput): Promise<Record<'live' | 'wanted', JsonObject> | undefined> {
  const { init, join } = cluster.kubernetes.kubeadm;
  if (host.adopted || 'patches' in init || 'patches' in join) return undefined;
  const [master, { completed }, { recorded, files }] = await Promise.all([
    completedMaster(cluster, read),
    read(host, kubernetesState),
    read(host, settingsOnHost(kubeletPart(host))),
  ]);
  if (master === undefined || !completed || recorded.length > 1 || files('kubelet') === '') return undefined;
  const current = await currentSettings(cluster, master, read);
  const given = { ...current, kubelet: (recorded[0] ?? current).kubelet };
  const next = wantedSettings(cluster, given).kubelet;
  // Some values are the node's own, and this run sets those that the cluster file changes.
  const common = (kubelet: JsonObject): JsonObject =>
    Object.fromEntries(
      Object.entries(withReservation(kubelet, undefined)).filter(
        ([key]) =>
          key !== 'containerRuntimeEndpoint' && (key !== 'resolvConf' || key in next) && sameSettings(given.kubelet[key], next[key]),
      ),
    );
  const chosen = (kubelet: JsonObject) => common(withoutDefaults({ ...given, kubelet }).kubelet);
  const isSame = (one: JsonObject, other: JsonObject) => sameSettings(chosen(one), chosen(other));
  const live = readDocument(files('kubelet'));
  if (isSame(live, given.kubelet)) return undefined;
  // kubeadm takes a second, and writes some values in its own way.
  const [rendering] = await read(master, renderedSettings(master, 'kubelet-start --dry-run', [given]));
  const [rendered] = rendering?.('config.yaml') ?? [];
  if (rendered === undefined || isSame(live, rendered)) return undefined;
  return { live, wanted: asObject(applyDifference(live, common(live), common(rendered))) };
}
