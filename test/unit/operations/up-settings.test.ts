/** Runs `trivet up` on living clusters whose cluster file has changed. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { initConfigPath } from '../../../src/components/kubeadm/first-master.ts';
import type { Bundle } from '../../../src/model/bundle.ts';
import type { Connection } from '../../../src/model/connection.ts';
import type { Operation } from '../../../src/model/operation.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { crashing } from '../../fake-host/crash.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { type FakeCluster, fakeCluster } from '../../fake-host/fake-cluster.ts';
import type { FakeMachine } from '../../fake-host/fake-machine.ts';
import { kubernetesMachine } from '../../fake-host/kubernetes-answers.ts';
import { bind, clusterFile, rehearse, specOf } from '../../fake-host/rehearsal.ts';
import { runsOf } from '../../parts/every-point.ts';

let directory = '';
let bundle: Bundle;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-settings-'));
  bundle = await fakeBundle(directory);
});
afterAll(() => rm(directory, { recursive: true }));

/** Fake hosts have no health to check between them. */
const operation: Operation = { ...up, stages: up.stages.map((stage) => (stage.kind === 'rolling' ? { ...stage, gate: [] } : stage)) };

const plain = clusterFile({ masters: 3, workers: 1 });
const kubernetes = 'kubernetes: {';
const withKubernetes = (more: string) => plain.replace(kubernetes, `${kubernetes} ${more},`);
const withArguments = (text: string) => withKubernetes(`kubeadm: { clusterConfiguration: { apiServer: { extraArgs: [${text}] } } }`);
const profiling = withArguments('{ name: contention-profiling, value: "false" }');

async function living(file = plain) {
  const fake = fakeCluster();
  const run = async (
    text: string,
    mode: 'plan' | 'apply' = 'apply',
    off: readonly string[] = [],
    connection: (machine: FakeMachine) => Connection = (machine) => machine,
  ) => {
    const cluster = bind(specOf(text), bundle);
    const machines = cluster.hosts.map((host) => fake.machines.get(host.name) ?? kubernetesMachine({ cluster: fake, host }));
    const skipped = cluster.hosts.filter((host) => off.includes(host.name));
    fake.restarts.length = 0;
    const result = await rehearse(
      operation,
      { ...cluster, skipped },
      machines.filter(({ host }) => !skipped.includes(host)).map(connection),
      { mode, ahead: true },
    );
    return { ...result, restarts: [...fake.restarts] };
  };
  expect((await run(file)).error).toBeUndefined();
  const text = (host: string, path: string) => fake.machines.get(host)?.files.get(path)?.content ?? '';
  const apiservers = () => ['m1', 'm2', 'm3'].map((host) => text(host, '/etc/kubernetes/manifests/kube-apiserver.yaml'));
  return { fake, run, text, apiservers };
}

const everywhere = (component: string) => ['m1', 'm2', 'm3'].map((host) => `${host} ${component}.yaml`);

