import { expect, test } from 'vitest';
import { readArguments } from './read-arguments.ts';
import { commandTree } from './run-cli.ts';

const program = commandTree();
const read = (line: string) => readArguments(program, line === '' ? [] : line.split(' '));

test.each([
  ['plan -f c.yaml', 'plan -f c.yaml'],
  ['-f c.yaml plan', 'plan -f c.yaml'],
  ['-f plan up -y', 'up -f plan -y'],
  ['--user reset status', 'status --user reset'],
  ['-c reset -y plan', 'plan --file reset -y'],
  ['--help', '--help'],
  ['-v', '--version'],
  ['-v up', 'up --verbose'],
  ['help drill run', 'drill run --help'],
  ['help apply', 'up --help'],
  ['help exit-codes', 'explain exit-codes'],
  ['help nonsense', 'nonsense'],
  ['init a b c --worker d e', 'init a b c --node d --node e'],
  ['init --master a --worker=d e', 'init --master a --node=d --node e'],
  ['init --worker d a b c', 'init --node d a b c'],
  ['init --worker d e --master a b c', 'init --node d --node e --master a --master b --master c'],
  ['init a --user x b c --lb d e', 'init a --user x b c --lb d --lb e'],
  ['--version 1.36 init a', 'init --version 1.36 a'],
  ['--nonsense', '--nonsense'],
  ['apply --config=c.yaml --debug', 'up --file=c.yaml --verbose'],
  ['endpoint check --json', 'endpoint check --output json'],
  // A value that looks like a flag or a command stays.
  ['up -f --debug', 'up -f --debug'],
  ['remove status -c c.yaml', 'remove status --file c.yaml'],
  ['up -- --debug', 'up -- --debug'],
  // Here -o names a file.
  ['kubeconfig --json', 'kubeconfig --json'],
])('readArguments: %s → %s', (given, expected) => expect(read(given).args.join(' ')).toBe(expected));

test('readArguments: refuses an address that may be a worker or a control-plane node', () => {
  expect(read('init a --worker d --name x b c').refused?.message).toBe('the role of b is not clear');
});

test('readArguments: no words stay none', () => expect(read('').args).toEqual([]));

test.each([
  ['status -o json', 'json'],
  ['status --output=json', 'json'],
  ['status -oyaml', 'yaml'],
  ['frobnicate -o json', 'json'],
  ['status -o wide', undefined],
  ['status -f json', undefined],
  ['kubeconfig -o json', undefined],
])('readArguments: %s: errors as %s', (given, format) => expect(read(given).format).toBe(format));
