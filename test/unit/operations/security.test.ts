/** Security levels, keys and the cluster's id on fake hosts: decisions with their guard, and the stages. */

import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { packedClusterFile } from '../../../src/archive/packed-cluster-file.ts';
import { clusterIdPath } from '../../../src/components/host/cluster-traces.ts';
import { identity, keysPath, keysText, newKey } from '../../../src/components/kubeadm/security/key-file.ts';
import { batchingFactReader } from '../../../src/engine/fact-reader.ts';
import { runOperation } from '../../../src/engine/run-operation.ts';
import { plainSecrets, storedSecrets } from '../../../src/health/security/stored-secrets.ts';
import type { Bundle } from '../../../src/model/bundle.ts';
import type { Cluster } from '../../../src/model/cluster.ts';
import { Secret } from '../../../src/model/secret.ts';
import type { Site } from '../../../src/operations/decision.ts';
import { controlPlaneFile } from '../../../src/operations/local-files/control-plane-files.ts';
import { refuseFormerKeys, refuseKeylessApiservers } from '../../../src/operations/restore/unreadable-secrets.ts';
import { withSecurity } from '../../../src/operations/security/change-level.ts';
import { awaitsEncryption, decideRotation } from '../../../src/operations/security/secrets.ts';
import { decideUp } from '../../../src/operations/up/decide.ts';
import { up as upOperation } from '../../../src/operations/up/stages.ts';
import { defaultKubernetesVersion } from '../../../src/versions/versions.ts';
import { killedAt } from '../../fake-host/crash.ts';
import { carryOut, largeBundle, largeCluster, largeClusterFile } from '../../fake-host/large-cluster.ts';
import { bind, specOf } from '../../fake-host/rehearsal.ts';
import { keysOn, secretsOf } from '../../fake-host/security-answers.ts';

const manifest = '/etc/kubernetes/manifests/kube-apiserver.yaml';
let bundle: Bundle;
beforeAll(async () => {
  bundle = await largeBundle(mkdtempSync(join(tmpdir(), 'trivet-security-')), defaultKubernetesVersion);
});

async function created(level?: string, leftOnHosts: Readonly<Record<string, string>> = {}) {
  const { fake, siteOfFile, powerOff } = largeCluster([bundle], (_, run) => {
    // Before every command: each apiserver reads all that is stored, and all that any other writes.
    const known = masters().flatMap((one) =>
      one.files.get(manifest)?.content.includes(keysPath)
        ? [secrets.loaded.get(one) ?? [], keysOn(one)].filter(({ length }) => length > 0)
        : [],
    );
    unreadable.push(
      ...[...secrets.stored, ...known.map(([first = '']) => first)].filter((key) => known.some((keys) => !keys.includes(key))),
    );
    return run();
  });
  const [secrets, unreadable] = [secretsOf(fake), [] as string[]];
  const masters = () => [...fake.machines.values()].filter(({ host }) => host.roles.includes('master'));
  const site = (security?: string, own?: string): Site => {
    const path = '/etc/kubernetes/own.yaml';
    const more = `files: [{path: ${path}, source: own}], kubeadm: {clusterConfiguration: {apiServer: {extraArgs: [{name: encryption-provider-config, value: ${path}}]}}}, $&`;
    const usual = siteOfFile(
      `${largeClusterFile(4).replace('version: v', own ? more : '$&')}${security ? `  security: ${security}\n` : ''}`,
    );
    return { ...usual, cluster: { ...usual.cluster, controlPlaneFiles: own ? [controlPlaneFile(path, own)] : [] } };
  };
  const up = async (...args: Parameters<typeof site>) => carryOut(site(), await decideUp(site(...args), { drainSeconds: 60 }));
  const rotate = async (using = site()) => carryOut(using, await decideRotation(site(), undefined));
  for (const host of site().cluster.hosts) await site().connect(host);
  for (const one of masters()) for (const [path, content] of Object.entries(leftOnHosts)) one.put(path, { content });
  await up(level);
  secrets.stored.add(level === 'none' ? 'identity' : 'key1-ab');
  const expectOnly = (key: string) =>
    expect([masters().map(keysOn), [...secrets.stored], unreadable]).toEqual([[[key], [key], [key]], [key], []]);
  return {
    fake,
    site,
    up,
    rotate,
    secrets,
    masters,
    powerOff,
    expectOnly,
    async problems(check: typeof plainSecrets, security?: string) {
      const { cluster } = site(security);
      return (await check.run({ cluster, hosts: cluster.hosts, read: batchingFactReader(site()) })).map(
        ({ severity, message, remedy }) => `${severity}: ${message}; ${remedy}`,
      );
    },
    text: (path: string) => masters()[0]?.files.get(path)?.content ?? '',
  };
}

