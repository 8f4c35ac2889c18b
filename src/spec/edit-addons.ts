/** Edits the add-ons in the text of a cluster file. undefined: as for editSpec(). */

import type { Addon } from '../model/addon.ts';
import { listOf } from '../model/json.ts';
import { editSpec } from './edit-spec.ts';
import { record } from './record.ts';

/** Adds it at the end of the list. */
export function withAddon(text: string, addon: Addon): string | undefined {
  return editSpec(text, (spec) => ({ ...spec, addons: [...listOf(spec.addons), Object.keys(addon).length === 1 ? addon.name : addon] }));
}

/** An unknown name changes nothing. The key goes with the last add-on, unless it has comments. */
export function withoutAddon(text: string, name: string): string | undefined {
  const edited = editSpec(text, (spec) => {
    const others = listOf(spec.addons).filter((one) => (record(one).name ?? one) !== name);
    return Array.isArray(spec.addons) ? { ...spec, addons: others } : spec;
  });
  if (edited === undefined || edited === text || !/^ +addons:\r?\n(?! +#)/m.test(edited)) return edited;
  return editSpec(edited, (spec) => ({ ...spec, addons: spec.addons ?? undefined }));
}
