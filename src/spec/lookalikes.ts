/** Finds characters from web pages and input methods that look like YAML's syntax. The parser takes them for text, and fails elsewhere. */

import { type Document, visit } from 'yaml';

interface Lookalike {
  readonly message: string;
  readonly start: number;
}

const oddSpace = '[\\u00a0\\u2000-\\u200b\\u202f\\u2060\\u3000]';

/** Each pattern is for a line of an unquoted scalar. */
const kinds: readonly (readonly [pattern: RegExp, what: string, instead: string])[] = [
  [new RegExp(`(?<=^ *-?|:)${oddSpace}|${oddSpace}$`, 'm'), 'a no-break, wide or invisible space', 'a plain space, or nothing'],
  [/(?<=^ *[\w.-]+)\uff1a/m, 'a full-width colon', 'a plain colon and a space'],
  [/^[\u2018\u201c](?=.*[\u2019\u201d]$)/, 'a typographic quote', 'plain quotes'],
];

/** Returns one problem for each key or value that has such a character, at most 20. Comments and quoted text may have any. */
export function lookalikes(text: string, documents: readonly Document[]): readonly Lookalike[] {
  if (!/[\u00a0\u2000-\u2060\u3000\uff1a]/.test(text)) return [];
  const problems: Lookalike[] = [];
  for (const document of documents) {
    visit(document, {
      Scalar: (_, { type, range }) => {
        if (type !== 'PLAIN' || !range) return;
        for (const [pattern, what, instead] of kinds) {
          const found = pattern.exec(text.slice(range[0], range[1]));
          if (found === null) continue;
          const code = found[0].charCodeAt(0).toString(16).toUpperCase().padStart(4, '0');
          problems.push({ message: `${what} (U+${code}); write ${instead}`, start: range[0] + found.index });
        }
      },
    });
  }
  return problems.slice(0, 20);
}
