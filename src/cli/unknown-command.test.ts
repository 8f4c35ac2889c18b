import { expect, test } from 'vitest';
import { aliases, suggestions } from './other-tools.ts';
import { commandTree } from './run-cli.ts';
import { unknownCommand } from './unknown-command.ts';

const commands = ['init', 'up', 'plan', 'status', 'kubeconfig', 'remove', 'reset', 'care', 'lab', 'drill'];

test.each([
  ['run', 'trivet up'],
  ['stauts', 'trivet status'],
  ['constructor', 'trivet --help lists the commands'],
  ['xyzzy', 'trivet --help lists the commands'],
])('unknownCommand: %s → %s', (given, remedy) => expect(unknownCommand(given, commands).remedy).toBe(remedy));

test.each(['rest', 'reste', 'resett', 'recreate', 'set', 'remote', 'move'])(
  'unknownCommand: suggests nothing that deletes for %s',
  (given) => expect(unknownCommand(given, commands).remedy).not.toMatch(/reset|remove/),
);

test('unknownCommand: explains remove and reset for a word that deletes elsewhere', () =>
  expect(unknownCommand('delete', commands).remedy).toMatch(/remove HOST takes one host out.*reset deletes the whole cluster/));

test('no alias or suggestion hides a command', () => {
  const names = commandTree().commands.map((command) => command.name());
  expect(Object.keys({ ...aliases, ...suggestions }).filter((word) => names.includes(word))).toEqual([]);
});

test('no alias runs a command that deletes or replaces', () =>
  expect(Object.values(aliases).filter((command) => /^(reset|remove|replace|restore|lab|retire)/.test(command))).toEqual([]));
