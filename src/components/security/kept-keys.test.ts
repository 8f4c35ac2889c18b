import { mkdirSync, mkdtempSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { runProgram } from '../../../test/fake-host/run-program.ts';
import { keysPath, keysText, newKey } from '../kubeadm/security/key-file.ts';
import { keptKeys } from './kept-keys.ts';

const cluster = bind(specOf(clusterFile({ masters: 3, workers: 0 })), undefined);
const host = cluster.hosts[0] ?? expect.unreachable();
const plan = (stdout: string) => keptKeys.plan({ cluster, host, read: async (_, fact) => fact.parse({ code: 0, stdout, stderr: '' }) });

test('keptKeys copies the file for root alone, and has nothing to do without a key', async () => {
  const root = mkdtempSync(join(tmpdir(), 'trivet-kept-keys-'));
  const text = keysText([newKey(2)])
    .reveal()
    .replace('*', 'ab')
    .replace('*', 'c2VjcmV0');
  mkdirSync(dirname(root + keysPath), { recursive: true });
  writeFileSync(root + keysPath, text);
  const [step] = await plan(text);
  const [, , script = '', , ...paths] = step?.action.kind === 'command' ? step.action.argv : [];
  const inRoot = paths.map((path) => root + path);
  expect(runProgram(script, inRoot, {}).status).toBe(0);
  const copy = `${root}/var/lib/trivet-backup/secret-keys-key2-ab.yaml`;
  expect([readFileSync(copy, 'utf8'), statSync(copy).mode & 0o777]).toEqual([text, 0o600]);
  expect(await plan('')).toEqual([]);
});
