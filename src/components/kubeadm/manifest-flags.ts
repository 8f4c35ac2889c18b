/** The flags in the manifest of a static pod, however its YAML is written. Scripts use `flag_of` of static-pod.sh. */

import { parseDocument } from 'yaml';
import { fieldsOf, listOf } from '../../model/json.ts';
import { asGoReads } from '../../model/yaml-style.ts';

/** The values by the flags' names, without dashes; `true` for a flag alone. The last one counts. Empty for a text that is no pod. */
export function flagsIn(manifest: string): ReadonlyMap<string, string> {
  const document = parseDocument(manifest, { ...asGoReads, uniqueKeys: false });
  const [container] = document.errors.length === 0 ? listOf(fieldsOf(fieldsOf(document.toJS()).spec).containers) : [];
  const words = [...listOf(fieldsOf(container).command), ...listOf(fieldsOf(container).args)].map(String);
  return new Map(
    words.flatMap((word, index) => {
      const [, name, value] = /^--([^=]+)(?:=(.*))?$/s.exec(word) ?? [];
      const next = words[index + 1] ?? '-';
      return name === undefined ? [] : [[name, value ?? (next.startsWith('-') ? 'true' : next)] as const];
    }),
  );
}
