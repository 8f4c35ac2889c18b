/** The clients that still use the former endpoint. Most do not stay connected, so new connections are counted for some time. */

import { type EndpointMove, portsLeft } from '../../components/endpoint-move/endpoint-move.ts';
import { programsLeft } from '../../components/endpoint-move/move-obstacle.ts';
import { shellProgram } from '../../components/shell-program.ts';
import { undoTable } from '../../components/undo.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { Phase } from '../../model/phase.ts';

const clientsTable = 'trivet-endpoint-clients';
/** Longer than the interval of a client that connects once a minute. */
const usualQuietSeconds = 90;

/** The hosts on which clients may use the former endpoint. Hosts that have not joined yet have none. */
function hostsLeft(cluster: Cluster, move: EndpointMove): readonly Host[] {
  return programsLeft(cluster, move).length === 0
    ? []
    : [...cluster.hosts.filter(({ name }) => move.members.includes(name)), ...move.former];
}

/** Once the nodes' own clients have moved: endpointUnused() needs the connections of some time, and the next stages take some anyway. */
export function countClients(move: EndpointMove, quietSeconds = usualQuietSeconds): Phase {
  const { address } = move.from.endpoint;
  return {
    name: 'count-clients',
    summary: 'count new connections to the former endpoint',
    usualSeconds: 1,
    hosts: (cluster) => hostsLeft(cluster, move),
    adopted: true,
    plan: async ({ host }) => [
      {
        id: 'count-clients/rules',
        host: host.name,
        title: `count new connections to ${address}`,
        action: {
          kind: 'command',
          argv: [...clientsProgram(move, quietSeconds), '--count'],
          check: [...clientsProgram(move, quietSeconds), '--counts'],
          timeoutSeconds: 60,
          hint: `nft list table inet ${clientsTable}`,
        },
        undo: undoTable(`inet ${clientsTable}`),
      },
    ],
  };
}

/** Fails with the clients that are left. */
export function endpointUnused(move: EndpointMove, quietSeconds = usualQuietSeconds): Phase {
  const { address } = move.from.endpoint;
  return {
    name: 'endpoint-unused',
    summary: `wait until no client has used the former endpoint for ${quietSeconds} s`,
    usualSeconds: 60,
    hosts: (cluster) => hostsLeft(cluster, move),
    adopted: true,
    plan: async ({ host }) => [
      {
        id: 'endpoint-unused/wait',
        host: host.name,
        title: `wait until no client has used ${address} for ${quietSeconds} s`,
        action: {
          kind: 'wait',
          argv: clientsProgram(move, quietSeconds),
          everySeconds: 2,
          deadlineSeconds: quietSeconds + 180,
          hint: 'both endpoints serve. Restart the clients above, or give them the new address; then: trivet endpoint retire. To close their connections: trivet endpoint retire --now',
        },
      },
    ],
  };
}

export function clientsProgram(move: EndpointMove, quietSeconds = usualQuietSeconds): readonly string[] {
  const parameters = { address: move.from.endpoint.address, ports: portsLeft(move).join(' '), table: clientsTable, quiet: quietSeconds };
  return ['sh', '-c', shellProgram('components/endpoint-move/endpoint-clients.sh', parameters), 'endpoint-clients'];
}

export interface FormerClient {
  readonly address: string;
  /** Since its last new connection. */
  readonly secondsAgo: number;
}

/** The clients of the last 24 hours, the latest first; fewer if they have not been counted for so long. */
export async function clientsToday(cluster: Cluster, move: EndpointMove, read: ReadFact): Promise<readonly FormerClient[]> {
  const seen = (await Promise.all(hostsLeft(cluster, move).map((host) => read(host, today)))).flat();
  // Its own host and the one that holds the address both know a client.
  const latest = new Map(seen.toSorted((one, other) => other.secondsAgo - one.secondsAgo).map((client) => [client.address, client]));
  return [...latest.values()].toSorted((one, other) => one.secondsAgo - other.secondsAgo);
}

const today: Fact<readonly FormerClient[]> = {
  name: 'former-clients',
  argv: ['nft', '-j', 'list', 'set', 'inet', clientsTable, 'today'],
  parse: ({ stdout }) =>
    Array.from(stdout.matchAll(/"val": *"([\d.]+)", *"expires": *(\d+)/g), ([, address = '', expires]) => ({
      address,
      secondsAgo: 24 * 3600 - Number(expires),
    })),
};
