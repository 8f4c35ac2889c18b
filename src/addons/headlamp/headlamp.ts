/** The add-on headlamp. Its Go module lacks the web pages, so that only the official image can be used. */

import type { NamedAddon } from '../named-addon.ts';

export const headlamp: NamedAddon = {
  name: 'headlamp',
  summary: 'a web interface for all objects (never run in the tests of trivet)',
  namespace: 'headlamp',
  images: { image: { reference: 'ghcr.io/headlamp-k8s/headlamp:v0.44.0' } },
};
