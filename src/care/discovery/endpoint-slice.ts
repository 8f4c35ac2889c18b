/** Extracts the members from EndpointSlice default/kubernetes, given as unknown JSON. */

import { isRecord, listOf } from '../../model/json.ts';
import { type Address, addressText, parseAddress } from '../address.ts';

export type SliceContent =
  | { readonly kind: 'members'; readonly members: readonly Address[]; readonly resourceVersion: string }
  /** The slice has no endpoints. */
  | { readonly kind: 'empty'; readonly resourceVersion: string }
  | { readonly kind: 'invalidAnswer'; readonly why: string };

/** More apiservers than any cluster has: a longer list is rejected. */
const maxMembers = 100;

/** Reads an EndpointSliceList that was requested by name. */
export function readSliceList(body: unknown): SliceContent {
  if (!isRecord(body) || body.kind !== 'EndpointSliceList' || !Array.isArray(body.items))
    return invalidAnswer('it is not an EndpointSliceList');
  const resourceVersion = versionOf(body);
  if (resourceVersion === undefined) return invalidAnswer('the list has no resourceVersion');
  const [slice, ...others] = body.items;
  if (slice === undefined) return { kind: 'empty', resourceVersion };
  if (others.length > 0) return invalidAnswer('it lists more than the requested slice');
  const content = readSlice(slice);
  return content.kind === 'invalidAnswer' ? content : { ...content, resourceVersion };
}

/** Returns unique members in sorted order, so that equal members are equal lists. Does not verify them; see verifyMember. */
export function readSlice(slice: unknown): SliceContent {
  if (!isRecord(slice) || !isRecord(slice.metadata)) return invalidAnswer('it is not an EndpointSlice');
  if (slice.metadata.name !== 'kubernetes') return invalidAnswer('it is not the EndpointSlice default/kubernetes');
  const resourceVersion = versionOf(slice);
  if (resourceVersion === undefined) return invalidAnswer('the slice has no resourceVersion');
  if (slice.addressType !== 'IPv4' && slice.addressType !== 'IPv6') return invalidAnswer('its addresses are neither IPv4 nor IPv6');
  const ports = listOf(slice.ports).filter((port) => isRecord(port) && (port.protocol ?? 'TCP') === 'TCP');
  const https = ports.find((port) => isRecord(port) && port.name === 'https') ?? (ports.length === 1 ? ports[0] : undefined);
  const port = isRecord(https) ? https.port : undefined;
  const ips = listOf(slice.endpoints).flatMap((endpoint) => (isRecord(endpoint) ? listOf(endpoint.addresses) : []));
  if (ips.length === 0) return { kind: 'empty', resourceVersion };
  if (typeof port !== 'number') return invalidAnswer('it has no port named https');
  if (ips.length > maxMembers) return invalidAnswer(`it lists ${ips.length} members, which is more than ${maxMembers}`);
  const family = slice.addressType === 'IPv6' ? 6 : 4;
  const members = new Map<string, Address>();
  for (const ip of ips) {
    const member = typeof ip === 'string' ? parseAddress(family === 6 ? `[${ip}]:${port}` : `${ip}:${port}`) : undefined;
    if (member === undefined) return invalidAnswer('one of its addresses is not valid');
    members.set(addressText(member), member);
  }
  return { kind: 'members', members: [...members.keys()].sort().flatMap((text) => members.get(text) ?? []), resourceVersion };
}

/** The resourceVersion of a list, a slice or a bookmark. */
function versionOf(object: unknown): string | undefined {
  const metadata = isRecord(object) ? object.metadata : undefined;
  const version = isRecord(metadata) ? metadata.resourceVersion : undefined;
  return typeof version === 'string' && /^[0-9]{1,20}$/.test(version) ? version : undefined;
}

const invalidAnswer = (why: string): SliceContent => ({ kind: 'invalidAnswer', why });
