/** The add-on monitoring: Prometheus, Alertmanager and node-exporter. See docs/decisions/0050-add-ons.md. */

import { hash } from 'node:crypto';
import * as z from 'zod';
import { hostScript } from '../../local/host-script.ts';
import type { NamedAddon, NamedImage } from '../named-addon.ts';
import { dataDirectory, removeMetrics } from './phases.ts';
import { gatePort } from './targets.ts';

/** With the settings without which Alertmanager does not start. */
const services = {
  email: ['to', 'from', 'smarthost'],
  wechat: ['corp_id', 'api_secret'],
  slack: ['api_url'],
  telegram: ['bot_token', 'chat_id'],
  discord: ['webhook_url'],
  msteamsv2: ['webhook_url'],
  pagerduty: ['routing_key'],
  opsgenie: ['api_key'],
  pushover: ['user_key', 'token'],
};
const error = `{webhook: URL}, or one of webhook, ${Object.keys(services).join(', ')} with a map of Alertmanager's settings`;
const settings = (keys: readonly string[]): z.ZodType => {
  const expected = { error: `a map of Alertmanager's settings, with ${keys.join(', ')}` };
  return z.record(z.string(), z.unknown(), expected).refine((given) => keys.every((key) => key in given), expected);
};
const url = z.url({ protocol: /^https?$/, error: 'a URL such as https://example.org/alerts' });
const receiver = z.strictObject(
  {
    webhook: z
      .union([url, settings(['url'])], { error: 'a URL such as https://example.org/alerts' })
      .optional()
      .describe("A URL, or Alertmanager's webhook_config."),
    ...Object.fromEntries(
      Object.entries(services).map(([name, keys]) => [name, settings(keys).optional().describe(`Alertmanager's ${name}_config.`)]),
    ),
  },
  { error },
);
const duration = { error: 'a time such as 36h or 15d' };

const options = {
  receivers: z.array(receiver, { error: 'a list' }).optional().describe('monitoring: each of them gets every alert, and its end.'),
  retention: z
    .string(duration)
    .regex(/^[1-9]\d{0,3}[hdw]$/, duration)
    .optional()
    .describe('monitoring: how long measurements are kept, within 4 GB. Default: 15d.'),
};

/** The versions are those of Debian 13, from whose packages a bundle from source gets the programs. */
function image(name: string, version: string, debian: string, more: { readonly files?: string } = {}): NamedImage {
  return { reference: `quay.io/prometheus/${name}:${version}`, source: { debian, program: debian, path: `bin/${name}`, ...more } };
}

export const monitoring: NamedAddon = {
  name: 'monitoring',
  summary: 'Prometheus and Alertmanager on two nodes, with alerts for the control plane',
  namespace: 'trivet-monitoring',
  options,
  secret: ['receivers'],
  images: {
    prometheus: image('prometheus', 'v2.53.3', 'prometheus', { files: 'usr/share/prometheus' }),
    alertmanager: image('alertmanager', 'v0.28.1', 'prometheus-alertmanager', { files: 'usr/share/prometheus' }),
    exporter: image('node-exporter', 'v1.9.0', 'prometheus-node-exporter'),
  },
  ports: [19090, 19093, 19094, 19100, gatePort],
  parameters: (addon) => {
    const { receivers = [], retention = '15d' } = z.object(options).parse(addon);
    const byService = Map.groupBy(receivers.flatMap(Object.entries), ([service]) => `${service}_configs`);
    const configs = [...byService].map(([key, entries]) => [
      key,
      entries.map(([, value]) => ({ send_resolved: true, ...(typeof value === 'string' ? { url: value } : value) })),
    ]);
    const route = { receiver: 'all', group_by: ['alertname'], group_wait: '3s', group_interval: '30s', repeat_interval: '4h' };
    const files = {
      routing: Buffer.from(JSON.stringify({ route, receivers: [{ name: 'all', ...Object.fromEntries(configs) }] })).toString('base64'),
      rules: hostScript('addons/monitoring/rules.yaml'),
    };
    return {
      ...files,
      retention,
      dashboard: hostScript('addons/monitoring/grafana.json'),
      // Replaces the pods, one after the other.
      revision: hash('sha256', JSON.stringify([files, hostScript('addons/monitoring/objects.yaml')])).slice(0, 8),
    };
  },
  data: { what: 'the measurements and silences', directory: dataDirectory },
  removal: removeMetrics,
};
