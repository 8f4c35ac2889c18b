/** A restore must not bring removed hosts back: their records are in the data that it replaces. */

import * as z from 'zod';
import { type Cluster, masters, reachableHosts } from '../../model/cluster.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { machineId, recordsOf, removalRecord } from '../host/removal-record.ts';
import { shellProgram } from '../shell-program.ts';

export interface Removals {
  /** Names of the records of control-plane nodes. */
  readonly records: readonly string[];
  /** Addresses of load balancers. */
  readonly balancers: readonly string[];
}

/**
 * Asks one member of etcd, which needs neither a quorum nor an apiserver. `reinstalled`: names of hosts whose former machines, which may boot again,
 * count as removed. undefined: it does not answer.
 */
export function knownRemovals(etcdctl: string, reinstalled: readonly string[]): Fact<Removals | undefined> {
  const get = `${etcdctl} --command-timeout=5s --dial-timeout=2s get --consistency=s -w json`;
  const keys = [`${recordKey} --prefix --keys-only`, infoKey, ...reinstalled.map((name) => `${nodeKey}${name}`)];
  return {
    name: `known-removals ${reinstalled.join(' ')}`,
    argv: ['sh', '-c', keys.map((key) => `${get} ${key}`).join(' && ')],
    timeoutSeconds: 60,
    parse: ({ code, stdout }) => (code === 0 ? parseRemovals(stdout) : undefined),
  };
}

const recordKey = '/registry/configmaps/kube-system/trivet-removed-';
const infoKey = '/registry/configmaps/kube-public/cluster-info';
const nodeKey = '/registry/minions/';

const answer = z.object({ kvs: z.array(z.object({ key: z.string(), value: z.string().default('') })).default([]) });

/** Objects are stored as protobuf, which contains their texts as they are, each after its length. */
function parseRemovals(stdout: string): Removals {
  const text = (base64: string) => Buffer.from(base64, 'base64').toString('latin1');
  const entries = stdout
    .split('\n')
    .filter((line) => line.startsWith('{'))
    .flatMap((line) => answer.parse(JSON.parse(line)).kvs)
    .map(({ key, value }) => ({ key: text(key), value: text(value) }));
  const records = entries.flatMap(({ key, value }) => {
    if (key.startsWith(recordKey)) return [key.replace(/.*\//, '')];
    // The machine id, before the system's UUID.
    const machine = key.startsWith(nodeKey) ? /\n ([0-9a-f]{32})[^0-9a-f]/.exec(value)?.[1] : undefined;
    return machine === undefined ? [] : [`${removalRecord(key.slice(nodeKey.length))}${machine}`];
  });
  const info = entries.find(({ key }) => key === infoKey)?.value ?? '';
  const balancers = [...info.matchAll(/trivet\.dev\/removed-balancer-([0-9a-f.:]+)/g)].flatMap(([, address]) => address ?? []);
  return { records: [...new Set(records)], balancers: [...new Set(balancers)] };
}

export interface FencedAgain {
  /** Before the restore; undefined: unknown. */
  readonly removals: Removals | undefined;
  /** Names of hosts that will never start again with their present disks. */
  readonly lost: readonly string[];
  /** Time of the restore, in milliseconds since 1970. */
  readonly at: number;
}

/**
 * A program for sh, for a control-plane node whose apiserver has the restored data. The hosts in the cluster file are the members; what else the
 * restored data know is out of service.
 */
export async function keepFenced(cluster: Cluster, host: Host, read: ReadFact, { removals, lost, at }: FencedAgain): Promise<string> {
  const [here, away] = [reachableHosts(cluster, masters(cluster)), masters(cluster).filter((one) => cluster.skipped?.includes(one))];
  const machines = new Map(await Promise.all(here.map(async (one) => [one, await read(one, machineId)] as const)));
  const own = new Set([...machines].flatMap(([{ name }, machine]) => recordsOf(name, machine)));
  // With a stacked etcd, a host that is off is no member of the restored one: it must join again.
  const present = removals === undefined || cluster.etcd.name === 'stacked' ? [] : away.filter(({ name }) => !lost.includes(name));
  return shellProgram('components/backup/keep-fenced.sh', {
    server: `https://${host.internalAddress}:6443`,
    at: Math.floor(at / 1000),
    hosts: cluster.hosts.map((one) => `${one.name}=${machines.get(one) ?? ''}`).join(' '),
    records: (removals?.records ?? []).filter((record) => !own.has(record)).join(' '),
    present: present.map(({ name }) => name).join(' '),
    balancers: cluster.hosts
      .filter(({ roles }) => roles.includes('lb'))
      .map(({ internalAddress }) => internalAddress)
      .join(' '),
    removed: (removals?.balancers ?? []).join(' '),
  });
}
