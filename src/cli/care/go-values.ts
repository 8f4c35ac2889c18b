/** Parses values as Go's flag libraries do, for compatibility with lvscare: durations, booleans, comma lists, NAME=VALUE pairs. */

const unitMs: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  µs: 1e-3,
  μs: 1e-3,
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
};

/** Parses `200ms`, `1m30s` or `1.5s` to milliseconds; a plain number is in seconds. undefined: not a duration. */
export function parseDuration(text: string): number | undefined {
  if (/^\d{1,9}$/.test(text)) return Number(text) * 1000;
  if (text.length > 60 || !/^(?:(?:\d+\.?\d*|\.\d+)(?:ns|us|µs|μs|ms|s|m|h))+$/.test(text)) return undefined;
  const parts = text.matchAll(/(\d+\.?\d*|\.\d+)(ns|us|µs|μs|ms|s|m|h)/g);
  return [...parts].reduce((sum, [, number, unit = '']) => sum + Number(number) * (unitMs[unit] ?? 0), 0);
}

/** Like strconv.ParseBool. */
export function parseBoolean(text: string): boolean | undefined {
  if (['1', 't', 'T', 'true', 'TRUE', 'True'].includes(text)) return true;
  if (['0', 'f', 'F', 'false', 'FALSE', 'False'].includes(text)) return false;
  return undefined;
}

/** Parses one CSV line: `a,b`, or `"a,b",c` for values with commas. Ignores surrounding spaces and empty values. */
export function splitList(text: string): readonly string[] {
  const values = text.match(/(?:"[^"]*"?|[^,"])+/g) ?? [];
  return values.map((one) => one.replaceAll('"', '').trim()).filter((one) => one !== '');
}

/** Parses `a=1,b=2`; with a single `=`, commas belong to the value, as in `accept=text/plain,text/html`. undefined: a part has no `=`. */
export function parsePairs(text: string): readonly (readonly [string, string])[] | undefined {
  const parts = text.split('=').length === 2 ? [text.replaceAll('"', '')] : splitList(text);
  const pairs = parts.map((part) => /^([^=]+)=(.*)$/s.exec(part));
  const found = pairs.flatMap((pair) => (pair === null ? [] : [[(pair[1] ?? '').trim(), pair[2] ?? ''] as const]));
  return found.length === pairs.length ? found : undefined;
}
