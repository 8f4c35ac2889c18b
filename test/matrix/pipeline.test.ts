/** A team keeps its cluster file in git. Each change is planned in one checkout, and applied in another. Needs Helm on this computer. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import type { Document } from 'yaml';
import { labDown } from '../../src/lab/lab-down.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { powerOff, powerOn } from '../../src/lab/power.ts';
import { defaultKubernetesVersion } from '../../src/versions/versions.ts';
import { emit, healthyStatus, onHost, outputOf } from '../lab/on-lab.ts';
import { addonLab } from '../lab/parts/addon-lab.ts';
import { endLabAfterAll, keptLab } from '../lab/parts/end-lab.ts';
import { fill } from '../lab/parts/in-use.ts';
import { pipelineOf } from '../lab/parts/pipeline.ts';
import { olderPatch, twoPatches } from '../lab/parts/two-patches.ts';
import { expectingLosses } from '../lab/parts/under-invariants.ts';

const name = 'pipeline';
const { kubectl } = addonLab(name);
const { file, saved, job, commit, revert, plan, apply, refusal, nightly } = pipelineOf(name);
const get = (what: string, path: string) => kubectl(`get ${what} -o 'jsonpath=${path}'`);
const set = (path: string, value: unknown) => (document: Document) =>
  document.setIn(['spec', ...path.split('.')], document.createNode(value));
const expectQuiet = async () => expect(await nightly()).toMatchObject({ code: 0, stdout: expect.stringContaining('Nothing to do') });
const w2 = { name: 'w2', address: '192.0.2.22', roles: ['worker'] };

const web = (port: number) => `apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: 1
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      containers: [{ name: hello, image: "trivet.dev/hello:v1", resources: { limits: { cpu: 0.5 } } }]
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { selector: { app: web }, ports: [{ port: ${port}, targetPort: 8080 }] }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: web }
data: { mode: live }
`;
const addons = [
  { name: 'web', manifests: ['web.yaml'], namespace: 'web' },
  { name: 'greeter', chart: 'greeter', namespace: 'greeter', valuesFiles: ['values.yaml'] },
];

beforeAll(async () => {
  if ((await keptLab(name)) !== undefined) return;
  await labDown(name, { emit });
  await labUp({ name, shape: { masters: 3, workers: 2, etcd: 0, lb: 0 }, bundle: await twoPatches(), emit });
  commit((document) => [document.deleteIn(['spec', 'hosts', 4]), set('addons', addons)(document)], {
    'web.yaml': web(80),
    'values.yaml': 'password: first-s3cr3t\n',
  });
  await plan();
  await apply();
  await fill(name);
}, 60 * 60_000);
endLabAfterAll(name, file);

test('a label; plans that are cut, of another cluster or of another trivet', async () => {
  await expectQuiet();
  commit(set('hosts.3.labels', { disk: 'ssd' }));
  expect(await plan()).toMatch(/spec.hosts\[w1\].labels.disk: \(none\) → ssd.*labels\[disk]: \(none\) → ssd.*restarts\s+```text\snothing/s);
  const text = readFileSync(saved, 'utf8');
  const others = {
    'cut off': text.slice(0, -40),
    'its CA differs': text.replace(/"authority": "\w/, '"authority": "x'),
    'was made by trivet "0.0.1"': text.replace(/"trivet": "[^"]+"/, '"trivet": "0.0.1"'),
  };
  for (const [why, other] of Object.entries(others)) {
    writeFileSync(`${saved}.other`, other);
    expect(await refusal('PLAN_FILE', `${saved}.other`)).toContain(why);
  }
  expect(await get('node w1', '{.metadata.labels.disk}')).toBe('');
  await apply();
  expect(await get('node w1', '{.metadata.labels.disk}')).toBe('ssd');
  expect((await apply()).stdout).toContain('nothing to change');
});

test('a kubelet setting; a plan that is stale by the file, or by the cluster', async () => {
  commit(set('kubernetes.kubeadm.kubeletConfiguration', { maxPods: 150 }));
  expect(await plan()).toMatch(/maxPods: \(none\) → 150.*restarts\s+```text\skubelet {2}\[m1, m2, m3, w1\]/s);
  commit(set('kubernetes.kubeadm.kubeletConfiguration', { maxPods: 160 }));
  expect(await refusal('PLAN_STALE')).toMatch(/now: .*maxPods: \(none\) → 160.*no longer: .*→ 150/s);
  revert();
  await kubectl('-n web delete configmap web');
  expect(await refusal('PLAN_STALE')).toContain('now: create ConfigMap web/web');
  expect(await get('node w1', '{.status.capacity.pods}')).toBe('110');
  await plan();
  await apply();
  expect(await get('nodes -l kubernetes.io/os', '{.items[*].status.capacity.pods}')).toBe('150 150 150 150');
  await expectQuiet();
});

test('the values of add-ons, without their secrets', async () => {
  const values = (password: string) => ({ 'web.yaml': web(81), 'values.yaml': `password: ${password}\nimage: trivet.dev/hello:v2\n` });
  commit(() => undefined, values('second-s3cr3t'));
  const read = await plan();
  for (const part of [
    'image: trivet.dev/hello:v1 → trivet.dev/hello:v2',
    'data.password: «secret» → «secret»',
    'the pods of the Deployment greeter/greeter',
    'the clients of the Service web/web',
  ])
    expect(read).toContain(part);
  expect(read).not.toContain('Deployment web/web');
  expect(read + readFileSync(saved, 'utf8')).not.toMatch(new RegExp(`s3cr3t|${btoa('second-s3cr3')}|${btoa('first-s3cr3t')}`));
  commit(() => undefined, values('third-s3cr3t'));
  expect(await refusal('PLAN_STALE')).toContain('the add-on greeter has changed');
  revert();
  await apply();
  expect(atob(await get('-n greeter secret greeter', '{.data.password}'))).toBe('second-s3cr3t');
  await expectQuiet();
});

test('edits by hand are found, and taken back only when told to; an autoscaler is left alone', async () => {
  await kubectl(
    `-n web patch deployment web --subresource scale --field-manager kube-controller-manager --type merge -p '{"spec":{"replicas":2}}'`,
  );
  await kubectl('-n web rollout restart deployment web');
  await expectQuiet();
  const firewall = '-n trivet-network-policy daemonset firewall';
  await kubectl(`delete ${firewall}`);
  await kubectl('-n greeter delete secret greeter');
  await kubectl('-n greeter set image deployment/greeter hello=trivet.dev/hello:v1');
  await kubectl('-n web set env deployment/web DEBUG=1');
  await kubectl(`-n web patch configmap web -p '{"data":{"mode":"test"}}'`);
  await kubectl(`-n web patch service web --type json -p '[{"op":"remove","path":"/spec/selector"}]'`);
  await outputOf(name, 'w1', "sed -i 's/^maxPods: .*/maxPods: 90\\nserializeImagePulls: false/' /var/lib/kubelet/config.yaml");
  await kubectl('label --overwrite node w1 disk=hdd');
  const edits = [
    'labels[disk]: hdd → ssd',
    'hello:v1 → trivet.dev/hello:v2',
    'env[DEBUG]',
    'data.mode: test → live',
    'spec.selector.app: (none) → web',
    'maxPods: 90 → 150',
    'serializeImagePulls: false → (none)',
  ];
  const found = await nightly();
  expect(found.code).toBe(2);
  for (const part of ['create DaemonSet', 'create Secret greeter/greeter', ...edits]) expect(found.stdout).toContain(part);
  await plan();
  await apply();
  await kubectl(`get ${firewall}`);
  expect(atob(await get('-n greeter secret greeter', '{.data.password}'))).toBe('second-s3cr3t');
  const left = await nightly();
  expect(left).toMatchObject({ code: 2, stdout: expect.stringContaining('Nothing to apply') });
  for (const part of edits) expect(left.stdout).toContain(part);
  expect(await plan('--revert-edits')).toMatch(/destroys.*by hand for labels\[disk] on w1: hdd/s);
  await apply();
  await expectQuiet();
  expect(await get('node w1', '{.metadata.labels.disk}')).toBe('ssd');
  expect(await get('-n web deployment web', '{.spec.replicas} {..env}')).toBe('2');
  expect(await outputOf(name, 'w1', 'grep -E "maxPods|serialize" /var/lib/kubelet/config.yaml')).toMatch(/^maxPods: 150\s*$/);
});

