/** The scheme local-proxy: a balancer on every node at 127.0.0.1, in front of all apiservers. */

import * as z from 'zod';
import { balancerInput, balancerPackages, balancerSteps } from '../../components/balancer/balancer.ts';
import { haproxyCuts } from '../../components/balancer/haproxy.ts';
import { apiserverPatchPath, bindAddressPatch } from '../../components/kubeadm/kubeadm-patches.ts';
import { fileStep } from '../../components/steps.ts';
import { hostPrograms } from '../../components/tools/installed-tools.ts';
import { nodes } from '../../model/cluster.ts';
import { defineScheme } from '../scheme-definition.ts';

const proxies = ['haproxy', 'nginx'] as const;

export const localProxy = defineScheme({
  name: 'local-proxy',
  schema: z.strictObject({
    kind: z.literal('local-proxy').describe('A balancer on every node at 127.0.0.1:6443. No address moves.'),
    proxy: z.enum(proxies, { error: 'haproxy or nginx' }).default('haproxy').describe('The balancer on each node.'),
  }),
  variants: { option: 'proxy', values: proxies },
  scheme: ({ proxy }) => ({
    summary: `${proxy} on every node at 127.0.0.1:6443 balances over all apiservers; no address moves`,
    survives: [
      'machine-power-off',
      'apiserver-killed',
      ...(proxy === 'haproxy' ? (['apiserver-frozen'] as const) : []),
      'kubelet-killed',
      'machine-isolated',
    ],
    costs: [
      'a balancer on every node; trivet up updates it when control-plane nodes change',
      'if a balancer dies, its own node has no API until systemd restarts it',
      'clients outside the cluster connect to a control-plane node; only kubectl on a computer with trivet finds another one by itself',
      ...(proxy === 'nginx' ? ['a frozen apiserver is not detected'] : []),
    ],
    budgets: proxy === 'haproxy' ? { newConnections: 700, frozen: 1500, ...haproxyCuts } : { newConnections: 1200, frozen: 1500 },
    address: { kind: 'every-node', default: '127.0.0.1', fixed: true },
    port: { kind: 'fixed', default: 6443, reason: 'the balancer on each node listens on 127.0.0.1:6443' },
    balancer: proxy,
    bindsApiservers: true,
    endpointHint: 'on that host: journalctl -u trivet-balancer -n 50; trivet status shows which apiservers each balancer considers healthy',
    packages: (cluster, host) => (nodes(cluster).includes(host) ? balancerPackages(proxy) : []),
    certificateNames: () => ['127.0.0.1'],
    ports: (cluster, host) => (nodes(cluster).includes(host) ? [{ port: cluster.endpoint.port, of: proxy }] : []),
    hosts: nodes,
    plan: async ({ cluster, host, read }) => {
      const programs = await hostPrograms({ cluster, host, read });
      const input = balancerInput(cluster, { address: '127.0.0.1', port: cluster.endpoint.port }, nodes(cluster).length, programs);
      const patch = host.roles.includes('master')
        ? [fileStep(host, 'endpoint/apiserver-patch', apiserverPatchPath, bindAddressPatch(host.internalAddress))]
        : [];
      return [...patch, ...balancerSteps(host, proxy, input)];
    },
  }),
});
