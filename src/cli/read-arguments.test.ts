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
  ['logs -f m1 etcd -f c.yaml', 'logs --follow m1 etcd -f c.yaml'],
  ['logs m1 etcd -f', 'logs m1 etcd --follow'],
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

test.each([
  'backup now --seal s3://bucket/x',
  'backup now --seal=nas:/backups',
  'backup now --seal me@nas:backups',
  'kubeconfig -o gs://bucket/config',
  'plan --config https://example.org/cluster.yaml',
])('readArguments: %s is refused, as it is no local path', (line) =>
  expect(read(line).refused?.message).toMatch(/takes a path on this computer/),
);

test.each([
  'backup now --seal /mnt/a:/b',
  'backup now --seal ./s3://x',
  'backup now --seal 12:30',
  'up --pkg-url https://example.org/b.tar',
])('readArguments: %s is left to its command', (line) => expect(read(line).refused).toBeUndefined());

test.each([
  ['run labring/kubernetes:v1.34.0 labring/helm:v3 --masters a,b,c --nodes=d', 'trivet up --version v1.34.4 --masters a,b,c --nodes d'],
  ['run r.example:5000/labring/kubernetes-docker:v1.34.1-4 --masters a -p hunter2', 'trivet up --version v1.34.4 --masters a --ask-passwd'],
  ['gen labring/kubernetes:v1.18.0 --passwd=hunter2', 'trivet init --ask-passwd --masters IP,IP,IP'],
])('readArguments: %s names the command that does it', (line, remedy) => expect(read(line).refused?.remedy).toBe(remedy));

test('readArguments: takes no flag of a command for the hosts', () => {
  for (const line of ['exec rm -f x', 'exec rm -- -x', 'ssh m1 ls -i']) expect(read(line).refused?.message).toContain('after --');
  for (const line of ['exec --on m1 uptime', 'ssh m1 -f c.yaml', 'exec -f c.yaml -- kubectl -o json'])
    expect(read(line)).toEqual({ command: expect.anything(), args: line.split(' ') });
});
