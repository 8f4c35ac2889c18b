import { expect, test } from 'vitest';
import { otherRuntime } from './other-runtime.ts';

test.each([
  ['containerRuntimeEndpoint: ""\n', undefined],
  ['containerRuntimeEndpoint: unix:///var/run/containerd/containerd.sock\n', undefined],
  ['containerRuntimeEndpoint: ""\ncontainerRuntimeEndpoint: "unix:///run/crio/crio.sock"\n', '/run/crio/crio.sock'],
  ['KUBELET_KUBEADM_ARGS="--container-runtime-endpoint=unix:///var/run/cri-dockerd.sock"\n', '/var/run/cri-dockerd.sock'],
])('otherRuntime of %j', (stdout, socket) => {
  expect(otherRuntime.parse({ code: 2, stdout, stderr: '' })).toBe(socket);
});
