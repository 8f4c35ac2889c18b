import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { describe, expect, onTestFinished, test } from 'vitest';
import { startSession } from './start-session.ts';

describe.each(['result', 'sink'])('standard output in the %s', (target) => {
  /** With an ssh whose standard output passes through `way`, while standard error arrives at once. */
  async function received(script: string, way: string) {
    const directory = mkdtempSync(join(tmpdir(), 'trivet-session-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    writeFileSync(join(directory, 'ssh'), `#!/bin/sh\nfor line; do :; done\nsh -c "$line" | { ${way}; }\n`, { mode: 0o755 });
    const link = { socket: 'none', token: 'trivet-0123', shell: '/bin/sh', environment: { PATH: `${directory}:${process.env.PATH}` } };
    const sink = target === 'sink' ? new PassThrough() : undefined;
    const outcome = await startSession({ link, root: { kind: 'root' }, script, timeoutSeconds: 20, ...(sink && { sink }) }).outcome;
    if (outcome.kind !== 'finished') return outcome.kind;
    return sink === undefined ? outcome.result.stdout : text(sink.end());
  }

  test('is whole if it arrives long after the exit status', async () => {
    expect(await received('echo late', 'sleep 1.5; cat')).toBe('late\n');
  });

  test('does not wait for a process that was left behind and reports errors meanwhile', async () => {
    const behind = 'for _ in $(seq 100); do sleep 0.2; seq 100 >&2 || exit; done; echo waited';
    expect(await received(`(${behind}) & echo late`, 'sleep 0.5; cat')).toBe('late\n');
  });

  test('is no result if its end is lost', async () => {
    expect(await received('seq 100', 'head -c 50; cat > /dev/null')).toBe('cut-off');
  });

  test('is exact if it arrives byte by byte, and resembles the marker of its end', async () => {
    const slowly = 'for _ in $(seq 60); do dd bs=1 count=1 status=none; done; cat';
    expect(await received(String.raw`printf '\036trivet-0中\036'`, slowly)).toBe('\x1etrivet-0中\x1e');
  });
});
