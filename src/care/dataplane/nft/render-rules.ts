/** Renders the nftables table of a virtual server, as text for nft and as the JSON in which nft lists it. */

import type { Address } from '../../address.ts';
import type { Table } from '../dataplane.ts';
import { isLoopback, nftFamily, serviceName } from '../service-names.ts';

export interface NftInput {
  readonly service: Address;
  readonly table: Table;
  /** Source address of local connections to the VIP; connections from other sources are masqueraded. undefined: all are (mode link). */
  readonly nodeIp: string | undefined;
  /** Mark for connections in mode link, as in lvscare; undefined: none. */
  readonly mark: number | undefined;
}

export interface NftRule {
  readonly text: string;
  /** `expr` of `nft -j list table`. */
  readonly shown: readonly unknown[];
}

export interface NftChain {
  readonly name: string;
  readonly type: 'nat' | 'filter';
  readonly hook: 'prerouting' | 'input' | 'forward' | 'output' | 'postrouting';
  readonly priority: number;
  readonly rules: readonly NftRule[];
}

export interface NftRules {
  readonly family: 'ip' | 'ip6';
  readonly table: string;
  readonly chains: readonly NftChain[];
}

/** Before kube-proxy's chains (-100) and after its filters (-110); reject before any address is translated. */
const translate = -105;
const refuse = -150;
const source = 100;

export function renderRules(input: NftInput): NftRules {
  const { service, table } = input;
  const serving = table.kind === 'serve' ? table.targets.filter(({ weight }) => weight > 0).map(({ address }) => address) : [];
  // Connections from other namespaces or hosts cannot be redirected to a loopback address.
  const reachable = serving.filter((address) => !isLoopback(address));
  const marked = input.mark === undefined ? [] : [setMark(service, input.mark)];
  const chain = (name: string, type: NftChain['type'], hook: NftChain['hook'], priority: number, rules: readonly NftRule[]) =>
    ({ name, type, hook, priority, rules }) as const;
  const refusedHere = serving.length === 0 ? [refusal(service)] : [];
  const refusedBeyond = reachable.length === 0 ? [refusal(service)] : [];
  return {
    family: nftFamily(service),
    table: serviceName(service),
    chains: [
      chain('output', 'nat', 'output', translate, [...marked, ...destination(service, serving)]),
      chain('prerouting', 'nat', 'prerouting', translate, [...marked, ...destination(service, reachable)]),
      chain('postrouting', 'nat', 'postrouting', source, [masquerade(service, input.nodeIp)]),
      chain('refuse-output', 'filter', 'output', refuse, refusedHere),
      // In mode link the VIP is on an interface of this host, and local and foreign connections arrive here.
      chain('refuse-input', 'filter', 'input', refuse, refusedHere),
      chain('refuse-forward', 'filter', 'forward', refuse, refusedBeyond),
    ],
  };
}

function match(left: unknown, right: unknown, op = '=='): unknown {
  return { match: { op, left, right } };
}

function arriving(service: Address): NftRule {
  const family = nftFamily(service);
  return {
    text: `${family} daddr ${service.ip} tcp dport ${service.port}`,
    shown: [
      match({ payload: { protocol: family, field: 'daddr' } }, service.ip),
      match({ payload: { protocol: 'tcp', field: 'dport' } }, service.port),
    ],
  };
}

/** Matches connections to the virtual server by their original destination. */
function madeTo(service: Address): NftRule {
  const family = nftFamily(service);
  return {
    text: `ct original ${family} daddr ${service.ip} ct original proto-dst ${service.port}`,
    shown: [
      match({ ct: { key: `${family} daddr`, dir: 'original' } }, service.ip),
      match({ ct: { key: 'proto-dst', dir: 'original' } }, service.port),
    ],
  };
}

/** In turn: each rule takes its share of what those before it leave. A map would be shorter, but crashes an older nft that reads it. */
function destination(service: Address, backends: readonly Address[]): readonly NftRule[] {
  const { text, shown } = arriving(service);
  const family = nftFamily(service);
  return backends.map(({ ip, port }, index) => {
    const left = backends.length - index;
    const turn = left === 1 ? [] : [match({ numgen: { mode: 'inc', mod: left, offset: 0 } }, 0)];
    return {
      text: `${text}${left === 1 ? '' : ` numgen inc mod ${left} 0`} dnat to ${family === 'ip6' ? `[${ip}]` : ip}:${port}`,
      shown: [...shown, ...turn, { dnat: { addr: ip, port } }],
    };
  });
}

/** Masquerades connections whose source the backend cannot reach: other namespaces, and the VIP. Others keep theirs for audit logs. */
function masquerade(service: Address, nodeIp: string | undefined): NftRule {
  const family = nftFamily(service);
  const { text, shown } = madeTo(service);
  const foreign = nodeIp === undefined ? '' : ` ct original ${family} saddr != ${nodeIp}`;
  const shownForeign = nodeIp === undefined ? [] : [match({ ct: { key: `${family} saddr`, dir: 'original' } }, nodeIp, '!=')];
  const tcp = match({ ct: { key: 'protocol' } }, 6);
  return { text: `ct protocol 6 ${text}${foreign} masquerade`, shown: [tcp, ...shown, ...shownForeign, { masquerade: null }] };
}

/** Matches new connections only; established ones drain. */
function refusal(service: Address): NftRule {
  const { text, shown } = madeTo(service);
  return {
    // nft 1.0 needs the protocol before a port, but omits it in listings because a TCP reset implies it.
    text: `ct protocol 6 ${text} ct state new reject with tcp reset`,
    shown: [...shown, match({ ct: { key: 'state' } }, 'new', 'in'), { reject: { type: 'tcp reset' } }],
  };
}

function setMark(service: Address, mark: number): NftRule {
  const { text, shown } = arriving(service);
  const value = { '|': [{ meta: { key: 'mark' } }, mark] };
  return { text: `${text} meta mark set meta mark or ${mark}`, shown: [...shown, { mangle: { key: { meta: { key: 'mark' } }, value } }] };
}
