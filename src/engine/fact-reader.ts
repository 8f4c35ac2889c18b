/** Reads facts from hosts, and caches them: several plans or checks may need the same one. */

import type { Connect, RunResult } from '../model/connection.ts';
import type { Fact, ReadFact } from '../model/fact.ts';
import { Failure } from '../model/failure.ts';
import type { Host } from '../model/host.ts';
import { runBatch, timedOut } from './run-batch.ts';
import { sharingCommands } from './share-commands.ts';

export interface FactReaderInput {
  readonly connect: Connect;
  readonly mode: 'plan' | 'apply';
  readonly signal: AbortSignal;
}

/** Results of lasting facts, which phases share. undefined once a step has begun: until the next stage, every phase reads them itself. */
export interface SharedFacts {
  results: Map<string, Promise<RunResult>> | undefined;
}

/** In plan mode, returns a fact's `instead` rather than running a command that creates something. */
export function factReader({ connect, mode, signal }: FactReaderInput, shared?: SharedFacts): ReadFact {
  const results = new Map<string, Promise<RunResult>>();
  const result = <T>(host: Host, fact: Fact<T>): Promise<RunResult> => {
    const key = keyOf(host, fact);
    const common = fact.lasting ? shared?.results : undefined;
    const known = results.get(key) ?? common?.get(key);
    if (known !== undefined) {
      // The phase keeps this result, even if another phase begins a step.
      results.set(key, known);
      return known;
    }
    const reading = readAlone({ connect, signal }, host, fact);
    results.set(key, reading);
    common?.set(key, reading);
    return reading;
  };
  return sharingCommands(async (host, fact) => {
    if (mode === 'plan' && fact.instead !== undefined) return fact.instead;
    return fact.parse(await result(host, fact), host);
  });
}

type Reading = Pick<FactReaderInput, 'connect' | 'signal'>;
type Command = Omit<Fact<unknown>, 'parse' | 'instead'>;

async function readAlone({ connect, signal }: Reading, host: Host, { argv, stdin, timeoutSeconds = 60 }: Command): Promise<RunResult> {
  const connection = await connect(host, signal);
  return connection.run(argv, { timeoutSeconds, signal, ...(stdin === undefined ? {} : { stdin }) });
}

interface Request {
  readonly command: Command;
  readonly answer: (result: RunResult) => void;
  readonly fail: (error: unknown) => void;
}

/**
 * For many facts: those requested at the same moment, or while the connection opens, take one round trip per host. A command that hangs ends
 * after a minute, and only its own fact fails. `timeoutSeconds`: of a round trip; after a shorter one all its facts fail.
 */
export function batchingFactReader({ timeoutSeconds, ...reading }: Reading & { readonly timeoutSeconds?: number }): ReadFact {
  const { connect, signal } = reading;
  const results = new Map<string, Promise<RunResult>>();
  const waiting = new Map<string, Request[]>();
  const run = async (host: Host) => {
    const take = () => {
      const requests = waiting.get(idOf(host)) ?? [];
      waiting.delete(idOf(host));
      return requests;
    };
    let requests: readonly Request[] = [];
    try {
      const connection = await connect(host, signal);
      await new Promise(setImmediate);
      requests = take();
      const commands = requests.map(({ command }) => command.argv);
      const answers = await runBatch({ connection, signal }, 'read the state of the host', commands, timeoutSeconds);
      for (const [index, { command, answer, fail }] of requests.entries()) {
        const result = answers[index];
        // Without its output, a host with a disk that hangs would look reinstalled.
        if (result === undefined || result.code === timedOut) fail(unanswered(host, command));
        else answer(result);
      }
    } catch (error) {
      for (const { fail } of [...requests, ...(requests.length === 0 ? take() : [])]) fail(error);
    }
  };
  const request = (host: Host, command: Command): Promise<RunResult> => {
    if (command.slow || command.stdin !== undefined) return readAlone(reading, host, command);
    const { promise, resolve, reject } = Promise.withResolvers<RunResult>();
    const one = { command, answer: resolve, fail: reject };
    const others = waiting.get(idOf(host));
    if (others === undefined) {
      waiting.set(idOf(host), [one]);
      void run(host);
    } else others.push(one);
    return promise;
  };
  return sharingCommands(async (host, fact) => {
    const key = keyOf(host, fact);
    const result = results.get(key) ?? request(host, fact);
    results.set(key, result);
    return fact.parse(await result, host);
  });
}

/** As after the timeout of a command that runs alone. */
function unanswered({ name }: Host, command: Command): Failure {
  return new Failure('CONNECTION_TIMEOUT', `${command.name} on ${name} did not finish within a minute and was killed`, {
    host: name,
    remedy: `find out what keeps ${name} busy, such as a disk that hangs: dmesg | tail`,
  });
}

function keyOf(host: Host, { name }: Command): string {
  return `${idOf(host)}\0${name}`;
}

/** While a host is replaced, the old and the new one may have the same name. */
function idOf({ name, address }: Host): string {
  return `${name}\0${address}`;
}
