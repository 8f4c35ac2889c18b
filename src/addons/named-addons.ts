/** Every named add-on. To add one, write its folder and add it to the list. */

import * as z from 'zod';
import { type Addon, imagePattern, kindOf } from '../model/addon.ts';
import { headlamp } from './headlamp/headlamp.ts';
import { ingress } from './ingress/ingress.ts';
import { localPath } from './local-path/local-path.ts';
import { metallb } from './metallb/metallb.ts';
import { metricsServer } from './metrics-server/metrics-server.ts';
import { monitoring } from './monitoring/monitoring.ts';
import type { NamedAddon } from './named-addon.ts';
import { networkPolicy } from './network-policy/network-policy.ts';

const error = 'the name of an image, such as example.org/traefik:v3.7.23, or a map of such names';
const name = z.string({ error }).regex(imagePattern, { error });
const image = z
  .union([name, z.record(z.string(), name)], { error })
  .optional()
  .describe('A named add-on: replaces its first image, such as by a newer patch. As a map, each image by its key: {speaker: NAME}.');

export const namedAddons: readonly NamedAddon[] = [metricsServer, monitoring, localPath, metallb, ingress, networkPolicy, headlamp].map(
  (addon) => ({ ...addon, options: { ...addon.options, image } }),
);

/** undefined for manifests, charts and unknown names. */
export function definitionOf(addon: Addon): NamedAddon | undefined {
  return kindOf(addon) === 'named' ? namedAddons.find(({ name }) => name === addon.name) : undefined;
}

/** The images that stand in for those that a bundle `lacks`. None if the entry names its own. */
export function olderImages(addon: Addon, lacks: (newest: string, older: string) => boolean): readonly OlderImage[] {
  return Object.entries(addon.image === undefined ? (definitionOf(addon)?.images ?? {}) : {}).flatMap(
    ([key, { reference: newest, older }]) => {
      if (older === undefined || !lacks(newest, older.reference)) return [];
      const warning = `the bundle has only ${older.reference}, which has known vulnerabilities; add the newest patch, by its name or as an archive: trivet bundle create -f FILE --image ${newest}`;
      return { key, newest, reference: older.reference, warning };
    },
  );
}

interface OlderImage {
  readonly key: string;
  readonly newest: string;
  readonly reference: string;
  readonly warning: string;
}
