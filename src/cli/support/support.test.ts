import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { siteOf } from '../../../test/fake-host/site.ts';
import type { Connect } from '../../model/connection.ts';
import { Failure } from '../../model/failure.ts';
import { clusterParts, writeRedacted } from './support.ts';

const secret = 'hunter2hunter2';

/** Answers every command with secrets in every file that the report reads; w1 is off. */
const leaking: Connect = async (host) => {
  if (host.name === 'w1') throw new Failure('CONNECTION_TIMEOUT', 'no route to host', { host: host.name });
  const unused = async () => expect.unreachable();
  const run = async (argv: readonly string[]) => {
    const names = [...argv.join('\n').matchAll(/==section %s\\n' (\S+);/g)].map(([, name]) => name);
    const stdout = names.map((name) => `\n==section ${name}\n${name} says password: ${secret}\nAuthorization: Bearer ${secret}\n`).join('');
    return { code: 0, stdout, stderr: '' };
  };
  return { host, run, write: unused, read: unused, upload: unused, download: unused, hold: unused, close: async () => undefined };
};

test('the archive has every part, only its owner can read it, and no secret is in it', async () => {
  const scratch = mkdtempSync(join(tmpdir(), 'trivet-support-'));
  onTestFinished(() => rmSync(scratch, { recursive: true }));
  const cluster = bind(specOf(clusterFile({ masters: 1, workers: 1, name: 'office' })), undefined);
  const parts = await clusterParts(siteOf(cluster, leaking));
  const path = join(scratch, 'report.tar.gz');
  const removed = await writeRedacted(path, 'report', parts);
  const unpacked = execFileSync('tar', ['-xzOf', path], { encoding: 'utf8', maxBuffer: 1e8 });
  expect(unpacked).not.toContain(secret);
  expect(unpacked).toContain('kubelet.log says password: «removed»');
  expect(removed).toBeGreaterThan(10);
  expect(statSync(path).mode & 0o777).toBe(0o600);
  const listed = execFileSync('tar', ['-tzf', path], { encoding: 'utf8' }).trim().split('\n');
  expect(listed).toEqual(
    expect.arrayContaining(
      ['cluster.yaml', 'status.json', 'doctor.json', 'kubernetes/events.txt', 'hosts/m1/kubelet.log', 'hosts/w1/error.txt'].map(
        (name) => `report/${name}`,
      ),
    ),
  );
});
