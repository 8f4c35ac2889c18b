/** Runs the engine's shell scripts in dash and bash. */

import { spawn } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { checkSteps } from '../../../src/engine/check.ts';
import { realClock } from '../../../src/engine/clock.ts';
import { writeFiles } from '../../../src/engine/execute/file.ts';
import { executeStep } from '../../../src/engine/execute/step.ts';
import { fileStatesArgv, parseFileStates } from '../../../src/engine/file-states.ts';
import { BATCH, COMMAND, COMMAND_INSIDE, HOLD_LOCK, RECORD, SET_UNIT, script, WRITE_FILES } from '../../../src/engine/host-scripts.ts';
import type { HostSession } from '../../../src/engine/host-session.ts';
import { parseReceipt } from '../../../src/engine/receipt.ts';
import { originalPath, receiptOf } from '../../../src/engine/record.ts';
import { runBatch } from '../../../src/engine/run-batch.ts';
import type { Connection } from '../../../src/model/connection.ts';
import { Secret } from '../../../src/model/secret.ts';
import type { Action, Step } from '../../../src/model/step.ts';
import { digest } from '../../fake-host/machine-state.ts';
import { movedArgv, thisMachine } from '../../fake-host/this-machine.ts';
import { everyVariant } from '../../parts/every-point.ts';

