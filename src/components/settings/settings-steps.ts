/** Steps that bring the settings of the cluster file to the components of one host. */

import { isDeepStrictEqual } from 'node:util';
import { masters } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { Json } from '../../model/json.ts';
import type { PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { type RecordDefinition, readRecord } from '../../model/stored-format.ts';
import { applyDifference } from '../apply-difference.ts';
import { readSections, sections } from '../host/sections.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import type { ClusterSettings } from '../kubeadm/kubeadm-config.ts';
import { kubernetesState } from '../kubeadm/kubernetes-state.ts';
import { readDocument, writeDocument } from '../kubeadm/yaml-documents.ts';
import { fileStep } from '../steps.ts';
import { currentSettings, settingsSchema } from './cluster-settings.ts';
import { describeDifference, settingChanges } from './describe-difference.ts';
import { renderedSettings } from './rendered-settings.ts';
import { refuseCopies, replaceFileStep } from './replace-file.ts';
import { sameSettings, wantedSettings } from './settings.ts';

export interface SettingsPart {
  /** Name of the phase; also of its record on the host. */
  readonly name: string;
  /** Phase of kubeadm init that writes the files. */
  readonly kubeadmPhase: string;
  /** The settings that can change the files. */
  readonly of: (settings: ClusterSettings) => Json;
  readonly files: readonly ComponentFile[];
}

export interface ComponentFile {
  readonly component: string;
  readonly path: string;
}

/**
 * kubeadm renders the former settings and the wanted ones; what differs is applied to the files on the host. So kubeadm's defaults,
 * its patches and changes made by hand stay. None for a host that has not joined yet.
 */
export async function settingsSteps({ cluster, host, read }: PlanInput, part: SettingsPart): Promise<readonly Step[]> {
  const master = await completedMaster(cluster, read);
  if (master === undefined || !(await read(host, kubernetesState)).completed) return [];
  const { recorded, files } = await read(host, settingsOnHost(part));
  const before = recorded.length > 0 ? recorded : [await currentSettings(cluster, master, read)];
  const [first] = before;
  if (first === undefined) return [];
  const after = wantedSettings(cluster, first);
  const interrupted = before.length > 1;
  if (!interrupted && sameSettings(part.of(first), part.of(after))) return [];
  const renderings = await read(master, renderedSettings(master, `${part.kubeadmPhase} --dry-run`, [...before, after]));
  const changed = part.files.flatMap(({ component, path }) => {
    const text = files(component);
    if (text === '') return [];
    const live = readDocument(text);
    const versions = renderings.map((file) => file(path.slice(path.lastIndexOf('/') + 1))[0]);
    const wanted = versions.slice(0, -1).reduce<Json | undefined>((file, former) => applyDifference(file, former, versions.at(-1)), live);
    const changes = describeDifference(live, wanted);
    const isNew = !isDeepStrictEqual(live, wanted);
    if (!isNew && !interrupted) return [];
    const content = isNew ? writeDocument(wanted ?? null) : `${text}\n`;
    const movesVip = component === 'kube-apiserver' && cluster.scheme.balancer === undefined && masters(cluster).length > 1;
    return [
      {
        ...(movesVip && { vip: cluster.endpoint.address }),
        id: `${part.name}/${component}`,
        component,
        path,
        content,
        changes,
        fields: settingChanges(live, wanted),
      },
    ];
  });
  await refuseCopies(cluster, changed, read);
  const replacements = changed.map((file) => replaceFileStep(host, file));
  if (replacements.length === 0 && recorded.length === 0) return [];
  const all = before.some((each) => sameSettings({ ...each }, { ...after })) ? before : [...before, after];
  return [
    ...(replacements.length === 0 ? [] : [recordStep(host, part, 'begin', 'record the settings that change', all)]),
    ...replacements,
    recordStep(host, part, 'end', 'record the new settings', [after]),
  ];
}

export const appliedSettings: RecordDefinition<readonly ClusterSettings[]> = {
  place: '/var/lib/trivet/settings/*.json',
  purpose: 'the settings that a component of the host has; several while they change',
  version: 1,
  schema: settingsSchema.array(),
  remedy: 'copy the file from a host with the same role, or delete it; then: trivet up',
};

interface SettingsOnHost {
  /** Settings that the host may have; several after an interrupted change. None: those of the cluster. */
  readonly recorded: readonly ClusterSettings[];
  /** The text of a component's file; '' if there is none. */
  readonly files: (component: string) => string;
}

export function settingsOnHost(part: Pick<SettingsPart, 'name' | 'files'>): Fact<SettingsOnHost> {
  const files = Object.fromEntries(part.files.map(({ component, path }) => [component, `cat ${path}`]));
  return {
    name: `settings-on-host ${part.name}`,
    argv: sections({ record: `cat ${recordPath(part)}`, ...files }),
    secret: true,
    parse: ({ stdout }, host) => {
      const section = readSections(stdout);
      const recorded = readRecord({ ...appliedSettings, place: recordPath(part) }, section('record') || undefined, host?.name);
      return { recorded: recorded ?? [], files: section };
    },
  };
}

function recordPath({ name }: Pick<SettingsPart, 'name'>): string {
  return appliedSettings.place.replace('*', name);
}

function recordStep(host: Host, part: SettingsPart, id: string, title: string, settings: readonly ClusterSettings[]): Step {
  return fileStep(host, `${part.name}/${id}`, recordPath(part), `${JSON.stringify(settings)}\n`, { title, mode: 0o600 });
}
