/** Statistics and table formatting for benchmarks. */

/** Returns NaN without values. */
export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = Math.floor(sorted.length / 2);
  const upper = sorted[middle] ?? Number.NaN;
  return sorted.length % 2 === 1 ? upper : ((sorted[middle - 1] ?? Number.NaN) + upper) / 2;
}

/** Returns −Infinity without values. */
export function worst(values: readonly number[]): number {
  return Math.max(...values);
}

/** `1.23 s` */
export function seconds(value: number, digits = 2): string {
  return figure(value, digits, ' s');
}

/** `12.3 s`, or `not measured`. */
export function measuredSeconds(value: number | undefined): string {
  return value === undefined ? 'not measured' : seconds(value, 1);
}

/** Returns `–` if not measured. */
export function figure(value: number, digits: number, unit = ''): string {
  return Number.isFinite(value) ? `${value.toFixed(digits)}${unit}` : '–';
}

/** Compares a value with its goal: `at most 0.75: met`. */
export function goal(value: number, limit: number, unit = ''): string {
  const met = Number.isFinite(value) ? (value <= limit ? 'met' : '**missed**') : 'not measured';
  return `at most ${limit}${unit}: ${met}`;
}

/** Renders a Markdown table. Each row must have as many cells as the header. */
export function markdownTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line)].join('\n');
}

/** Goals are for those who work on trivet, not for the readers of its pages. */
export function withoutGoals(text: string): string {
  return text.replaceAll(/^\|.*(\n\|.*)+/gm, (table) => {
    const rows = table.split('\n').map((line) => line.split('|'));
    return rows.map((cells) => cells.filter((_, index) => rows[0]?.[index] !== ' goal ').join('|')).join('\n');
  });
}
