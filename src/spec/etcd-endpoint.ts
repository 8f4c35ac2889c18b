/** A client URL of the user's own etcd. */

import { isHostAddress, parseIpv4 } from '../model/ipv4.ts';
import { isDomain } from './schema-values.ts';

export type EtcdEndpoint =
  | {
      readonly kind: 'ok';
      /** HOST:PORT. */
      readonly address: string;
    }
  | { readonly kind: 'wrong'; readonly message?: string; readonly suggestion?: string };

/** `https://192.0.2.31:2379`, without a path. */
export function describeEndpoint(text: string): EtcdEndpoint {
  const [, scheme = '', host = '', portText, rest = ''] = /^(?:([a-z]+):\/\/)?([^/:[\]]*)(?::(\d{1,5}))?(\/?.*)$/i.exec(text) ?? [];
  const number = parseIpv4(host);
  const isHost = number !== undefined || isDomain(host);
  const port = Number(portText ?? 2379);
  if (!isHost || port < 1 || port > 65535) return { kind: 'wrong' };
  if (number !== undefined && !isHostAddress(number)) {
    return { kind: 'wrong', message: `the control-plane nodes cannot reach your etcd at ${host}` };
  }
  if (host === 'localhost') return { kind: 'wrong', message: 'localhost is a different host on each control-plane node' };
  const suggestion = `https://${host}:${port}`;
  if (scheme.toLowerCase() === 'http') {
    return { kind: 'wrong', message: `${text} is not encrypted: anybody on the network could read the cluster's Secrets`, suggestion };
  }
  if (scheme !== 'https' || portText === undefined || (rest !== '' && rest !== '/')) {
    return rest === '' || rest === '/' ? { kind: 'wrong', suggestion } : { kind: 'wrong' };
  }
  return rest === '/' ? { kind: 'wrong', suggestion } : { kind: 'ok', address: `${host}:${port}` };
}
