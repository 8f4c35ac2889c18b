/** The scheme local-care: trivet care on every node forwards connections from the endpoint's address to healthy apiservers. */

import * as z from 'zod';
import { processor } from '../../components/host/architecture.ts';
import { apiserverPatchPath, bindAddressPatch } from '../../components/kubeadm/kubeadm-patches.ts';
import { fileStep, serviceStep, unitStep } from '../../components/steps.ts';
import { careConfig, careConfigPath, careProgram, careUnitName } from '../../components/trivet-care/care-config.ts';
import { undoCare } from '../../components/trivet-care/care-undo.ts';
import { nodes } from '../../model/cluster.ts';
import type { CareBackend } from '../../model/cluster-spec.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { JsonObject } from '../../model/json.ts';
import type { PlanInput } from '../../model/phase.ts';
import type { SurvivableFault } from '../../model/scheme.ts';
import type { Step } from '../../model/step.ts';
import { defineScheme, type SchemeParts } from '../scheme-definition.ts';
import { careUnit } from './care-unit.ts';

const backends = ['nft', 'ipvs', 'proxy'] as const;

export const localCare = defineScheme({
  name: 'local-care',
  schema: z.strictObject({
    kind: z.literal('local-care').describe('trivet care on every node connects it to healthy apiservers. No address moves between hosts.'),
    backend: z
      .enum(['auto', ...backends], { error: 'auto, nft, ipvs or proxy' })
      .default('auto')
      .describe('What forwards the connections on each node: nft and ipvs in the kernel, proxy in the daemon itself. auto: nft.'),
  }),
  variants: { option: 'backend', values: backends },
  // Decided for all nodes at once, because it determines where apiservers listen.
  complete: ({ backend, ...rest }) => ({ ...rest, backend: backend === 'auto' ? 'nft' : backend }),
  scheme: ({ backend }) => localCareWith(backend === 'auto' ? 'nft' : backend),
});

function localCareWith(backend: CareBackend): SchemeParts {
  const userspace = backend === 'proxy';
  return {
    summary: `trivet care on every node connects it to healthy apiservers, ${forwardingOf[backend]}; no address moves between hosts`,
    survives: [...always, ...(userspace ? [] : (['balancer-killed'] as const))],
    costs: [
      'a small daemon on every node: trivet itself',
      ...costsOf[backend],
      'clients outside the cluster connect to a control-plane node; only kubectl on a computer with trivet finds another one by itself',
    ],
    budgets: { newConnections: 1000, frozen: 1500, watchCut: 1000, frozenWatchCut: 5750 },
    // sealos's default. It is local to each node and exists on no network.
    address: { kind: 'every-node', default: '10.103.97.2', fixed: false },
    port: userspace ? { kind: 'listener', default: 6443, role: 'node' } : { kind: 'any', default: 6443 },
    // kubeadm's own /12 contains that address, and kube-proxy's nftables mode drops connections to the service range.
    serviceSubnet: '10.96.0.0/16',
    balancer: 'trivet-care',
    // In the kernel nothing listens; otherwise the daemon needs port 6443 of the endpoint's address.
    bindsApiservers: userspace,
    warnings: (kubeProxy, address) => (backend === 'ipvs' ? kubeProxyWarnings(kubeProxy, address) : []),
    packages: (cluster, host) => (nodes(cluster).includes(host) ? packagesOf[backend] : []),
    ports: (cluster, host) => (userspace && nodes(cluster).includes(host) ? [{ port: cluster.endpoint.port, of: 'trivet care' }] : []),
    manifests: discoveryAccess,
    endpointHint: 'on that host: trivet care status; journalctl -u trivet-care -n 50',
    hosts: nodes,
    plan: async ({ cluster, host, read }) => [
      ...(userspace && host.roles.includes('master')
        ? [fileStep(host, 'endpoint/apiserver-patch', apiserverPatchPath, bindAddressPatch(host.internalAddress))]
        : []),
      await programStep({ cluster, host, read }),
      runsStep(host),
      fileStep(host, 'endpoint/care-config', careConfigPath, careConfig(cluster, host, backend), { restarts: careUnitName }),
      unitStep(
        host,
        'endpoint/care-unit',
        careUnitName,
        careUnit({ backend, arguments: ['--config', careConfigPath], program: careProgram }),
      ),
      {
        ...serviceStep(host, 'endpoint/trivet-care', careUnitName, `keep ${cluster.endpoint.address} pointing at healthy apiservers`),
        undo: undoCare(cluster.endpoint),
      },
    ],
  };
}

