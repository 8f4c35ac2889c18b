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

const vipHaproxyEtcdBeside: MatrixCase = { ...vip, proxy: 'haproxy', etcd: 'on masters', losses: ['holder', 'master'] };
const localHaproxyCopied: MatrixCase = { ...local, proxy: 'haproxy', certificates: 'copy', grows: true, losses: ['master'] };
const careNftCopied: MatrixCase = { ...care, backend: 'nft', certificates: 'copy', grows: true, losses: ['master'] };
const pairNginx: MatrixCase = { ...pair, proxy: 'nginx', losses: ['master', 'holder'] };
const pairLvs: MatrixCase = { ...pair, proxy: 'lvs', losses: ['master', 'holder'] };

export const fullMatrix: readonly MatrixCase[] = [
  { ...vip, proxy: 'none', losses: ['holder'] },
  { ...vip, proxy: 'haproxy', grows: true, losses: ['holder', 'master'] },
  { ...vip, proxy: 'nginx', losses: ['holder', 'master'] },
  localHaproxyCopied,
  { ...local, proxy: 'nginx', losses: ['master'] },
  careNftCopied,
  { ...care, backend: 'proxy', losses: ['master'] },
  vipHaproxyEtcdBeside,
  { ...pair, proxy: 'haproxy', grows: true, losses: ['master', 'holder'] },
  pairNginx,
  { ...pairNginx, etcd: 'on masters', grows: true },
  pairLvs,
  { scheme: 'external', losses: ['master'] },
  { ...vip, proxy: 'none', etcd: 'own machines', losses: ['holder'] },
  { ...local, proxy: 'nginx', etcd: 'own machines', losses: ['master'] },
  { ...vip, proxy: 'none', release: 'bookworm', losses: ['holder'] },
];
