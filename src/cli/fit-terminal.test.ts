import { expect, test } from 'vitest';
import { fitTerminal } from './fit-terminal.ts';

const narrow = { isTTY: true, columns: 40 };

test('fitTerminal: breaks between words, below the start of the text', () => {
  expect(fitTerminal('next: fix the errors above and run the command again\n', narrow)).toBe(
    'next: fix the errors above and run the\n      command again\n',
  );
});

test('fitTerminal: keeps a command on one line, so that it can be pasted', () => {
  const command = "sed -i 's/a, b/c/' /etc/some/file/with/a/long/name";
  expect(fitTerminal(`  m1: the file is wrong. Try: ${command}`, narrow)).toBe(`  m1: the file is wrong. Try:\n    ${command}`);
});

test.each(['m1    master  192.0.2.11  unknown  unreachable  -', '     11 |     - { name: m1, adress: 192.0.2.11, roles: [master] }'])(
  'fitTerminal: leaves tables and quoted lines: %s',
  (line) => expect(fitTerminal(line, narrow)).toBe(line),
);

test.each([{ columns: 40 }, { isTTY: true, columns: 0 }])('fitTerminal: changes nothing for %j', (stream) => {
  const text = 'word '.repeat(30);
  expect(fitTerminal(text, stream)).toBe(text);
});
