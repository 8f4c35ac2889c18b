/** A fact about a host: a read-only command and a pure parser of its output. */

import type { RunResult } from './connection.ts';
import type { Host } from './host.ts';
import type { Secret } from './secret.ts';

export interface Fact<T> {
  /** Unique, including arguments: facts with the same name are read once per host and phase. */
  readonly name: string;
  readonly argv: readonly string[];
  readonly stdin?: string | Secret;
  /** Default 60. */
  readonly timeoutSeconds?: number;
  /** Accepts any output and exit status that a host may produce. Throws a Failure only if the output is unusable. */
  readonly parse: (result: RunResult, host?: Host) => T;
  /** For a command that creates something, such as a join token: a dry run uses this value instead. */
  readonly instead?: T;
  /**
   * True: only steps change it, so the phases of a run share it until a step begins. Never for health, quorum or etcd's members, which
   * change on their own: every phase reads those again.
   */
  readonly lasting?: true;
  /** True: takes seconds by design. Facts that are read together do not wait for it. */
  readonly slow?: true;
  /** True: the output must not appear in logs or events. */
  readonly secret?: boolean;
  /** Tried before `argv`. */
  readonly shared?: SharedCommand | undefined;
}

/** Facts with the same `argv` that are requested together run it once, with the words of all of them. It ends its part for each word with `endOfPart`. */
export interface SharedCommand {
  readonly argv: readonly string[];
  readonly words: readonly string[];
  /** What the fact's own command would have printed. undefined: that must run. */
  readonly output: (parts: readonly Part[]) => string | undefined;
}

export interface Part {
  readonly text: string;
  /** False: the command has ended before this word, and `text` is its last part. */
  readonly isOwn: boolean;
}

export const endOfPart = '\n==end of part\n';

/** Reads a fact from a host. */
export type ReadFact = <T>(host: Host, fact: Fact<T>) => Promise<T>;

/** Wraps a parser that takes milliseconds: many phases and hosts read the same result, which is then parsed only once. */
export function parseOnce<T>(parse: Fact<T>['parse']): Fact<T>['parse'] {
  const values = new WeakMap<RunResult, { readonly value: T }>();
  return (result, host) => {
    const known = values.get(result) ?? { value: parse(result, host) };
    values.set(result, known);
    return known.value;
  };
}

/** Wraps a function of facts about all hosts, which the plan of each host calls: it runs once for each reader, cluster and host. */
export function oncePerReader<C, T>(derive: (cluster: C, host: Host, read: ReadFact) => T): typeof derive {
  const results = new WeakMap<ReadFact, Map<Host, { readonly cluster: C; readonly value: T }>>();
  return (cluster, host, read) => {
    const ofReader = results.get(read) ?? new Map();
    results.set(read, ofReader);
    if (ofReader.get(host)?.cluster !== cluster) ofReader.set(host, { cluster, value: derive(cluster, host, read) });
    return ofReader.get(host).value;
  };
}
