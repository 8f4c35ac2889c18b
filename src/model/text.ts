/** Formats text for terminals and messages, and decodes the text of files. */

/** Returns one line per row, with left-aligned columns two spaces apart. */
export function alignColumns(rows: readonly (readonly string[])[]): readonly string[] {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  const padded = rows.map((row) => row.map((cell, column) => cell.padEnd(widths[column] ?? 0)));
  return padded.map((row) => row.join('  ').trimEnd());
}

/** `1 host`, `2 hosts` */
export function plural(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/** Returns the last line that is not blank, trimmed. */
export function lastLine(text: string): string {
  return text.trim().split('\n').at(-1)?.trim() ?? '';
}

/** Decodes a file that a person has saved: UTF-8, or UTF-16 with its byte order mark, as PowerShell writes it. A lone CR becomes LF. */
export function decodeText(bytes: Uint8Array): string {
  return new TextDecoder(encodingOf(bytes)).decode(bytes).replaceAll(/\r(?!\n)/g, '\n');
}

/** The first line, from 1, with bytes that are neither UTF-8 nor UTF-16 outside a comment of YAML. 0: none. */
export function garbledLine(bytes: Buffer): number {
  // UTF-16 without its mark.
  if (decodeText(bytes).includes('\0')) return 1;
  if (bytes.includes('\ufffd')) return 0;
  const isComment = (line: string): boolean =>
    /^[^\ufffd]*?(^|\s)#/.test(line.replaceAll(/"[^"]*"|'[^']*'/g, (quoted) => quoted.replaceAll('#', '')));
  const lines = decodeText(bytes).split('\n');
  return lines.findIndex((line) => line.includes('\ufffd') && !isComment(line)) + 1;
}

/** Encodes `text` as `like` is encoded. undefined: a part of `like` is lost in decodeText(), such as a comment in GBK. */
export function encodeLike(like: Buffer, text: string): Buffer | undefined {
  const encoding = encodingOf(like);
  const marked = (one: string) => (new TextDecoder(encoding, { ignoreBOM: true }).decode(like).startsWith('\ufeff') ? `\ufeff${one}` : one);
  const encode = (one: string) => {
    const bytes = Buffer.from(marked(one), encoding === 'utf-8' ? 'utf8' : 'utf16le');
    return encoding === 'utf-16be' ? bytes.swap16() : bytes;
  };
  return encode(new TextDecoder(encoding).decode(like)).equals(like) ? encode(text) : undefined;
}

export const saveAsUtf8 = 'save it as UTF-8, for example with iconv -f GBK -t UTF-8; UTF-16 needs a byte order mark';

function encodingOf([first, second]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  return first === 0xff && second === 0xfe ? 'utf-16le' : first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8';
}

/** `a, b and 3 more` */
export function listed(names: readonly string[], most: number): string {
  return `${names.slice(0, most).join(', ')}${names.length > most ? ` and ${names.length - most} more` : ''}`;
}

/** 45 s, 12 min, 7 h, 3 days. */
export function age(milliseconds: number): string {
  const seconds = Math.max(0, Math.round(milliseconds / 1000));
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.round(seconds / 60)} min`;
  return seconds < 172_800 ? `${Math.round(seconds / 3600)} h` : `${Math.round(seconds / 86_400)} days`;
}

export function size(bytes: number): string {
  return bytes < 1e6 ? `${Math.ceil(bytes / 1000)} kB` : `${(bytes / 1e6).toFixed(bytes < 1e7 ? 1 : 0)} MB`;
}

/** 2027-12-18 16:40 UTC */
export function timeOf(milliseconds: number): string {
  return milliseconds === 0
    ? 'an unknown day (missing or damaged)'
    : `${new Date(milliseconds).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}

export function mebibytes(bytes: number): string {
  return `${Math.round(bytes / 1024 ** 2)} MiB`;
}
