/** The smallest changes of a YAML text that give a node another value. Aliases are left as they are. */

import { isDeepStrictEqual } from 'node:util';
import { isAlias, isCollection, isMap, isNode, isPair, isScalar, isSeq, type Pair, stringify, type YAMLMap, type YAMLSeq } from 'yaml';
import { isRecord, listOf } from '../model/json.ts';
import { yamlStyle } from '../model/yaml-style.ts';
import { record } from './record.ts';

/** Offsets into the text, and what replaces that part. */
export interface Splice {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

interface Source {
  /** Ends with a line break, and was parsed with keepSourceTokens. */
  readonly text: string;
  /** New values are written as JSON. */
  readonly isJson: boolean;
}

/** `has`: the data of the node. `pair`: that of a map in block style, whose value it is. */
export function splicesOf(source: Source, node: unknown, has: unknown, wants: unknown, pair?: Pair): readonly Splice[] {
  if (isAlias(node) || isDeepStrictEqual(has, wants)) return [];
  if (isMap(node) && isRecord(wants)) return mapSplices(source, node, record(has), wants);
  if (isSeq(node) && Array.isArray(wants)) return listSplices(source, node, listOf(has), wants);
  const { text } = source;
  const [start, end] = [startOf(node), endOf(node)];
  const isBlock = isCollection(node) && !node.flow;
  if (pair === undefined || (has !== null && !isBlock)) return [{ start, end, text: written(source, wants) }];
  // A comment on the line of the key stays there.
  const colon = text.indexOf(':', endOf(pair.key)) + 1;
  const below = lineEnd(text, colon);
  const [first = '', ...lines] = blockText(wants, `${indentOf(text, startOf(pair.key))}  `).split('\n');
  return [
    { start: colon, end: !isBlock && end > start ? end : colon, text: first },
    { start: below, end: isBlock ? lineEnd(text, end) : below, text: lines.join('\n') },
  ];
}

/** On one line: `{ name: w1, roles: [worker] }`. */
export function flowText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(flowText).join(', ')}]`;
  if (typeof value === 'string' && /^[\w./][\w./-]*$/.test(value)) return stringify(value, yamlStyle).trimEnd();
  const pairs = Object.entries(record(value)).map(([key, part]) => `${flowText(key)}: ${flowText(part)}`);
  return pairs.length === 0 ? JSON.stringify(value) : `{ ${pairs.join(', ')} }`;
}

/** What follows the colon of a key, with the line break. */
function blockText(value: unknown, indent: string): string {
  const lines = Array.isArray(value)
    ? value.map((item) => `${indent}- ${flowText(item)}\n`)
    : Object.entries(record(value)).map(([key, part]) => `${indent}${flowText(key)}:${blockText(part, `${indent}  `)}`);
  return lines.length === 0 ? ` ${flowText(value)}\n` : `\n${lines.join('')}`;
}

/** New keys come last. Comments that have a line of their own stay. */
function mapSplices(source: Source, map: YAMLMap, has: Readonly<Record<string, unknown>>, wants: typeof has): readonly Splice[] {
  const { text } = source;
  const keyOf = ({ key }: Pair): string => String(isScalar(key) && key.value);
  const stays = (pair: Pair): boolean => Object.hasOwn(wants, keyOf(pair));
  const added = Object.entries(wants).filter(([key]) => !Object.hasOwn(has, key));
  const changed = map.items
    .filter(stays)
    .flatMap((pair) => splicesOf(source, pair.value, has[keyOf(pair)], wants[keyOf(pair)], map.flow ? undefined : pair));
  if (map.flow) {
    const pairs = added.map(([key, value]) => `${written(source, key)}: ${written(source, value)}`);
    return [...changed, ...flowSplices(text, map, map.items.map(stays), new Map([[map.items.length, pairs]]))];
  }
  const removed = map.items.flatMap((pair, index): readonly Splice[] => {
    if (stays(pair)) return [];
    const [start, end] = [lineStart(text, startOf(pair)), lineEnd(text, endOf(pair))];
    const isAfterDash = text.slice(start, startOf(pair)).trim() !== '';
    if (isAfterDash) return [{ start: startOf(pair), end: startOf(map.items[index + 1]), text: '' }];
    return [{ start, end, text: (text.slice(start, end).match(/^ *#[^\n]*\n/gm) ?? []).join('') }];
  });
  const lines = added.length === 0 ? '' : blockText(Object.fromEntries(added), indentOf(text, startOf(map.items[0]))).slice(1);
  return [...changed, ...removed, inserted(lineEnd(text, endOf(map)), lines)];
}

function listSplices(source: Source, list: YAMLSeq, has: readonly unknown[], wants: readonly unknown[]): readonly Splice[] {
  if (has.length === wants.length) return list.items.flatMap((item, index) => splicesOf(source, item, has[index], wants[index]));
  const { text } = source;
  const kept = has.map(() => wants.length > has.length);
  /** By the number of present items before them. */
  const added = new Map<number, readonly string[]>();
  let matched = 0;
  for (const [index, item] of (wants.length > has.length ? wants : has).entries()) {
    if (isDeepStrictEqual(item, (wants.length > has.length ? has : wants)[matched])) {
      matched += 1;
      if (index < kept.length) kept[index] = true;
    } else if (wants.length > has.length) added.set(matched, [...(added.get(matched) ?? []), written(source, item)]);
  }
  if (list.srcToken?.type !== 'block-seq') return flowSplices(text, list, kept, added);
  const dashes = list.srcToken.items
    .flatMap(({ start }) => start.filter(({ type }) => type === 'seq-item-ind'))
    .map(({ offset }) => offset);
  const starts = dashes.map((dash) => lineStart(text, dash));
  const ends = list.items.map((item) => lineEnd(text, endOf(item)));
  const indent = indentOf(text, dashes[0] ?? 0);
  return [
    ...starts.flatMap((start, index) => (kept[index] ? [] : [{ start, end: ends[index] ?? start, text: '' }])),
    ...Array.from(added, ([count, items]) =>
      inserted(ends[count - 1] ?? starts[0] ?? 0, items.map((item) => `${indent}- ${item}\n`).join('')),
    ),
  ];
}

/** `added`: by the number of present items before them. */
function flowSplices(
  text: string,
  node: YAMLMap | YAMLSeq,
  kept: readonly boolean[],
  added: ReadonlyMap<number, readonly string[]>,
): readonly Splice[] {
  const last = kept.lastIndexOf(true);
  const commaAfter = (index: number): number => /^\s*, */.exec(text.slice(endOf(node.items[index])))?.[0].length ?? 0;
  const removed = node.items.flatMap((item, index): readonly Splice[] => {
    if (kept[index] && (index !== last || last === kept.length - 1)) return [];
    return [{ start: kept[index] ? endOf(item) : startOf(item), end: endOf(item) + commaAfter(index), text: '' }];
  });
  const more = Array.from(added, ([count, items]) => {
    const before = Math.min(count - 1, last);
    if (before >= 0) return inserted(endOf(node.items[before]), items.map((item) => `, ${item}`).join(''));
    return inserted(startOf(node) + 1, items.join(', ') + (last >= 0 && items.length > 0 ? ', ' : ''));
  });
  return [...more, ...removed];
}

function startOf(node: unknown): number {
  if (isPair(node)) return startOf(node.key);
  return (isNode(node) && node.range?.[0]) || 0;
}

/** The offset after the last value: the range of a block includes comments that may belong to the next item. */
function endOf(node: unknown): number {
  if (isPair(node)) return endOf(node.value ?? node.key);
  if (isCollection(node) && !node.flow) return endOf(node.items.at(-1));
  // The range of a text after | or > includes its last line break.
  return ((isNode(node) && node.range?.[1]) || 0) - (isScalar(node) && node.type?.startsWith('BLOCK') ? 1 : 0);
}

const written = ({ isJson }: Source, value: unknown): string => (isJson ? JSON.stringify(value) : flowText(value));
const inserted = (offset: number, text: string): Splice => ({ start: offset, end: offset, text });
const lineStart = (text: string, offset: number): number => text.lastIndexOf('\n', offset - 1) + 1;
const lineEnd = (text: string, offset: number): number => text.indexOf('\n', offset) + 1 || text.length;
const indentOf = (text: string, offset: number): string => ' '.repeat(offset - lineStart(text, offset));
