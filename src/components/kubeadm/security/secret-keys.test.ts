import { mkdtempSync, readFileSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { runProgram } from '../../../../test/fake-host/run-program.ts';
import { shellProgram } from '../../shell-program.ts';
import { identity, keysIn, keysText, newKey } from './key-file.ts';

const file = join(mkdtempSync(join(tmpdir(), 'trivet-keys-')), 'keys.yaml');
const program = shellProgram('components/kubeadm/security/secret-keys.sh', {
  file,
  address: 'a',
  endpoints: 'e',
  ca: 'c',
  cert: 'c',
  key: 'k',
  lists: dirname(file),
});
const run = (args: string[], etcdctl = '', keys = [identity, newKey(2)]) =>
  runProgram(`exec << 'END'\n${keysText(keys).reveal()}END\n${program}`, args, { etcdctl });
const page = (name: string, value: string, more: boolean) =>
  `printf '%s\\n' '"Key" : "/registry/secrets/${name}"' '"Value" : "${value}"' '"More" : ${more}'`;

test('put makes a key of 32 bytes that only root reads', () => {
  expect([run(['put']).status, run(['has', 'identity key2-*']).status, run(['has', 'key2-*']).status]).toEqual([0, 0, 1]);
  const text = readFileSync(file, 'utf8');
  expect([keysIn(text)?.length, atob(/"(.*)"/.exec(text)?.[1] ?? '').length, statSync(file).mode & 0o777]).toEqual([2, 32, 0o600]);
  expect(keysIn(`${text}  - aescbc: {}\n`)).toBeUndefined();
});

test('a key that is dropped stays in the file, where no apiserver reads it', () => {
  const text = () => readFileSync(file, 'utf8');
  const keys = () => keysIn(text()) ?? [];
  run(['put', 'alone'], '', [newKey(1), newKey(2)]);
  const [first = identity, second = identity] = keys();
  expect(run(['keep', second.name], page('a/b', `k8s:enc:secretbox:v1:${second.name}:x`, false), [second]).status).toBe(0);
  expect(text()).toBe(`${keysText([second]).reveal()}#${first.line.reveal()}\n`);
  run(['put'], '', [newKey(3)]);
  expect(text()).toBe(`${keysText(keys()).reveal()}#${first.line.reveal()}\n#${second.line.reveal()}\n`);
  expect([keys().length, run(['has', 'key3-*']).status, statSync(file).mode & 0o777]).toEqual([1, 0, 0o600]);
});

test('no key goes while a later page has another one, or cannot be read', () => {
  const pages = (last: string) => `case $* in *a/b!*) ${last} ;; *) ${page('a/b', 'k8s:enc:secretbox:v1:key2-ab:\\x01', true)} ;; esac`;
  const plain = pages(page('a/c', 'k8s\\x00 k8s:enc:secretbox:v1:key2-ab:', false));
  expect(run(['count'], plain).stdout.trim().split(/\s+/)).toEqual(['1', 'identity', '1', 'key2-ab']);
  const all = pages(page('a/c', 'k8s:enc:secretbox:v1:key2-ab:x', false));
  expect([plain, pages('exit 1'), all].map((etcdctl) => run(['keep', 'key2-ab'], etcdctl).status)).toEqual([1, 2, 0]);
});

/** 600 Secrets, of which those that curl has patched have `key`. */
function rewriting(key: string, status = 200) {
  const patched = join(mkdtempSync(join(tmpdir(), 'trivet-patched-')), 'urls');
  const etcdctl = `touch ${patched}; seq 600 | awk -v done="$(wc -l < ${patched})" '{ printf "\\"Key\\" : \\"/registry/secrets/a/s%d\\"\\n\\"Value\\" : \\"k8s:enc:secretbox:v1:%s:x\\"\\n", $1, NR <= done ? "${key}" : "key1-ab" }'; echo '"More" : false'`;
  const curl = `case $* in *--version) exit ;; esac; tee -a ${patched} | sed 's/^url =/== ${status}/'`;
  return (verb: string) => {
    const { status: code, stdout } = runProgram(program, [verb, 'key2-ab'], { etcdctl, curl, sleep: '' });
    return `${code} ${stdout.trim().split('\n').at(-1)}`;
  };
}

test('rewrite works in parts, and counts', () => {
  expect(['rewrite', 'rewritten', 'rewrite', 'rewrite', 'rewritten'].map(rewriting('key2-ab'))).toEqual([
    '75 250 of 600 Secrets are rewritten',
    '1 ',
    '75 500 of 600 Secrets are rewritten',
    '0 ',
    '0 ',
  ]);
});

test('rewrite ends if it is refused, or changes nothing', () => {
  expect(rewriting('key1-ab', 403)('rewrite')).toBe('1 a/s3: no answer');
  expect(['rewrite', 'rewrite', 'rewrite'].map(rewriting('key1-ab')).at(-1)).toBe('1 600 Secrets keep another key than key2-ab');
});
