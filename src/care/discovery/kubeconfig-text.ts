/**
 * Reads a kubeconfig without a YAML library, which the daemon would load at every start: JSON, or the block style that kubeadm, kubelet and
 * kubectl write with sigs.k8s.io/yaml: block mappings and sequences, scalars on one line or several, `{}`, `[]` and `null`. Reports
 * anything else (anchors, tags, flow collections) by its line number, and never quotes the content, which includes keys.
 */

import { Failure } from '../../model/failure.ts';

export type PlainValue = null | boolean | string | readonly PlainValue[] | { readonly [key: string]: PlainValue };

/** Numbers stay strings. Throws KUBERNETES with the number of the line that cannot be parsed. */
export function readPlainYaml(text: string): unknown {
  if (/^\s*\{/.test(text)) return readJson(text);
  const raw = text.replace(/^\uFEFF/, '').split(/\r?\n/);
  const lines = usedLines(raw);
  const first = lines[0];
  if (first === undefined) return null;
  const reader = { lines, at: 0, raw };
  const value = readBlock(reader, first.indent, 0);
  const rest = lines[reader.at];
  if (rest !== undefined) throw notUnderstood(rest.number, 'its indentation matches no line above it');
  return value;
}

interface Line {
  readonly number: number;
  readonly indent: number;
  readonly text: string;
}

interface Reader {
  lines: Line[];
  at: number;
  /** With comments and empty lines, which are text inside a scalar. */
  readonly raw: readonly string[];
}

function readJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    // The parser's own message quotes the content.
    throw new Failure('KUBERNETES', 'the kubeconfig is not valid JSON', { remedy });
  }
}

