/** Edits spec.kubernetes, and the bundle of its version, in the text of a cluster file. undefined: as for editSpec(). */

import { isRecord } from '../model/json.ts';
import { editSpec } from './edit-spec.ts';
import { record } from './record.ts';

/** `bundle`: path of a bundle of that version. */
export function withVersion(text: string, version: string, bundle: string | undefined): string | undefined {
  return editSpec(text, (spec) => {
    const edited = { ...spec, kubernetes: { ...record(spec.kubernetes), version } };
    if (bundle === undefined) return edited;
    if (!isRecord(spec.bundle)) return { ...edited, bundle };
    // The digest is that of the present bundle: the operator decides whether to trust another one.
    return spec.bundle.digest === undefined ? { ...edited, bundle: { ...spec.bundle, path: bundle } } : undefined;
  });
}

/** Adds a key that the file lacks; also undefined if it has the key. */
export function withKubernetesKey(text: string, key: string, value: string | readonly string[]): string | undefined {
  return editSpec(text, (spec) =>
    key in record(spec.kubernetes) ? undefined : { ...spec, kubernetes: { ...record(spec.kubernetes), [key]: value } },
  );
}
