/** Warns of a cluster whose Kubernetes version gets no fixes any more. Pure. */

import type { Problem } from '../model/check.ts';
import { isOlderMinor, isOutOfSupport, knownVersions, versionsOfMinor } from '../versions/versions.ts';

/** Reports nothing about minors that are newer than this version of trivet. */
export function outOfSupport(version: string, nowMs: number): readonly Problem[] {
  const known = versionsOfMinor(version);
  const before = knownVersions.every(({ kubernetes }) => isOlderMinor(version, kubernetes));
  if (known === undefined ? !before : !isOutOfSupport(known, nowMs)) return [];
  const since = known === undefined ? '' : ` since ${known.supportedUntil}`;
  return [
    {
      severity: 'warning',
      check: 'support',
      message: `Kubernetes ${version} is out of support${since}: it gets no security fixes`,
      remedy: 'trivet upgrade; trivet versions lists the supported versions',
    },
  ];
}
