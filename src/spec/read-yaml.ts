/** YAML text → plain data and the place of every key and value. Aliases, depth and size are limited, because the text is not trusted. */

import { isAlias, isMap, isScalar, isSeq, LineCounter, type Node, type ParsedNode, parseAllDocuments, type YAMLError } from 'yaml';
import { mostHosts } from '../model/host.ts';
import type { Path } from './finding.ts';
import { lookalikes } from './lookalikes.ts';

/** Offsets into the text. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

export interface YamlProblem extends Span {
  readonly message: string;
  /** True when the structure is unclear, so that keys may only seem to be missing. */
  readonly breaks: boolean;
}

export interface YamlDocument {
  /** JSON data. */
  readonly value: unknown;
  readonly start: number;
  /** The place of the key or the value at a path, or of its nearest existing parent. */
  readonly locate: (path: Path, at: 'key' | 'value') => Span;
}

export interface YamlText {
  readonly documents: readonly YamlDocument[];
  readonly problems: readonly YamlProblem[];
}

/** Enough for each host to have a few labels and taints, of its own or by an alias. */
export const maximumCharacters = 400 * mostHosts;
const maximumRepeated = 20 * mostHosts;
const maximumDepth = 50;

/** Never throws, whatever the text. `textual`: below such keys, a number such as 1.10 or 010 stays as it is written. */
export function readYaml(text: string, textual?: RegExp): YamlText {
  if (text.length > maximumCharacters) {
    const message = `larger than ${maximumCharacters} characters; a cluster has at most ${mostHosts} hosts`;
    return { documents: [], problems: [{ message, breaks: true, start: 0, end: 0 }] };
  }
  try {
    const lineCounter = new LineCounter();
    const parsed = parseAllDocuments(text, { lineCounter, prettyErrors: false, version: '1.2', merge: false, uniqueKeys: false });
    const problems: YamlProblem[] = [];
    const documents = Array.from(parsed).map((document) => {
      problems.push(...[...document.errors, ...document.warnings].map((error) => fromYamlError(error, text)));
      return readDocument(document.contents, problems, textual);
    });
    const typed = lookalikes(text, parsed).map((found) => ({ ...found, end: found.start + 1, breaks: true }));
    return { documents, problems: typed.length > 0 ? typed : withoutEchoes(text, problems) };
  } catch (error) {
    // The parser recurses: thousands of nested brackets end in a RangeError.
    const message = error instanceof RangeError ? 'nested too deeply' : `not readable as YAML: ${String(error)}`;
    return { documents: [], problems: [{ message, breaks: true, start: 0, end: 0 }] };
  }
}

/** One mistake can cause many parser errors: each message is kept once, and of tabs only the first. */
function withoutEchoes(text: string, problems: readonly YamlProblem[]): readonly YamlProblem[] {
  const conflict = problems.length > 0 ? text.search(/^(<{7}|={7}|>{7})(\s|$)/m) : -1;
  if (conflict >= 0) {
    return [{ message: 'a merge conflict; keep one version, and delete the markers', breaks: true, start: conflict, end: conflict + 7 }];
  }
  const fence = problems.length > 0 ? text.search(/^```/m) : -1;
  if (fence >= 0) return [{ message: 'a code fence of Markdown; delete the lines with ```', breaks: true, start: fence, end: fence + 3 }];
  const tab = problems.some((problem) => problem.breaks) ? /^ *\t/m.exec(text) : null;
  if (tab !== null) {
    const start = tab.index + tab[0].length - 1;
    return [{ message: 'a tab in the indentation; YAML allows only spaces', breaks: true, start, end: start + 1 }];
  }
  const seen = new Set<string>();
  return problems.filter(({ message, breaks }) => !breaks || (seen.has(message) ? false : seen.add(message)));
}

function fromYamlError(error: YAMLError, text: string): YamlProblem {
  const [start, end] = error.pos;
  if (/call stack/.test(error.message)) return { message: 'nested too deeply', breaks: true, start, end };
  // The parser's own messages repeat the value, which may be a password.
  if (error.code === 'TAG_RESOLVE_FAILED') {
    const kind = error.name === 'YAMLWarning' ? 'unresolved' : 'malformed';
    return { message: `not valid YAML: ${kind} tag; a text that starts with ! needs quotes`, breaks: true, start, end };
  }
  const closing = /end with a ([\]}])/.exec(error.message)?.[1];
  if (closing !== undefined) {
    return {
      message: `not valid YAML: ${closing} is missing, or the lines before it are not indented enough`,
      breaks: true,
      start,
      end,
    };
  }
  if (/must start at the same column/.test(error.message)) {
    return { message: `not valid YAML: ${indentationProblem(text, start)}`, breaks: true, start, end };
  }
  const message = error.message
    .replace(/(extra characters|Not a YAML token|in YAML stream|in YAML document): .*/s, '$1')
    .replace(/\s+/g, ' ')
    .trim();
  return { message: `not valid YAML: ${message.charAt(0).toLowerCase()}${message.slice(1)}`, breaks: true, start, end };
}

