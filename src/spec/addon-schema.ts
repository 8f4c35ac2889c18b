/** The schema of spec.addons. check-addons.ts decides which keys go together. */

import * as z from 'zod';
import { namedAddons } from '../addons/named-addons.ts';
import { imagePattern } from '../model/addon.ts';
import { dnsLabel, expects, integer, map, path, state, text } from './schema-values.ts';

const names = namedAddons.map(({ name }) => name).join(', ');
/** Helm's limit for a release. */
const name = () => text('a name of lower-case letters, digits and -, at most 53 characters', /^[a-z0-9]([a-z0-9-]{0,51}[a-z0-9])?$/);
const paths = () => z.array(path(), expects('a list of paths, such as [shop.yaml]')).min(1, expects('at least one path')).optional();

const entry = z.strictObject(
  {
    name: name().describe(`One of ${names}; or any name for your manifests or chart.`),
    manifests: paths().describe('Files of YAML or JSON, or directories with them, relative to this file.'),
    chart: text('a path or the name of a chart', /^[^-\p{Cc}]\P{Cc}*$/u)
      .optional()
      .describe('A Helm chart: a directory or a .tgz file, relative to this file; an oci:// address; or its name in the repository.'),
    repository: text('a URL without a password, with https://, http:// or oci://', /^(https?|oci):\/\/[^\s@]+$/)
      .optional()
      .describe('Repository of the chart, which this computer fetches once.'),
    version: text('an exact number such as 1.2.3', /^v?\d+\.\d+\.\d+[\w.+-]*$/)
      .optional()
      .describe('Version of the chart in the repository.'),
    namespace: dnsLabel().optional().describe('For the chart, and for objects that name none. Created if it is missing. Default: default.'),
    values: z.record(z.string(), z.unknown(), map()).optional().describe('Values of the chart. They win over valuesFiles.'),
    valuesFiles: paths().describe('Files with values of the chart, or with the receivers of monitoring. Later ones win.'),
    apiVersions: z
      .array(text('an API such as monitoring.coreos.com/v1', /^\w[\w./-]*$/), expects('a list'))
      .optional()
      .describe('APIs that the chart demands and no earlier add-on defines: trivet bundle create cannot ask the cluster.'),
    images: z
      .array(text('the name of an image, such as example.org/shop:1.2', imagePattern), expects('a list of images'))
      .optional()
      .describe('Further images that it needs, such as those that an operator starts.'),
    timeoutSeconds: integer('a number of seconds, 10–3600', 10, 3600)
      .optional()
      .describe('How long it may take to become ready. Default: 300.'),
    state: state('absent: trivet up removes the add-on, as trivet addon remove does; its data stay. No other key than name is needed.'),
    ...Object.fromEntries(namedAddons.flatMap(({ options = {} }) => Object.entries(options))),
  },
  map('a map with name'),
);

export const addons = z
  .array(z.union([name(), entry], expects(`one of ${names}, or a map with name`)), expects('a list of add-ons'))
  .max(100, expects('at most 100 add-ons'))
  .nullish()
  .describe(
    `What trivet up installs into the cluster, in this order: ${names}, your manifests, and Helm charts. To remove one: state: absent, or trivet addon remove.`,
  );
