/** Renders the schemes for a terminal: a table of the faults that each survives, then summaries and costs. */

import { everyFault, type Outcome, type SchemeDescription } from './describe-schemes.ts';
import { wrap } from './wrap.ts';

const cells: Readonly<Record<Outcome, string>> = { survived: 'yes', 'not-survived': 'NO', 'not-there': '-', unknown: '?' };

export function schemesText(schemes: readonly SchemeDescription[], width = 80): string {
  const wrapped = (text: string) => wrap(text, width).join('\n');
  const legend = (...entries: readonly string[]) => entries.join(entries.join('   ').length <= width ? '   ' : '\n');
  return `${wrapped('Schemes keep the API endpoint available when a host or a process fails.')}
${wrapped('Choose one in the cluster file, spec.scheme: NAME, or with --scheme NAME.')}

${tables(schemes, width)}

${legend('yes: designed to survive', 'NO: not survived', '-: not applicable')}
${legend('?: depends on your load balancer', 'node: a control-plane node')}

${schemes.map((scheme) => details(scheme, width)).join('\n')}`;
}

const labelWidth = Math.max(...everyFault.map(({ briefly }) => briefly.length));

interface Group {
  readonly name: string;
  readonly columns: readonly ReturnType<typeof columnOf>[];
}

/** Splits the schemes into as many tables as the width requires. */
function tables(schemes: readonly SchemeDescription[], width: number): string {
  const done: string[] = [];
  let groups: readonly Group[] = [];
  for (const [name, members] of Map.groupBy(schemes, ({ name }) => name)) {
    const more = [...groups, { name, columns: members.map(columnOf) }];
    const fits = table(more)
      .split('\n')
      .every((line) => line.length <= width);
    if (!fits && groups.length > 0) done.push(table(groups));
    groups = fits ? more : more.slice(-1);
  }
  return [...done, table(groups)].join('\n\n');
}

function table(groups: readonly Group[]): string {
  const lines = [
    ['', ...groups.map(({ name, columns }) => name.padEnd(joined(columns.map((column) => column.head)).length))],
    ['', ...groups.map(({ columns }) => joined(columns.map((column) => column.head)))],
    ...everyFault.map(({ briefly }, row) => [
      briefly,
      ...groups.map(({ columns }) => joined(columns.map(({ head, rows }) => (rows[row] ?? '').padEnd(head.length)))),
    ]),
  ];
  return lines.map(([label = '', ...rest]) => [label.padEnd(labelWidth), ...rest].join('  ').trimEnd()).join('\n');
}

function columnOf({ name, variant, outcomes }: SchemeDescription): { readonly head: string; readonly rows: readonly string[] } {
  const proxy = variant.slice(name.length + 1);
  return { head: proxy.padEnd(proxy === '' ? name.length : 0), rows: outcomes.map(({ outcome }) => cells[outcome]) };
}

function joined(words: readonly string[]): string {
  return words.join(' ');
}

function details({ variant, summary, costs }: SchemeDescription, width: number): string {
  const cost = costs.flatMap((text) => wrap(text, width - 6).map((line, index) => `${index === 0 ? '    - ' : '      '}${line}\n`));
  const lines = wrap(summary, width - 2).map((line) => `  ${line}\n`);
  return `${variant}\n${lines.join('')}  costs\n${cost.join('')}`;
}
