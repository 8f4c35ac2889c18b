/** Keeps one nft process that runs a transaction for each line: 1.5 ms each, where a new process costs 45. */

import { type ChildProcess, spawn } from 'node:child_process';
import { Failure, messageOf } from '../../../model/failure.ts';
import { parseJson } from '../../../model/json.ts';
import { errorOutput, programEnvironment, runProgram } from '../run-program.ts';

export interface NftAnswer {
  /** Parsed listings, one for each existing object that was listed. */
  readonly listings: readonly unknown[];
  /** nft's error output; empty: none. */
  readonly errors: string;
}

export interface NftSession {
  /** Runs each line as its own transaction. Throws CARE_DATAPLANE if nft can neither be kept running nor started again. */
  readonly send: (...lines: readonly string[]) => Promise<NftAnswer>;
  readonly close: () => Promise<void>;
}

export interface NftSessionOptions {
  /** The interactive command; default `nft -j -i`. */
  readonly interactive?: readonly string[];
  /** The command for one transaction on standard input; default `nft -j -f -`. */
  readonly single?: readonly string[];
  /** Timeout of an answer. Default 5 s. */
  readonly timeoutMs?: number;
  /** Called once when nft cannot be kept running and each transaction needs a process. */
  readonly fellBack?: (why: string) => void;
}

/** A query with a constant one-line answer that needs no kernel: once it arrives, the answers before it are complete. */
const marker = { line: 'describe ip saddr', answer: 'payload expression' };

/** Starts nft with the first transaction. Transactions run one after another. */
export function openNftSession(options: NftSessionOptions = {}): NftSession {
  const { interactive = ['nft', '-j', '-i'], single = ['nft', '-j', '-f', '-'], timeoutMs = 5000 } = options;
  let process: Coprocess | undefined;
  let turn: Promise<unknown> = Promise.resolve();
  let failures = 0;
  let toldFallback = false;

  const askStaying = async (lines: readonly string[]): Promise<NftAnswer> => {
    if (process === undefined || process.ended()) process = startCoprocess(interactive);
    try {
      const answer = await process.send(lines, timeoutMs);
      failures = 0;
      return answer;
    } catch (error) {
      process.kill();
      process = undefined;
      throw error;
    }
  };

  const send = async (lines: readonly string[]): Promise<NftAnswer> => {
    // Transactions describe a state, so that running one twice does no harm.
    while (failures < 2) {
      try {
        return await askStaying(lines);
      } catch (error) {
        failures += 1;
        if (failures === 2 && !toldFallback) {
          toldFallback = true;
          options.fellBack?.(messageOf(error));
        }
      }
    }
    const answer = await askEach(single, lines);
    // nft may only have been killed twice: try to keep it running again with the next transaction.
    failures = 1;
    return answer;
  };

  return {
    send: (...lines) => {
      const answer = turn.then(() => send(lines));
      turn = answer.catch(() => undefined);
      return answer;
    },
    close: async () => {
      await turn;
      await process?.end();
      process = undefined;
    },
  };
}

async function askEach(argv: readonly string[], lines: readonly string[]): Promise<NftAnswer> {
  const listings: unknown[] = [];
  let errors = '';
  for (const line of lines) {
    const result = await runProgram(argv, `${line}\n`);
    if (result.code !== 0) errors += `${errorOutput(result)}\n`;
    else if (result.stdout.trim() !== '') listings.push(parseJson(result.stdout));
  }
  return { listings, errors };
}

interface Coprocess {
  readonly send: (lines: readonly string[], timeoutMs: number) => Promise<NftAnswer>;
  readonly ended: () => boolean;
  readonly kill: () => void;
  readonly end: () => Promise<void>;
}

function startCoprocess([program = 'nft', ...rest]: readonly string[]): Coprocess {
  const child = spawn(program, rest, { stdio: ['pipe', 'pipe', 'pipe'], env: programEnvironment() });
  const output = { lines: '', errors: '' };
  let wake: () => void = () => undefined;
  let death: Failure | undefined;
  const died = (why: string, cause?: unknown) => {
    death ??= new Failure('CARE_DATAPLANE', `cannot keep nft running: ${why}`, { cause });
    wake();
  };
  child.once('error', (error) => died(error.message, error));
  child.once('close', (code, signal) =>
    died(`it ended with ${signal ?? `status ${code}`}${output.errors === '' ? '' : `: ${output.errors.trim()}`}`),
  );
  child.stdin.on('error', () => undefined);
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output.lines += text;
    wake();
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    output.errors += text;
  });

  const send = async (lines: readonly string[], timeoutMs: number): Promise<NftAnswer> => {
    output.lines = '';
    output.errors = '';
    let late = false;
    const timer = setTimeout(() => {
      late = true;
      wake();
    }, timeoutMs);
    try {
      child.stdin.write(`${[...lines, marker.line].join('\n')}\n`);
      while (!isComplete(output.lines)) {
        if (death !== undefined) throw death;
        if (late) throw new Failure('CARE_DATAPLANE', `nft did not answer within ${timeoutMs} ms`);
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
      }
    } finally {
      clearTimeout(timer);
    }
    // Errors were written before the marker's answer, but to another pipe: read it in one more turn of the event loop.
    for (let rounds = 0; rounds < 2; rounds++) await new Promise((resolve) => setImmediate(resolve));
    const texts = output.lines.split('\n').filter((line) => line.startsWith('{'));
    return { listings: texts.map(parseJson), errors: output.errors.trim() };
  };

  return {
    send,
    ended: () => death !== undefined,
    kill: () => void child.kill('SIGKILL'),
    end: () => endOf(child, () => death !== undefined),
  };
}

function isComplete(output: string): boolean {
  return output.endsWith('\n') && output.slice(output.lastIndexOf('\n', output.length - 2) + 1).startsWith(marker.answer);
}

async function endOf(child: ChildProcess, ended: () => boolean): Promise<void> {
  if (ended()) return;
  const closed = new Promise((resolve) => child.once('close', resolve));
  child.stdin?.end();
  const timer = setTimeout(() => child.kill('SIGKILL'), 1000);
  await closed;
  clearTimeout(timer);
}