const refusal = (text: string) => ({ findings: expect.arrayContaining([expect.stringContaining(text)]) });

test('a running cluster changes only by its file: kubelets first on the way up, last on the way down, and the keys stay', async () => {
  const { fake, up, expectOnly, text } = await created('none');
  expect((await up()).changed).toBe(0);
  const order = () =>
    fake.restarts
      .splice(0)
      .map((one) => (one.endsWith('config.yaml') ? 'k' : 'c'))
      .join('');
  await up('strict');
  expect(order()).toMatch(/^k{4}c{9}$/);
  expectOnly('key1-ab');
  expect((await up()).changed).toBe(0);
  await up('none');
  expect(order()).toMatch(/^c{9}k{4}$/);
  expect(text(manifest)).toMatch(/^(?!.*audit).*secret-keys/s);
});

test('rotate turns encryption on without a level, and up keeps it', async () => {
  const { up, rotate, expectOnly } = await created('none');
  await rotate();
  expectOnly('key1-ab');
  expect((await up('none')).changed).toBe(0);
});

test('a rotation that is killed anywhere leaves all readable, and continues', async () => {
  const { site, rotate, masters, expectOnly } = await created();
  for (let point = 1, isKilled = true; isKilled; point += 7) {
    const [usual, kill] = [site(), killedAt(point, point % 2 ? 'before' : 'after')];
    isKilled = await rotate({ ...usual, connect: async (host) => kill(await usual.connect(host)) }).then(
      () => false,
      () => true,
    );
    if (masters().some((one) => keysOn(one).length > 1)) await rotate();
    expectOnly(masters().flatMap(keysOn)[0] ?? '');
    expect(point).toBeLessThan(500);
  }
});

test.each(['share-key', 'use-key', 'drop-keys'])('--from %s changes no key', async (from) => {
  const { site, expectOnly } = await created();
  const { operation, cluster } = await decideRotation(site(), undefined);
  await expect(operation && runOperation({ ...site(), operation, cluster, from, mode: 'apply', operator: 'tester' })).rejects.toThrow();
  expectOnly('key1-ab');
});

test('a webhook, a node that is off, and lost keys are refused', async () => {
  const { up, rotate, secrets, powerOff, masters, expectOnly } = await created();
  secrets.refusal = 'shop/db: denied';
  await expect(rotate()).rejects.toMatchObject(refusal('shop/db'));
  masters()[1]?.files.delete(keysPath);
  await up();
  powerOff('m3');
  await expect(rotate()).rejects.toMatchObject(refusal('cannot be reached'));
  await expect(up('strict')).rejects.toMatchObject(refusal('with every host'));
  expectOnly('key1-ab');
  for (const one of masters()) one.files.delete(keysPath);
  await expect(up()).rejects.toThrow('no control-plane node has');
});

test("the user's own encryption wins, once the Secrets are decrypted", async () => {
  const { up, expectOnly, text } = await created();
  await up(undefined, 'kind: EncryptionConfiguration\nresources: [{resources: [secrets], providers: [{identity: {}}]}]');
  expectOnly('identity');
  expect(text(manifest)).toMatch(/^(?!.*secret-keys).*own\.yaml/s);
});

test('an encryption that was configured by hand is not replaced', async () => {
  const { up, rotate, masters, text } = await created('none');
  masters()[2]?.put(manifest, { content: text(manifest).replace('--leader-elect=true', '--encryption-provider-config=/etc/own.yaml') });
  await expect(up('standard')).rejects.toMatchObject(refusal('by hand'));
  await expect(rotate()).rejects.toMatchObject(refusal('by hand'));
});

test('hosts with another CA keep the id, and one that has only the new CA gets it', async () => {
  const { up, masters, text } = await created();
  const id = text(clusterIdPath);
  for (const one of masters().slice(0, 2)) one.put('/etc/kubernetes/pki/ca.crt', { content: 'reissued' });
  await up();
  masters()[0]?.files.delete(clusterIdPath);
  await up();
  expect(text(clusterIdPath)).toMatch(new RegExp(`^${id}[0-9a-f]{64}\n$`));
});

test('one manifest without the level does not lower the others', async () => {
  const { up, masters, text } = await created('strict');
  masters()[2]?.put(manifest, { content: text(manifest).replaceAll('trivet-strict', 'other') });
  await expect(up()).rejects.toMatchObject(refusal('different levels'));
});

test('a restore beside an external etcd refuses a backup without its key', async () => {
  const cluster = bind(
    specOf(largeClusterFile(3).replace('  hosts:', '  etcd: external\n$&').replaceAll('[master]', '[master, etcd]')),
    undefined,
  );
  const restore = (name: string) =>
    refuseFormerKeys(cluster, { encryption: new Secret(name) }, async (_, fact) =>
      fact.parse({ code: 0, stdout: '  7 key2-0123abcd\n', stderr: '' }),
    );
  await restore('key2-0123abcd');
  await expect(restore('key1-0123abcd')).rejects.toMatchObject({ code: 'RESTORE_REFUSED' });
  await expect(restore('#  - secretbox: {keys: [{name: key2-0123abcd}]}\n')).rejects.toMatchObject({ code: 'RESTORE_REFUSED' });
});

