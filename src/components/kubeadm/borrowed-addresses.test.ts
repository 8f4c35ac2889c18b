import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { borrowedAddresses } from './borrowed-addresses.ts';

const own = bind(specOf(clusterFile({ masters: 3, workers: 1 })), undefined);
const adopted: Cluster = { ...own, hosts: own.hosts.map((host) => (/^m[23]$/.test(host.name) ? host : { ...host, adopted: true })) };
const guide = readFileSync(join(import.meta.dirname, '../../../bench/guides/a/m1.conf'), 'utf8');

/** m1 as guide A leaves it, with `etcd` for its own address. m2 and m3 are about to join. */
async function problems(etcd: string, { cluster = adopted, keepalived = guide, joined = ['m1', 'w1'] } = {}) {
  const read: ReadFact = async (host, fact) => {
    const flags = `--advertise-client-urls=https://${etcd}:2379\n--listen-client-urls=https://127.0.0.1:2379,https://${etcd}:2379\n--advertise-address=${etcd}`;
    const stdout =
      fact.name === 'kubernetes-state'
        ? joined.includes(host.name)
          ? '/var/lib/trivet/completed\n'
          : ''
        : `\n==section flags\n${flags}\n==section keepalived\n${keepalived}\n`;
    return fact.parse({ code: 0, stdout, stderr: '' }, host);
  };
  return (await borrowedAddresses.run({ cluster, hosts: cluster.hosts, read })).map(({ host, message }) => `${host}: ${message}`);
}

test('borrowedAddresses: no control-plane node may join, and no endpoint move, while one uses the virtual IP for itself', async () => {
  const expected = [
    expect.stringMatching(
      /^m1: .*the virtual IP 192\.168\.182\.220 for itself \(--advertise-client-urls, --listen-client-urls, --advertise-address\)/,
    ),
  ];
  expect(await problems('192.168.182.220')).toEqual(expected);
  const complete = ['m1', 'm2', 'm3', 'w1'];
  expect(await problems('192.168.182.220', { joined: complete, cluster: { ...adopted, transition: { kind: 'move' } as const } })).toEqual(
    expected,
  );
  // Nothing changes: doctor reports it.
  expect(await problems('192.168.182.220', { joined: complete })).toEqual([]);
});

test('borrowedAddresses: none with its own address, without keepalived, or where trivet created the cluster', async () => {
  expect(await problems('192.0.2.11')).toEqual([]);
  expect(await problems('192.168.182.220', { keepalived: '' })).toEqual([]);
  expect(await problems('192.168.182.220', { cluster: own })).toEqual([]);
});
