/** Remembers when each node has last reported, and tells the control-plane nodes. */

import { once } from 'node:events';
import { connect } from 'node:net';
import type { Report, Request } from './peers.ts';

export interface Witness {
  readonly serve: (request: Request) => Promise<Report>;
  readonly silentMs: (node: string) => number;
}

/** Before its start it has answered nobody, so silence counts from then. */
export function witness(now: () => number, answers: (address: string) => Promise<boolean>): Witness {
  const started = now();
  const heard = new Map<string, { readonly at: number; readonly boot: string }>();
  const silentMs = (node: string) => now() - (heard.get(node)?.at ?? started);
  return {
    silentMs,
    serve: async (request) => {
      // A node that only sends is as cut off as a silent one, and takes no lease from the answer.
      if (request.kind === 'ping' && request.isLinked) heard.set(request.node, { at: now(), boot: request.boot });
      const isAnswering = request.kind === 'ping' || (await answers(request.address));
      return { silentMs: silentMs(request.node), boot: heard.get(request.node)?.boot, answers: isAnswering };
    },
  };
}

/** A kernel accepts or refuses a connection to the kubelet's port, however busy its programs are. */
export async function kernelAnswers(host: string): Promise<boolean> {
  const socket = connect({ host, port: 10250 });
  return once(socket, 'connect', { signal: AbortSignal.timeout(1000) })
    .then(
      () => true,
      (error: unknown) => Object(error).code === 'ECONNREFUSED',
    )
    .finally(() => socket.destroy());
}