describe('up with a changed cluster file', () => {
  test('an argument: the plan shows it, one node after another gets it, and a second run changes nothing', async () => {
    const { run, apiservers, fake } = await living();
    const { result } = await run(profiling, 'plan');
    expect(result?.planned.map(({ host, title }) => `${host} ${title}`)).toContain(
      'm3 change kube-apiserver: --contention-profiling=false',
    );
    expect(fake.restarts).toEqual([]);
    const applied = await run(profiling);
    expect([applied.error, applied.restarts]).toEqual([undefined, everywhere('kube-apiserver')]);
    expect(apiservers().every((manifest) => manifest.includes('--contention-profiling=false'))).toBe(true);
    expect((await run(profiling)).result?.changed).toBe(0);
    const removed = await run(plain);
    expect(removed.restarts).toEqual(everywhere('kube-apiserver'));
    expect(apiservers().some((manifest) => manifest.includes('contention-profiling'))).toBe(false);
    expect((await run(plain)).result?.changed).toBe(0);
  });

  test('a copy of the manifest on the last node is refused before the first one changes', async () => {
    const { run, fake } = await living();
    fake.machines.get('m3')?.put('/etc/kubernetes/manifests/kube-apiserver.yaml.bak', { content: 'copy' });
    expect(await run(profiling)).toMatchObject({ error: { code: 'PREFLIGHT' }, restarts: [] });
  });

  test('a control-plane node and a worker that join later have the new settings at once', async () => {
    const { run, text } = await living();
    const kubelet = 'kubeadm: { kubeletConfiguration: { maxPods: 200 } }';
    expect((await run(withKubernetes(kubelet))).restarts).toEqual(['m1', 'm2', 'm3', 'w1'].map((host) => `${host} config.yaml`));
    const larger = clusterFile({ masters: 5, workers: 2 }).replace(kubernetes, `${kubernetes} ${kubelet},`);
    expect((await run(larger)).restarts).toEqual([]);
    for (const host of ['m5', 'w2']) expect(text(host, '/var/lib/kubelet/config.yaml')).toContain('maxPods: 200');
    expect((await run(larger)).result?.changed).toBe(0);
  });

  test('an argument that the apiserver refuses stops at the first node; a corrected file recovers', async () => {
    const { fake, run, apiservers } = await living();
    fake.badSettings.add('nonsense');
    const wrong = withArguments('{ name: nonsense, value: "1" }');
    for (const _ of ['first', 'again']) {
      expect((await run(wrong)).error).toMatchObject({
        code: 'STEP_FAILED',
        host: 'm1',
        findings: expect.arrayContaining(['Error: unknown flag: nonsense']),
      });
      expect(apiservers().some((manifest) => manifest.includes('nonsense'))).toBe(false);
    }
    expect((await run(profiling)).restarts).toEqual(everywhere('kube-apiserver'));
    expect((await run(profiling)).result?.changed).toBe(0);
  });

  test('if a change stopped halfway and is then taken back, the changed nodes get their former settings again', async () => {
    const { fake, run, apiservers } = await living();
    const m2 = fake.machines.get('m2');
    const manifest = m2?.files.get('/etc/kubernetes/manifests/kube-apiserver.yaml');
    // The word is only in the file of m2.
    m2?.put('/etc/kubernetes/manifests/kube-apiserver.yaml', {
      ...manifest,
      content: `# by hand\n${manifest?.content}`.replace('name: k', 'namespace: m2\n  name: k'),
    });
    fake.badSettings.add('namespace: m2');
    expect((await run(profiling)).error).toMatchObject({ host: 'm2' });
    expect(apiservers().map((text) => text.includes('contention-profiling'))).toEqual([true, false, false]);
    fake.badSettings.clear();
    expect((await run(plain)).restarts).toEqual(['m1 kube-apiserver.yaml']);
    expect(apiservers().some((text) => text.includes('contention-profiling'))).toBe(false);
    expect((await run(plain)).result?.changed).toBe(0);
  });

  test('after crashes at any calls, the next run gives every node the settings of its file, whichever that is', async () => {
    const both = withKubernetes(
      'kubeadm: { clusterConfiguration: { apiServer: { extraArgs: [{ name: contention-profiling, value: "false" }] } }, kubeletConfiguration: { maxPods: 200 } }',
    );
    const { run, text, apiservers } = await living();
    const crash = fc.record({
      host: fc.constantFrom('m1', 'm2', 'm3', 'w1'),
      n: fc.integer({ min: 10, max: 50 }),
      when: fc.constantFrom('before' as const, 'after' as const),
    });
    const property = fc.asyncProperty(crash, fc.boolean(), fc.boolean(), async ({ host, n, when }, first, last) => {
      await run(first ? both : plain, 'apply', [], (machine) => (machine.host.name === host ? crashing(machine, n, when) : machine));
      const wanted = last ? both : plain;
      expect((await run(wanted)).error).toBeUndefined();
      expect(apiservers().map((manifest) => manifest.includes('contention-profiling'))).toEqual([last, last, last]);
      const kubelets = ['m1', 'm2', 'm3', 'w1'].map((name) => text(name, '/var/lib/kubelet/config.yaml').includes('maxPods'));
      expect(kubelets).toEqual([last, last, last, last]);
      expect((await run(wanted)).result?.changed).toBe(0);
    });
    await fc.assert(property, { numRuns: runsOf(6) });
  });

  test('a node that is off gets the settings when it is back', async () => {
    const { fake, run, apiservers } = await living();
    const kubelet = fake.machines.get('m3')?.units.get('kubelet.service');
    if (kubelet !== undefined) kubelet.active = false;
    expect((await run(profiling, 'apply', ['m3'])).restarts).toEqual(['m1 kube-apiserver.yaml', 'm2 kube-apiserver.yaml']);
    expect((await run(profiling, 'apply', ['m3'])).result?.changed).toBe(0);
    if (kubelet !== undefined) kubelet.active = true;
    expect((await run(profiling)).restarts).toEqual(['m3 kube-apiserver.yaml']);
    expect(apiservers().every((manifest) => manifest.includes('--contention-profiling=false'))).toBe(true);
    expect((await run(profiling)).result?.changed).toBe(0);
  });

  test('a changed file restarts the components that mount it', async () => {
    const files = (source: string) => withKubernetes(`files: [{ path: /etc/kubernetes/audit.yaml, source: ${source} }]`);
    const { run, text } = await living(files('one.yaml'));
    expect(text('m3', '/etc/kubernetes/manifests/kube-apiserver.yaml')).toContain('mountPath: /etc/kubernetes/audit.yaml');
    expect((await run(files('one.yaml'))).result?.changed).toBe(0);
    const { result } = await run(files('two.yaml'), 'plan');
    expect(result?.planned.map(({ title }) => title)).toContain('change kube-apiserver: new audit.yaml');
    const { restarts, events } = await run(files('two.yaml'));
    expect(restarts).toEqual(everywhere('kube-apiserver'));
    expect(JSON.stringify(events)).not.toContain('the content of');
    expect((await run(files('two.yaml'))).result?.changed).toBe(0);
  });

  test('kube-proxy gets its configuration from the cluster, and its pods are replaced', async () => {
    const { fake, run } = await living();
    const proxy = withKubernetes('kubeadm: { kubeProxyConfiguration: { nftables: { minSyncPeriod: 2s } } }');
    const { steps, error } = await run(proxy);
    expect(error).toBeUndefined();
    expect(steps('changed')).toContain('m1 publish-settings/kube-proxy-pods');
    expect(fake.configMaps.get('kube-proxy')?.data['config.conf']).toMatch(/bindAddress[\s\S]*minSyncPeriod: 2s/);
    expect((await run(proxy)).result?.changed).toBe(0);
  });

  test('changes by hand in the ConfigMaps stay, also without the node where the cluster was created', async () => {
    const { fake, run } = await living();
    const edits = { 'kube-proxy': ['config.conf', 'portRange: 1-2\n'], 'kubelet-config': ['kubelet', 'maxPods: 77\n'] } as const;
    const data = (name: string) => fake.configMaps.get(name)?.data ?? {};
    for (const [name, [key, line]] of Object.entries(edits)) Object.assign(data(name), { [key]: `${data(name)[key]}${line}` });
    fake.machines.get('m1')?.files.delete(initConfigPath);
    expect((await run(plain)).result?.changed).toBe(0);
    expect((await run(profiling)).restarts).toEqual(everywhere('kube-apiserver'));
    for (const [name, [key, line]] of Object.entries(edits)) expect(data(name)[key]).toContain(line);
    expect(data('kubeadm-config').ClusterConfiguration).toContain('contention-profiling');
  });

  test('a list is stored whole and in its order, also if it had the default of kubeadm', async () => {
    const servers = (list: string) => withKubernetes(`kubeadm: { kubeletConfiguration: { clusterDNS: [${list}] } }`);
    const { fake, run } = await living(servers('10.96.0.10'));
    await run(servers('169.254.20.10, 10.96.0.10'));
    expect(fake.configMaps.get('kubelet-config')?.data.kubelet).toMatch(/169\.254\.20\.10\W+10\.96\.0\.10/);
  });

  test('labels and taints that the file no longer has are removed; others stay', async () => {
    const labelled = plain.replace(
      'roles: [worker]',
      'roles: [worker], labels: { disk: ssd }, taints: [{ key: a, value: b, effect: NoSchedule }]',
    );
    const { fake, run } = await living(labelled);
    const w1 = fake.nodes.get('w1');
    Object.assign(w1?.labels ?? {}, { mine: 'yes' });
    w1?.taints.push('mine:NoExecute');
    expect((await run(plain)).error).toBeUndefined();
    expect(w1?.labels).toEqual({ 'node-role.kubernetes.io/worker': '', mine: 'yes' });
    expect(w1?.taints).toEqual(['mine:NoExecute']);
    expect((await run(plain)).result?.changed).toBe(0);
  });
});

