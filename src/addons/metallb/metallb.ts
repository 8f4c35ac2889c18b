/** The add-on metallb: MetalLB in layer 2 mode. */

import * as z from 'zod';
import { hostNetwork } from '../../components/host/network.ts';
import { nodes, reachableHosts } from '../../model/cluster.ts';
import { subnetContains } from '../../model/ipv4.ts';
import { listOf } from '../../model/json.ts';
import { listed } from '../../model/text.ts';
import { statusOnly } from '../install/held-data.ts';
import { getObjects } from '../install/live-objects.ts';
import { addonProblem, type NamedAddon } from '../named-addon.ts';
import { titleOf } from '../objects.ts';

const version = 'v0.16.2';
const error = 'a list of ranges such as [192.0.2.240-192.0.2.250] or [192.0.2.240/29]';

const image = (name: string) => ({
  reference: `quay.io/metallb/${name}:${version}`,
  source: { go: `go.universe.tf/metallb/${name}@${version}`, path: name },
});

export const nodeSelector = z
  .record(z.string(), z.string({ error: 'a text, in quotes' }), { error: 'a map of labels' })
  .optional()
  .describe('metallb: labels of the nodes that announce the addresses. ingress: of those that it may run on. Default: all nodes.');

export const metallb: NamedAddon = {
  name: 'metallb',
  summary: 'Services of type LoadBalancer, with addresses of your network',
  namespace: 'metallb-system',
  options: {
    addresses: z
      .array(z.string({ error }), { error })
      .min(1, { error })
      .optional()
      .describe('metallb: free addresses in the subnet of the nodes. Each is FIRST-LAST, a subnet, or one address.'),
    nodeSelector,
  },
  required: ['addresses'],
  images: { controller: image('controller'), speaker: image('speaker') },
  ports: [7946, 17472],
  parameters: ({ addresses, nodeSelector = {} }) => ({
    addresses: listOf(addresses).map((range) =>
      String(range)
        .replaceAll(' ', '')
        .replace(/^[\d.]+$/, '$&/32'),
    ),
    nodeSelector,
    definitions: kinds.map(definition),
  }),
  problems: async ({ name, addresses, nodeSelector }, { cluster, read }) => {
    const hosts = nodeSelector === undefined ? reachableHosts(cluster, nodes(cluster)) : [];
    const networks = await Promise.all(hosts.map((host) => read(host, hostNetwork)));
    return listOf(addresses).flatMap((range) => {
      const first = String(range)
        .trim()
        .replace(/[ /-].*/, '');
      const outside = hosts
        .filter((_, index) => !networks[index]?.subnets.some((subnet) => subnetContains(subnet, first)))
        .map((host) => host.name);
      const message = `${listed(outside, 5)} cannot announce ${range}, which is in another subnet`;
      return outside.length === 0
        ? []
        : [
            addonProblem(
              'error',
              name,
              message,
              'choose addresses in the subnet of the nodes, or name the labels of those in it as nodeSelector',
            ),
          ];
    });
  },
  destroys: async (input) =>
    (await getObjects(input, ['services', '--all-namespaces']))
      .filter(({ metadata }) => metadata.annotations?.['metallb.io/ip-allocated-from-pool'] !== undefined)
      .map((service) => `the external address of ${titleOf(service)}`),
};

/** MetalLB watches all of them, also without BGP. */
const kinds = [
  'IPAddressPool',
  'L2Advertisement',
  'BGPAdvertisement',
  'BGPPeer',
  'BFDProfile',
  'Community',
  'ConfigurationState',
  'ServiceL2Status',
  'ServiceBGPStatus',
];

/** Without a schema: MetalLB checks its configuration itself, and keeps the last valid one. */
function definition(kind: string): object {
  const plural = `${kind.toLowerCase().replace(/y$/, 'ie').replace(/s$/, 'se')}s`;
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const names = kind === 'BGPPeer' ? ['v1beta2', 'v1beta1'] : ['v1beta1'];
  const versions = names.map((name) => ({ name, served: true, storage: name === names[0], schema, subresources: { status: {} } }));
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.metallb.io`, annotations: kind.includes('Stat') ? { [statusOnly]: 'true' } : {} },
    spec: { group: 'metallb.io', scope: 'Namespaced', names: { kind, plural }, versions },
  };
}