describe.each(everyVariant(['dash', 'bash'] as const))('scripts in %s', (shell) => {
  let directory = '';
  let connection: Connection;
  let session: HostSession;
  const at = (...parts: string[]) => join(directory, ...parts);
  const signal = new AbortController().signal;
  const step = (action: Action): Step => ({ id: 'phase/the step', host: 'here', title: 'the step', action });
  const statesOf = async (paths: Parameters<typeof fileStatesArgv>[0]) =>
    parseFileStates((await connection.run(fileStatesArgv(paths))).stdout);
  const isDone = async (action: Action) => {
    const one = step(action);
    return (await checkSteps({ connection, signal }, [one])).has(one);
  };
  const apply = (action: Action) => executeStep(session, step(action));
  const receipt = () => parseReceipt(readFileSync(at('var/lib/trivet/receipt.ndjson'), 'utf8'));

  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'trivet-scripts-'));
    connection = thisMachine(directory, shell);
    const operator = 'tester@here';
    session = {
      connection,
      receipt: receiptOf(connection, signal),
      emit: () => undefined,
      signal,
      clock: realClock,
      operator,
      units: { stale: true },
    };
  });
  afterEach(() => rm(directory, { recursive: true, force: true }));

  test('FILE_STATES: prints the state of files and links, and digests; omits missing paths', async () => {
    mkdirSync(at('a directory'));
    writeFileSync(at('a file'), 'hello', { mode: 0o640 });
    chmodSync(at('a file'), 0o640);
    symlinkSync('a file', at('link'));
    const seen = await statesOf({ hashed: [at('a file'), at('missing')], plain: [at('link'), at('a directory')] });
    const owner = process.getuid?.() === 0 ? 'root:root' : expect.any(String);
    expect(seen.files.get(at('a file'))).toMatchObject({ type: 'file', mode: 0o640, owner, bytes: 5, sha256: digest('hello') });
    expect(seen.files.get(at('link'))).toMatchObject({ type: 'link', target: 'a file', sha256: undefined });
    expect(seen.files.get(at('a directory'))).toMatchObject({ type: 'directory' });
    expect(seen.files.has(at('missing'))).toBe(false);
  });

  test('RECORD: keeps the original once, appends once, writes the restart marker, and handles a truncated line', async () => {
    const file = { kind: 'file', path: at('conf'), content: 'ours\n', mode: 0o644, owner: 'root:root', restarts: 'thing.service' } as const;
    writeFileSync(at('conf'), 'theirs\n', { mode: 0o604 });
    chmodSync(at('conf'), 0o604);
    mkdirSync(at('var/lib/trivet'), { recursive: true });
    writeFileSync(at('var/lib/trivet/receipt.ndjson'), '{"kind":"command","step":"x"}\n{"kind":"fi');
    await apply(file);
    await apply(file);
    expect(receipt()).toMatchObject([
      { kind: 'command', step: 'x' },
      { kind: 'file', path: at('conf'), sha256: digest('ours\n'), original: at(originalPath(at('conf'))) },
    ]);
    const kept = at(originalPath(at('conf')));
    expect(readFileSync(kept, 'utf8')).toBe('theirs\n');
    expect(statSync(kept).mode & 0o777).toBe(0o604);
    expect((await statesOf({ hashed: [], plain: [] })).restarts).toEqual(new Set(['thing.service']));
    expect(statSync(at('var/lib/trivet/originals')).mode & 0o777).toBe(0o700);
  });

  test('RECORD: fails with the reason if it cannot write', async () => {
    writeFileSync(at('var'), 'not a directory');
    const result = await connection.run(script(RECORD), { stdin: '/x\n\n\n\n{}\n' });
    expect(result.code).not.toBe(0);
    expect(result.stderr).toContain('Not a directory');
  });

  test('WRITE_FILES: writes several files with their modes, or none if the input is truncated', async () => {
    const odd = "it's\t$HOME\nünï\n\n";
    const files = [
      { kind: 'file', path: at('new/.hidden/a'), content: odd, mode: 0o600, owner: 'root:root' },
      { kind: 'file', path: at('new/.b c'), content: '', mode: 0o755, owner: 'root:root' },
      { kind: 'file', path: at('c'), content: 'no newline', mode: 0o644, owner: 'root:root' },
    ] as const;
    expect(await writeFiles(session, files)).toBe(true);
    expect(readFileSync(at('new/.hidden/a'), 'utf8')).toBe(odd);
    for (const file of files) expect(await isDone(file)).toBe(true);
    expect(readdirSync(at('new')).sort()).toEqual(['.b c', '.hidden']);
    expect(statSync(at('new')).mode & 0o777).toBe(0o755);
    const half = `600\troot:root\t3\t${at('d')}\nabc600\troot:root\t9\t${at('e')}\nab`;
    expect(await connection.run(script(WRITE_FILES, '2'), { stdin: half })).toMatchObject({ code: 1, stderr: 'the input ended early\n' });
    expect(existsSync(at('d'))).toBe(false);
  });

  test('SET_UNIT, RELOAD_AND_SHOW: stop if systemctl fails', async () => {
    expect((await connection.run(script(SET_UNIT, 'no-such-thing-of-trivet.service', at('mark'), 'start'))).code).not.toBe(0);
    expect((await connection.run(script(SET_UNIT, 'x', ''))).code).toBe(0);
  });

  test('BATCH: fails if the results cannot be stored, as when /run is full', async () => {
    // Its output is a file in the directory of the results.
    const lose = 'exec 3>&1; rm -r "$(dirname "$(readlink /proc/self/fd/3)")"';
    await expect(runBatch(session, 'ask', [['sh', '-c', lose]])).rejects.toThrow('df /run');
  });

  test('BATCH: deletes the results of one that was killed, and not those of one that runs', async () => {
    const place = `exec 3>&1; directory=$(dirname "$(readlink /proc/self/fd/3)"); owner=\${directory%.*}`;
    const die = `${place}; echo "$directory" > "$0"; kill -KILL "\${owner##*.}"`;
    await expect(runBatch(session, 'ask', [['sh', '-c', die, at('left')]])).rejects.toThrow();
    const slow = runBatch(session, 'ask', [['sh', '-c', 'touch "$0.runs"; until [ -e "$0" ]; do sleep 0.05; done; echo whole', at('go')]]);
    await expect.poll(() => existsSync(at('go.runs'))).toBe(true);
    await runBatch(session, 'ask', [['touch', at('go')]]);
    expect([existsSync(readFileSync(at('left'), 'utf8').trim()), (await slow)[0]?.stdout]).toEqual([false, 'whole\n']);
  });

  test('BATCH: returns separate results in the order of the commands', async () => {
    const answers = await runBatch(session, 'ask', [
      ['sh', '-c', 'sleep 0.2; printf "a\\n\\n"'],
      ['sh', '-c', 'echo reason >&2; false'],
      ['echo', "it's"],
      ['printf', 'no newline'],
    ]);
    expect(answers).toEqual([
      { code: 0, stdout: 'a\n\n', stderr: '' },
      { code: 1, stdout: '', stderr: 'reason\n' },
      { code: 0, stdout: "it's\n", stderr: '' },
      { code: 0, stdout: 'no newline', stderr: '' },
    ]);
  });

  test('BATCH: runs more commands than fit into an argument, each once, and at most 24 at a time', async () => {
    const count = 'mkdir "$1/$2" && touch "$1/$2.runs" && sleep 0.05 && ls "$1" | grep -c runs; rm "$1/$2.runs"; echo $2 >&2';
    mkdirSync(at('batch'));
    const commands = Array.from({ length: 100 }, (_, index) => ['sh', '-c', count, 'x'.repeat(2000), at('batch'), String(index)]);
    const answers = await runBatch(session, 'ask', commands);
    expect(answers.map(({ stderr }) => stderr)).toEqual(commands.map((_, index) => `${index}\n`));
    expect(Math.max(...answers.map(({ stdout }) => Number(stdout)))).toBeLessThanOrEqual(24);
  });

  test('BATCH: runs nothing if its input is cut off', async () => {
    const { code } = await connection.run(script(BATCH, 'end'), { stdin: `'touch ${at('cut')}' 'true'` });
    expect([code, existsSync(at('cut'))]).toEqual([1, false]);
  });

  test('LINK: creates and replaces a link', async () => {
    for (const target of ['one', 'two']) {
      const link = { kind: 'link', path: at('new directory/link'), target } as const;
      expect(await isDone(link)).toBe(false);
      await apply(link);
      expect(await isDone(link)).toBe(true);
    }
  });

  test('REMOVE: deletes a tree, and rejects top-level and relative paths', async () => {
    mkdirSync(at('tree/below'), { recursive: true });
    writeFileSync(at('tree/below/file'), '');
    const remove = { kind: 'remove', path: at('tree') } as const;
    expect(await isDone(remove)).toBe(false);
    await apply(remove);
    expect(existsSync(at('tree'))).toBe(false);
    expect(await isDone(remove)).toBe(true);
    for (const path of ['/', '/etc', '/etc/', '//etc', '/etc/../usr', 'relative/path']) {
      await expect(apply({ kind: 'remove', path })).rejects.toMatchObject({ code: 'INTERNAL' });
    }
  });

  const touch = (more: Partial<Extract<Action, { kind: 'command' }>> = {}) =>
    ({
      kind: 'command',
      argv: ['sh', '-c', `cat > '${at('made')}'`],
      check: ['test', '-e', at('made')],
      timeoutSeconds: 20,
      ...more,
    }) as const;

  test('COMMAND: runs once with its standard input, and leaves no copy of it', async () => {
    expect(await apply(touch({ stdin: new Secret("it's\nsecret") }))).toBe('changed');
    expect(readFileSync(at('made'), 'utf8')).toBe("it's\nsecret");
    expect(await apply(touch({ stdin: 'other' }))).toBe('unchanged');
    expect(readFileSync(at('made'), 'utf8')).toBe("it's\nsecret");
    expect(readdirSync(at('run/trivet'))).toEqual(['machine.lock']);
    expect(readFileSync(at('var/log/trivet/phase-the-step.log'), 'utf8')).toMatch(/^--- \d{4}-\d\d-\d\dT[\d:]+Z tester@here: the step\n$/);
  });

  test('COMMAND: a failure contains the last lines of this run, without secrets', async () => {
    const failing = touch({
      argv: ['sh', '-c', 'seq 1 30; echo token abcdef.0123456789abcdef; cat >&2; exit 3'],
      stdin: new Secret('my password'),
      hint: 'FileStates there.',
    });
    await expect(apply(failing)).rejects.toThrow();
    await expect(apply(failing)).rejects.toMatchObject({
      code: 'STEP_FAILED',
      message: 'the step: sh failed with exit status 3',
      remedy: 'FileStates there.',
      log: 'here:/var/log/trivet/phase-the-step.log',
      findings: [...Array.from({ length: 13 }, (_, index) => String(index + 18)), 'token «secret»', '«secret»'],
    });
  });

  test('COMMAND: kills the command and its child processes after the timeout', async () => {
    const slow = touch({ argv: ['sh', '-c', `sleep 60 & echo $! > '${at('pid')}'; wait`], timeoutSeconds: 1 });
    await expect(apply(slow)).rejects.toMatchObject({ message: 'the step: sh did not finish within 1 s and was killed' });
    const stat = `/proc/${readFileSync(at('pid'), 'utf8').trim()}/stat`;
    // A zombie is dead, too: the first process of a container may not reap it.
    await until(() => !existsSync(stat) || / Z /.test(readFileSync(stat, 'utf8')));
  });

  test('COMMAND: repeats a check that fails once after the command', async () => {
    const check = ['sh', '-c', `echo >> '${at('checks')}'; [ "$(wc -l < '${at('checks')}')" -ge 4 ]`];
    await apply(touch({ argv: ['true'], check }));
    expect(readFileSync(at('checks'), 'utf8')).toBe('\n'.repeat(4));
  });

  test('COMMAND: reports a check that still fails afterwards', async () => {
    await expect(apply(touch({ argv: ['true'] }))).rejects.toMatchObject({
      message: expect.stringContaining('true ran, but its check still fails'),
    });
  });

  test('COMMAND: does not start with truncated input', async () => {
    const argv = script(COMMAND, COMMAND_INSIDE, 'half', '10', '5', '5', 'header', 'false', 'touch', at('made'));
    expect(await connection.run(argv, { stdin: 'half' })).toMatchObject({ stdout: 'truncated\n' });
    expect(existsSync(at('made'))).toBe(false);
  });

  test('COMMAND: a wait for the lock names the command that holds it', async () => {
    const hold = `touch '${at('held')}'; until [ -e '${at('go')}' ]; do sleep 0.02; done`;
    const other = connection.run(
      script(COMMAND, COMMAND_INSIDE, 'slow', '0', '20', '20', 'ana@there: slow work', 'test -e /dev/null/no', 'sh', '-c', hold),
    );
    await until(() => existsSync(at('held')));
    const messages: string[] = [];
    const emit: HostSession['emit'] = (event) => {
      if (event.kind === 'progress') messages.push(event.message);
      writeFileSync(at('go'), '');
    };
    expect(await executeStep({ ...session, emit }, step(touch()))).toBe('changed');
    expect(messages).toEqual([expect.stringMatching(/^here: has waited \d+ s for another command \(ana@there: slow work\)$/)]);
    await other;
  });

  test('COMMAND: work in parts reports the progress of each', async () => {
    const part = `echo >> '${at('parts')}'; count=$(wc -l < '${at('parts')}'); echo "$count of 3"; [ $count = 3 ] || exit 75; touch '${at('made')}'`;
    const messages: string[] = [];
    const emit: HostSession['emit'] = (event) => void (event.kind === 'progress' && messages.push(event.message));
    expect(await executeStep({ ...session, emit }, step(touch({ argv: ['sh', '-c', part], inParts: true })))).toBe('changed');
    expect(messages).toEqual(['here: 1 of 3', 'here: 2 of 3']);
  });

  test('COMMAND: continues when the connection breaks; the next run waits for it and does not repeat it', async () => {
    const argv = [
      'sh',
      '-c',
      `echo run >> '${at('runs')}'; until [ -e '${at('go')}' ]; do sleep 0.02; done; echo end; touch '${at('made')}'`,
    ];
    const whole = script(COMMAND, COMMAND_INSIDE, 'slow', '0', '20', '20', 'header', `test -e '${at('made')}'`, ...argv);
    const [program = '', ...args] = movedArgv(directory, shell, whole);
    const outer = spawn(program, args, { stdio: ['pipe', 'pipe', 'ignore'], detached: true });
    outer.stdin?.end();
    await until(() => existsSync(at('runs')));
    process.kill(-(outer.pid ?? 0), 'SIGKILL');
    const next = apply({ kind: 'command', argv, check: ['test', '-e', at('made')], timeoutSeconds: 20 });
    await sleep(100);
    await writeFile(at('go'), '');
    expect(await next).toBe('unchanged');
    expect(readFileSync(at('runs'), 'utf8')).toBe('run\n');
    expect(readFileSync(at('var/log/trivet/slow.log'), 'utf8')).toMatch(/end\n$/);
  });

  async function until(condition: () => boolean) {
    for (let i = 0; i < 200 && !condition(); i += 1) await sleep(20);
    expect(condition()).toBe(true);
  }
});

test('HOLD_LOCK: holds the lock while it receives input, and reports the holder', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'trivet-lock-'));
  const start = (owner: string) => {
    const child = spawn('bash', ['-c', HOLD_LOCK.replaceAll('/run/trivet', directory), 'x', owner], { stdio: ['pipe', 'pipe', 'inherit'] });
    const first = new Promise<string>((resolve) => child.stdout.setEncoding('utf8').once('data', resolve));
    const ended = new Promise((resolve) => child.once('close', resolve));
    return { child, first, ended };
  };
  try {
    const one = start('the first');
    expect(await one.first).toBe('held\n');
    const two = start('the second');
    expect(await two.first).toBe('locked the first\n');
    one.child.stdin.end();
    await one.ended;
    const three = start('the third');
    expect(await three.first).toBe('held\n');
    three.child.stdin.end();
    await three.ended;
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
});
