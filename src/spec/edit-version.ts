/** Edits spec.kubernetes, and the bundle of its version, in the text of a cluster file. Everything else stays as it is, with its comments. */

import { isMap, isScalar } from 'yaml';
import { withKey } from './edit-endpoint.ts';
import { clusterDocument } from './read-yaml.ts';
import { record } from './record.ts';

/** `bundle`: path of a bundle of that version. undefined: a program cannot edit the file safely. */
export function withVersion(text: string, version: string, bundle: string | undefined): string | undefined {
  const edited = withScalar(text, ['spec', 'kubernetes', 'version'], version) ?? withKubernetesKey(text, 'version', version);
  if (edited === undefined || bundle === undefined) return edited;
  const { bundle: present } = record(record(clusterDocument(edited).toJS()).spec);
  if (typeof present !== 'object') return withScalar(edited, ['spec', 'bundle'], bundle) ?? withKey(edited, 'bundle', bundle);
  // The digest is that of the present bundle: the operator decides whether to trust another one.
  return record(present).digest === undefined ? withScalar(edited, ['spec', 'bundle', 'path'], bundle) : undefined;
}

/** undefined: there is no such value. */
function withScalar(text: string, path: readonly string[], value: string): string | undefined {
  const document = clusterDocument(text);
  const found = document.errors.length > 0 ? undefined : document.getIn(path, true);
  if (!isScalar(found) || !found.range) return undefined;
  if (found.value === value) return text;
  const [start, end] = found.range;
  return text.slice(0, start) + (/^[\w./-]+$/.test(value) ? value : JSON.stringify(value)) + text.slice(end);
}

/** Adds a key that the file lacks. `value`: words that need no quotes. undefined: it has the key, or a program cannot edit it safely. */
export function withKubernetesKey(text: string, key: string, value: string | readonly string[]): string | undefined {
  const document = clusterDocument(text);
  const kubernetes = document.errors.length > 0 ? undefined : document.getIn(['spec', 'kubernetes'], true);
  if (!isMap(kubernetes)) return withKey(text, 'kubernetes', { [key]: value });
  const [first] = kubernetes.items;
  const start = kubernetes.range?.[0];
  if (kubernetes.has(key) || start === undefined || first === undefined || !isScalar(first.key) || !first.key.range) return undefined;
  const pair = `${key}: ${typeof value === 'string' ? value : `[${value.join(', ')}]`}`;
  if (kubernetes.flow) return `${text.slice(0, start)}{ ${pair}, ${text.slice(first.key.range[0])}`;
  const [begin] = first.key.range;
  const indent = text.slice(text.lastIndexOf('\n', begin - 1) + 1, begin);
  return indent.trim() === '' ? `${text.slice(0, begin)}${pair}\n${indent}${text.slice(begin)}` : undefined;
}