function usedLines(all: readonly string[]): Line[] {
  const lines: Line[] = [];
  for (const [index, raw] of all.entries()) {
    const line = raw.trimEnd();
    const body = line.trimStart();
    // kubectl reads the first document only.
    if (/^(---|\.\.\.)( +#.*)?$/.test(line) && lines.length > 0) break;
    if (body === '' || body.startsWith('#') || (line === '---' && !all.slice(0, index).includes('---'))) continue;
    const indent = line.length - body.length;
    if (line.slice(0, indent).includes('\t')) throw notUnderstood(index + 1, 'it is indented with a tab');
    lines.push({ number: index + 1, indent, text: body });
  }
  return lines;
}

const maxDepth = 20;

function readBlock(reader: Reader, indent: number, depth: number): PlainValue {
  const line = reader.lines[reader.at];
  if (line === undefined || depth > maxDepth) throw notUnderstood(line?.number ?? 0, 'it is nested too deeply');
  return isItem(line) ? readSequence(reader, indent, depth) : readMapping(reader, indent, depth);
}

const isItem = ({ text }: Line) => text === '-' || text.startsWith('- ');

function readSequence(reader: Reader, indent: number, depth: number): PlainValue {
  const items: PlainValue[] = [];
  for (let line = reader.lines[reader.at]; line?.indent === indent && isItem(line); line = reader.lines[reader.at]) {
    const inner = line.text.slice(1).trimStart();
    if (inner === '') {
      reader.at += 1;
      items.push(readBelow(reader, indent + 1, depth));
    } else if (splitKey(inner) !== undefined || isItem({ ...line, text: inner })) {
      // The text after the dash starts a block of its own.
      const inside = line.indent + line.text.length - inner.length;
      reader.lines[reader.at] = { number: line.number, indent: inside, text: inner };
      items.push(readBlock(reader, inside, depth + 1));
    } else {
      reader.at += 1;
      items.push(readValue(reader, inner, line));
    }
  }
  return items;
}

function readMapping(reader: Reader, indent: number, depth: number): PlainValue {
  const entries = new Map<string, PlainValue>();
  for (let line = reader.lines[reader.at]; line?.indent === indent && !isItem(line); line = reader.lines[reader.at]) {
    const pair = splitKey(line.text);
    if (pair === undefined) throw notUnderstood(line.number, 'it is not `key: value`');
    if (entries.has(pair.key)) throw notUnderstood(line.number, 'its key is a duplicate');
    reader.at += 1;
    if (pair.rest !== '') entries.set(pair.key, readValue(reader, pair.rest, line));
    else entries.set(pair.key, readUnderKey(reader, indent, depth));
  }
  return Object.fromEntries(entries);
}

/** A sequence may have the same indentation as its key. */
function readUnderKey(reader: Reader, indent: number, depth: number): PlainValue {
  const next = reader.lines[reader.at];
  if (next?.indent === indent && isItem(next)) return readSequence(reader, indent, depth + 1);
  return readBelow(reader, indent + 1, depth);
}

function readBelow(reader: Reader, least: number, depth: number): PlainValue {
  const next = reader.lines[reader.at];
  return next !== undefined && next.indent >= least ? readBlock(reader, next.indent, depth + 1) : null;
}

function splitKey(text: string): { key: string; rest: string } | undefined {
  const parts = /^(?:"([^"\\]+)"|'([^']+)'|([A-Za-z0-9_./][A-Za-z0-9_./@-]*)):(?:\s+(.*))?$/.exec(text);
  const key = parts?.[1] ?? parts?.[2] ?? parts?.[3];
  const rest = parts?.[4] ?? '';
  return key === undefined ? undefined : { key, rest: rest.startsWith('#') ? '' : rest };
}

/** The scalar that starts with `text`, and continues on the following lines that are indented more than its key or dash. */
function readValue(reader: Reader, text: string, { number, indent }: Line): PlainValue {
  let last = number;
  for (let line = reader.lines[reader.at]; line !== undefined && line.indent > indent; line = reader.lines[reader.at]) {
    last = line.number;
    reader.at += 1;
  }
  const isPlain = !/^["'|>]/.test(text);
  while (!isPlain && (reader.raw[last]?.search(/\S/) ?? 0) > indent) last += 1;
  const more = reader.raw.slice(number, last);
  const [, style, margin, chomping] = /^([|>])([1-9])?([-+])?$/.exec(text) ?? [];
  if (style !== undefined && more.length > 0) {
    const start = margin === undefined ? (more.find((line) => line.trim() !== '')?.search(/\S/) ?? 0) : indent + Number(margin);
    const body = more.map((line) => line.slice(start));
    if (more.some((line) => /\S/.test(line.slice(0, start)))) throw notUnderstood(number, 'its text is indented unevenly');
    return `${style === '|' ? body.join('\n') : folded(body)}${chomping === '-' ? '' : '\n'}`;
  }
  if (isPlain && more.length > 0 && [text, ...more].some((line) => /(^|\s)#/.test(line))) throw notUnderstood(last, 'it follows a comment');
  // In double quotes, a backslash at the end of a line joins it with the next.
  const whole = [text, ...more].join('\n');
  const joined = text.startsWith('"') ? whole.replaceAll(/\\\n *|(\\.)/g, '$1') : whole;
  return readScalar(folded(joined.split('\n')), number);
}

/** A line break is a space, unless empty lines follow it. */
function folded(lines: readonly string[]): string {
  return lines
    .map((line) => line.trim())
    .join('\n')
    .replaceAll(/\n(\n*)/g, (_, empty: string) => empty || ' ');
}

const escapes: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', ' ': ' ', '"': '"', '\\': '\\', '/': '/' };

function readScalar(text: string, number: number): PlainValue {
  const [, double, single] = /^(?:"((?:[^"\\]|\\.)*)"|'((?:[^']|'')*)')(?: +#.*)?$/.exec(text) ?? [];
  if (single !== undefined) return single.replaceAll("''", "'");
  if (double !== undefined) {
    return double.replaceAll(/\\(x[\da-fA-F]{2}|u[\da-fA-F]{4}|U000[\da-fA-F]{5}|.)/g, (_, code: string) => {
      const letter = code.length > 1 ? String.fromCodePoint(Number.parseInt(code.slice(1), 16)) : escapes[code];
      if (letter === undefined) throw notUnderstood(number, 'it has an unknown escape sequence');
      return letter;
    });
  }
  const plain = text.replace(/\s+#.*$/, '');
  if (plain === '{}') return {};
  if (plain === '[]') return [];
  if (plain === 'null' || plain === '~') return null;
  if (plain === 'true' || plain === 'false') return plain === 'true';
  if (/^[&*!|>{}[\]%@`"',?:#]|^-(?:\s|$)|:(?:\s|$)/.test(plain))
    throw notUnderstood(number, 'only one plain or quoted scalar is supported here');
  return plain;
}

const remedy = 'convert it: kubectl config view --flatten --kubeconfig FILE --output json';

function notUnderstood(number: number, why: string): Failure {
  return new Failure('KUBERNETES', `line ${number} of the kubeconfig cannot be parsed: ${why}`, { remedy });
}
