/** Reads the health of each API server as the load balancer sees it, from the sockets of haproxy and trivet care. */

import { get } from 'node:http';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import * as z from 'zod';
import { fetchStatus } from '../../care/show/fetch-status.ts';
import { type BalancerBackend, haproxyBackends } from '../../components/balancer/balancer-health.ts';
import { parseJson } from '../../model/json.ts';

const statesSchema = z.record(z.string(), z.enum(['UP', 'SUSPECT', 'DRAIN', 'DOWN']));

export type BackendState = z.infer<typeof statesSchema>[string];

const timeoutMs = 1000;

/** Keyed by the backend's name; undefined if haproxy does not answer. */
export async function haproxyStates(socketPath: string): Promise<Readonly<Record<string, BackendState>> | undefined> {
  try {
    const socket = connect({ path: socketPath, signal: AbortSignal.timeout(timeoutMs) }).end('show stat -1 4 -1\n');
    const backends = haproxyBackends((await text(socket)).split('\n'));
    return backends && Object.fromEntries(backends.map((backend) => [backend.name, stateOf(backend)]));
  } catch {
    return undefined;
  }
}

/** Returns a function that reads the states which trivet care has sent last. An older one sends none, and is asked each time. */
export function followCareStates(socketPath: string, signal: AbortSignal): () => ReturnType<typeof careStates> {
  let latest: z.infer<typeof statesSchema> | undefined;
  let mayFollow = true;
  const follow = (): void => {
    let isOlder = false;
    mayFollow = false;
    get({ socketPath, path: '/states', signal, agent: false }, (response) => {
      isOlder = response.statusCode === 404;
      createInterface(response)
        .on('error', () => undefined)
        .on('line', (line) => {
          latest = statesSchema.safeParse(parseJson(line)).data;
        });
    })
      .on('error', () => undefined)
      .once('close', () => {
        [latest, mayFollow] = [undefined, !isOlder];
      });
  };
  return async () => {
    if (mayFollow) follow();
    return latest ?? (await careStates(socketPath));
  };
}

/** Keyed by the backend's address; undefined if trivet care does not answer. */
async function careStates(socketPath: string): Promise<Readonly<Record<string, BackendState>> | undefined> {
  try {
    const { backends } = await fetchStatus(socketPath, AbortSignal.timeout(timeoutMs));
    return Object.fromEntries(backends.map(({ address, state }) => [address, state]));
  } catch {
    return undefined;
  }
}

/** haproxy keeps a backend UP during its first failed checks; only the result of the last check shows them. */
function stateOf({ state, lastCheck }: BalancerBackend): BackendState {
  if (state === 'UP') return lastCheck === '' || /^L\dOK/.test(lastCheck) ? 'UP' : 'SUSPECT';
  return state === 'DRAIN' || state === 'NOLB' ? 'DRAIN' : 'DOWN';
}
