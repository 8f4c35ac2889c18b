import { expect, test } from 'vitest';
import { commandTree } from '../run-cli.ts';
import { manPages } from './man-pages.ts';

const pages = manPages(commandTree());

test('manPages: a page for each command, with its flags, subcommands and examples', () => {
  expect([...pages.keys()]).toEqual(expect.arrayContaining(['trivet.1', 'trivet-up.1', 'trivet-care.1']));
  expect(pages.get('trivet-up.1')).toContain('.TP\n.B \\-y, \\-\\-yes\ndo not ask for confirmation\n');
  expect(pages.get('trivet-backup.1')).toMatch(/\n\.SS trivet backup verify\n[\s\S]*\ntrivet backup verify \.\/backup\.tar\.gz\n/);
  expect(pages.get('trivet-care.1')).toContain('.B \\-\\-masqueradebit BIT\n');
});

test('manPages: no line of text is taken for a command of roff', () => {
  const known = /^\.(TH|SH|SS|TP|PP|B|BR|I|br|nf|fi|RS|RE)\b/;
  const wrong = [...pages].flatMap(([, text]) => text.split('\n').filter((line) => /^[.']/.test(line) && !known.test(line)));
  expect(wrong).toEqual([]);
});
