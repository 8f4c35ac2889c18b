/** What people must know about the endpoint that a move leaves. */

import type { Cluster } from '../../model/cluster.ts';
import { age } from '../../model/text.ts';
import type { FormerClient } from '../../operations/endpoint-move/former-clients.ts';

/** trivet retires only what it has installed. */
export function ownBalancerNotes(
  { hosts }: Pick<Cluster, 'hosts'>,
  { scheme, endpoint: { address } }: Pick<Cluster, 'scheme' | 'endpoint'>,
): readonly string[] {
  if (scheme.balancer !== 'user' || hosts.some(({ internalAddress }) => internalAddress === address)) return [];
  return [`your own load balancer still serves ${address}: stop it when no client outside the cluster uses it any more`];
}

/** Some may connect too seldom to be noticed while the command waits. */
export function formerClientsText(clients: readonly FormerClient[]): string {
  const lines = clients.slice(0, 10).map(({ address, secondsAgo }) => `  ${address} ${age(secondsAgo * 1000)} ago\n`);
  const others = clients.length > lines.length ? `  and ${clients.length - lines.length} more\n` : '';
  return clients.length === 0 ? '' : `Clients of the old endpoint in the last 24 hours:\n${lines.join('')}${others}`;
}