function runsStep(host: Host): Step {
  const argv = [careProgram, '--version'];
  // To start it takes longer than any other check of a host.
  const check = [
    'sh',
    '-c',
    `[ "/proc/$(systemctl show -p MainPID --value ${careUnitName})/exe" -ef "$1" ] || exec "$@"`,
    'care-runs',
    ...argv,
  ];
  const hint = `it needs glibc 2.28 and libstdc++: ldd ${careProgram}. If npm was out of reach when it was built: rm -r ~/.cache/trivet/build/executable-*, and try again. Or use trivet's released executable, or a scheme other than local-care`;
  return {
    id: 'endpoint/care-runs',
    host: host.name,
    title: `check that ${careProgram} runs`,
    action: { kind: 'command', argv, check, timeoutSeconds: 60, hint },
  };
}

const always: readonly SurvivableFault[] = [
  'machine-power-off',
  'apiserver-killed',
  'apiserver-frozen',
  'kubelet-killed',
  'machine-isolated',
];

const forwardingOf: Readonly<Record<CareBackend, string>> = { nft: 'with nftables', ipvs: 'with IPVS', proxy: 'as a proxy' };

const costsOf: Readonly<Record<CareBackend, readonly string[]>> = {
  nft: [],
  ipvs: ['a kernel with ip_vs; kube-proxy must not use its IPVS mode'],
  proxy: ['if the daemon dies, its own node has no API until systemd restarts it', 'all traffic passes through a program'],
};

const packagesOf: Readonly<Record<CareBackend, readonly string[]>> = {
  nft: ['nftables', 'conntrack', 'iproute2'],
  ipvs: ['nftables', 'conntrack', 'iproute2', 'ipvsadm'],
  proxy: ['nftables', 'iproute2'],
};

/** kubernetes #59507: in its IPVS mode kube-proxy deletes every virtual server that belongs to no Service. */
function kubeProxyWarnings({ mode, ipvs }: Readonly<Record<string, unknown>>, address: string): readonly string[] {
  if (mode !== 'ipvs' || JSON.stringify(ipvs ?? {}).includes(`"${address}/`)) return [];
  return [
    `spec.kubernetes.kubeadm.kubeProxyConfiguration.mode is ipvs: kube-proxy would keep deleting the endpoint's virtual server. Add ipvs: {excludeCIDRs: ["${address}/32"]}, or use scheme: local-care/nft.`,
  ];
}

/** Allows each node to read the list of apiservers with its kubelet's credentials, which are renewed automatically. */
const discoveryAccess: readonly JsonObject[] = [
  {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'Role',
    metadata: { namespace: 'default', name: 'trivet:care' },
    rules: [
      { apiGroups: ['discovery.k8s.io'], resources: ['endpointslices'], resourceNames: ['kubernetes'], verbs: ['get', 'list', 'watch'] },
    ],
  },
  {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'RoleBinding',
    metadata: { namespace: 'default', name: 'trivet:care' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: 'trivet:care' },
    subjects: [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'Group', name: 'system:nodes' }],
  },
];

/** Uploads the operator's own version. A new version restarts the daemon; its rules stay active meanwhile. */
async function programStep({ cluster: { careExecutable }, host, read }: PlanInput): Promise<Step> {
  if (careExecutable === undefined) throw new Failure('INTERNAL', 'the executable for trivet care was not loaded');
  const { path: source, sha256, bytes } = await careExecutable(await read(host, processor));
  return {
    id: 'endpoint/care-program',
    host: host.name,
    title: `upload ${careProgram} (${Math.round(bytes / 1e6)} MB)`,
    action: { kind: 'upload', source, path: careProgram, sha256, bytes, mode: 0o755, restarts: careUnitName },
  };
}
