import { expect, test } from 'vitest';
import { dnsPatch } from '../../components/kubeadm-addons/dns.ts';
import { patchedObject } from '../../components/kubeadm-addons/strategic-patch.ts';
import type { JsonObject } from '../../model/json.ts';
import { drift } from './drift.ts';
import { examinedCluster, found } from './examined.ts';

function addons(spec: JsonObject): string {
  const coredns = patchedObject(patchedObject({ metadata: { name: 'coredns' } }, dnsPatch(examinedCluster)), { spec });
  return `${JSON.stringify({ kind: 'DeploymentList', items: [coredns] })}\n${JSON.stringify({ kind: 'DaemonSetList', items: [] })}`;
}

test('drift: nothing for what is as in the cluster file', () => {
  expect(found(drift, { texts: { m1: { addons: addons({}), 'network-manifest': 'compared' } } })).toEqual([]);
});

test('drift: names the fields of CoreDNS, the objects of the pod network, and the labels that were changed by hand', () => {
  const texts = {
    m1: { addons: addons({ replicas: 6, template: { spec: { tolerations: [] } } }) },
    m2: { 'network-manifest': 'compared\napps.v1.DaemonSet.kube-system.calico-node' },
  };
  const hosts = examinedCluster.hosts.map((host) => (host.name === 'w1' ? { ...host, labels: { disk: 'ssd' } } : host));
  expect(found(drift, { texts, cluster: { ...examinedCluster, hosts } })).toEqual([
    'CoreDNS differs from the cluster file: 6 replicas instead of 3, tolerations',
    'the pod network differs from its manifest: apps.v1.DaemonSet.kube-system.calico-node',
    'w1: the node lacks a label of the cluster file: disk=ssd',
  ]);
});
