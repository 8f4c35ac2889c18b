/** The writes to the Kubernetes API that operations depend on, as requests that can be tried without effect. */

import type { LeavingHost } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { JsonObject } from '../../model/json.ts';

export interface Write {
  /** Completes "the cluster would refuse to …". */
  readonly what: string;
  readonly method: 'POST' | 'PATCH' | 'DELETE';
  readonly path: string;
  readonly body: JsonObject;
  /** It stands for an object that a kubelet or a controller writes. A rule may deny it and admit the real one. */
  readonly sample?: true;
  /** It is so unlike the real object that a denial says nothing: only a webhook that is down counts. */
  readonly onlyAsks?: true;
}

export interface Changes {
  readonly joining: readonly Host[];
  readonly leaving: readonly LeavingHost[];
  /** kubeadm's ConfigMaps change. */
  readonly settings: boolean;
  /** kube-proxy and CoreDNS change. */
  readonly rollout: boolean;
  /** Nodes are still to be drained. */
  readonly drains?: boolean;
}

/** Empty if the run needs none. `node`: the name of any node. */
export function writesOf({ joining, leaving, settings, rollout, drains }: Changes, node: string): readonly Write[] {
  const gone = leaving.filter(({ host }) => host.roles.includes('master') || host.roles.includes('worker'));
  const joins = joining.length > 0;
  const isRecorded = ({ host, state }: LeavingHost) =>
    (state === 'unreachable' && host.roles.includes('master')) || joining.some(({ name }) => name === host.name);
  return [
    ...(joins ? joinWrites(joining[0]?.name ?? '') : []),
    ...(joins || rollout ? [startPod, change('label the nodes', `/api/v1/nodes/${node}`)] : []),
    ...(gone.some(isRecorded) ? [create('record a host that leaves', `${system}/configmaps`, 'trivet-removed-trial')] : []),
    ...(settings || rollout ? ['kubeadm-config', 'kubelet-config', 'kube-proxy'].map(changeConfigMap) : []),
    ...(rollout ? [changeKubeProxy] : []),
    ...(drains ? [evictPod] : []),
    // CoreDNS has a replica for each control-plane node.
    ...(rollout || [...joining, ...gone.map(({ host }) => host)].some(({ roles }) => roles.includes('master')) ? [changeDns] : []),
    ...gone.flatMap(({ host: { name } }): readonly Write[] => [
      change(`cordon the node ${name}`, `/api/v1/nodes/${name}`),
      // With a body, the API ignores the options in the URL.
      { what: `delete the node ${name}`, method: 'DELETE', path: `/api/v1/nodes/${name}`, body: { dryRun: ['All'] } },
    ]),
  ];
}

const system = '/api/v1/namespaces/kube-system';

function joinWrites(name: string): readonly Write[] {
  const spec = { request: btoa(certificateRequest), signerName: 'kubernetes.io/kube-apiserver-client-kubelet', usages: ['client auth'] };
  const samples = [
    create('accept the certificate request of a new node', '/apis/certificates.k8s.io/v1/certificatesigningrequests', 'trivet-trial', {
      spec,
    }),
    create(`register the node ${name}`, '/api/v1/nodes', name),
    create('accept the heartbeats of a new node', '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases', name),
  ];
  return [
    create('create a join token', `${system}/secrets`, 'bootstrap-token-trivet', { type: 'bootstrap.kubernetes.io/token' }),
    ...samples.map((write): Write => ({ ...write, sample: true })),
  ];
}

const pause = { name: 'pause', image: 'registry.k8s.io/pause:3.10' };

const startPod: Write = {
  ...create('start pods in kube-system', `${system}/pods`, 'trivet-trial', {
    spec: { priorityClassName: 'system-node-critical', containers: [pause] },
  }),
  sample: true,
};

/** Conforms to the strictest Pod Security Standard, which is checked before validating webhooks are asked. */
export const restrictedContainer = {
  ...pause,
  securityContext: {
    allowPrivilegeEscalation: false,
    runAsNonRoot: true,
    capabilities: { drop: ['ALL'] },
    seccompProfile: { type: 'RuntimeDefault' },
  },
};

export function successorOf(pod: { readonly id: string; readonly namespace: string; readonly labels: JsonObject }): Write {
  const body = { metadata: { name: 'trivet-trial', labels: pod.labels }, spec: { containers: [restrictedContainer] } };
  const path = `/api/v1/namespaces/${pod.namespace}/pods`;
  return { what: `start a successor of the pod ${pod.id}`, method: 'POST', path, body, onlyAsks: true };
}

/** There is no such pod: webhooks are asked before the API looks for it. */
const evictPod: Write = {
  ...create('evict pods', '/api/v1/namespaces/default/pods/trivet-trial/eviction', 'trivet-trial', {
    apiVersion: 'policy/v1',
    kind: 'Eviction',
  }),
  sample: true,
};

const changeKubeProxy = change('change the DaemonSet kube-proxy', '/apis/apps/v1/namespaces/kube-system/daemonsets/kube-proxy');
const changeDns = change('change the Deployment coredns', '/apis/apps/v1/namespaces/kube-system/deployments/coredns');

function changeConfigMap(name: string): Write {
  return change(`change the ConfigMap ${name}`, `${system}/configmaps/${name}`);
}

function create(what: string, path: string, name: string, more: JsonObject = {}): Write {
  return { what, method: 'POST', path, body: { metadata: { name }, ...more } };
}

function change(what: string, path: string): Write {
  return { what, method: 'PATCH', path, body: { metadata: { annotations: { 'trivet.dev/trial': '' } } } };
}

/** Validating webhooks see only valid objects. Its key was discarded. */
const certificateRequest = `-----BEGIN CERTIFICATE REQUEST-----
MIGWMEoCAQAwFzEVMBMGA1UEAwwMdHJpdmV0LXRyaWFsMCowBQYDK2VwAyEAsf4Y
Q8PKilAPWmhQPXkW3AWwudGfa0zrMwCx3NMchQigADAFBgMrZXADQQC+q5sBNJUJ
i1w7+5UdcnxaWFPDD3t3xlGIJZKjmoKwnfnM7vxy423Cs/lZPHuV7n4uqDjc5D2U
zkBQHO50hVsB
-----END CERTIFICATE REQUEST-----
`;
