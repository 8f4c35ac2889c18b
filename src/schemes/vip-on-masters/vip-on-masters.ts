/**
 * The scheme vip-on-masters: keepalived keeps a virtual address on one of the control-plane nodes, with or without a balancer behind it.
 */

import * as z from 'zod';
import { balancerInput, balancerPackages, balancerSocket, balancerSteps, noBalancerSteps } from '../../components/balancer/balancer.ts';
import { haproxyCuts } from '../../components/balancer/haproxy.ts';
import { vipPackages, vipSteps } from '../../components/keepalived/keepalived.ts';
import { hostPrograms } from '../../components/tools/installed-tools.ts';
import { masters } from '../../model/cluster.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import type { SchemeBudgets, SurvivableFault } from '../../model/scheme.ts';
import { defineScheme } from '../scheme-definition.ts';
import { completeVrrp, vrrpOptions, vrrpSchema } from '../vrrp-schema.ts';

const proxies = ['none', 'haproxy', 'nginx'] as const;
type Proxy = (typeof proxies)[number];

const withoutProxy: readonly SurvivableFault[] = [
  'machine-power-off',
  'apiserver-killed',
  'apiserver-frozen',
  'kubelet-killed',
  'machine-isolated',
];
const survives: Readonly<Record<Proxy, readonly SurvivableFault[]>> = {
  none: withoutProxy,
  haproxy: [...withoutProxy, 'balancer-killed'],
  // nginx notices failed connections only, and a frozen apiserver still accepts them.
  nginx: ['machine-power-off', 'apiserver-killed', 'kubelet-killed', 'machine-isolated', 'balancer-killed'],
};

/**
 * frozen: the VIP watcher gives the local program 5.5 s, and then waits for its last check and that of a peer.
 * deafHolder: a holder that receives nothing releases the VIP after 5 s (an idle kubelet sends at least every 3 s), then VRRP elects another.
 */
const budgets: Readonly<Record<Proxy, SchemeBudgets>> = {
  none: { newConnections: 650, frozen: 8000, deafHolder: 8000 },
  haproxy: { newConnections: 900, frozen: 1500, frozenBalancer: 8000, deafHolder: 8000, ...haproxyCuts },
  nginx: { newConnections: 900, frozen: 1500, frozenBalancer: 8000 },
};

export const vipOnMasters = defineScheme({
  name: 'vip-on-masters',
  schema: z.strictObject({
    kind: z.literal('vip-on-masters').describe('keepalived keeps a virtual address on one of the control-plane nodes.'),
    proxy: z
      .enum(proxies, { error: 'none, haproxy or nginx' })
      .default('none')
      .describe(
        "What answers at the VIP. none: the holder's apiserver. haproxy, nginx: a balancer over all apiservers, on its own port. Under local-proxy and external-pair the default is haproxy; only the latter has lvs.",
      ),
    ...vrrpSchema,
  }),
  variants: { option: 'proxy', values: proxies },
  complete: completeVrrp,
  scheme: ({ proxy, ...rest }) => {
    const options = vrrpOptions(rest);
    // If the endpoint is the address of a host (a single control-plane node), nothing moves.
    const hosts = (cluster: ClusterSpec) =>
      cluster.hosts.some((host) => host.internalAddress === cluster.endpoint.address) ? [] : masters(cluster);
    return {
      summary:
        proxy === 'none'
          ? 'keepalived moves a virtual address to a control-plane node with a healthy apiserver'
          : `keepalived moves a virtual address among the control-plane nodes; ${proxy} on each balances over all apiservers`,
      survives: survives[proxy],
      costs: [
        'an unused address on the network that all control-plane nodes share',
        ...(proxy === 'none'
          ? ['one apiserver handles all requests']
          : ['a second port, 8443 by default', 'one more hop for each request']),
        ...(proxy === 'nginx' ? ['a frozen apiserver is not detected'] : []),
      ],
      budgets: budgets[proxy],
      address: { kind: 'one-host', role: 'master' },
      port:
        proxy === 'none'
          ? {
              kind: 'fixed',
              default: 6443,
              reason: 'the apiservers themselves answer at the address, on 6443',
              instead: 'a balancer with its own port, scheme: vip-on-masters/haproxy',
            }
          : { kind: 'listener', default: 8443, role: 'master' },
      balancer: proxy === 'none' ? undefined : proxy,
      vrrp: options,
      endpointHint: 'which host holds the address? ip -br address on the control-plane nodes; journalctl -u keepalived -u trivet-vip-watch',
      packages: (cluster, host) =>
        hosts(cluster).includes(host) ? [...vipPackages, ...(proxy === 'none' ? [] : balancerPackages(proxy))] : [],
      ports: (cluster, host) => (proxy === 'none' || !hosts(cluster).includes(host) ? [] : [{ port: cluster.endpoint.port, of: proxy }]),
      vipHosts: hosts,
      hosts,
      plan: async (input) => {
        const { cluster, host } = input;
        const among = masters(cluster);
        const { port } = cluster.endpoint;
        const vip = { ...input, options, among };
        if (proxy === 'none') {
          const serves = { what: 'apiserver', port, onMaster: true, socket: undefined } as const;
          return [...noBalancerSteps(host), ...(await vipSteps({ ...vip, serves }))];
        }
        const serves = { what: 'balancer', port, onMaster: true, socket: balancerSocket(proxy) } as const;
        const balancer = balancerInput(cluster, { address: '0.0.0.0', port }, among.length, await hostPrograms(input));
        return [...balancerSteps(host, proxy, balancer), ...(await vipSteps({ ...vip, serves }))];
      },
    };
  },
});
