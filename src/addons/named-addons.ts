/** Every named add-on. To add one, write its folder and add it to the list. */

import { type Addon, kindOf } from '../model/addon.ts';
import { headlamp } from './headlamp/headlamp.ts';
import { ingress } from './ingress/ingress.ts';
import { localPath } from './local-path/local-path.ts';
import { metallb } from './metallb/metallb.ts';
import { metricsServer } from './metrics-server/metrics-server.ts';
import { monitoring } from './monitoring/monitoring.ts';
import type { NamedAddon } from './named-addon.ts';
import { networkPolicy } from './network-policy/network-policy.ts';

export const namedAddons: readonly NamedAddon[] = [metricsServer, monitoring, localPath, metallb, ingress, networkPolicy, headlamp];

/** undefined for manifests, charts and unknown names. */
export function definitionOf(addon: Addon): NamedAddon | undefined {
  return kindOf(addon) === 'named' ? namedAddons.find(({ name }) => name === addon.name) : undefined;
}
