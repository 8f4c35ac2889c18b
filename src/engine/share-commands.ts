/** Lets facts share one command: ten lists of the API then cost one program and one handshake. */

import { chunks } from '../model/chunks.ts';
import type { RunResult } from '../model/connection.ts';
import { endOfPart, type Part, type ReadFact } from '../model/fact.ts';
import type { Host } from '../model/host.ts';

/** The output waits in the host's memory. */
const mostWords = 16;

type Waiting = Map<string, PromiseWithResolvers<Part>>;

/** Caches like `read`, which runs the commands. */
export function sharingCommands(read: ReadFact): ReadFact {
  const [parts, waiting] = [new Map<string, Promise<Part>>(), new Map<string, Waiting>()];
  const results = new Map<string, Promise<RunResult | undefined>>();
  const run = (host: Host, argv: readonly string[], all: Waiting): void => {
    for (const some of chunks([...all], mostWords)) {
      const whole = [...argv, ...some.map(([word]) => word)];
      const name = whole.slice(3).join(' ');
      const printed = read(host, { name, argv: whole, secret: true, parse: ({ stdout }) => stdout.split(endOfPart).slice(0, -1) });
      for (const [index, [, { resolve, reject }]] of some.entries())
        printed.then((each) => resolve({ text: each[index] ?? each.at(-1) ?? '', isOwn: index < each.length }), reject);
    }
  };
  const part = (host: Host, argv: readonly string[], word: string): Promise<Part> => {
    const command = [host.name, host.address, ...argv].join('\0');
    return cached(parts, `${command}\0${word}`, () => {
      const promised = Promise.withResolvers<Part>();
      const others = cached(waiting, command, () => {
        // After all promises that can go on now, and before a batch leaves.
        queueMicrotask(() => process.nextTick(() => waiting.delete(command) && run(host, argv, others)));
        return new Map();
      });
      others.set(word, promised);
      return promised.promise;
    });
  };
  return async (host, fact) => {
    const { shared } = fact;
    if (shared === undefined) return read(host, fact);
    const result = await cached(results, [host.name, host.address, fact.name].join('\0'), async () => {
      const stdout = shared.output(await Promise.all(shared.words.map((word) => part(host, shared.argv, word))));
      return stdout === undefined ? undefined : { code: 0, stdout, stderr: '' };
    });
    return result === undefined ? read(host, fact) : fact.parse(result, host);
  };
}

function cached<T>(map: Map<string, T>, key: string, make: () => T): T {
  const value = map.get(key) ?? make();
  map.set(key, value);
  return value;
}
