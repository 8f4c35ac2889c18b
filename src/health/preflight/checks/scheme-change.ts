/** Preflight check: the hosts were built with the scheme and endpoint of the file. Another endpoint needs a move. */

import type { EndpointAsBuilt } from '../../../components/host/endpoint-as-built.ts';
import type { Judge, Problem } from '../../../model/check.ts';
import { type Cluster, certifiedNames, isAdopted, movesEndpoint } from '../../../model/cluster.ts';
import type { Host } from '../../../model/host.ts';
import { belongs, type SurveyedHost } from '../survey.ts';

interface Built {
  readonly cluster: Cluster;
  readonly hosts: readonly (Pick<SurveyedHost, 'host' | 'built'> & { readonly traces: Parameters<typeof belongs>[1] })[];
}

export const schemeChange: Judge<Built> = ({ cluster, hosts }) => {
  if (movesEndpoint(cluster)) return [];
  if (hosts.some(({ built }) => built?.moving)) return [endpointIsMoving];
  const exists = hosts.some(({ built }) => built?.certificate !== undefined);
  // They are cleaned before they join again. With a new address, their apiservers still listen on the former one.
  const leaves = new Set(cluster.leaving?.map(({ host }) => host.name));
  const members = hosts.flatMap(({ host, traces, built }) =>
    built !== undefined && belongs(cluster, traces) && !leaves.has(host.name) ? [{ host, built }] : [],
  );
  const moved = formerAddress(
    cluster,
    members.map(({ built }) => built),
  );
  return members.flatMap(({ host, built }) => {
    const message = difference(cluster, host, built) ?? (built.certificate === undefined ? undefined : moved);
    if (message === undefined) return [];
    return [
      {
        severity: 'error',
        host: host.name,
        check: 'scheme-change',
        message,
        remedy: `to keep it, restore scheme and controlPlaneEndpoint in the cluster file; to change it${exists ? ' while clients use the cluster: trivet endpoint move' : ': trivet reset, then trivet up, as there is no cluster yet'}`,
      },
    ];
  });
};

/** Other changes would treat one of the two endpoints as a leftover. */
const endpointIsMoving: Problem = {
  severity: 'error',
  check: 'scheme-change',
  message: 'the endpoint of this cluster is being moved, or its former endpoint is kept',
  remedy: 'complete it: trivet endpoint move, or trivet endpoint retire; or go back: trivet endpoint rollback',
};

/**
 * After a move the certificates have the names of both endpoints, so a cluster file from before it would pass, and take all clients to an
 * address that no host serves. One host that differs from the others is a damaged one, which `up` repairs.
 */
function formerAddress({ endpoint: { domain, address } }: Cluster, members: readonly EndpointAsBuilt[]): string | undefined {
  const control = members.filter(({ certificate }) => certificate !== undefined);
  const [now] = control.flatMap(({ named }) => named ?? []);
  const agree = control.every(({ named }) => named?.address === now?.address && named?.domain === domain);
  if (now === undefined || now.address === address || !agree) return undefined;
  return `its clients find ${domain} at ${now.address}, and the cluster file says ${address}`;
}

/** The most telling difference. */
function difference(cluster: Cluster, host: Host, built: EndpointAsBuilt): string | undefined {
  const { domain, address, port } = cluster.endpoint;
  const wanted = cluster.scheme.variant;
  // Before trivet changes the endpoint of an adopted cluster, it is the user's.
  const scheme = built.scheme ?? (host.adopted ? 'external' : undefined);
  if (scheme !== undefined && !replaceable(scheme, wanted)) {
    return `it was built with the scheme ${scheme}, and the cluster file says ${wanted}`;
  }
  if (built.server !== undefined && (built.server.host !== domain || built.server.port !== port) && !asksItself(host, built.server.host)) {
    return `its clients use https://${built.server.host}:${built.server.port}, and the cluster file says https://${domain}:${port}`;
  }
  if (built.certificate === undefined) return undefined;
  const missing = certifiedNames(cluster).filter((name) => !built.certificate?.names.includes(name));
  // `up` issues the certificate again where the host already uses this endpoint.
  const isDamaged = !isAdopted(cluster) && built.server?.host === domain && (built.named?.address === address || domain === address);
  const lacks = missing.length === 0 || isDamaged ? undefined : `the certificate of its apiserver lacks ${missing.join(' and ')}`;
  // Where the user's apiserver listens is up to the user.
  if (cluster.scheme.balancer === 'user' && host.adopted) return lacks;
  const bound = cluster.scheme.apiserverBindAddress(host);
  if (bound !== undefined && built.bindAddress !== bound) {
    return `its apiserver does not listen on ${bound} only, as ${wanted} requires`;
  }
  if (host.adopted && bound === undefined) {
    // The user may have chosen it for a load balancer on port 6443 of 127.0.0.1. The others reach the apiserver at its own address.
    const answersAtVip = cluster.scheme.balancer !== undefined || built.bindAddress === undefined;
    return answersAtVip ? lacks : `its apiserver listens on ${built.bindAddress} only, so it does not answer at the virtual IP`;
  }
  if (bound === undefined && built.bindAddress === host.internalAddress) {
    return `its apiserver listens on its own address only, as local-proxy and local-care/proxy require, and the cluster file says ${wanted}`;
  }
  return lacks;
}

/** On a control-plane node that was set up by hand, kubectl may use the apiserver beside it. */
function asksItself({ adopted, name, address, internalAddress }: Host, server: string): boolean {
  return adopted === true && [name, address, internalAddress, '127.0.0.1', 'localhost'].includes(server);
}

/**
 * One proxy may replace another, and so may nft and ipvs. LVS is a part of keepalived, and without a proxy the endpoint has another port.
 */
export function replaceable(one: string, other: string): boolean {
  const [kind, variant] = one.split('/');
  const [otherKind, otherVariant] = other.split('/');
  const alike = (isProxy(variant) && isProxy(otherVariant)) || (isOfKernel(variant) && isOfKernel(otherVariant));
  return one === other || (kind === otherKind && alike);
}

/** trivet care removes the rules of the other one itself. */
function isOfKernel(variant: string | undefined): boolean {
  return variant === 'nft' || variant === 'ipvs';
}

function isProxy(variant: string | undefined): boolean {
  return variant === 'haproxy' || variant === 'nginx';
}
