/** Problems of the cluster file or the flags, and their text for the terminal. */

import type { ClusterSpec } from '../model/cluster-spec.ts';
import { Failure } from '../model/failure.ts';

export interface Problem {
  readonly code: 'CLUSTER_FILE' | 'EVEN_MASTERS' | 'EVEN_ETCD';
  /** As the operator named it; empty for flags. */
  readonly file: string;
  /** 1-based; 0 for flags. */
  readonly line: number;
  readonly column: number;
  /** spec.hosts[1].address, or the flag: --vip. */
  readonly path: string;
  readonly message: string;
  /** A valid value; empty if the message is enough. */
  readonly expected: string;
  /** The probable intention. */
  readonly suggestion?: string;
  /** The line of the file, and how many characters to underline. */
  readonly source?: { readonly text: string; readonly length: number };
}

/** A complete spec, or all problems in the file's order. */
export type SpecResult =
  | { readonly kind: 'ok'; readonly spec: ClusterSpec; readonly warnings: readonly string[] }
  | { readonly kind: 'problems'; readonly problems: readonly Problem[] };

/** `cluster.yaml:12:5 spec.hosts[1].adress: unknown key; did you mean address?`, then the line and a caret below the place. */
export function formatProblem(problem: Problem): string {
  const place = problem.line === 0 ? '' : `${problem.file}:${problem.line}:${problem.column} `;
  const path = problem.path === '' ? '' : `${problem.path}: `;
  let end = '';
  if (problem.suggestion !== undefined) end = `; did you mean ${problem.suggestion}?`;
  else if (problem.expected !== '') end = `; expected ${problem.expected}`;
  const headline = `${place}${path}${problem.message}${end}`;
  if (problem.source === undefined) return headline;
  const number = String(problem.line).padStart(5);
  const width = 120;
  // Lines of a minified file can be very long: only the part around the place is shown.
  const from = problem.column > width ? problem.column - width / 2 : 0;
  const text = visible(problem.source.text.slice(from, from + width));
  const start = problem.column - 1 - from;
  const indent = ' '.repeat(columns(text.slice(0, start).padEnd(start)));
  const caret = '^'.repeat(Math.max(1, columns(text.slice(start, start + problem.source.length))));
  return `${headline}\n${number} | ${text}\n${' '.repeat(5)} | ${indent}${caret}`;
}

/** In a terminal, Chinese characters and their punctuation take two. */
function columns(text: string): number {
  return text.replaceAll(/[\u2e80-\ua4cf\uac00-\ud7a3\uff01-\uff60]/g, '..').length;
}

/** Hides the values of keys such as password: they must not reach a log. */
export function withoutPasswords(line: string): string {
  // An unquoted value ends at a comma inside braces, else at the end of the line.
  const plain = line.includes('{') ? String.raw`[^\s{},"'][^,}]*` : String.raw`[^\s{"'].*`;
  const pattern = new RegExp(
    String.raw`((?:pass\w*|secret|token|(?:api|access)[-_]?key)["']?\s*[:=：]\s*(?:\{\s*(?!["']?(?:env|file|prompt)\b)\w+:\s*)?)("[^"]*"?|'[^']*'?|${plain})`,
    'gi',
  );
  const stars = (value: string): string => '*'.repeat(value.length);
  const hidden = line
    .replaceAll(/(?<=[:：]\/\/[^\s/:：@]{0,64}[:：]).{1,4096}(?=[@＠](?!sha256:))/g, stars)
    .replaceAll(/(?<=\w[:：](?!\/\/|["']))(?!\w+[:：]\/\/)\S{1,4096}(?=[@＠](?!sha256:))/g, stars)
    .replaceAll(/(?<=login["']?: {0,8}[^\s:{]{1,64}:)\S+/g, stars);
  return hidden.replaceAll(pattern, (_, key: string, value: string) => key + '*'.repeat(value.length));
}

/** Replaces tabs and control characters by spaces: the caret stays in its column, and the file cannot control the terminal. */
function visible(text: string): string {
  return text.replaceAll(/\p{Cc}/gu, ' ');
}

const mostShown = 100;

/** One Failure for all problems: EVEN_MASTERS or EVEN_ETCD if there is no other kind, else CLUSTER_FILE, or USAGE for flags. */
export function problemsFailure(problems: readonly Problem[]): Failure {
  const [first] = problems;
  const place = first === undefined || first.file === '' ? 'the command line' : first.file;
  const more = problems.length > mostShown ? [`and ${problems.length - mostShown} more`] : [];
  const findings = [...problems.slice(0, mostShown).map(formatProblem), ...more];
  const only = (code: Problem['code']) => problems.length > 0 && problems.every((problem) => problem.code === code);
  if (only('EVEN_MASTERS')) {
    const remedy = 'add or remove a control-plane node, or accept the risk with --allow-even';
    return new Failure('EVEN_MASTERS', `${place} has an even number of control-plane nodes`, { remedy, findings });
  }
  if (only('EVEN_ETCD')) {
    const remedy = 'add or remove a member, or accept the risk with --allow-even';
    return new Failure('EVEN_ETCD', `${place} has an even number of etcd members`, { remedy, findings });
  }
  const count = problems.length === 1 ? '1 problem' : `${problems.length} problems`;
  const code = problems.every(({ file }) => file === '') ? 'USAGE' : 'CLUSTER_FILE';
  return new Failure(code, `${place} has ${count}`, { remedy: 'fix the errors above and run the command again', findings });
}
