/** Prints the result of a command on standard output, in the format that `-o` chooses. */

import { formatVersion } from './format-version.ts';

/** text and markdown for people, wide with more columns, name with one name a line, json and yaml for programs. */
export type OutputFormat = 'text' | 'markdown' | 'wide' | 'name' | 'json' | 'yaml';

export interface Result {
  /** For json and yaml. */
  readonly data: object;
  /** Ends with a newline. */
  readonly text: () => string;
  /** Default: as text. */
  readonly wide?: () => string;
  /** For name. Only for commands that offer it. */
  readonly names?: () => readonly string[];
  /** For json. */
  readonly oneLine?: boolean;
}

export function isForPrograms(format: string | undefined): format is 'json' | 'yaml' {
  return format === 'json' || format === 'yaml';
}

export async function printResult(
  format: OutputFormat | undefined,
  { data, text, wide = text, names = () => [], oneLine }: Result,
): Promise<void> {
  process.stdout.write(
    isForPrograms(format)
      ? await formatted(format, data, oneLine)
      : format === 'name'
        ? names()
            .map((name) => `${name}\n`)
            .join('')
        : (format === 'wide' ? wide : text)(),
  );
}

/** A document of its own: a command that works in several runs prints one for each. */
export async function formatted(format: 'json' | 'yaml', data: object, oneLine = false): Promise<string> {
  const json = JSON.stringify({ formatVersion, ...data }, null, oneLine ? 0 : 2);
  if (format === 'json') return `${json}\n`;
  const { yamlDocument } = await import('./yaml-document.ts');
  // From JSON, which drops keys without a value and hides secrets.
  return yamlDocument(JSON.parse(json));
}

export function printWarning(text: string): void {
  process.stderr.write(`warning: ${text}\n`);
}

/** Of Markdown; no text can end it. */
export function codeBlock(text: string): string {
  const fence = '`'.repeat(Math.max(2, ...(text.match(/`+/g) ?? []).map(({ length }) => length)) + 1);
  return `${fence}text\n${text}\n${fence}`;
}
