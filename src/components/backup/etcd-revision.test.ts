import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runLocal } from '../../local/run-local.ts';
import { etcdRevision } from './etcd-revision.ts';

const bin = mkdtempSync(join(tmpdir(), 'trivet-revision-'));
afterAll(() => rmSync(bin, { recursive: true }));

const data = join(bin, 'data');
mkdirSync(join(data, 'member/snap'), { recursive: true });
writeFileSync(join(data, 'member/snap/db'), '');

const status = (revision: number) => `[{"Endpoint":"x","Status":{"header":{"revision":${revision}},"errors":["etcdserver: no leader"]}}]`;
const program = (name: string, text: string) => writeFileSync(join(bin, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
program('etcdctl', `case "$*" in *=one*) echo '${status(900)}' ;; *=two*) echo '${status(1000)}' ;; *) exit 1 ;; esac`);
program('etcdutl', `case "$*" in *'/data/member/snap/db '*) echo '{"hash":1,"revision":700,"totalKey":3}' ;; *) exit 1 ;; esac`);
program('curl', 'for url; do :; done; case $url in gone) exit 7 ;; esac; exit 56');

async function revision(endpoints: readonly string[], directory?: string) {
  const fact = etcdRevision({ endpoints, caFile: 'a', certFile: 'b', keyFile: 'c' }, directory);
  return fact.parse(await runLocal(fact.argv, { env: { PATH: `${bin}:/usr/bin:/bin` } }));
}

test('etcdRevision: of the members that answer, also without a leader; otherwise of the data on the disk', async () => {
  expect(await revision(['one', 'gone', 'two'], data)).toEqual({ answers: true, revision: 1000 });
  expect(await revision(['gone'], data)).toEqual({ answers: false, revision: 700 });
  expect(await revision(['gone'], '/empty')).toEqual({ answers: false, revision: undefined });
  expect(await revision(['gone'])).toEqual({ answers: false, revision: undefined });
});
