import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { quote } from '../model/quote.ts';
import { BATCH } from './host-scripts.ts';

test('a batch that is ended ends its commands', async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'trivet-batch-'));
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true, maxRetries: 3 }));
  const batch = spawn('timeout', ['100', 'sh', '-c', BATCH.replace('/run/', ''), 'trivet', 'end'], { cwd });
  batch.stdin.end(quote(["trap ': > ended' TERM; sleep 50 & : > started; wait", 'end']));
  await expect.poll(() => existsSync(join(cwd, 'started')), { timeout: 40_000 }).toBe(true);
  batch.kill();
  await expect.poll(() => existsSync(join(cwd, 'ended')), { timeout: 40_000 }).toBe(true);
});
