/** A problem in the data of a cluster file, which came from a file or from flags. */

import { withoutPasswords } from './problem.ts';

export type Path = readonly (string | number)[];

export interface Finding {
  readonly path: Path;
  /** key: the key itself is wrong, not its value. */
  readonly at: 'key' | 'value';
  readonly message: string;
  readonly expected: string;
  readonly suggestion?: string;
  readonly code?: 'EVEN_MASTERS' | 'EVEN_ETCD';
}

/** Errors and warnings. */
export interface Meaning {
  readonly findings: readonly Finding[];
  readonly warnings: readonly string[];
}

/** `spec.hosts[1].labels["example.org/disk"]`. */
export function formatPath(path: Path): string {
  return path
    .map((part, index) => {
      if (typeof part === 'number') return `[${part}]`;
      if (!/^[A-Za-z_][\w-]*$/.test(part)) return `[${JSON.stringify(part)}]`;
      return index === 0 ? part : `.${part}`;
    })
    .join('');
}

/** A short description of a value for messages. */
export function describeValue(value: unknown): string {
  if (value === null) return 'nothing';
  if (Array.isArray(value)) return value.length === 0 ? 'an empty list' : 'a list';
  if (typeof value === 'object') return 'a map';
  if (typeof value === 'string') {
    const shown = withoutPasswords(value);
    return value === '' ? 'an empty string' : JSON.stringify(shown.length > 60 ? `${shown.slice(0, 57)}…` : shown);
  }
  return `the ${typeof value} ${String(value)}`;
}
