/** Edits the text of a cluster file by a change of its data. All other text stays as it is: comments, anchors, layout and line ends. */

import { isDeepStrictEqual } from 'node:util';
import { type Alias, isAlias, isMap, isScalar, isSeq, parseAllDocuments } from 'yaml';
import { listOf } from '../model/json.ts';
import type { Path } from './finding.ts';
import { readYaml } from './read-yaml.ts';
import { record, valueAt } from './record.ts';
import { flowText, type Splice, splicesOf } from './yaml-splices.ts';

export type SpecData = Readonly<Record<string, unknown>>;

/**
 * `change` returns the wanted `spec`, in which an undefined value deletes its key; in one list it may add, remove or change items, but only
 * one of these. Returns undefined if `change` does, or if the edited text would mean anything else than that.
 */
export function editSpec(text: string, change: (spec: SpecData) => SpecData | undefined): string | undefined {
  const whole = text.endsWith('\n') ? text : text + lineEndOf(text);
  const { root, data } = parsed(whole);
  const spec = isMap(root) ? change(record(data.spec)) : undefined;
  if (spec === undefined) return undefined;
  const wanted: unknown = JSON.parse(JSON.stringify({ ...data, spec }));
  if (isDeepStrictEqual(wanted, data)) return text;
  const isJson = isMap(root) && root.flow === true;
  const edited = spliced(whole, splicesOf({ text: whole, isJson }, root, data, wanted));
  const after = parsed(edited);
  if (means(after.data, wanted)) return edited;
  const repaired = spliced(edited, aliasSplices(after.root, after.data, wanted));
  return means(parsed(repaired).data, wanted) ? repaired : undefined;
}

/** Of the document with `spec`, also between empty ones. In `data`, an alias without an anchor is null. */
function parsed(text: string): { readonly root: unknown; readonly data: SpecData } {
  const documents = parseAllDocuments(text, { keepSourceTokens: true, uniqueKeys: false });
  const index = documents.findIndex((each) => each.has('spec') && each.errors.length === 0);
  return { root: documents[index]?.contents, data: record(readYaml(text).documents[index]?.value) };
}

/** A list in block style that has lost its last item reads as null. */
function means(data: unknown, wanted: unknown): boolean {
  const plain = (value: unknown): unknown =>
    JSON.parse(JSON.stringify(value, (_, part: unknown) => (Array.isArray(part) && part.length === 0 ? null : part)));
  return isDeepStrictEqual(plain(data), plain(wanted));
}

/** Writes out each alias that has another value than is wanted there. The first alias of a deleted anchor becomes the anchor. */
function aliasSplices(root: unknown, data: unknown, wanted: unknown): readonly Splice[] {
  const moved = new Map<string, unknown>();
  return aliasesOf(root, []).flatMap(({ alias: { source, range }, path }) => {
    const [has, wants] = [moved.get(source) ?? valueAt(path, data), valueAt(path, wanted)];
    // Helm reads `no` and 0644 differently, so these cannot be written from their data.
    if (!range || isDeepStrictEqual(has, wants) || path.includes('values')) return [];
    if (has === null) moved.set(source, wants);
    return [{ start: range[0], end: range[1], text: `${has === null ? `&${source} ` : ''}${flowText(wants)}` }];
  });
}

function aliasesOf(node: unknown, path: Path): readonly { readonly alias: Alias; readonly path: Path }[] {
  if (isAlias(node)) return [{ alias: node, path }];
  if (isMap(node)) return node.items.flatMap(({ key, value }) => (isScalar(key) ? aliasesOf(value, [...path, String(key.value)]) : []));
  return listOf(isSeq(node) && node.items).flatMap((item, index) => aliasesOf(item, [...path, index]));
}

function spliced(text: string, splices: readonly Splice[]): string {
  const lineEnd = lineEndOf(text);
  let [result, done] = ['', 0];
  for (const splice of splices.toSorted((one, other) => one.start - other.start)) {
    result += text.slice(done, splice.start) + splice.text.replaceAll(/\r?\n/g, lineEnd);
    done = Math.max(done, splice.end);
  }
  return result + text.slice(done);
}

/** That of most lines. */
function lineEndOf(text: string): string {
  return 2 * (text.split('\r\n').length - 1) >= Math.max(1, text.split('\n').length - 1) ? '\r\n' : '\n';
}
