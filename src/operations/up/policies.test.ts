import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Answer } from '../../../test/fake-host/fake-machine.ts';
import { carryOut, largeBundle, largeCluster, largeClusterFile } from '../../../test/fake-host/large-cluster.ts';
import { networkPolicy } from '../../addons/network-policy/network-policy.ts';
import { batchingFactReader } from '../../engine/fact-reader.ts';
import { dormantPolicies } from '../../health/security/network-policies.ts';
import type { Bundle, BundleFile } from '../../model/bundle.ts';
import type { Cluster } from '../../model/cluster.ts';
import { recordText } from '../../model/stored-format.ts';
import { defaultKubernetesVersion } from '../../versions/versions.ts';
import { decideUp } from './decide.ts';

const older = await largeBundle(mkdtempSync(join(tmpdir(), 'trivet-policies-')), defaultKubernetesVersion);
const images = Object.values(networkPolicy.images).map(({ reference }) => reference);
const files = older.manifest.files.map((file): BundleFile => (file.images ? { ...file, images: [...file.images, ...images] } : file));
const current: Bundle = { ...older, manifest: { ...older.manifest, files } };
const file = largeClusterFile(4);
const turnedOff = `${file}  addons: [{name: network-policy, enforce: false}]\n`;
const closed = { networkpolicies: [{ metadata: { namespace: 'shop', name: 'closed' } }] };

interface World {
  /** Items of the lists whose path has the key. */
  lists?: Record<string, readonly object[]>;
  lacks?: string;
  endangers?: string;
}

function hosts(world: World = {}) {
  const answer: Answer = ([program, , , name, path = '', ...rest]) => {
    if (name === 'policy-kernel') return { stdout: (path === 'lacks' ? world.lacks : world.endangers) ?? '' };
    if (program === 'kubectl' && rest.some((word) => /^(-f|--dry-run.*|networkpolicies.*)$/.test(word))) return {};
    const [, items] = Object.entries(world.lists ?? {}).find(([key]) => name === 'api-list' && path.includes(key)) ?? [];
    return items && { stdout: `${JSON.stringify({ items })}\n==list listed\n` };
  };
  const { siteOfFile } = largeCluster([older], undefined, [answer]);
  const decide = async (text: string, openBundle: Bundle = current, isJoin = false) => {
    const site = siteOfFile(text);
    const request = { drainSeconds: 60, addons: isJoin ? undefined : {} };
    const { cluster } = await decideUp({ ...site, cluster: { ...site.cluster, openBundle } }, request);
    return { steps: stepsOf(cluster), warnings: site.warnings.join('\n') };
  };
  const create = async () => carryOut(siteOfFile(file), await decideUp(siteOfFile(file), { drainSeconds: 60 }));
  const status = (text: string) => {
    const site = siteOfFile(text);
    return dormantPolicies.run({ cluster: site.cluster, hosts: site.cluster.hosts, read: batchingFactReader(site) });
  };
  return { decide, create, status };
}

/** The text of all objects that are applied. */
function stepsOf({ addonSteps: { network = [], install = [] } = {} }: Cluster): string {
  const input = [...network, ...install].map(({ action }) => (action.kind === 'command' ? Object(action.stdin).reveal() : ''));
  return [...input.join('').matchAll(/ (\S*)\.$/gm)].map(([, text = '']) => atob(text)).join('');
}

test('a new cluster gets the firewall, with the range of its Services', async () => {
  const { steps } = await hosts().decide(file.replace('podSubnet:', 'serviceSubnet: 172.20.0.0/16, $&'));
  expect(steps).toContain('"--service-cluster-ip-range=172.20.0.0/16"');
});

test('a listed add-on gets that range too', async () => {
  const { steps } = await hosts().decide(`${file.replace('podSubnet:', 'serviceSubnet: 172.21.0.0/16, $&')}  addons: [network-policy]\n`);
  expect(steps).toContain('"--service-cluster-ip-range=172.21.0.0/16"');
});

test('an older bundle still makes a cluster, and up says what it lacks', async () => {
  expect(await hosts().decide(file, older)).toEqual({ steps: '', warnings: expect.stringMatching(/the bundle lacks .*kube-router/) });
});

test('a kernel that cannot enforce policies stops a new cluster, unless the file does without them', async () => {
  const { decide } = hosts({ lacks: 'xt_set' });
  await expect(decide(file)).rejects.toMatchObject({
    findings: expect.arrayContaining([expect.stringMatching(/the kernel of m1 .* lacks xt_set/), expect.stringMatching(/enforce: false/)]),
  });
  expect(await decide(turnedOff)).toMatchObject({ steps: '' });
});

test('a firewall that kube-router would damage stops a new cluster', async () => {
  await expect(hosts({ endangers: '/etc/nftables.conf' }).decide(file)).rejects.toMatchObject({
    findings: expect.arrayContaining([expect.stringContaining('that m1 has there (in /etc/nftables.conf)')]),
  });
});

test('a running cluster gets the firewall only if no policy would take effect', async () => {
  const world: World = {};
  const { create, decide, status } = hosts(world);
  await create();
  expect([(await decide(file)).steps, await status(file)]).toEqual([expect.stringContaining('kube-router'), []]);
  world.lacks = 'xt_set';
  expect(await decide(file)).toEqual({ steps: '', warnings: expect.stringContaining('it lacks xt_set') });
  world.lacks = '';
  world.lists = closed;
  expect(await decide(file)).toEqual({ steps: '', warnings: expect.stringContaining('nothing enforces the NetworkPolicies shop/closed') });
  expect([await status(file), await status(turnedOff)]).toMatchObject([[{ severity: 'error' }], [{ severity: 'warning' }]]);
  const firewall = (nodeName: string, ready: boolean) => ({ spec: { nodeName }, status: { containerStatuses: [{ ready }] } });
  world.lists = { ...closed, firewall: [firewall('m1', true), firewall('m2', false)] };
  expect(await status(file)).toMatchObject([{ severity: 'error', host: 'm2' }]);
  world.lists = { 'v1/daemonsets': [{ metadata: { namespace: 'own' }, image: 'calico/node' }] };
  expect((await decide(file)).steps).toBe('');
  const record = recordText({ name: 'network-policy', kind: 'named', namespace: 'a', objects: [], bundled: [], worked: true });
  Object.assign(world, { lacks: 'xt_set', lists: { 'addon-record': [{ data: { record } }] } });
  await expect(decide(largeClusterFile(5), current, true)).rejects.toMatchObject({
    findings: expect.arrayContaining([expect.stringContaining('the kernel of worker-5')]),
  });
});
