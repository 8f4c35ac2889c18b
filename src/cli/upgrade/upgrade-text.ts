/** Explains an upgrade before its question. */

import { type Cluster, masters, workers } from '../../model/cluster.ts';
import type { UpgradeOutcome } from '../../operations/upgrade/decide.ts';
import { isOlderMinor, minorOf, versionsOfMinor } from '../../versions/versions.ts';

export function upgradeText(cluster: Cluster, { from, path, continues, parts, upgradesEtcd }: UpgradeOutcome): string {
  const duration = `about ${minutes(cluster) * path.length} minutes`;
  const lines = [
    `Kubernetes ${[from, ...path].join(' → ')}${continues ? ' was interrupted, and continues' : ''}: ${duration}${path.length > 1 ? ' in all. For each version:' : ''}`,
    ...parts.map(({ title }, index) => `  ${index + 1} ${title}`),
    ...(masters(cluster).length === 1
      ? ['The only apiserver restarts twice: each time, the API is unavailable for about 10 s. Pods keep running.']
      : []),
    'Interrupted? Run the same command to continue; trivet upgrade --rollback goes back to the former version.',
    ...(upgradesEtcd ? pointsOfNoReturn(from, path) : []),
  ];
  return lines.map((line) => `${line}\n`).join('');
}

function pointsOfNoReturn(from: string, path: readonly string[]): readonly string[] {
  return path.flatMap((version, index) => {
    const [former, next] = [path[index - 1] ?? from, version].map((one) => versionsOfMinor(one)?.etcd);
    if (former === undefined || next === undefined || !isOlderMinor(former, next)) return [];
    return [`${version} brings etcd ${minorOf(next)}: once all its members have that, in step 2, there is no way back.`];
  });
}

/** An estimate: a control-plane node restarts twice, and workers go by tenths. */
function minutes(cluster: Cluster): number {
  return Math.ceil((60 + masters(cluster).length * 90 + Math.min(10, workers(cluster).length) * 40) / 60);
}
