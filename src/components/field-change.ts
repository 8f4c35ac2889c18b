/** A difference as a plan shows it: short, and without secrets. */

import type { FieldChange } from '../model/change.ts';
import { isRecord } from '../model/json.ts';
import { type Difference, pathText } from './differences.ts';

export interface Hidden {
  /** Whatever its name is. */
  readonly all?: boolean;
  /** Texts that are secret wherever they occur. */
  readonly values?: readonly string[];
}

const mask = '«secret»';
const word =
  'pass(?:word|wd|phrase)?(?![a-z])|pwd|secret|token|credential|(?:api|access|private|routing|service)[-_]?key|authorization|dsn|checksum';
const named = new RegExp(word, 'i');
/** These name a secret or describe one. */
const harmless = /(name|file|path|ref|mode|ttl|seconds|length)\]?$/i;
/** In a file or a command. */
const assigned = new RegExp(`([\\w.-]{0,40}(?:${word})[\\w.-]{0,40})(["']?\\s*[:=]\\s*|(?<=-[\\w-]+) +)(\\S.*)`, 'gi');

export function fieldChange({ path, from, to }: Difference, hidden: Hidden = {}): FieldChange {
  const all = hidden.all === true || path.some((part) => /^(extraEnvs|receivers)$/.test(part)) || isSecretPlace(path);
  const [before, after] = [from, to].map((value) => (value === undefined ? undefined : textOf(masked(value, { ...hidden, all }))));
  const isLines = [from, to].some((value) => typeof value === 'string' && value.includes('\n')) && !all;
  const shown = isLines ? differingLines(before, after) : { from: excerpt(before, after), to: excerpt(after, before) };
  return { path: pathText(path).replaceAll(/\p{C}/gu, '?'), ...shown };
}

/** The texts at places whose names tell that they are secret. */
export function secretsIn(value: unknown, path: readonly string[] = []): readonly string[] {
  if (typeof value === 'string') return isSecretPlace(path) ? [value] : [];
  return entriesOf(value).flatMap(([key, inner]) => secretsIn(inner, [...path, key]));
}

function isSecretPlace(path: readonly string[]): boolean {
  const names = path.filter((part) => part !== 'value');
  return !harmless.test(names.at(-1) ?? '') && names.slice(-2).some((name) => named.test(name) && !harmless.test(name));
}

/** A value has the name of its variable, and a word that of the flag before it. */
function entriesOf(value: unknown): readonly (readonly [string, unknown])[] {
  if (Array.isArray(value)) return value.map((item, index) => [/^-[\w-]+$/.exec(String(value[index - 1]))?.[0] ?? '', item]);
  return isRecord(value) ? Object.entries(value).map(([key, inner]) => [key === 'value' ? String(value.name ?? key) : key, inner]) : [];
}

function masked(value: unknown, hidden: Hidden, key = ''): unknown {
  if (typeof value === 'string' || typeof value === 'number') {
    if (hidden.all && key !== 'name') return mask;
    return typeof value === 'number' ? value : maskedText(value, hidden.values ?? []);
  }
  const keys = Object.keys(isRecord(value) ? value : {});
  const inner = entriesOf(value).map(([name, one], index) =>
    masked(one, { ...hidden, all: hidden.all === true || name === 'extraEnvs' || isSecretPlace([name]) }, keys[index]),
  );
  return Array.isArray(value) ? inner : isRecord(value) ? Object.fromEntries(keys.map((one, index) => [one, inner[index]])) : value;
}

/** A short secret is too likely a part of other words. */
export function withoutTexts(text: string, secrets: readonly string[]): string {
  return secrets.reduce((left, secret) => (secret.length < 6 && secret !== left ? left : left.replaceAll(secret, mask)), text);
}

function maskedText(text: string, secrets: readonly string[]): string {
  return withoutTexts(text, secrets)
    .replaceAll(/-----BEGIN [A-Z ]*PRIVATE KEY-----[^-]*/g, mask)
    .replaceAll(/(:\/\/[^\s/:@]*:)[^\s/]+@/g, `$1${mask}@`)
    .replaceAll(assigned, (whole, name, sign) => (harmless.test(name) ? whole : `${name}${sign}${mask}`));
}

function textOf(value: unknown): string {
  const text = typeof value === 'string' && value !== '' ? value : JSON.stringify(value);
  return text.replaceAll(/[^\P{C}\n]/gu, (character) => (character === '\t' ? '  ' : '?'));
}

const mostLines = 20;
const width = 200;

function differingLines(from: string | undefined, to: string | undefined): Pick<FieldChange, 'from' | 'to'> {
  const only = (text: string | undefined, other = '') => {
    const common = new Set(other.split('\n'));
    const lines = text?.split('\n').filter((line) => line !== '' && !common.has(line)) ?? [];
    const more = lines.length > mostLines ? [`… and ${lines.length - mostLines} more lines`] : [];
    return [...lines.slice(0, mostLines).map((line) => excerpt(line)), ...more].map((line) => `${line}\n`).join('');
  };
  const [gone, come] = [only(from, to), only(to, from)];
  if (gone === '' && come === '') return { from: '(a text)', to: '(the same, but for a secret or the order of its lines)' };
  return { from: from === undefined ? undefined : gone, to: to === undefined ? undefined : come };
}

/** Of a long text, the part from where it differs. */
function excerpt(text: string | undefined, other = ''): string | undefined {
  if (text === undefined || text.length <= width) return text;
  let same = 0;
  while (same < text.length && text[same] === other[same]) same += 1;
  const start = Math.max(0, same - 40);
  return `${start > 0 ? '…' : ''}${text.slice(start, start + width)}${start + width < text.length ? '…' : ''}`;
}
