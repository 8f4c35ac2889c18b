/** Whether the kubelet uses a container runtime that `ctr` does not reach. */

import type { Fact } from '../../model/fact.ts';

/** In the order of their precedence. */
const files = [
  '/etc/default/kubelet',
  '/etc/sysconfig/kubelet',
  '/var/lib/kubelet/kubeadm-flags.env',
  '/var/lib/kubelet/config.yaml',
  '/var/lib/kubelet/instance-config.yaml',
];

/** Its socket; undefined: containerd at its usual one, which is the kubelet's default. Reads files, as the kubelet may be stopped. */
export const otherRuntime: Fact<string | undefined> = {
  name: 'other-runtime',
  argv: ['grep', '-hsE', '^[^#]*(container-runtime-endpoint|containerRuntimeEndpoint)', ...files],
  parse: ({ stdout }) => {
    const socket = /(?:runtime-endpoint|RuntimeEndpoint)[=: "']+(?:unix:\/\/)?(\/[^\s"']+)/.exec(stdout)?.[1];
    return socket?.replace(/^\/var/, '') === '/run/containerd/containerd.sock' ? undefined : socket;
  },
};
