/** The sets that failover.ts compares: cluster, files and lost host. */

import type { GuideVariant } from './guide-files.ts';
import type { Loss } from './power-off.ts';
import type { Variant } from './variant.ts';

export interface FailoverSet {
  /** For --only and the tables. */
  readonly name: string;
  readonly fault: Loss;
  /** Files to use instead of trivet's. */
  readonly guide?: GuideVariant;
  /** Goal for the median gap of /livez, in seconds. */
  readonly goal?: number;
  /** Goal for the slowest cut of a watch by a surviving load balancer, in seconds. */
  readonly cutGoal?: number;
}

export interface FailoverCluster {
  readonly variant: Variant;
  readonly sets: readonly FailoverSet[];
}

const vip = { scheme: 'vip-on-masters' } as const;
const pair = { scheme: 'external-pair' } as const;
const local = { scheme: 'local-proxy' } as const;

/** In order of execution: one cluster each, trivet's own files first. */
export const failoverClusters: readonly FailoverCluster[] = [
  {
    variant: { ...vip, proxy: 'none' },
    sets: [
      { name: 'vip-on-masters/none', fault: 'holder', goal: 0.65 },
      { name: 'guide A', fault: 'holder', guide: 'a' },
      { name: 'guide B preempt', fault: 'holder', guide: 'b-preempt' },
      { name: 'guide B nopreempt', fault: 'holder', guide: 'b-nopreempt' },
      { name: 'kube-vip', fault: 'holder', guide: 'kube-vip' },
    ],
  },
  { variant: { ...vip, proxy: 'none', profile: 'good-lan' }, sets: [{ name: 'vip-on-masters/none, good-lan', fault: 'holder' }] },
  { variant: { ...vip, proxy: 'haproxy' }, sets: [{ name: 'vip-on-masters/haproxy', fault: 'holder', goal: 0.9 }] },
  { variant: { ...vip, proxy: 'nginx' }, sets: [{ name: 'vip-on-masters/nginx', fault: 'holder', goal: 0.9 }] },
  {
    variant: { ...pair, proxy: 'haproxy' },
    sets: [
      { name: 'external-pair/haproxy, dead master', fault: 'master', goal: 0.8, cutGoal: 1.2 },
      { name: 'external-pair/haproxy, dead balancer', fault: 'holder', goal: 1 },
    ],
  },
  {
    variant: { ...pair, proxy: 'nginx' },
    sets: [
      { name: 'external-pair/nginx, dead master', fault: 'master', goal: 0.8 },
      { name: 'external-pair/nginx, dead balancer', fault: 'holder', goal: 1 },
    ],
  },
  {
    variant: { ...local, proxy: 'haproxy' },
    sets: [
      { name: 'local-proxy/haproxy', fault: 'master', goal: 0.7, cutGoal: 1.2 },
      { name: 'guide B haproxy', fault: 'master', guide: 'b-haproxy' },
    ],
  },
  {
    variant: { ...local, proxy: 'nginx' },
    sets: [
      { name: 'local-proxy/nginx', fault: 'master', goal: 1.2 },
      { name: 'guide B nginx', fault: 'master', guide: 'b-nginx' },
    ],
  },
];
