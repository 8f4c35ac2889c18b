import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { quote } from '../model/quote.ts';
import { BATCH } from './host-scripts.ts';
import { runBatch } from './run-batch.ts';

test('a missing answer is an error, not a command that failed', async () => {
  const run = async (argv: readonly string[]) => ({ code: 0, stdout: `${argv.at(-1)} 0\n\n`, stderr: '' });
  const session = { connection: { host: { name: 'm1' }, run } } as unknown as Parameters<typeof runBatch>[0];
  await expect(runBatch(session, 'check', [['true'], ['true']])).rejects.toThrow('only 1 of 2 commands answered');
});

test('a batch that is ended ends its commands', async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'trivet-batch-'));
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true, maxRetries: 3 }));
  const batch = spawn('timeout', ['100', 'sh', '-c', BATCH.replace('/run/', ''), 'trivet', 'end'], { cwd });
  batch.stdin.end(quote(["trap ': > ended' TERM; sleep 50 & : > started; wait", 'end']));
  await expect.poll(() => existsSync(join(cwd, 'started')), { timeout: 40_000 }).toBe(true);
  batch.kill();
  await expect.poll(() => existsSync(join(cwd, 'ended')), { timeout: 40_000 }).toBe(true);
});
