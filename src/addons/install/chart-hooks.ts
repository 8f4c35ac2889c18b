/** The hooks of a chart. Helm deletes an object of the same name before it creates one, whoever owns that, and even if it is marked keep. */

import { fieldsOf } from '../../model/json.ts';
import { isDefinition, type KubeObject, objectsIn, readDocuments } from '../objects.ts';

const hookKey = 'helm.sh/hook';

export type HelmAction = 'install' | 'upgrade' | 'delete';

/** Without those that have a generated name: they replace nothing. Throws ADDON. */
export function hooksIn(text: string, namespace: string): readonly KubeObject[] {
  return readDocuments(text, 'the hooks of the chart').flatMap(({ place, value }) => {
    const { name, annotations } = fieldsOf(fieldsOf(value).metadata);
    return name !== undefined && hookKey in fieldsOf(annotations) ? objectsIn(value, place, namespace) : [];
  });
}

export function isChartHook({ metadata }: KubeObject): boolean {
  return metadata.annotations?.[hookKey] !== undefined;
}

/** Those that Helm deletes in one of these actions. It spares definitions. */
export function replacedIn(actions: readonly HelmAction[], hooks: readonly KubeObject[]): readonly KubeObject[] {
  const event = new RegExp(`(pre|post)-(${actions.join('|')})`, 'i');
  return hooks.filter((hook) => !isDefinition(hook) && event.test(hook.metadata.annotations?.[hookKey] ?? ''));
}

/** What the last run of a hook has left, and nobody misses. */
export function isSpent(live: KubeObject): boolean {
  return isChartHook(live) && /^(Job|Pod|ServiceAccount|(Cluster)?Role(Binding)?)$/.test(live.kind);
}