test('personal access, and an absent add-on', async () => {
  const works = async (kubeconfig: string) =>
    (await onHost(name, 'm1', `echo ${btoa(kubeconfig)} | base64 -d | kubectl --kubeconfig /dev/stdin -n shop get pods`)).code === 0;
  commit(set('access', [{ name: 'ana', role: 'view', namespace: 'shop' }]));
  expect(await plan()).toContain('ana has the role view in shop');
  const { cwd } = await apply();
  const kubeconfig = readFileSync(join(cwd, readdirSync(cwd).find((one) => one.startsWith('ana-')) ?? ''), 'utf8');
  expect(await works(kubeconfig)).toBe(true);
  await expectQuiet();
  commit(set('access', []));
  expect(await plan()).toContain('is not in spec.access, and stays');
  commit((document) => [
    set('access', [{ name: 'ana', state: 'absent' }])(document),
    set('addons.0', { name: 'web', state: 'absent' })(document),
  ]);
  expect(await plan()).toMatch(
    /web].state: present → absent.*remove the kubeconfig.*remove the add-on web.*Service web\/web, for good.*destroys.*Deployment web\/web/s,
  );
  await apply();
  expect([await works(kubeconfig), await kubectl('-n web get deployments -o name')]).toEqual([false, '']);
  await expectQuiet();
});

