import { expect, test } from 'vitest';
import { dnsPatch } from '../../components/kubeadm-addons/dns.ts';
import { patchedObject } from '../../components/kubeadm-addons/strategic-patch.ts';
import type { JsonObject } from '../../model/json.ts';
import { type ClusterObjects, parseObjects } from './cluster-objects.ts';
import { drift } from './drift.ts';
import { examinedCluster, found } from './examined.ts';

function addons(spec: JsonObject): ClusterObjects {
  const coredns = patchedObject(patchedObject({ metadata: { name: 'coredns' } }, dnsPatch(examinedCluster)), { spec });
  return parseObjects(
    `${JSON.stringify({ kind: 'DeploymentList', items: [coredns] })}\n${JSON.stringify({ kind: 'DaemonSetList', items: [] })}`,
  );
}

test('drift: nothing for what is as in the cluster file', () => {
  expect(found(drift, { objects: addons({}), texts: { m1: { 'network-manifest': 'compared' } } })).toEqual([]);
});

test('drift: names the fields of CoreDNS, the objects of the pod network, and the labels that were changed by hand', () => {
  const objects = addons({ replicas: 6, template: { spec: { tolerations: [] } } });
  const texts = {
    m2: { 'network-manifest': 'compared\napps.v1.DaemonSet.kube-system.calico-node' },
  };
  const hosts = examinedCluster.hosts.map((host) => (host.name === 'w1' ? { ...host, labels: { disk: 'ssd' } } : host));
  expect(found(drift, { texts, objects, cluster: { ...examinedCluster, hosts } })).toEqual([
    'CoreDNS differs from the cluster file: 6 replicas instead of 3, tolerations',
    'the pod network differs from its manifest: apps.v1.DaemonSet.kube-system.calico-node',
    'w1: the node lacks a label of the cluster file: disk=ssd',
  ]);
});

test('drift: names the keys in which the configuration of kube-proxy differs, and accepts one that is not YAML', () => {
  const { kubernetes } = examinedCluster;
  const cluster = {
    ...examinedCluster,
    kubernetes: { ...kubernetes, kubeadm: { ...kubernetes.kubeadm, kubeProxy: { mode: 'nftables' } } },
  };
  const withConfig = (text: string) =>
    found(drift, { cluster, objects: parseObjects(JSON.stringify({ metadata: { name: 'kube-proxy' }, data: { 'config.conf': text } })) });
  expect(withConfig('mode: ipvs')).toEqual(['the configuration of kube-proxy differs from the cluster file: mode']);
  expect(['mode: nftables', 'mode: [', ''].flatMap(withConfig)).toEqual([]);
});
