import { mkdtempSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { exampleStatus } from '../../../test/care/example-status.ts';
import { serveStatus } from '../../care/show/serve-status.ts';
import { followCareStates } from './backend-states.ts';

test('followCareStates: gets each change, also after a restart, and asks an older daemon for its status', async () => {
  const socket = join(mkdtempSync(join(tmpdir(), 'trivet-states-')), 'care.sock');
  const ending = new AbortController();
  onTestFinished(() => ending.abort());
  const { signal } = ending;
  const read = followCareStates(socket, signal);
  const becomes = (wanted: unknown) => expect.poll(read, { timeout: 60_000 }).toEqual(wanted);
  const common = { socket, signal, metrics: undefined, status: () => exampleStatus, lastTurnMs: () => 0, nowMs: () => 0 };
  for (const first of ['UP', 'DRAIN']) {
    const states = { one: first };
    const server = await serveStatus({ ...common, states: () => states });
    await becomes({ one: first });
    states.one = 'DOWN';
    server.sendStates();
    await becomes({ one: 'DOWN' });
    await server.close();
    await becomes(undefined);
  }
  createServer(({ url }, response) => response.writeHead(url === '/status' ? 200 : 404).end(JSON.stringify(exampleStatus))).listen({
    path: socket,
    signal,
  });
  await becomes(Object.fromEntries(exampleStatus.backends.map(({ address, state }) => [address, state])));
});
