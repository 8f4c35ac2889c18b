/** Mode route: a route to the VIP with the node's own source address, so that local connections need no masquerading. */

import { Failure } from '../../model/failure.ts';
import { parseJson, recordsOf, textOf } from '../../model/json.ts';
import { type Address, addressText } from '../address.ts';
import { errorOutput, programOutput, runProgram } from './run-program.ts';
import { hostPrefix, isLoopback } from './service-names.ts';

/** Marks trivet's routes in the protocol field of `ip route`; others are never touched. */
const protocol = '116';

export interface VipRoute {
  readonly device: string;
  readonly nodeIp: string;
  /** local: the kernel delivers packets for the VIP to this host. */
  readonly type: 'unicast' | 'local';
}

/** Parses `ip -j route get` or `ip -j route show`. undefined: no route. */
export function parseRoute(
  output: string,
): { readonly device: string; readonly source: string | undefined; readonly type: string } | undefined {
  const [route] = recordsOf(parseJson(output));
  const device = textOf(route?.dev);
  if (route === undefined || device === undefined) return undefined;
  return { device, source: textOf(route.prefsrc), type: textOf(route.type) ?? 'unicast' };
}

/**
 * The route to the first backend on another host. If all backends are local: lo, where only the source address matters.
 * `nodeIp`: set by the user. Throws CARE_DATAPLANE if no backend has a route.
 */
export async function chooseRoute(backends: readonly Address[], nodeIp: string | undefined): Promise<VipRoute> {
  let own: VipRoute | undefined;
  for (const { ip, family } of backends) {
    const result = await runProgram(['ip', '-j', ...familyOption(family), 'route', 'get', ip]);
    const route = result.code === 0 ? parseRoute(result.stdout) : undefined;
    if (route === undefined) continue;
    const source = nodeIp ?? route.source;
    if (source === undefined) continue;
    if (route.device !== 'lo') return { device: route.device, nodeIp: source, type: 'unicast' };
    if (own === undefined || isLoopback({ ip: own.nodeIp, family, port: 1 })) own = { device: 'lo', nodeIp: source, type: 'unicast' };
  }
  if (own !== undefined) return own;
  throw new Failure('CARE_DATAPLANE', `this host has no route to any backend of ${backends.map(addressText).join(', ')}`, {
    remedy: 'check the routes: ip route',
  });
}

/**
 * The same route looped back to this host, for IPVS: it sends packets for the local backend along the route of the client's packet.
 * IPv6 accepts them only with type local; with IPv4, local would answer ARP for the VIP.
 */
export function loopedRoute({ nodeIp }: VipRoute, family: 4 | 6): VipRoute {
  return { device: 'lo', nodeIp, type: family === 6 ? 'local' : 'unicast' };
}

/** Returns a line for each change. */
export async function ensureRoute(service: Address, { device, nodeIp, type }: VipRoute): Promise<readonly string[]> {
  const now = await ownRoutes(service);
  const [only] = now;
  const typeNow = textOf(only?.type) ?? 'unicast';
  if (now.length === 1 && typeNow === type && textOf(only?.dev) === device && textOf(only?.prefsrc) === nodeIp) return [];
  // Replace a route of the same type in place, so that no connection takes another route meanwhile.
  if (now.length > 1 || (now.length === 1 && typeNow !== type)) await removeRoute(service);
  const prefix = hostPrefix(service);
  await programOutput([
    ...['ip', ...familyOption(service.family), 'route', 'replace', type, prefix],
    ...['dev', device, 'src', nodeIp, 'proto', protocol],
  ]);
  return [`route to ${prefix} by ${device} from ${nodeIp}`];
}

/** In all routing tables. */
async function ownRoutes(service: Address): Promise<ReturnType<typeof recordsOf>> {
  const family = familyOption(service.family);
  const shown = await runProgram(['ip', '-j', ...family, 'route', 'show', 'table', 'all', hostPrefix(service), 'proto', protocol]);
  return recordsOf(parseJson(shown.stdout));
}

export async function removeRoute(service: Address): Promise<readonly string[]> {
  const family = familyOption(service.family);
  const prefix = hostPrefix(service);
  if ((await ownRoutes(service)).length === 0) return [];
  const result = await runProgram(['ip', ...family, 'route', 'flush', 'table', 'all', prefix, 'proto', protocol]);
  if (result.code !== 0) throw new Failure('CARE_DATAPLANE', `the route to ${prefix} cannot be removed: ${errorOutput(result)}`);
  return [`route to ${prefix} removed`];
}

export function familyOption(family: 4 | 6): readonly string[] {
  return family === 6 ? ['-6'] : ['-4'];
}
