import { describe, expect, test } from 'vitest';
import { parseClusterFile } from './parse-cluster-file.ts';
import { formatProblem, type Problem, problemsFailure, withoutPasswords } from './problem.ts';

const problem: Problem = {
  code: 'CLUSTER_FILE',
  file: 'cluster.yaml',
  line: 12,
  column: 5,
  path: 'spec.hosts[1].adress',
  message: 'unknown key',
  expected: 'one of name, address',
  suggestion: 'address',
  source: { text: '    adress: 192.0.2.12', length: 6 },
};

describe('formatProblem', () => {
  test('a suggestion replaces the expected value', () => {
    expect(formatProblem(problem)).toBe(
      [
        'cluster.yaml:12:5 spec.hosts[1].adress: unknown key; did you mean address?',
        '   12 |     adress: 192.0.2.12',
        '      |     ^^^^^^',
      ].join('\n'),
    );
  });

  test('the caret is as wide as Chinese text, and stays below its place after such text', () => {
    const source = { text: '名字: 主节点', length: 3 };
    expect(formatProblem({ ...problem, source }).split('\n')[2]).toBe('      |       ^^^^^^');
  });

  test('a flag has no line and no source', () => {
    const flag: Problem = { code: 'CLUSTER_FILE', file: '', line: 0, column: 0, path: '--vip', message: 'missing', expected: 'an address' };
    expect(formatProblem(flag)).toBe('--vip: missing; expected an address');
  });

  test('does not print tabs and escape codes of the file', () => {
    const text = `\t\u001b[31m  adress: x`;
    expect(
      formatProblem({ ...problem, column: 9, source: { text, length: 6 } })
        .split('\n')
        .slice(1),
    ).toEqual(['   12 |   [31m  adress: x', '      |         ^^^^^^']);
  });

  test('shows only the relevant part of a very long line', () => {
    const text = `${'x'.repeat(5000)}adress${'y'.repeat(5000)}`;
    const lines = formatProblem({ ...problem, column: 5001, source: { text, length: 6 } }).split('\n');
    expect(lines[1]?.length).toBeLessThan(140);
    expect(lines[1]?.slice(lines[2]?.indexOf('^'), (lines[2]?.lastIndexOf('^') ?? 0) + 1)).toBe('adress');
  });
});

test.each([
  ['  password: hunter2, really # x', '  password: *******************'],
  ['ssh: {user: a, password: hunter2, port: 22}', 'ssh: {user: a, password: *******, port: 22}'],
  ['ssh: {passwd: "hun,ter2", port: 22}', 'ssh: {passwd: **********, port: 22}'],
  ['"password": \'hunter2\'', '"password": *********'],
  ['sudoPassword: hunter two', 'sudoPassword: **********'],
  ["m1 ansible_password='a b' ansible_become_pass=cd", 'm1 ansible_password=***** ansible_become_pass=**'],
  ['url: https://me:12/ab@example.com/a', 'url: https://me:*****@example.com/a'],
  ['chart: oci://example.com:5000/a@sha256:ab', 'chart: oci://example.com:5000/a@sha256:ab'],
  ['password: { env: NAME }', 'password: { env: NAME }'],
])('withoutPasswords: %s', (line, expected) => {
  expect(withoutPasswords(line)).toBe(expected);
});

describe('problemsFailure', () => {
  test('lists every problem', () => {
    expect(problemsFailure([problem, problem])).toMatchObject({
      code: 'CLUSTER_FILE',
      message: 'cluster.yaml has 2 problems',
      findings: [formatProblem(problem), formatProblem(problem)],
    });
  });

  test('is EVEN_MASTERS only if there is no other problem', () => {
    const even: Problem = { ...problem, code: 'EVEN_MASTERS' };
    expect(problemsFailure([even]).code).toBe('EVEN_MASTERS');
    expect(problemsFailure([even, problem]).code).toBe('CLUSTER_FILE');
  });
});

const problemsOf = (line: string) => {
  const text = `apiVersion: trivet.dev/v1alpha1\nkind: Cluster\nmetadata: {name: a}\nspec:\n  ${line}\n`;
  const result = parseClusterFile(text, { path: 'f', directory: '/' });
  return result.kind === 'problems' ? result.problems.map(formatProblem).join('\n') : '';
};

test.each([
  ...[...'*!|>@`%]}'].map((sign) => `ssh:\n    password: ${sign}HIDDEN HIDDEN`),
  'ssh: {password: {env: "HIDDEN!1"}}',
  'registries: [{host: a.example, mirror: "https://u:HIDDEN/a@HIDDEN@r.example"}]',
])('formatProblem hides the password in %j', (line) => {
  expect(problemsOf(line)).toMatch(/^f:[56]:/m);
  expect(problemsOf(line)).not.toContain('HIDDEN');
});

test('formatProblem suggests a number as it was written, and names a merge conflict', () => {
  expect(problemsOf('hosts: [{labels: {v: 1.10}}]')).toContain('did you mean "1.10"?');
  expect(problemsOf('a: 1\n<<<<<<< HEAD\n  b: 1\n=======\n  b: 2\n>>>>>>> b')).toMatch(/^f:6:1 a merge conflict/);
});
