/** A shell of this computer stands for that of a host. */

import { once } from 'node:events';
import { describe, expect, onTestFinished, test } from 'vitest';
import { lastingShell } from './lasting-shell.ts';
import { spawnSsh } from './spawn-ssh.ts';

const link = { socket: '/nonexistent', token: 'token', environment: {}, shell: '/bin/sh' };

describe.for(['sh', 'bash'])('lastingShell in %s', (program) => {
  function open() {
    const child = spawnSsh({ argv: [program], environment: { PATH: '/usr/bin:/bin', LC_ALL: 'C' } });
    for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').resume();
    onTestFinished(() => void child.stdin.end());
    const shell = lastingShell(child);
    return { child, start: (script: string, input = '') => shell({ link, root: { kind: 'root' }, script, input, timeoutSeconds: 60 }) };
  }

  test('passes input, both outputs and the status of one script after another', async () => {
    const { start } = open();
    const text = `${String.fromCodePoint(...Array.from({ length: 2000 }, (_, index) => index + 1))}主机 %s \\n $(id) '}\n\n`;
    expect(await start('cat; printf no >&2; exit 255', text)?.outcome).toEqual({
      kind: 'finished',
      result: { code: 255, stdout: text, stderr: 'no' },
    });
    expect(await start('true', 'echo unread\n')?.outcome).toMatchObject({ result: { code: 0, stdout: '', stderr: '' } });
    expect(await start('cat')?.outcome).toMatchObject({ result: { stdout: '' } });
    expect(await start('if')?.outcome).toMatchObject({ kind: 'cut-off', code: 2 });
    expect([start('cat', '\0'), start('cat', 'x'.repeat(40_000))]).toEqual([undefined, undefined]);
  });

  test('takes no script while one that was left behind could write', async () => {
    const { start } = open();
    const outcome = await start('{ trap "echo late; exit" TERM; while sleep 0.1; do :; done; } & echo $!')?.outcome;
    const meanwhile = start('true');
    process.kill(Number(outcome?.kind === 'finished' ? outcome.result.stdout : undefined));
    expect(meanwhile).toBeUndefined();
    await expect.poll(() => start('echo next')?.outcome, { timeout: 60_000 }).toMatchObject({ result: { stdout: 'next\n' } });
  });

  test('a script is unsent if the connection was dead, and cut off if it dies later', async () => {
    const [dead, dying] = [open(), open()];
    dead.child.kill('SIGKILL');
    expect(await dead.start('true')?.outcome).toMatchObject({ kind: 'unsent' });
    const running = dying.start('sleep 5');
    await running?.started;
    process.kill(-Number(dying.child.pid), 'SIGKILL');
    expect(await running?.outcome).toMatchObject({ kind: 'cut-off' });
  });

  test('a script that was given up does not run when a frozen host wakes', async () => {
    const { child, start } = open();
    child.kill('SIGSTOP');
    await start('sleep 5')?.end();
    child.kill('SIGCONT');
    await once(child.stdout, 'data');
    expect(await start('true')?.outcome).toMatchObject({ kind: 'finished' });
  });
});