test('a new host, and a removed one', async () => {
  commit(set('hosts.4', w2));
  expect(await plan()).toContain('create the host w2 (192.0.2.22, worker)');
  await apply();
  await fill(name);
  await expectQuiet();
  commit(set('hosts.4.state', 'absent'));
  expect(await plan('--discard-volumes')).toMatch(/w2].state: present → absent.*remove the host w2.*destroys.*the pod shop\/debug-w2/s);
  await expectingLosses(name, { removed: ['w2'] }, apply);
  expect(await get('nodes -l kubernetes.io/os', '{.items[*].metadata.name}')).toBe('m1 m2 m3 w1');
  await expectQuiet();
});

test('a host that is off fails the jobs, and etcd cannot spare another one', async () => {
  await plan();
  await powerOff({ lab: name, machine: 'm3', emit });
  await expectingLosses(name, { dead: ['m3'] }, async () => {
    expect(await job('plan', '--exit-code')).toMatchObject({ code: 1, stderr: expect.stringContaining('HOST_SKIPPED') });
    await refusal('HOST_SKIPPED');
    commit(set('hosts.1.state', 'absent'));
    expect((await job('up', '-y')).stderr).toContain('UNSAFE_REMOVAL');
    revert();
  }).finally(() => powerOn({ lab: name, machine: 'm3', emit }));
  await healthyStatus(file);
});

test('a patch release, only by a plan and only alone', { timeout: 40 * 60_000 }, async () => {
  commit(set('kubernetes.version', defaultKubernetesVersion));
  expect((await job('up', '-y')).stderr).toContain('trivet up --plan');
  commit(set('hosts.3.labels', { disk: 'nvme' }));
  expect((await job('plan')).stderr).toContain('must be the only change');
  revert();
  const read = await plan();
  expect(read).toContain(`version: ${olderPatch} → ${defaultKubernetesVersion}`);
  expect(read).not.toContain('were not tried');
  await apply();
  const kubelets = await get('nodes -l kubernetes.io/os', '{.items[*].status.nodeInfo.kubeletVersion}');
  expect(kubelets.split(' ')).toEqual(Array(4).fill(defaultKubernetesVersion));
  await expectQuiet();
});

test('one host for another in one plan: the new one joins first', async () => {
  commit((document) => [set('hosts.4', w2)(document), set('hosts.3.state', 'absent')(document)]);
  // The other replica went with the volume of w2.
  expect((await job('plan', '--discard-volumes')).stderr).toContain('the disruption budget shop/db does not allow');
  await kubectl('-n shop delete pdb db');
  expect(await plan('--discard-volumes')).toMatch(/join first.*create the host w2.*remove the host w1/s);
  await expectingLosses(name, { removed: ['w1'], reinstalled: ['w1'] }, apply);
  expect(await get('nodes -l kubernetes.io/os', '{.items[*].metadata.name}')).toBe('m1 m2 m3 w2');
  await expectQuiet();
});
