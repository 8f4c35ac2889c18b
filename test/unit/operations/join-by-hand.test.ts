/** trivet join --print on fake hosts: a node joins by the printed command, and trivet takes it in. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Bundle } from '../../../src/model/bundle.ts';
import type { Host } from '../../../src/model/host.ts';
import { printedJoin } from '../../../src/operations/members/join-command.ts';
import { returningHosts } from '../../../src/operations/members/returning-hosts.ts';
import { remove } from '../../../src/operations/members/stages.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { markMaster, readyNodes, register } from '../../fake-host/fake-cluster.ts';
import { livingCluster } from '../../fake-host/living-cluster.ts';
import { clusterFile } from '../../fake-host/rehearsal.ts';

let directory = '';
let bundle: Bundle;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-by-hand-'));
  bundle = await fakeBundle(directory);
});
afterAll(() => rm(directory, { recursive: true }));

const withVip = clusterFile({ masters: 3, workers: 1 });
const withCare = withVip.replace(/ {2}controlPlaneEndpoint.*\n/, '  scheme: local-care\n');

type Living = Awaited<ReturnType<typeof livingCluster>>;

const masterOf = ({ cluster }: Living): Host => cluster.hosts[0] ?? fail();
const print = (living: Living, role: 'worker' | 'master') => printedJoin(living.cluster, masterOf(living), role, living.read());

function fail(): never {
  throw new Error('no host');
}

test('printedJoin: a command with secrets that the cluster accepts, and what the host needs', async () => {
  const living = await livingCluster(withVip, bundle);
  const { command, notes } = await print(living, 'master');
  const { token, key } = /--token (?<token>\S+) .* --control-plane --certificate-key (?<key>\w+)$/.exec(command)?.groups ?? {};
  expect([living.fake.tokens.has(token ?? ''), living.fake.certificateKeys.at(-1)]).toEqual([true, key]);
  expect(command).toMatch(/^kubeadm join apiserver\.cluster\.local:6443 /);
  expect(notes).toContain('\n  192.0.2.100 apiserver.cluster.local\n');
  expect((await print(living, 'worker')).command).not.toContain('certificate-key');
});

test('printedJoin: with an endpoint on each node, the host begins with one control-plane node; other ports are refused', async () => {
  const living = await livingCluster(withCare, bundle);
  const { notes } = await print(living, 'worker');
  expect(notes).toContain('\n  192.0.2.11 apiserver.cluster.local\n');
  expect(notes).toContain('the highly available endpoint instead of m1');
  const cluster = { ...living.cluster, endpoint: { ...living.cluster.endpoint, port: 7443 } };
  await expect(printedJoin(cluster, masterOf(living), 'worker', living.read())).rejects.toMatchObject({ code: 'USAGE' });
});

test.each(['worker', 'master'] as const)('up gives a %s that joined by hand the pod network; later it can be removed', async (role) => {
  const living = await livingCluster(withVip, bundle);
  const { cluster, fake, machineOf, run, read, plan } = living;
  const host: Host = {
    ...masterOf(living),
    name: 'x1',
    address: '192.0.2.31',
    internalAddress: '192.0.2.31',
    roles: [role],
    adopted: true,
  };
  joinByHand(living, host, machineOf(host));
  expect(readyNodes(fake)).not.toContain('x1');
  const larger = { ...cluster, hosts: [...cluster.hosts, host] };
  expect((await returningHosts(larger, read())).hosts).toEqual([]);
  const { error, steps } = await run(up, larger);
  expect(error).toBeUndefined();
  expect(readyNodes(fake)).toContain('x1');
  // Its software is the owner's.
  expect(steps('changed').filter((step) => /^x1 (binaries|runtime|images|join)/.test(step))).toEqual([]);
  expect((await run(up, larger)).steps('changed')).toEqual([]);
  expect((await run(remove, (await plan(['x1'], larger)).cluster)).error).toBeUndefined();
  expect([fake.nodes.has('x1'), fake.members.has('x1')]).toEqual([false, false]);
});

/** What kubeadm leaves. */
function joinByHand({ fake }: Living, host: Host, machine: ReturnType<Living['machineOf']>): void {
  const ofNode = ['kubelet.conf', 'pki/ca.crt'].map((name) => `/etc/kubernetes/${name}`);
  const ofMaster = ['/etc/kubernetes/admin.conf', '/etc/kubernetes/manifests/kube-apiserver.yaml', '/var/lib/etcd/member/snap/db'];
  for (const path of [...ofNode, '/etc/systemd/system/kubelet.service', ...(host.roles.includes('master') ? ofMaster : [])])
    machine.put(path, {});
  machine.units.set('kubelet.service', { enabled: true, active: true, starts: 1 });
  const node = register(fake, machine);
  if (!host.roles.includes('master')) return;
  markMaster(node);
  fake.members.set(host.name, { address: host.internalAddress, learner: false });
}
