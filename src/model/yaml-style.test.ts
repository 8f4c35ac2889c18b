import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { asGoReads, yamlStyle } from './yaml-style.ts';

test.each(['no', 'On', 'y', '1_000', '0X1f', '0b1', '+0o7', '1_0.5'])('yamlStyle: quotes %s, which Go does not read as text', (name) =>
  expect(stringify({ name }, yamlStyle)).toBe(`name: "${name}"\n`),
);

test.each(['e1', 'none', '192.0.2.11', '5s', '1:30'])('yamlStyle: leaves %s, so that files on hosts stay the same', (name) =>
  expect(stringify({ name }, yamlStyle)).toBe(`name: ${name}\n`),
);

test('asGoReads: booleans and strings keep their types when a file is written again', () =>
  expect(stringify(parse('a: yes\nb: "yes"\nc: off', asGoReads), yamlStyle)).toBe('a: true\nb: "yes"\nc: false\n'));
