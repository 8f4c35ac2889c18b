/** Runs every check of doctor on what the hosts of a healthy cluster printed: three control-plane nodes and a worker of a lab. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { bind } from '../../../test/fake-host/rehearsal.ts';
import { type Problem, runChecks } from '../../model/check.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { specByHand } from '../../spec/spec-by-hand.ts';
import { apiserverView } from '../apiserver-view.ts';
import { doctorChecks } from '../checks.ts';
import { examinedCluster } from './examined.ts';

/** The output of each fact, by host and by its name. */
const captured: Readonly<Record<string, Readonly<Record<string, string>>>> = JSON.parse(
  readFileSync(join(import.meta.dirname, 'golden', 'healthy-cluster.json'), 'utf8'),
);
const capturedAt = Math.round(Number(captured.m1?.['host-clock']) * 1000);
const day = 86_400_000;

interface Change {
  readonly cluster?: Cluster;
  readonly days?: number;
  /** Changes the report of a host. */
  readonly report?: (host: string, text: string) => string;
}

async function findings({ cluster = examinedCluster, days = 0, report = (_, text) => text }: Change = {}): Promise<readonly Problem[]> {
  const read: ReadFact = async (host, fact) => {
    const facts = captured[host.name] ?? {};
    // The names of some facts contain what may change.
    const name = fact.name in facts ? fact.name : Object.keys(facts).find((each) => each.split(' ')[0] === fact.name.split(' ')[0]);
    const stdout = facts[name ?? ''] ?? '';
    return fact.parse({ code: 0, stdout: fact.name.startsWith('doctor ') ? report(host.name, stdout) : stdout, stderr: '' });
  };
  const found = await runChecks(doctorChecks, { cluster, hosts: cluster.hosts, read, now: () => capturedAt + days * day });
  return found.filter(({ check }) => check !== 'clocks');
}

const lines = (problems: readonly Problem[]) =>
  problems.map(({ severity, check, host, message }) => `${severity} ${check} ${host}: ${message}`);

test('nothing is found on a healthy cluster', async () => {
  expect(await findings()).toEqual([]);
});

test('the same cluster, if it had been set up by hand: nothing of trivet is expected', async () => {
  const spec = specByHand(
    {
      server: 'https://apiserver.cluster.local:6443',
      serverAddress: '192.0.2.100',
      addresses: ['192.0.2.11'],
      nodes: apiserverView('').parse({ code: 0, stdout: captured.m1?.['apiserver-view 192.0.2.11'] ?? '', stderr: '' }).nodes,
      configuration: { networking: { podSubnet: '10.244.0.0/16' } },
    },
    { user: 'root', port: 22, keyFile: undefined, password: undefined, knownHosts: undefined },
  );
  if (spec === undefined) throw new Error('no nodes');
  expect(spec.hosts.map(({ name, roles }) => `${name} ${roles}`)).toEqual(['m1 master', 'm2 master', 'm3 master', 'w1 worker']);
  expect(lines(await findings({ cluster: bind(spec, undefined) }))).toEqual([
    'warning etcd-founder m1: without its data, etcd would found an empty cluster',
  ]);
});

test('a name that was added to the endpoint after the certificates were made', async () => {
  const cluster = { ...examinedCluster, endpoint: { ...examinedCluster.endpoint, extraSans: ['api.example.org'] } };
  expect(lines(await findings({ cluster }))).toEqual(
    ['m1', 'm2', 'm3'].map((host) => `error certificate-names ${host}: the apiserver's certificate is not valid for api.example.org`),
  );
});

test('/etc/kubernetes copied from the first control-plane node', async () => {
  const own = Object.entries(captured.m1 ?? {}).find(([name]) => name.startsWith('doctor '))?.[1] ?? '';
  const certificates = (text: string) => /==section certificates\n[\s\S]*?(?=\n==section )/.exec(text)?.[0] ?? '';
  const found = await findings({ report: (host, text) => (host === 'm2' ? text.replace(certificates(text), certificates(own)) : text) });
  expect(lines(found)).toEqual([
    'error certificate-names m2: the kubelet has the certificate of the node m1: its files were copied from there',
  ]);
});
