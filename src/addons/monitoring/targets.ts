/** What Prometheus scrapes on each host, and the configuration of the nginx through which it does so. */

import { type Cluster, hasHostedMember, nodes } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';

export const gatePort = 19443;

interface Target {
  readonly job: string;
  /** nginx's directives. */
  readonly source: string;
  readonly labels?: Readonly<Record<string, string>>;
}

/** For small answers on which alerts depend. */
const often = { __scrape_interval__: '10s', __scrape_timeout__: '5s' };

function targetsOn(cluster: Cluster, host: Host): readonly Target[] {
  const at = (job: string, url: string): Target => ({ job, source: `proxy_pass ${url};` });
  const own = `https://${host.internalAddress}`;
  const vip = cluster.scheme.vipHosts(cluster).includes(host) ? { vip: 'true' } : {};
  const ofNodes = [
    at('node', 'http://127.0.0.1:19100/metrics'),
    at('kubelet', `${own}:10250/metrics`),
    at('pods', `${own}:10250/metrics/resource`),
  ];
  const ofMasters = [
    // Megabytes, which cost the apiserver a noticeable time.
    { ...at('apiserver', `${own}:6443/metrics`), labels: { __scrape_interval__: '1m' } },
    { ...at('apiserver-health', `${own}:6443/metrics/slis`), labels: often },
    at('controller-manager', 'https://127.0.0.1:10257/metrics'),
    at('scheduler', 'https://127.0.0.1:10259/metrics'),
  ];
  return [
    { job: 'trivet', source: 'alias /run/trivet-metrics/metrics;', labels: { ...often, ...vip } },
    ...(nodes(cluster).includes(host) ? ofNodes : []),
    ...(host.roles.includes('master') ? ofMasters : []),
    ...etcdTargets(cluster, host),
  ];
}

/** etcd's client key stays on the host. Each control-plane node reports every member of a user's etcd. */
function etcdTargets(cluster: Cluster, host: Host): readonly Target[] {
  if (!(cluster.etcd.name === 'hosted' ? hasHostedMember(cluster, host) : host.roles.includes('master'))) return [];
  const { endpoints, certFile, keyFile } = cluster.etcd.access(cluster, host);
  const isForeign = cluster.etcd.name === 'foreign';
  const login = `proxy_set_header Authorization ""; proxy_ssl_certificate ${JSON.stringify(certFile)}; proxy_ssl_certificate_key ${JSON.stringify(keyFile)};`;
  return (isForeign ? endpoints : [`https://${host.internalAddress}:2379`]).map((url) => ({
    job: 'etcd',
    source: `proxy_pass ${new URL('/metrics', url)}; ${login}`,
    labels: { ...often, member: isForeign ? new URL(url).host : host.name },
  }));
}

function pathOf({ job, labels }: Target): string {
  return `/metrics/${job}${labels?.member === undefined ? '' : `/${labels.member}`}`;
}

/** For Prometheus's file_sd_configs. */
export function targetsFile(cluster: Cluster): string {
  const groups = cluster.hosts.flatMap((host) =>
    targetsOn(cluster, host).map((target) => ({
      targets: [`${host.internalAddress}:${gatePort}`],
      labels: {
        cluster: cluster.name,
        host: host.name,
        instance: host.name,
        job: target.job,
        __metrics_path__: pathOf(target),
        ...target.labels,
      },
    })),
  );
  return `[${groups.map((group) => JSON.stringify(group)).join(',\n')}]\n`;
}

export function gateConfig(cluster: Cluster, host: Host): string {
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (kind) => `    ${kind}_temp_path /run/trivet-metrics/${kind};\n`,
  );
  const locations = targetsOn(cluster, host).map((target) => `        location = ${pathOf(target)} { ${target.source} }\n`);
  return `# Written by trivet: changes are overwritten by the next trivet up.
error_log stderr crit;
pid /run/trivet-metrics/nginx.pid;
events {}
http {
    access_log off;
    server_tokens off;
    proxy_max_temp_file_size 0;
    proxy_http_version 1.1;
    proxy_ssl_protocols TLSv1.2 TLSv1.3;
${temporary.join('')}    server {
        listen ${host.internalAddress}:${gatePort} ssl;
        ssl_protocols TLSv1.2 TLSv1.3;
        ssl_certificate host.crt;
        ssl_certificate_key host.key;
        ssl_client_certificate prometheus.crt;
        ssl_verify_client on;
${locations.join('')}        # Queries, as of Grafana.
        location /api/ { proxy_pass http://127.0.0.1:19090; }
        location / { return 404; }
    }
}
`;
}
