/** The scheme external-pair: hosts of role lb balance over the apiservers and share a virtual address. */

import * as z from 'zod';
import { balancerInput, balancerPackages, balancerSocket, balancerSteps, noBalancerSteps } from '../../components/balancer/balancer.ts';
import { haproxyCuts } from '../../components/balancer/haproxy.ts';
import { vipPackages, vipSteps } from '../../components/keepalived/keepalived.ts';
import { lvsSteps } from '../../components/lvs/lvs.ts';
import { hostPrograms } from '../../components/tools/installed-tools.ts';
import { balancers } from '../../model/cluster.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import type { Host } from '../../model/host.ts';
import type { SurvivableFault } from '../../model/scheme.ts';
import { defineScheme } from '../scheme-definition.ts';
import { completeVrrp, vrrpOptions, vrrpSchema } from '../vrrp-schema.ts';

const proxies = ['haproxy', 'nginx', 'lvs'] as const;

const always: readonly SurvivableFault[] = [
  'machine-power-off',
  'apiserver-killed',
  'kubelet-killed',
  'machine-isolated',
  'balancer-power-off',
];
const survives: Readonly<Record<(typeof proxies)[number], readonly SurvivableFault[]>> = {
  haproxy: [...always, 'apiserver-frozen', 'balancer-killed'],
  nginx: [...always, 'balancer-killed'],
  lvs: [...always, 'apiserver-frozen'],
};

export const externalPair = defineScheme({
  name: 'external-pair',
  schema: z.strictObject({
    kind: z.literal('external-pair').describe('Hosts of role lb balance over the apiservers and share a virtual address.'),
    proxy: z
      .enum(proxies, { error: 'haproxy, nginx or lvs' })
      .default('haproxy')
      .describe('The balancer on those hosts; lvs balances in the kernel.'),
    ...vrrpSchema,
  }),
  variants: { option: 'proxy', values: proxies },
  complete: completeVrrp,
  scheme: ({ proxy, ...rest }) => {
    const options = vrrpOptions(rest);
    const isBalancer = (cluster: ClusterSpec, host: Host) => balancers(cluster).includes(host);
    return {
      summary:
        proxy === 'lvs'
          ? 'hosts of role lb balance in the kernel (LVS, NAT) and share a virtual address by keepalived'
          : `hosts of role lb balance with ${proxy} and share a virtual address by keepalived`,
      survives: survives[proxy],
      costs: [
        'at least two hosts that do nothing else; an unused address on their network',
        ...(proxy === 'nginx' ? ['a frozen apiserver is not detected'] : []),
        ...(proxy === 'lvs'
          ? ['a kernel with ip_vs on the lb hosts', 'the apiservers see the address of the balancer, not of the client']
          : []),
      ],
      budgets: {
        newConnections: 800,
        newConnectionsWithoutBalancer: 1000,
        frozen: 1500,
        frozenBalancer: 8000,
        ...(proxy === 'haproxy' ? haproxyCuts : {}),
      },
      address: { kind: 'one-host', role: 'lb' },
      port: { kind: 'listener', default: 6443, role: 'lb' },
      balancer: proxy,
      vrrp: options,
      endpointHint:
        'which host holds the address? ip -br address on the lb hosts; there also journalctl -u keepalived -u trivet-vip-watch -u trivet-balancer',
      packages: (cluster, host) =>
        isBalancer(cluster, host) ? [...vipPackages, ...(proxy === 'lvs' ? ['ipvsadm'] : balancerPackages(proxy))] : [],
      ports: (cluster, host) => (isBalancer(cluster, host) && proxy !== 'lvs' ? [{ port: cluster.endpoint.port, of: proxy }] : []),
      vipHosts: balancers,
      hosts: balancers,
      plan: async (input) => {
        const { cluster, host } = input;
        const among = balancers(cluster);
        if (proxy === 'lvs') return [...noBalancerSteps(host), ...(await lvsSteps({ ...input, options, among }))];
        const { port } = cluster.endpoint;
        const serves = { what: 'balancer', port, onMaster: false, socket: balancerSocket(proxy) } as const;
        const balancer = balancerInput(cluster, { address: '0.0.0.0', port }, among.length, await hostPrograms(input));
        return [...balancerSteps(host, proxy, balancer), ...(await vipSteps({ ...input, options, among, serves }))];
      },
    };
  },
});