/** Compares the line at `start` with the open maps above it: `hosts starts in column 2, the keys beside it in column 3: add 1 space`. */
function indentationProblem(text: string, start: number): string {
  const from = text.lastIndexOf('\n', start - 1) + 1;
  const [, spaces = '', key = 'this key'] = /^( *)([\w.-]+)?/.exec(text.slice(from)) ?? [];
  const own = spaces.length;
  const above = text
    .slice(0, from)
    .split('\n')
    .reverse()
    .filter((line) => /^ *[^\s#]/.test(line));
  const columns: number[] = [];
  for (const line of above) {
    const column = line.search(/\S/);
    if (columns.length === 0 || column < (columns.at(-1) ?? 0)) columns.push(column);
  }
  // One space too few is more common than too many.
  const nearest = columns.toSorted((a, b) => Math.abs(a - own) - Math.abs(b - own) || b - a)[0];
  if (nearest === undefined || nearest === own) return 'indented differently from the keys beside it';
  const count = Math.abs(nearest - own);
  const change = `${nearest > own ? 'add' : 'remove'} ${count} ${count === 1 ? 'space' : 'spaces'}`;
  return `${key} starts in column ${own + 1}, the keys beside it in column ${nearest + 1}: ${change}`;
}

type Place = { readonly key: Span | undefined; readonly value: Span };

function readDocument(contents: ParsedNode | null, problems: YamlProblem[], textual: RegExp | undefined): YamlDocument {
  const places = new Map<string, Place>();
  const anchors = new Map<string, Node>();
  const open = new Set<Node>();
  let aliases = 0;
  let repeated = 0;
  let full = false;

  const refuse = (message: string, span: Span): null => {
    problems.push({ message, breaks: true, ...span });
    return null;
  };

  const walk = (node: unknown, path: Path, key: Span | undefined, fallback: Span): unknown => {
    const span = spanOf(node) ?? fallback;
    places.set(JSON.stringify(path), { key, value: span });
    if (aliases > 0) repeated += 1;
    if (full) return null;
    if (repeated > maximumRepeated) {
      full = true;
      return refuse(`aliases repeat more than ${maximumRepeated} values`, span);
    }
    if (isAlias(node)) {
      const target = anchors.get(node.source);
      if (target === undefined) return refuse('there is no anchor before this alias; a text that starts with * needs quotes', span);
      if (open.has(target)) return refuse(`alias *${node.source} contains itself`, span);
      aliases += 1;
      const value = walk(target, path, key, span);
      aliases -= 1;
      return value;
    }
    if (isScalar(node)) {
      if (node.anchor !== undefined) anchors.set(node.anchor, node);
      const { value } = node;
      if (value === null || typeof value === 'string' || typeof value === 'boolean') return value;
      // An id with many digits would be rounded.
      const isText = String(value) !== node.source && (/^\d{16,}$/.test(node.source ?? '') || textual?.test(path.join()));
      if (typeof value === 'number' && Number.isFinite(value)) return isText ? node.source : value;
      return refuse('not a string, finite number, boolean or null', span);
    }
    if (!isMap(node) && !isSeq(node)) return null;
    if (node.anchor !== undefined) anchors.set(node.anchor, node);
    if (path.length >= maximumDepth) return refuse('nested too deeply', span);
    open.add(node);
    const value = isSeq(node)
      ? node.items.map((item, index) => walk(item, [...path, index], undefined, span))
      : walkMap(node.items, path, span);
    open.delete(node);
    return value;
  };

  const walkMap = (items: readonly { readonly key: unknown; readonly value: unknown }[], path: Path, span: Span): unknown => {
    // The parser's own check for repeated keys is quadratic: minutes for a long map.
    const entries = new Map<string, unknown>();
    for (const pair of items) {
      const keySpan = spanOf(pair.key) ?? span;
      const name = isScalar(pair.key) ? pair.key.value : undefined;
      if (typeof name !== 'string' && typeof name !== 'number' && typeof name !== 'boolean')
        refuse('a key must be a plain string', keySpan);
      else {
        if (entries.has(String(name))) problems.push({ message: 'duplicate key', breaks: false, ...keySpan });
        // The last one counts, as in other parsers.
        entries.set(String(name), walk(pair.value, [...path, String(name)], keySpan, keySpan));
      }
    }
    return Object.fromEntries(entries);
  };

  const value = walk(contents, [], undefined, { start: 0, end: 0 });
  const locate = (path: Path, at: 'key' | 'value'): Span => {
    for (let length = path.length; length >= 0; length -= 1) {
      const place = places.get(JSON.stringify(path.slice(0, length)));
      if (place === undefined) continue;
      // A missing key is reported at the key of its map.
      const wantsKey = at === 'key' || length < path.length;
      return wantsKey && place.key !== undefined ? place.key : place.value;
    }
    return { start: 0, end: 0 };
  };
  return { value, start: spanOf(contents)?.start ?? 0, locate };
}

function spanOf(node: unknown): Span | undefined {
  if (!isScalar(node) && !isAlias(node) && !isMap(node) && !isSeq(node)) return undefined;
  const range = node.range;
  return range === null || range === undefined || range[1] <= range[0] ? undefined : { start: range[0], end: range[1] };
}
