/** Runs `trivet up` on fake hosts whose API has the state of an earlier backup. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { endedTasks, podAddresses } from '../../../src/components/pod-network/former-range.ts';
import { outdatedObjects } from '../../../src/components/restored/outdated-objects.ts';
import { controlPlaneSettings } from '../../../src/components/settings/phases.ts';
import type { ReadFact } from '../../../src/model/fact.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { versionsToBuild } from '../../../src/versions/versions.ts';
import { fakePod } from '../../fake-host/fake-apiserver.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { livingCluster } from '../../fake-host/living-cluster.ts';
import { serverMaps } from '../../fake-host/move-answers.ts';
import { bind, clusterFile, specOf } from '../../fake-host/rehearsal.ts';
import { certificate } from '../../fake-host/survey-answers.ts';
import { runningVersions } from '../../fake-host/upgrade-answers.ts';

let directory = '';
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-after-restore-'));
});
afterAll(() => rm(directory, { recursive: true }));

// Fake hosts begin with the kube-proxy of the older one.
const [older, version] = ['v1.34.4', versionsToBuild('1.35').kubernetes];
const file = clusterFile({ masters: 3, workers: 1, version });

const verbose = '{ scheduler: { extraArgs: [{ name: vmodule, value: a=1 }] } }';

/** `change`: turns the text of a present object into that of the backup. */
async function restored(change: (text: string) => string) {
  const living = await livingCluster(file, await fakeBundle(directory, version));
  const { configMaps, workloads } = living.fake;
  for (const [name, map] of configMaps) configMaps.set(name, JSON.parse(change(JSON.stringify(map))));
  for (const [name, spec] of workloads) workloads.set(name, JSON.parse(change(JSON.stringify(spec))));
  const converge = async () => {
    expect((await living.run(up, living.cluster)).error).toBeUndefined();
    expect((await living.run(up, living.cluster)).steps('changed')).toEqual([]);
  };
  return { ...living, converge, stored: () => configMaps.get('kubeadm-config')?.data.ClusterConfiguration };
}

test("up stores the endpoint's address again, for the certificates of nodes that join", async () => {
  const { converge, stored } = await restored((text) => text.replaceAll('192.0.2.100', '10.103.97.2'));
  await converge();
  expect(stored()).toContain('192.0.2.100');
});

test('up stores the endpoint while a node is off, but none of the settings that it lacks', async () => {
  const { run, stored, cluster } = await restored((text) => text.replaceAll('192.0.2.100', '10.103.97.2'));
  const changed = bind(
    specOf(file.replace('kubernetes: {', `kubernetes: { kubeadm: { clusterConfiguration: ${verbose} },`)),
    cluster.openBundle,
  );
  expect((await run(up, { ...changed, skipped: changed.hosts.slice(-1) })).error).toBeUndefined();
  expect([stored()?.includes('192.0.2.100'), stored()?.includes('vmodule')]).toEqual([true, false]);
});

test('up leads kube-proxy and cluster-info back to the port of the endpoint', async () => {
  const { converge, stored, fake } = await restored((text) => text.replaceAll('cluster.local:6443', 'cluster.local:16443'));
  fake.objects.set('configmaps', serverMaps('apiserver.cluster.local:16443'));
  await converge();
  expect(fake.objects.get('configmaps')).toEqual(serverMaps('apiserver.cluster.local:6443'));
  expect(JSON.stringify(fake.workloads.get('daemonset/kube-proxy'))).toContain('"trivet.dev/endpoint":"192.0.2.100:6443"');
  expect(stored()).not.toContain('16443');
});

test('up gives kube-proxy the version of the hosts again', async () => {
  const { converge, fake } = await restored((text) => text.replaceAll(version, older));
  expect(runningVersions(fake)['kube-proxy']).toEqual([older]);
  await converge();
  expect(runningVersions(fake)['kube-proxy']).toEqual([version]);
});

test("up issues a certificate again that lacks the endpoint's address", async () => {
  const { fake, read, cluster } = await restored((text) => text);
  fake.machines.get('m3')?.put('/etc/kubernetes/pki/apiserver.crt', { content: certificate });
  const titles = async (address: string) => {
    const wanted = bind(specOf(file.replace('192.0.2.100', address)), cluster.openBundle);
    const steps = await controlPlaneSettings.plan({ cluster: wanted, host: wanted.hosts[2] ?? expect.fail(), read: read() });
    return steps.map(({ title }) => title).filter((title) => title.includes('certificate with'));
  };
  expect([await titles('192.0.2.100'), await titles('192.0.2.101')]).toEqual([[], ["issue the apiserver's certificate with 192.0.2.101"]]);
});

test("a restore asks for up if a node's range differs from the routes of the hosts", async () => {
  const { fake, read, cluster } = await restored((text) => text);
  const host = cluster.hosts[0] ?? expect.fail();
  const plan = () => outdatedObjects([host]).plan({ cluster, host, read: read() });
  expect(await plan()).toEqual([]);
  const [machine, path] = [fake.machines.get(host.name), '/etc/trivet/pod-routes'];
  const routes = machine?.files.get(path)?.content ?? expect.fail();
  for (const kind of ['self', 'route']) {
    machine?.put(path, { content: routes.replace(new RegExp(`^${kind} \\S+`, 'm'), `${kind} 10.244.99.0/24`) });
    expect(await plan(), kind).toMatchObject([{ id: 'record-operation/unfinished-restored.json' }]);
  }
});

test("up names the tasks that end with a node's former range", async () => {
  const { fake, read, cluster } = await restored((text) => text);
  const pod = (name: string, node: string, spec: object) => ({ ...fakePod(name, node), spec: { ...fakePod(name, node).spec, ...spec } });
  const [own, other] = [cluster.hosts[3]?.name ?? '', cluster.hosts[0]?.name ?? ''];
  const once = { restartPolicy: 'Never' };
  fake.objects.set('pods', [pod('job', own, once), pod('on-host', own, { ...once, hostNetwork: true }), pod('elsewhere', other, once)]);
  const stdout = '10.244.99.2\n';
  const withAddress: ReadFact = async (host, fact) =>
    fact.name === podAddresses.name && host.name === own ? fact.parse({ code: 0, stdout, stderr: '' }) : read()(host, fact);
  expect(await endedTasks(cluster, up, read())).toEqual([]);
  expect(await endedTasks(cluster, up, withAddress)).toEqual([expect.stringMatching(`^the work of these pods on ${own}, .*: \\w+/job$`)]);
});
