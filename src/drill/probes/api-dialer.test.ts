import { once } from 'node:events';
import { createServer } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { throwawayPki } from '../../../test/care/throwaway-pki.ts';
import { apiDialer } from './api-dialer.ts';

const pki = throwawayPki();
const tls = createTlsServer(pki.server(['IP:127.0.0.1']), (socket) => socket.on('error', () => undefined));
afterAll(pki.remove);

/** Accepts at once, and begins the handshake after that time; undefined: never. */
async function server(afterMs: number | undefined) {
  const plain = createServer({ pauseOnConnect: true }, (socket) => {
    if (afterMs === undefined) socket.on('error', () => undefined).resume();
    else setTimeout(() => tls.emit('connection', socket), afterMs);
  }).listen(0, '127.0.0.1');
  await once(plain, 'listening');
  onTestFinished(() => void plain.close());
  const address = plain.address();
  return { address: '127.0.0.1', port: typeof address === 'object' ? Number(address?.port) : 0 };
}

test.for([
  [0, [200, undefined]],
  [1, [undefined, 200]],
] as const)('apiDialer: reaches a slow server at place %i beside a frozen one', async ([place, delays]) => {
  const endpoints = await Promise.all(delays.map(server));
  const socket = await apiDialer({ endpoints, ca: pki.ca, dialMs: 20 }).dial('http/1.1', 60_000);
  expect(socket.remotePort).toBe(endpoints[place]?.port);
  socket.destroy();
});
