/** Converts nft's listing of a table to a form that can be compared with the expected one. */

import { isRecord, recordsOf } from '../../../model/json.ts';
import type { NftRules } from './render-rules.ts';

export interface SeenTable {
  /** Chains, sets and other named objects without their rules, one text each. */
  readonly frame: readonly string[];
  /** One text for each rule, prefixed by its chain, in the order of evaluation. */
  readonly rules: readonly string[];
}

/** `listing`: parsed output of `nft -j list table`. undefined: the table does not exist. */
export function readTable(listing: unknown): SeenTable | undefined {
  const entries = isRecord(listing) ? recordsOf(listing.nftables) : [];
  if (!entries.some((entry) => isRecord(entry.table))) return undefined;
  const frame: string[] = [];
  const rules: string[] = [];
  for (const entry of entries) {
    if (isRecord(entry.rule)) rules.push(ruleText(entry.rule.chain, entry.rule.expr));
    else if (isRecord(entry.table)) frame.push(frameText('table', { ...entry.table, handle: undefined }));
    else
      for (const [kind, value] of Object.entries(entry))
        if (kind !== 'metainfo' && isRecord(value)) frame.push(frameText(kind, { ...value, handle: undefined }));
  }
  return { frame: frame.sort(), rules: grouped(rules) };
}

/** The same form of the expected table. */
export function expectedTable({ family, table, chains }: NftRules): SeenTable {
  return {
    frame: [
      frameText('table', { family, name: table }),
      ...chains.map(({ name, type, hook, priority }) =>
        frameText('chain', { family, table, name, type, hook, prio: priority, policy: 'accept' }),
      ),
    ].sort(),
    rules: grouped(chains.flatMap(({ name, rules }) => rules.map(({ shown }) => ruleText(name, shown)))),
  };
}

function frameText(kind: string, value: Readonly<Record<string, unknown>>): string {
  return `${kind} ${canonical(value)}`;
}

function ruleText(chain: unknown, expressions: unknown): string {
  return `${String(chain)}: ${canonical(expressions)}`;
}

/** Sorts by chain, and keeps the order within a chain. */
function grouped(rules: readonly string[]): readonly string[] {
  const chainOf = (rule: string) => rule.slice(0, rule.indexOf(':'));
  return rules.toSorted((one, other) => (chainOf(one) < chainOf(other) ? -1 : chainOf(one) > chainOf(other) ? 1 : 0));
}

/** JSON with sorted keys, without undefined values. */
function canonical(value: unknown): string {
  return JSON.stringify(value, (_, inner: unknown) =>
    isRecord(inner) ? Object.fromEntries(Object.entries(inner).sort(([one], [other]) => (one < other ? -1 : 1))) : inner,
  );
}