test('the level of the hosts gets into no copy of the cluster file, which an upgrade would take for a change', async () => {
  const { site } = await created();
  const { cluster } = await decideUp(site(), { drainSeconds: 60 });
  expect([cluster.security, packedClusterFile(cluster)]).toEqual(['standard', packedClusterFile(site().cluster)]);
});

test('a new cluster encrypts on hosts whose former cluster was restored', async () => {
  const { expectOnly } = await created(undefined, { '/var/lib/trivet-backup/restored': '20261218T165003Z\n' });
  expectOnly('key1-ab');
});

test('status fails for plain Secrets, unless the file and the level want them', async () => {
  const { site, up, problems, masters, secrets, text, expectOnly } = await created('none');
  expect(await problems(plainSecrets)).toEqual([]);
  expect(await problems(plainSecrets, 'standard')).toEqual([expect.stringMatching(/^error: .*plain text by m1, m2, m3; trivet up/)]);
  await up('standard');
  expect(await problems(plainSecrets)).toEqual([]);
  const keys = text(keysPath);
  const awaits = () => awaitsEncryption(site().cluster, batchingFactReader(site()));
  expect(await awaits()).toBe(false);
  // As after the restore of a backup without keys.
  for (const one of masters()) one.put(keysPath, { content: `${keys}  - identity: {}\n`, mode: 0o600 });
  secrets.loaded.clear();
  secrets.stored.add('identity');
  expect(await awaits()).toBe(true);
  expect(await problems(plainSecrets)).toEqual([expect.stringMatching(/^error: etcd has 1 Secret as plain text/)]);
  masters()[1]?.put(keysPath, { content: keys.replace('providers:\n', '$&  - identity: {}\n'), mode: 0o600 });
  expect(await problems(plainSecrets)).toEqual([expect.stringMatching(/^error: .*plain text by m2;/)]);
  await up();
  expectOnly('key1-ab');
  expect(await problems(plainSecrets)).toEqual([]);
});

test('doctor names the retired key of Secrets that cannot be read', async () => {
  const { problems, masters, secrets, text } = await created();
  expect(await problems(storedSecrets)).toEqual([]);
  const content = `${text(keysPath)}#  - secretbox: {keys: [{name: key0-cd, secret: "c2VjcmV0"}]}\n`;
  for (const one of masters()) one.put(keysPath, { content });
  secrets.stored.add('key0-cd');
  expect(await problems(storedSecrets)).toEqual([
    expect.stringMatching(/^error: no apiserver can read 1 Secret .*sed -i '.name: key0-cd,/),
  ]);
});

test('a backup with keys is refused for apiservers without an encryption configuration', async () => {
  const { site, rotate } = await created('none');
  const restore = (text: string) =>
    refuseKeylessApiservers(site().cluster.hosts, { encryption: new Secret(text) }, batchingFactReader(site()));
  const ours = keysText([newKey(1)])
    .reveal()
    .replace('*', 'ab')
    .replace('*', 'c2VjcmV0');
  const own = 'kind: EncryptionConfiguration\nresources: [{resources: [secrets], providers: [{aescbc: {keys: [{name: a, secret: b}]}}]}]';
  await restore('');
  await restore(keysText([identity]).reveal());
  for (const text of [ours, own])
    await expect(restore(text)).rejects.toMatchObject({ code: 'RESTORE_REFUSED', message: expect.stringContaining('on m1, m2, m3') });
  await rotate();
  await restore(ours);
});

test('encryption and OIDC are refused before Kubernetes 1.34', async () => {
  const { site, masters, rotate } = await created('none');
  for (const one of masters())
    one.put(manifest, { content: one.files.get(manifest)?.content.replaceAll(defaultKubernetesVersion, 'v1.33.5') ?? '' });
  const decide = (cluster: Cluster) => withSecurity(cluster, upOperation, batchingFactReader(site()));
  await decide(site().cluster);
  await expect(decide(site('standard').cluster)).rejects.toMatchObject(refusal('encrypt Secrets only with Kubernetes 1.34'));
  const oidc = { issuer: 'https://id.example.org', clientId: 'kubernetes' };
  await expect(decide({ ...site().cluster, oidc })).rejects.toMatchObject(refusal('OIDC only with Kubernetes 1.34'));
  await expect(rotate()).rejects.toMatchObject(refusal('encrypt Secrets only with Kubernetes 1.34'));
});
