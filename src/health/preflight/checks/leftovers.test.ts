import { expect, test } from 'vitest';
import { healthySurvey, settled } from '../healthy-survey.ts';
import { leftovers } from './leftovers.ts';

const none = { hasReceipt: false, clusterName: undefined, kubernetes: [], cni: [], caSha256: undefined, kubeletServer: undefined };
const files = { kubernetes: ['/etc/kubernetes/admin.conf', '/var/lib/etcd/member'], cni: ['/etc/cni/net.d/10-trivet.conflist'] };

test('leftovers: no problem on clean hosts, or on hosts of this cluster', () => {
  expect(leftovers(healthySurvey({ m1: { traces: { ...none, ...files, hasReceipt: true, clusterName: 'test' } } }))).toEqual([]);
});

test('leftovers: a receipt alone is no problem; Kubernetes files without a cluster name are an error', () => {
  expect(leftovers(healthySurvey({ m1: { traces: { ...none, hasReceipt: true } } }))).toEqual([]);
  expect(leftovers(healthySurvey({ m1: { traces: { ...none, ...files, hasReceipt: true } } }))).toMatchObject([{ check: 'leftovers' }]);
});

test('leftovers: Kubernetes files without a receipt are an error, FOREIGN_CLUSTER if the kubelet has a server', () => {
  const [finding] = leftovers(healthySurvey({ m1: { traces: { ...none, ...files } } }));
  expect(finding).toMatchObject({ severity: 'error', host: 'm1', check: 'leftovers' });
  expect(finding?.code).toBeUndefined();
  const kubeletServer = 'https://198.51.100.1:6443';
  expect(leftovers(healthySurvey({ m1: { traces: { ...none, ...files, kubeletServer } } }))).toMatchObject([
    { code: 'FOREIGN_CLUSTER', message: expect.stringContaining(kubeletServer) },
  ]);
});

test('leftovers: a host of another cluster built by trivet is FOREIGN_CLUSTER', () => {
  expect(leftovers(healthySurvey({ w1: { traces: { ...none, ...files, hasReceipt: true, clusterName: 'other' } } }))).toMatchObject([
    { severity: 'error', host: 'w1', check: 'foreign-cluster', code: 'FOREIGN_CLUSTER', message: expect.stringContaining('other') },
  ]);
});

test('leftovers: if most control-plane nodes are of one other cluster, its name in the cluster file has probably changed', () => {
  const other = { traces: { ...none, ...files, hasReceipt: true, clusterName: 'production' } };
  const remedies = (spoil: Parameters<typeof healthySurvey>[0]) => leftovers(healthySurvey(spoil)).map(({ remedy }) => remedy);
  // m3 is new.
  const renamed = remedies({ m1: other, m2: other, w1: other });
  expect(renamed).toHaveLength(3);
  for (const remedy of renamed) expect(remedy).toMatch(/^restore “name: production” in the cluster file/);
  expect(remedies({ m1: other })).toEqual([expect.stringMatching(/^if that cluster is no longer needed: trivet reset/)]);
});

test('leftovers: static pods of the owner, and another etcd on a worker, are no cluster', () => {
  const kubernetes = ['/etc/kubernetes/cloud.conf', '/etc/kubernetes/manifests/agent.yaml', '/var/lib/etcd/member'];
  expect(leftovers(healthySurvey({ w1: { traces: { ...none, kubernetes } } }))).toEqual([]);
  expect(leftovers(healthySurvey({ m1: { traces: { ...none, kubernetes } } }))).toHaveLength(1);
});

test('leftovers: another pod network is an error of its own', () => {
  expect(leftovers(healthySurvey({ w1: { traces: { ...none, cni: ['/etc/cni/net.d/87-podman.conflist'] } } }))).toMatchObject([
    { check: 'leftover-pod-network' },
  ]);
});

test('leftovers: k3s and its like are an error that names their own command for removal', () => {
  const w1 = { settings: { ...settled, otherKubernetes: ['k3s-agent'] }, traces: { ...none, cni: ['/etc/cni/net.d/10-flannel.conflist'] } };
  expect(leftovers(healthySurvey({ w1 }))).toMatchObject([
    { severity: 'error', message: expect.stringContaining('k3s-agent.service'), remedy: expect.stringMatching(/k3s-agent-uninstall.sh$/) },
  ]);
});
