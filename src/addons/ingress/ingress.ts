/** The add-on ingress: Traefik. See docs/decisions/0059-ingress.md. */

import * as z from 'zod';
import { hostScript } from '../../local/host-script.ts';
import type { Addon } from '../../model/addon.ts';
import { listOf } from '../../model/json.ts';
import { listed } from '../../model/text.ts';
import { nodeSelector } from '../metallb/metallb.ts';
import type { NamedAddon } from '../named-addon.ts';
import { hostProblems } from './host-problems.ts';
import { gatewayVersion, ingressesOf, ingressProblems, namespace } from './problems.ts';

const entryPoints = Object.entries({ web: 80, websecure: 443 });
const [count, flags] = [{ error: 'a number, 1–100' }, { error: 'a list of flags such as [--accesslog]' }];

export const ingress: NamedAddon = {
  name: 'ingress',
  summary: 'Traefik, for Ingress and Gateway API',
  namespace,
  options: {
    address: z
      .ipv4({ error: 'an IPv4 address' })
      .optional()
      .describe('ingress: one of the addresses of metallb. Default: ports 80 and 443 of the nodes that it runs on.'),
    replicas: z.int(count).min(1, count).max(100, count).optional().describe('ingress: each runs on another node. Default: 2.'),
    nodeSelector,
    restricted: z
      .boolean({ error: 'true or false' })
      .optional()
      .describe("ingress: the nodes' firewalls are meant to refuse some or all clients at ports 80 and 443. Default: false."),
    gatewayApi: z
      .enum(['install', 'existing', 'none'], { error: 'install, existing or none' })
      .optional()
      .describe('ingress: whose definitions of the Gateway API it uses. Default: install, its own.'),
    arguments: z
      .array(z.string(flags).regex(/^--\w/, flags), flags)
      .optional()
      .describe("ingress: further flags of Traefik. They win over trivet's."),
  },
  images: {
    image: {
      reference: 'docker.io/library/traefik:v3.7.23',
      older: {
        reference: 'docker.io/library/traefik:v3.7.1',
        source: {
          conda: 'traefik-3.7.1-h1266ff2_0',
          sha256: '3b807f754028a8c3df7e3f3abc88c441b33dc6d85601ec14faaca91b106a448a',
          path: 'bin/traefik',
        },
      },
    },
  },
  parameters: (addon) => {
    const { address, replicas = 2, gatewayApi = 'install' } = addon;
    return {
      replicas,
      nodeSelector: addon.nodeSelector ?? {},
      security: address ? 'restricted' : 'privileged',
      annotations: address ? { 'metallb.io/loadBalancerIPs': address } : {},
      service: {
        selector: { app: 'traefik' },
        ports: entryPoints.map(([name, port]) => ({ name, port })),
        // Local keeps the addresses of clients, and leads no request to the replica of a dead node.
        ...(address ? { type: 'LoadBalancer', externalTrafficPolicy: 'Local' } : {}),
      },
      ports: entryPoints.map(([name, port]) => ({ name, containerPort: port, hostPort: address ? undefined : port })),
      gateway: [
        ...(gatewayApi === 'install' ? JSON.parse(hostScript('addons/ingress/gateway-api.yaml')) : []),
        ...(gatewayApi === 'none' ? [] : gateway),
      ],
      args: argumentsOf(addon),
      routes: hostScript('addons/ingress/routes.yaml').replaceAll(/^ *#.*\n/gm, ''),
    };
  },
  problems: ingressProblems,
  hostProblems,
  destroys: async (input) => {
    const names = (await ingressesOf(input)).own;
    return [`access from outside through Traefik${names.length === 0 ? '' : `, as for the Ingresses ${listed(names, 20)}`}`];
  },
};

const listeners = [{ name: 'web', port: 80, protocol: 'HTTP', allowedRoutes: { namespaces: { from: 'All' } } }];
const gateway = [
  { kind: 'GatewayClass', spec: { controllerName: 'traefik.io/gateway-controller' } },
  { kind: 'Gateway', spec: { gatewayClassName: 'traefik', listeners } },
].map((object) => ({ apiVersion: gatewayVersion, metadata: { name: 'traefik' }, ...object }));

function argumentsOf({ address, gatewayApi, arguments: own }: Addon): readonly unknown[] {
  const status = 'providers.kubernetesgateway.statusaddress.service';
  const settings = [
    ...entryPoints.flatMap(([name, port]) =>
      [
        `address=:${port}`,
        'asdefault=true',
        'http.middlewares=retry@file',
        // Until MetalLB and kube-proxy have learnt that this replica ends.
        'transport.lifecycle.requestacceptgracetimeout=10s',
        // The default of 60 s cuts large uploads.
        'transport.respondingtimeouts.readtimeout=10m',
      ].map((setting) => `entrypoints.${name}.${setting}`),
    ),
    'entrypoints.websecure.http.tls=true',
    'serverstransport.forwardingtimeouts.dialtimeout=150ms',
    'providers.file.filename=/config/retry.yaml',
    'providers.file.watch=false',
    // See routes.yaml. As a middleware of the entry point, it also comes before a router that an Ingress attaches there.
    'entrypoints.kubernetes.address=127.0.0.1:8079',
    'entrypoints.kubernetes.http.middlewares=own-class@file,apiserver@file',
    'providers.kubernetesingress.endpoint=http://127.0.0.1:8079',
    // Without an address, it would erase the status that another controller has written.
    ...(address ? [`providers.kubernetesingress.ingressendpoint.publishedservice=${namespace}/traefik`] : []),
    'providers.kubernetesingress.strictprefixmatching=true',
    'providers.kubernetesingress.allowemptyservices=true',
    ...(gatewayApi === 'none' ? [] : [`${status}.name=traefik`, `${status}.namespace=${namespace}`]),
    'ping=true',
    'log.level=INFO',
    'global.checknewversion=false',
  ];
  return [...settings.map((setting) => `--${setting}`), ...listOf(own)];
}
