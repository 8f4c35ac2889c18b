/** The schemas of the keys that protect the data of workloads. */

import * as z from 'zod';
import { expects, list, map, text } from './schema-values.ts';

const powerOff = text(
  'a command of at most 1000 characters that names $TRIVET_HOST: it runs on another host than the one that it switches off',
  /^(?=[\s\S]*\$\{?TRIVET_HOST\b)[\P{Cc}\t\n]{1,1000}$/u,
).describe(
  'Switches the host $TRIVET_HOST off, and exits with 0 once it is. For bash -eo pipefail on a control-plane node; it has 60 s. The plan shows it, so keep passwords in spec.files.',
);
const watchdog = text('the path of a watchdog, such as /dev/watchdog1', /^(\/[\w.-]+)*\/watchdog\d*$/).describe('The device on the nodes.');

export const fencing = z
  .union(
    [z.enum(['none', 'watchdog'], expects('none or watchdog')), z.strictObject({ powerOff }), z.strictObject({ watchdog })],
    expects('none, watchdog, or a map with a single key: {watchdog: /dev/watchdog1} or {powerOff: COMMAND}'),
  )
  .optional()
  .describe(
    'Frees the pods and volumes of a dead node without a person, and ends its pods that have no controller. watchdog: a node that is cut off resets itself through /dev/watchdog. A map has either powerOff or watchdog. none ends it.',
  );

const entry = z.strictObject(
  {
    apiVersion: text('a group and a version, such as example.org/v1', /^[a-z0-9.-]+\/v\w+$/).describe('Of the objects.'),
    resource: text('the plural of their kind in lower case, such as clusters', /^[a-z][a-z0-9-]*$/).describe(
      'As kubectl api-resources names it.',
    ),
    field: text('the path of a field, such as status.health', /^\w+(\.\w+)*$/).describe('The field that tells their health.'),
    healthy: z
      .array(text('a value, in quotes if it is a number or true', /^.{1,200}$/), list)
      .min(1, expects('at least one value'))
      .describe('Its values while no replica is missing.'),
  },
  map('a map with apiVersion, resource, field and healthy'),
);

export const replicatedData = z
  .array(entry, list)
  .max(20, expects('at most 20 entries'))
  .optional()
  .describe('Objects that must be healthy before a node leaves the service, besides those of CloudNativePG, Longhorn and Rook.');
