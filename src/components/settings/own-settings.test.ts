import { describe, expect, test } from 'vitest';
import { adopted, kubeadmRecords } from '../../../test/fake-host/by-hand-cluster.ts';
import { bind, specOf } from '../../../test/fake-host/rehearsal.ts';
import type { JsonObject } from '../../model/json.ts';
import { sameSettings, wantedSettings } from './settings.ts';

const networking = { dnsDomain: 'cluster.local', podSubnet: '10.244.0.0/16', serviceSubnet: '10.96.0.0/12' };

/** By name: ClusterConfiguration, KubeletConfiguration, KubeProxyConfiguration; the names in the apiserver's certificate. */
const clusters: Readonly<Record<string, readonly [JsonObject, JsonObject?, JsonObject?, (readonly string[])?]>> = {
  'kubeadm init with its defaults': [{}],
  'an endpoint, and a range for pods': [{ controlPlaneEndpoint: '192.0.2.11:6443', networking }, {}, { clusterCIDR: '10.244.0.0/16' }],
  'an endpoint without a port': [{ controlPlaneEndpoint: '192.0.2.11', networking }],
  'arguments, volumes, certificate names, a mirror and another name': [
    {
      clusterName: 'Prod_1',
      controlPlaneEndpoint: '192.0.2.11:6443',
      imageRepository: 'registry.example.org/k8s',
      featureGates: { ControlPlaneKubeletLocalMode: true },
      networking: { ...networking, dnsDomain: 'k8s.example.org' },
      apiServer: {
        certSANs: ['api.example.org', '192.0.2.100'],
        extraArgs: [
          { name: 'audit-policy-file', value: '/etc/kubernetes/audit.yaml' },
          { name: 'shutdown-delay-duration', value: '9s' },
        ],
        extraVolumes: [{ name: 'audit', hostPath: '/etc/kubernetes/audit.yaml', mountPath: '/etc/kubernetes/audit.yaml' }],
      },
      etcd: { local: { dataDir: '/data/etcd', extraArgs: [{ name: 'quota-backend-bytes', value: '4294967296' }] } },
    },
    { clusterDomain: 'k8s.example.org', failSwapOn: false, maxPods: 200, eventRecordQPS: 0, clusterDNS: ['169.254.20.10'] },
    { mode: 'ipvs', ipvs: { strictARP: true } },
    ['api.example.org', '192.0.2.100'],
  ],
  'an image of etcd that is not kubeadm’s default': [{ networking, etcd: { local: { dataDir: '/var/lib/etcd', imageTag: '3.6.17-0' } } }],
  'the kubelet settings of a lab': [{ networking }, { failCgroupV1: false }, { conntrack: { maxPerCore: 0 } }],
};

describe('ownSettings', () => {
  test.each(Object.entries(clusters))('up finds no difference: %s', (_, [configuration, kubelet, kubeProxy, names]) => {
    const { stored, file, left } = adopted(kubeadmRecords(configuration, kubelet, kubeProxy), names);
    expect(left).toEqual([]);
    const after = wantedSettings(bind(specOf(file), undefined), stored);
    expect(after).toSatisfy(() => sameSettings({ ...stored }, { ...after }), JSON.stringify(after));
  });

  test('the file has only what differs from trivet’s defaults', () => {
    const { file } = adopted(kubeadmRecords({ controlPlaneEndpoint: '192.0.2.11:6443', networking }, {}, { clusterCIDR: '10.244.0.0/16' }));
    expect(file.slice(file.indexOf('\n') + 1)).toBe(`apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata:
  name: kubernetes
spec:
  kubernetes:
    version: v1.34.4
    kubeadm:
      kubeProxyConfiguration:
        mode: ""
  hosts:
    - { name: m1, address: 192.0.2.11, roles: [ master ], adopted: true }
    - name: w1
      address: 192.0.2.21
      roles:
        - worker
      adopted: true
      labels:
        disk: ssd
    - name: w2
      address: 192.0.2.22
      roles:
        - worker
      adopted: true
      labels:
        disk: ssd
  controlPlaneEndpoint:
    domain: 192.0.2.11
    address: 192.0.2.11
  scheme: external
  network:
    cni: existing
`);
  });
});
