/**
 * Reads and writes the YAML of kubeadm and its components. An operation needs the same few texts for every host and phase, and each takes
 * milliseconds, so the last results are kept.
 */

import { parse, parseAllDocuments, stringify } from 'yaml';
import type { Json, JsonObject } from '../../model/json.ts';
import { yamlStyle } from '../../model/yaml-style.ts';

/** The first document. Throws if the text is not YAML. */
export const readDocument: (text: string) => JsonObject = keepResults((text) => parse(text) ?? {});

/** Ignores errors: what could not be read is missing. */
export const readDocuments: (text: string) => readonly JsonObject[] = keepResults((text) =>
  parseAllDocuments(text).map((document): JsonObject => document.toJS() ?? {}),
);

const writeJson = keepResults((json) => stringify(JSON.parse(json), { ...yamlStyle, aliasDuplicateObjects: false }));

/** Without anchors and line breaks in long values. */
export function writeDocument(document: Json): string {
  return writeJson(JSON.stringify(document));
}

/** Several times what a large cluster needs: some hundred texts of a few kilobytes. */
const most = 500;

function keepResults<T>(convert: (text: string) => T): (text: string) => T {
  const results = new Map<string, { readonly value: T }>();
  return (text) => {
    const known = results.get(text) ?? { value: convert(text) };
    if (results.size >= most) results.clear();
    results.set(text, known);
    return known.value;
  };
}
