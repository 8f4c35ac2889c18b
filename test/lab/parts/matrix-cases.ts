/** The cases of the matrix on real hosts, for `npm run stories`. */

import type { Loss } from '../../../bench/parts/power-off.ts';
import type { Variant } from '../../../bench/parts/variant.ts';

export interface MatrixCase extends Variant {
  /** The cluster starts with one control-plane node and grows, so that later losses test a changed membership. */
  readonly grows?: true;
  /** The hosts to power off, one after another; each recovers before the next. */
  readonly losses: readonly Loss[];
}

const vip = { scheme: 'vip-on-masters' } as const;
const pair = { scheme: 'external-pair' } as const;
const local = { scheme: 'local-proxy' } as const;
const care = { scheme: 'local-care' } as const;

/** Each scheme once with each of its proxies. The topologies of etcd, copied certificates and Debian 12 are spread over them. */
export const fullMatrix: readonly MatrixCase[] = [
  { ...care, backend: 'nft', certificates: 'copy', grows: true, losses: ['master'] },
  { ...care, backend: 'proxy', losses: ['master'] },
  { ...local, proxy: 'haproxy', certificates: 'copy', grows: true, losses: ['master'] },
  { ...vip, proxy: 'haproxy', etcd: 'on masters', grows: true, losses: ['holder', 'master'] },
  { ...vip, proxy: 'nginx', losses: ['holder', 'master'] },
  { ...pair, proxy: 'haproxy', grows: true, losses: ['master', 'holder'] },
  { ...pair, proxy: 'nginx', etcd: 'on masters', grows: true, losses: ['master', 'holder'] },
  { ...pair, proxy: 'lvs', losses: ['master', 'holder'] },
  { scheme: 'external', losses: ['master'] },
  { ...local, proxy: 'nginx', etcd: 'own machines', losses: ['master'] },
  { ...vip, proxy: 'none', release: 'bookworm', losses: ['holder'] },
];
