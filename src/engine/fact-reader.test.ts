import { expect, test } from 'vitest';
import { batchCommands, connectTo, fakeHost } from '../../test/fake-host/fake-machine.ts';
import type { Connection } from '../model/connection.ts';
import type { Fact } from '../model/fact.ts';
import { batchingFactReader } from './fact-reader.ts';

const fact = (name: string): Fact<string> => ({ name, argv: [name], parse: ({ stdout }) => stdout });

test('batchingFactReader: a command that hangs fails, and has no empty output; the others are read', async () => {
  const host = fakeHost('m1');
  const run: Connection['run'] = async (argv, options) => {
    const [separator, commands] = [argv.at(-1), batchCommands(String(options?.stdin))];
    const answer = (command: string) => (command === 'hangs' ? '124\n\n' : '0\nfine\n');
    return { code: 0, stdout: commands.map((command) => `${separator} ${answer(command)}`).join(''), stderr: '' };
  };
  const unused = () => Promise.reject(new Error('not used'));
  const machine: Connection = {
    host,
    run,
    read: unused,
    write: unused,
    upload: unused,
    download: unused,
    hold: unused,
    close: async () => undefined,
  };
  const read = batchingFactReader({ connect: connectTo(machine), signal: new AbortController().signal });
  const [hanging, other] = await Promise.allSettled([read(host, fact('hangs')), read(host, fact('works'))]);
  expect(hanging).toMatchObject({ status: 'rejected', reason: { code: 'CONNECTION_TIMEOUT' } });
  expect(other).toMatchObject({ status: 'fulfilled', value: 'fine' });
});
