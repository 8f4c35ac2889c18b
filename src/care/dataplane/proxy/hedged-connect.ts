/** Connects to the backend that answers first: tries a second one if the first does not answer soon. */

import { connect, type Socket } from 'node:net';
import type { Address } from '../../address.ts';

export interface Connected {
  readonly backend: Address;
  readonly socket: Socket;
}

/** Delay before the next backend is tried too. */
const hedgeMs = 100;
const limitMs = 5000;

/** Bytes that a socket buffers before the other side must wait. */
export const bufferBytes = 1024 * 1024;

/** Tries the backends in this order; a refusal moves on at once. undefined: none accepted. Closes the slower connections. */
export function hedgedConnect(backends: readonly Address[], signal: AbortSignal): Promise<Connected | undefined> {
  return new Promise((resolve) => {
    const pending = new Set<Socket>();
    let next = 0;
    let hedge: NodeJS.Timeout | undefined;

    const finish = (winner: Connected | undefined) => {
      clearTimeout(hedge);
      clearTimeout(limit);
      signal.removeEventListener('abort', giveUp);
      for (const socket of pending) if (socket !== winner?.socket) socket.destroy();
      pending.clear();
      resolve(winner);
    };
    const giveUp = () => finish(undefined);
    const limit = setTimeout(giveUp, limitMs);
    signal.addEventListener('abort', giveUp, { once: true });

    const attempt = () => {
      clearTimeout(hedge);
      const backend = backends[next];
      next += 1;
      if (backend === undefined) {
        if (pending.size === 0) finish(undefined);
        return;
      }
      const { ip, port } = backend;
      const socketOptions = { host: ip, port, allowHalfOpen: true, noDelay: true, highWaterMark: bufferBytes };
      const socket = connect(socketOptions);
      pending.add(socket);
      const failed = () => {
        if (pending.delete(socket)) attempt();
      };
      socket.once('error', failed).once('connect', () => {
        socket.off('error', failed);
        finish({ backend, socket });
      });
      hedge = setTimeout(attempt, hedgeMs);
    };
    attempt();
  });
}
