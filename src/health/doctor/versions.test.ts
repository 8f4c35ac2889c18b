import { expect, test } from 'vitest';
import { examined, found } from './examined.ts';
import { versions } from './versions.ts';

test('versions: a Node without a kubelet has no version, which is no finding', () => {
  const manifests = 'kube-apiserver.yaml:  name: kube-apiserver\nkube-apiserver.yaml:    image: registry.k8s.io/kube-apiserver:v1.34.4';
  const withKubelets = (kubeletVersion: string) => {
    const nodes = examined({}).facts.nodes.map((node) => ({ ...node, kubeletVersion }));
    return found(versions, { texts: { all: { manifests } }, facts: { nodes } });
  };
  expect(withKubelets('v1.30.1')).toContainEqual(expect.stringContaining('more than three minor versions older'));
  expect(withKubelets('')).toEqual([]);
});
