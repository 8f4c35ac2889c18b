import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import type { ReadFact } from '../../model/fact.ts';
import { podTraffic } from './pod-traffic.ts';

const cluster = bind(specOf(clusterFile({ masters: 1, workers: 1 })), undefined);
const [onMaster, onWorker, service] = ['10.244.0.2', '10.244.1.2', '10.96.0.10'] as const;
const endpoints = [
  { addresses: [onMaster], nodeName: 'm1', conditions: { ready: true } },
  { addresses: [onWorker], nodeName: 'w1', conditions: { ready: true } },
];

async function problems(silent: readonly string[], { fdb = '', hosts = cluster.hosts } = {}) {
  const read = (async (_, { name, argv, parse }) => {
    const answer = (stdout: string) => parse({ code: 0, stdout, stderr: '' });
    if (name === 'tunnel-peers') return answer(fdb);
    if (name.startsWith('as-pod'))
      return answer([onMaster, onWorker, service].map((one) => `${one}:53 ${silent.includes(one) ? 'silent' : 'open'}\n`).join(''));
    if (name.includes('networkpolicies')) return { kind: 'listed', items: [] };
    return { kind: 'listed', items: [argv.join().includes('endpointslices') ? { endpoints } : { spec: { clusterIP: service } }] };
  }) as ReadFact;
  const found = await podTraffic.run({ cluster, hosts, read });
  return found.map(({ host, message, remedy }) => `${host}: ${message}; ${remedy}`);
}

test('podTraffic: names the setting for plain routes, and the port for a tunnel', async () => {
  expect(await problems([])).toEqual([]);
  expect(await problems([onWorker])).toEqual([expect.stringMatching(/^m1: .* those on w1 .*tunnel: always/)]);
  expect(await problems([onWorker], { fdb: '02:00 dst 192.0.2.21 self' })).toEqual([expect.stringMatching(/^m1: .*UDP port 8472/)]);
});

test('podTraffic: blames kube-proxy only if the pods behind the Service answer', async () => {
  expect(await problems([onWorker, service])).toEqual([expect.stringMatching(/^m1: .*tunnel/), expect.stringMatching(/^w1: .*kube-proxy/)]);
});

test('podTraffic: says nothing about the pod of a host that is off, or the Service that still leads to it', async () => {
  expect(await problems([onWorker, service], { hosts: cluster.hosts.slice(0, 1) })).toEqual([]);
});
