/** Preflight check: the ranges of pods and Services cover nothing that the hosts need. */

import { isVirtualInterface, ownSubnets } from '../../../components/host/network.ts';
import type { Judge, Problem, Severity } from '../../../model/check.ts';
import type { Cluster } from '../../../model/cluster.ts';
import { type HostSubnet, subnetContains } from '../../../model/ipv4.ts';
import { belongs, type Survey, type SurveyedHost } from '../survey.ts';

interface Used extends HostSubnet {
  readonly host: string;
  readonly what: string;
  /** Default: error. */
  readonly severity?: Severity;
}

/** Company networks are often in 10.0.0.0/8, as are the defaults. */
export const addressRanges: Judge<Survey> = ({ cluster, hosts }) => {
  // The ranges of a running cluster cannot change.
  const exists = hosts.some(({ traces }) => belongs(cluster, traces));
  const used = hosts.filter(({ settings }) => settings !== undefined).flatMap(usedBy);
  const routed = hosts.flatMap((surveyed) => routedBy(cluster, surveyed));
  const { podSubnet, serviceSubnet } = cluster.network;
  const ranges = [
    { key: 'serviceSubnet', of: 'Services', text: serviceSubnet, others: freeServices },
    { key: 'podSubnet', of: 'pods', text: podSubnet, others: freePods },
  ];
  return ranges.flatMap(({ key, of, text, others }) => {
    const range = parse(text);
    const within = (outer: HostSubnet) => [
      ...used.filter((each) => overlap(outer, each)),
      ...routed.filter((each) => isPartOf(outer, each)),
    ];
    const free = others.find((other) => within(parse(other)).length === 0);
    return within(range).map(
      ({ host, what, severity = 'error' }): Problem => ({
        severity,
        host,
        check: 'address-ranges',
        message: `${what} is in the range of ${of}, ${text}: packets to it would go to ${of}`,
        remedy: exists
          ? `give ${host} another network or name server: the range of a running cluster cannot change`
          : `choose another range in the cluster file: spec.network: {${key}: ${free ?? 'a range that no host uses'}}`,
      }),
    );
  });
};

const freeServices = ['10.96.0.0/16', '10.112.0.0/16', '172.30.0.0/16', '192.168.192.0/18', '100.65.0.0/16'];
const freePods = ['10.244.0.0/16', '10.245.0.0/16', '172.29.0.0/16', '192.168.128.0/18', '100.64.0.0/16'];

function usedBy({ host: { name: host }, network, settings }: SurveyedHost): readonly Used[] {
  const one = (what: string) => (address: string) => ({ host, what: `${what} (${address})`, network: address, prefixLength: 32 });
  return [
    ...(settings?.nameServers ?? []).filter((address) => /^[\d.]+$/.test(address)).map(one('its name server')),
    ...(settings?.gateways ?? []).map(one('its gateway')),
    ...(network === undefined ? [] : ownSubnets(network)).map((subnet) => ({
      ...subnet,
      host,
      what: `the network of ${subnet.interface} (${subnet.network}/${subnet.prefixLength})`,
    })),
  ];
}

/** Only a warning: the route may be meant for the cluster's own range. Those through hosts of the cluster are left from a pod network. */
function routedBy(cluster: Cluster, { host: { name: host }, settings }: SurveyedHost): readonly Used[] {
  const own = [...cluster.hosts, ...(cluster.leaving ?? []).map((leaving) => leaving.host)];
  return (settings?.routes ?? [])
    .filter((route) => !isVirtualInterface(route.interface) && !own.some(({ internalAddress }) => internalAddress === route.via))
    .map(({ network, prefixLength, via }) => ({
      network,
      prefixLength,
      host,
      what: `the network behind its gateway ${via} (${network}/${prefixLength})`,
      severity: 'warning',
    }));
}

/** A wider route, such as one to all of 10.0.0.0/8, does not show which addresses are in use. */
function isPartOf(range: HostSubnet, route: HostSubnet): boolean {
  return route.prefixLength >= range.prefixLength && subnetContains(range, route.network);
}

function parse(text: string): HostSubnet {
  const [network = '', length] = text.split('/');
  return { network, prefixLength: Number(length ?? 32) };
}

function overlap(one: HostSubnet, other: HostSubnet): boolean {
  return subnetContains(one, other.network) || subnetContains(other, one.network);
}
