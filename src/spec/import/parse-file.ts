/** The text of another tool's file → YAML documents. Messages never contain a line of the file, which may have a password. */

import { placer } from '../parse-cluster-file.ts';
import { formatProblem } from '../problem.ts';
import { readYaml } from '../read-yaml.ts';
import { record } from '../record.ts';
import type { ParsedFile, SourceFile } from './foreign-cluster.ts';

/** Never throws, whatever the text. */
export function parseFile(file: SourceFile): ParsedFile {
  if (isIni(file)) {
    const line = file.text.split(/\r\n|\n|\r/).findIndex((text) => /^\s*\[[^\]]*$/.test(text)) + 1;
    const problems = line === 0 ? [] : [`${file.path}:${line} the section name has no closing ]; the file may be cut off`];
    return { ...file, documents: [], problems, repeated: [] };
  }
  const toProblem = placer(file.text, file.path);
  const { documents, problems } = readYaml(file.text, /label|version/i);
  const described = (breaks: boolean) =>
    problems
      // Unresolved tags: such as !vault, before an encrypted string.
      .filter((problem) => problem.breaks === breaks && !/unresolved tag/.test(problem.message))
      .map((problem) => {
        const { source: _, ...placed } = toProblem(problem, '', withoutQuotes(problem.message), '');
        return formatProblem(placed);
      });
  return {
    ...file,
    documents: documents.flatMap(({ value }) => (value === null ? [] : [withMergedKeys(value)])),
    problems: described(true),
    repeated: described(false).map((text) => `${text}: the last value counts`),
  };
}

/** The parser quotes what it did not expect, which may be a password. */
function withoutQuotes(message: string): string {
  return message.replace(/closing .quote/, 'closing quote').replace(/:?\s*["'].*$/s, '');
}

/** Ansible's INI format has sections; in YAML, such a line would be a list by itself. */
export function isIni({ path, text }: SourceFile): boolean {
  if (/\.(ya?ml|json)$/i.test(path)) return false;
  return /\.(ini|cfg)$/i.test(path) || /^\[[\w.:-]+\]\s*([#;].*)?$/m.test(text);
}

/** Encrypted with ansible-vault as a whole. */
export function isVault({ text }: SourceFile): boolean {
  return text.startsWith('$ANSIBLE_VAULT');
}

/** Applies merge keys (<<), which the YAML 1.1 parsers of the other tools know. */
function withMergedKeys(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withMergedKeys);
  if (typeof value !== 'object' || value === null) return value;
  const { '<<': merged, ...own } = record(value);
  const sources: readonly unknown[] = Array.isArray(merged) ? merged.toReversed() : [merged];
  return Object.fromEntries([
    ...sources.flatMap((source) => Object.entries(record(withMergedKeys(source)))),
    ...Object.entries(own).map(([key, inner]) => [key, withMergedKeys(inner)] as const),
  ]);
}
