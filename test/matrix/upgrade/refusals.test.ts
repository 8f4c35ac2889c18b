/** What must stop an upgrade before anything restarts, on one control-plane node and a worker: about 4 minutes. */

import { readFile } from 'node:fs/promises';
import { afterEach, beforeAll, expect, test } from 'vitest';
import { versionsToBuild } from '../../../src/versions/versions.ts';
import { healthyStatus, outputOf, trivet, trivetOk, until } from '../../lab/on-lab.ts';
import { endLabAfterAll, keptLab } from '../../lab/parts/end-lab.ts';
import { changed, expectRefusal, given, scratch } from '../../lab/parts/refusals.ts';
import { createOlderCluster, fileOf, kubectl, type UpgradeLab } from './upgrade-lab.ts';

const name = 'refusals';
const wanted: UpgradeLab = {
  name,
  minors: ['1.35', '1.36'],
  variant: { scheme: 'vip-on-masters', proxy: 'none' },
  masters: 1,
  workers: 1,
  // 1.36 no longer has this version of the API.
  kubeadm: {
    clusterConfiguration: {
      apiServer: {
        extraArgs: [
          { name: 'runtime-config', value: 'scheduling.k8s.io/v1alpha1=true' },
          { name: 'feature-gates', value: 'GenericWorkload=true' },
        ],
      },
    },
  },
};
const file = fileOf(wanted);
const running = versionsToBuild('1.35').kubernetes;
const upgrade = (...more: readonly string[]) => trivet(['upgrade', '-f', file, '-y', ...more]);

const state = () =>
  Promise.all([
    readFile(file, 'utf8'),
    outputOf(name, 'm1', 'pidof kube-apiserver etcd kubelet; cksum /etc/kubernetes/manifests/*; kubelet --version'),
    outputOf(name, 'w1', 'pidof kubelet; kubelet --version'),
  ]);
let before: readonly string[] = [];

beforeAll(async () => {
  if ((await keptLab(name)) === undefined) await createOlderCluster(wanted);
  await healthyStatus(file);
  before = await state();
}, 60 * 60_000);
afterEach(async () => expect(await state()).toEqual(before));
endLabAfterAll(name, file);

test('up does not skip a minor when the cluster file names a later one', async () => {
  const later = versionsToBuild('1.37').kubernetes;
  const text = changed(`version: ${running}`, `version: ${later}`, await readFile(file, 'utf8'));
  expectRefusal(await trivet(['up', '-f', given(text), '-y']), 'BUNDLE', `trivet upgrade ${later}`);
});

test('a downgrade', async () => {
  expectRefusal(await upgrade('1.34'), 'USAGE', 'cannot go back');
});

test('a bundle without one of the steps', async () => {
  // The cache may have a bundle with it.
  const result = await trivet(['upgrade', '1.37', '-f', file, '-y'], { env: { XDG_CACHE_HOME: scratch } });
  expectRefusal(result, 'BUNDLE', /no bundle of Kubernetes v1\.37/, 'trivet bundle create --kubernetes 1.37');
});

test('an expired certificate', async () => {
  const config = 'apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\ncertificateValidityPeriod: 1s';
  await outputOf(
    name,
    'm1',
    `cp -p /etc/kubernetes/pki/front-proxy-client.* /root && echo '${config}' > /root/short.yaml &&
kubeadm certs renew front-proxy-client --config /root/short.yaml && sleep 2`,
  );
  const result = await upgrade().finally(() => outputOf(name, 'm1', 'mv /root/front-proxy-client.* /etc/kubernetes/pki'));
  expectRefusal(result, 'PREFLIGHT', /m1.*front-proxy-client/, 'trivet certs renew');
});

test('a disk without room for the images', async () => {
  await outputOf(name, 'w1', 'mount -t tmpfs -o size=200m small /var/lib/containerd');
  const result = await upgrade().finally(() => outputOf(name, 'w1', 'umount -l /var/lib/containerd'));
  expectRefusal(result, 'PREFLIGHT', /w1: 0\.2 GB free on \/var\/lib\/containerd/, /free at least \d+ GB/);
});

test('a kubelet that would be too old', async () => {
  // trivet builds no kubelet that old. The policy keeps the real one from correcting its version.
  const old = (object: string) => `${object}.status.nodeInfo.kubeletVersion == \\"v1.32.0\\"`;
  const rule = '{apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [nodes/status]}';
  const head = 'apiVersion: admissionregistration.k8s.io/v1, metadata: {name: old}, kind: ValidatingAdmissionPolicy';
  const policy = `---
{${head}, spec: {matchConstraints: {resourceRules: [${rule}]}, validations: [{expression: "!(${old('oldObject')}) || ${old('object')}"}]}}
---
{${head}Binding, spec: {policyName: old, validationActions: [Deny]}}`;
  const patch = `${kubectl} patch node w1 --subresource=status -p '{"status": {"nodeInfo": {"kubeletVersion": "v1.32.0"}}}'`;
  await outputOf(name, 'm1', `echo '${policy}' > /root/policy.yaml && ${kubectl} apply -f /root/policy.yaml && sleep 3 && ${patch}`);
  const result = await upgrade().finally(() => outputOf(name, 'm1', `${kubectl} delete -f /root/policy.yaml`));
  await until('w1 reports its real version', 30, async () => !(await outputOf(name, 'm1', `${kubectl} get node w1`)).includes('v1.32'));
  expectRefusal(result, 'PREFLIGHT', /w1: its kubelet is v1\.32\.0, which is too old/, 'trivet replace w1');
});

test('objects of an API that the next version no longer has', async () => {
  const workload =
    '{apiVersion: scheduling.k8s.io/v1alpha1, kind: Workload, metadata: {name: one}, spec: {podGroups: [{name: a, policy: {basic: {}}}]}}';
  await outputOf(name, 'm1', `echo '${workload}' | ${kubectl} apply -f -`);
  // The apiserver counts its objects once a minute.
  const counted = `${kubectl} get --raw /metrics | grep '^apiserver_resource_objects{.*"workloads"} 1'`;
  await until('the object is counted', 60, async () => (await outputOf(name, 'm1', counted)) !== '', 3000);
  const { code, stderr } = await upgrade();
  expect(stderr).toMatch(/cannot read the objects that are stored as scheduling\.k8s\.io\/v1alpha1.*kubectl get -A workloads/s);
  expect(code).toBe(1);
});

test('afterwards, up works as before', async () => {
  await healthyStatus(file);
  expect(JSON.parse(await trivetOk('up', '-f', file, '-y', '-o', 'json'))).toMatchObject({ changed: 0 });
});