describe('up with a newer trivet', () => {
  function withoutRecord({ configMaps }: FakeCluster): void {
    configMaps.set('kubeadm-config', { annotations: {}, data: configMaps.get('kubeadm-config')?.data ?? {} });
  }

  /** As if trivet had not set client-go's timeouts when the cluster was created. */
  function withoutTimeouts(machine: FakeMachine | undefined): void {
    const file = machine?.files.get(initConfigPath);
    if (file === undefined) return;
    const content = file.content.replaceAll(/^ {2}extraEnvs:\n( {4}.*\n)+/gm, '');
    expect(content).not.toBe(file.content);
    machine?.put(initConfigPath, { ...file, content });
  }

  test('only records the settings of a cluster that was created without today’s defaults, until the file changes', async () => {
    const { fake, run } = await living();
    withoutTimeouts(fake.machines.get('m1'));
    withoutRecord(fake);
    expect((await run(plain)).steps('changed')).toEqual(['m1 publish-settings/record']);
    expect((await run(profiling)).restarts).toEqual(everywhere('kube-apiserver'));
  });

  test('restarts nothing if the node where the cluster was created is gone', async () => {
    const { fake, run } = await living();
    fake.machines.get('m1')?.files.delete(initConfigPath);
    withoutRecord(fake);
    expect(await run(plain)).toMatchObject({ error: undefined, restarts: [] });
    expect((await run(plain)).result?.changed).toBe(0);
  });
});
