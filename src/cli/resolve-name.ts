/** What OpenSSH and DNS know about a host name in another tool's file. trivet's cluster file has addresses. */

import { lookup } from 'node:dns/promises';
import { runLocal } from '../local/run-local.ts';
import { parseIpv4 } from '../model/ipv4.ts';
import type { ResolvedName } from '../spec/import/complete-cluster.ts';

/** Connects to no host. undefined if the name has no IPv4 address. */
export async function resolveName(name: string): Promise<ResolvedName | undefined> {
  const ofName = await sshSettings(name);
  const hostname = ofName.get('hostname') ?? name;
  const address = parseIpv4(hostname) === undefined ? await ipv4Of(hostname) : hostname;
  if (address === undefined) return undefined;
  const ofAddress = await sshSettings(address);
  const own = (key: string) => (ofName.get(key) === ofAddress.get(key) ? undefined : ofName.get(key));
  const port = own('port');
  return {
    address,
    ssh: { user: own('user'), port: port === undefined ? undefined : Number(port), keyFile: own('identityfile') },
    jumps: own('proxyjump') !== undefined || own('proxycommand') !== undefined,
  };
}

async function ipv4Of(name: string): Promise<string | undefined> {
  try {
    return (await lookup(name, { family: 4 })).address;
  } catch {
    return undefined;
  }
}

/** The first value of each option that applies to this host; none if OpenSSH is missing. */
async function sshSettings(host: string): Promise<ReadonlyMap<string, string>> {
  const result = await runLocal(['ssh', '-G', '--', host], { timeoutSeconds: 5 }).catch(() => undefined);
  const lines = result?.code === 0 ? result.stdout.split('\n') : [];
  return new Map(lines.toReversed().map((line) => [line.split(' ')[0] ?? '', line.slice(line.indexOf(' ') + 1)]));
}
