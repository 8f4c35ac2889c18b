/** Finds the Services whose addresses leave the pools of MetalLB, and what it gives them instead: the first free ones. */

import { BlockList, isIP } from 'node:net';
import type { Problem } from '../../model/check.ts';
import { subnetAddress } from '../../model/ipv4.ts';
import { fieldsOf, listOf } from '../../model/json.ts';
import { balancerAddresses } from '../../model/readiness.ts';
import { listed } from '../../model/text.ts';
import { askedAddresses, askedPool } from '../install/held-data.ts';
import { getObjects } from '../install/live-objects.ts';
import { type AddonInput, addonProblem } from '../named-addon.ts';
import { groupOf, isSame, type KubeObject, titleOf } from '../objects.ts';

interface Change {
  /** Of all add-ons in a run: one may narrow the pool, and the next move its Service. */
  readonly wanted: readonly KubeObject[];
  readonly deleted: readonly KubeObject[];
}

const isPool = (object: KubeObject): boolean => object.kind === 'IPAddressPool' && groupOf(object) === 'metallb.io';

export async function movedAddresses(
  input: AddonInput,
  { wanted, deleted }: Change,
): Promise<{ readonly destroys: readonly string[]; readonly problems: readonly Problem[] }> {
  const changed = [...wanted, ...deleted].filter(isPool);
  const all = changed.length === 0 ? [] : await getObjects(input, ['services', '--all-namespaces']);
  const services = all.filter((one) => fieldsOf(one.spec).type === 'LoadBalancer' && !deleted.some((other) => isSame(one, other)));
  const served = services.filter(({ metadata }) =>
    Object.keys(metadata.annotations ?? {}).some((key) => key.endsWith('/ip-allocated-from-pool')),
  );
  const live = served.length === 0 ? [] : await getObjects(input, ['ipaddresspools.metallb.io', '--all-namespaces']);
  const pools = [...wanted.filter(isPool), ...live.filter((pool) => !changed.some((other) => isSame(pool, other)))];
  const next = (service: KubeObject): KubeObject => wanted.find((one) => isSame(one, service)) ?? service;
  // goesWith() names those that give up their address by themselves.
  const keeps = (service: KubeObject): boolean =>
    fieldsOf(next(service).spec).type === 'LoadBalancer' &&
    askedAddresses(next(service)).every((address) => balancerAddresses(service).includes(address));
  const moved = served.filter(
    (service) => keeps(service) && balancerAddresses(service).some((address) => !pools.some((pool) => has(pool, address))),
  );
  const takers = [...moved, ...services.filter((one) => balancerAddresses(one).length === 0)].filter(
    (service) => askedAddresses(service).length === 0,
  );
  const taken = new Set(services.flatMap(balancerAddresses));
  const problems: Problem[] = [];
  const destroys = moved.map((service) => {
    const lost = `of the ${titleOf(service)}: the address ${balancerAddresses(service).join(', ')}`;
    if (askedAddresses(next(service)).length > 0) return `${lost}; it asks for that one, and gets no other`;
    const name = askedPool(next(service));
    const free = pools
      .filter(({ metadata, spec }) => (name === undefined ? fieldsOf(spec).autoAssign !== false : metadata.name === name))
      .flatMap((pool) => firstFree(pool, taken, Math.max(1, takers.length)));
    for (const other of wanted.filter((one) => one.kind === 'Service')) {
      const address = askedAddresses(other).find((one) => free.includes(one));
      const message = `the ${titleOf(service)} loses its address, and could take ${address} before the ${titleOf(other)} asks for it`;
      if (address) problems.push(addonProblem('error', 'metallb', message, `let the ${titleOf(other)} ask for another address`));
    }
    if (free.length === 0) return `${lost}; no other is free`;
    const instead = free.length === 1 ? free[0] : `one of ${listed(free, 10)}`;
    return `${lost}, which becomes ${instead}${free.length < takers.length ? ', or none: too few are free' : ''}`;
  });
  return { destroys, problems };
}

function rangesOf({ spec }: KubeObject): readonly string[] {
  return listOf(fieldsOf(spec).addresses).map((range) => String(range).replaceAll(' ', ''));
}

function has(pool: KubeObject, address: string): boolean {
  return !isAvoided(pool, address) && rangesOf(pool).some((range) => contains(range, address));
}

function isAvoided({ spec }: KubeObject, address: string): boolean {
  return fieldsOf(spec).avoidBuggyIPs === true && /\.(0|255)$/.test(address);
}

/** `range`: FIRST-LAST, or a subnet. An invalid one is empty. */
function contains(range: string, address: string): boolean {
  const [list, family] = [new BlockList(), isIP(address) === 6 ? 'ipv6' : 'ipv4'] as const;
  const [first = '', second = ''] = range.split(/[-/]/);
  try {
    if (range.includes('/')) list.addSubnet(first, Number(second), family);
    else list.addRange(first, second, family);
    return list.check(address, family);
  } catch {
    return false;
  }
}

/** Of IPv4. A subnet may be written with any of its addresses. */
function firstFree(pool: KubeObject, taken: ReadonlySet<string>, count: number): readonly string[] {
  const free: string[] = [];
  for (const range of rangesOf(pool)) {
    const at = (position: number): string => subnetAddress(range.replace(/-.*/, ''), position) ?? '';
    let position = 0;
    while (position > -65_536 && contains(range, at(position - 1))) position--;
    for (; free.length < count && contains(range, at(position)); position++)
      if (!taken.has(at(position)) && !isAvoided(pool, at(position))) free.push(at(position));
  }
  return free;
}
