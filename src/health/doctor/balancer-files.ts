/** Subject: load balancers that were set up by hand know every control-plane node, detect dead ones, and keep idle connections. */

import { masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { plural } from '../../model/text.ts';
import { type HaproxyBackend, haproxyBackends, haproxyText } from './haproxy-file.ts';
import { nginxText, nginxUpstreams } from './nginx-file.ts';
import { type HostPort, hostPort, type ServerPool } from './server-pool.ts';
import { type Examined, type ExaminedHost, error, type Finding, type Subject, warning } from './subject.ts';

export const balancerFiles: Subject = {
  means: 'Connections to the API fail or break although healthy apiservers exist.',
  see: 'cat /etc/haproxy/haproxy.cfg /etc/nginx/nginx.conf; ipvsadm -Ln',
  reads: {
    haproxy: withAddresses(haproxyText),
    nginx: withAddresses(nginxText),
    lvscare: 'cat /etc/kubernetes/manifests/*lvscare*',
    'nonlocal-bind': 'cat /proc/sys/net/ipv4/ip_nonlocal_bind',
  },
  judge: (examined) =>
    examined.hosts.flatMap((on) => {
      const haproxy = ofApi(haproxyBackends(on.text('haproxy')), { on, examined, program: 'haproxy' });
      const nginx = ofApi(nginxUpstreams(on.text('nginx')), { on, examined, program: 'nginx' });
      const lvscare = ofApi([lvscarePool(on.text('lvscare'))], { on, examined, program: 'lvscare' });
      const problems = [
        ...haproxy.problems,
        ...haproxy.pools.flatMap((backend) => haproxyTraps(backend, on, examined)),
        ...nginx.problems,
        ...lvscare.problems,
      ];
      // Several backends may have the same mistake.
      return Array.from(new Map(problems.map((problem) => [problem.message, problem])).values());
    }),
};

const programs = {
  haproxy: {
    file: '/etc/haproxy/haproxy.cfg; systemctl reload haproxy',
    keepIdle: 'timeout client 24h; timeout server 24h; option clitcpka; option srvtcpka; and no shorter timeout tunnel',
  },
  nginx: {
    file: '/etc/nginx/nginx.conf; systemctl reload nginx',
    keepIdle: 'proxy_timeout 24h (in http: proxy_read_timeout); and so_keepalive=on at listen',
  },
  lvscare: { file: '/etc/kubernetes/manifests/kube-lvscare.yaml', keepIdle: '' },
};

interface Balancer {
  readonly on: ExaminedHost;
  readonly examined: Examined;
  readonly program: keyof typeof programs;
}

/** Adds a comment `# address NAME IP` for each server with a name: only the host knows what the name means there. */
function withAddresses(print: string): string {
  return `text=$(${print}) && [ -n "$text" ] && printf '%s\\n' "$text" && {
  for name in $(printf '%s\\n' "$text" | grep -w server | grep -oE '[A-Za-z0-9][-A-Za-z0-9_.]*:[0-9]+' | cut -d: -f1 | grep '[A-Za-z]' | sort -u | head -n 50); do
    echo "# address $name $(timeout 2 getent ahostsv4 "$name" | sed 's/ .*//;q')" &
  done | cat
}`;
}

function lvscarePool(manifest: string): ServerPool {
  const servers = Array.from(manifest.replaceAll(/#.*/g, '').matchAll(/--rs[=\s"',-]+([\w.-]+:\d+)/g), ([, server = '']) =>
    hostPort(server),
  );
  return { name: '--rs', servers, listens: [], idleSeconds: Number.POSITIVE_INFINITY, unclear: undefined };
}

/** The pools that balance over this cluster's apiservers, and their problems. The same program may serve an ingress or another cluster. */
function ofApi<Pool extends ServerPool>(all: readonly Pool[], balancer: Balancer) {
  const { on, examined, program } = balancer;
  const { endpoint } = examined.cluster;
  const isOwn = (server: HostPort) => !/^(127\.|localhost$)/.test(server.host) && typeof targetOf(server, balancer) === 'object';
  const hasPort = ({ listens }: Pool): boolean => listens.some(({ port }) => port === endpoint.port);
  const likely = all.filter((pool) => hasPort(pool) || pool.servers.some(({ port }) => port === 6443));
  const own = all.filter(({ servers }) => servers.some((server) => server.port === 6443 && isOwn(server)));
  // Beside the endpoint, another port may lead to one node on purpose.
  const usual = own.filter((pool) => hasPort(pool) || pool.servers.length > 1 || !own.some(hasPort));
  const isDoubtful = ({ servers, unclear }: Pool) =>
    unclear !== undefined || servers.some((server) => targetOf(server, balancer) === undefined);
  const isStale = ({ listens, servers }: Pool): boolean =>
    servers.some(({ port }) => port === 6443) &&
    listens.some(({ host, port }) => port === endpoint.port && ['', '*', '0.0.0.0', endpoint.address].includes(host));
  const found = usual.length > 0 ? usual : likely.filter((pool) => pool.servers.some(isOwn) || isDoubtful(pool) || isStale(pool));
  const reasons = new Map(found.map((pool) => [pool, whyUnclear(pool, balancer)]));
  const problems = Array.from(reasons).flatMap(([pool, reason]) =>
    reason === undefined
      ? poolProblems(pool, balancer)
      : [warning(on.host.name, `${program}'s ${pool.name} was not examined: ${reason}`, 'check that it has every control-plane node')],
  );
  return { pools: found.filter((pool) => reasons.get(pool) === undefined), problems };
}

function whyUnclear({ servers, unclear, idleSeconds }: ServerPool, balancer: Balancer): string | undefined {
  const unknown = servers.filter((server) => targetOf(server, balancer) === undefined).map(({ host }) => host);
  if (unknown.length > 0) return unclear ?? `the address of ${unknown.join(', ')} is unknown`;
  return unclear ?? (Number.isNaN(idleSeconds) ? 'a timeout is not a number' : undefined);
}

/** The control-plane node behind a server; otherwise its address. undefined: a name or a variable whose meaning is unknown. */
function targetOf({ host: name }: HostPort, { on, examined: { cluster, survey }, program }: Balancer): Host | string | undefined {
  const resolved = on
    .lines(program)
    .find((line) => line.toLowerCase().startsWith(`# address ${name} `))
    ?.split(/\s/)[3];
  const address = /^[\d.]+$/.test(name) ? name : resolved || undefined;
  if (address?.startsWith('127.') || name === 'localhost') return on.isMaster ? on.host : name;
  if (address === undefined) {
    const same = cluster.hosts.find((host) => host.name.split('.')[0] === name.split('.')[0]);
    return same === undefined || same.roles.includes('master') ? same : name;
  }
  // The holder of the virtual IP has it among its addresses.
  const others = (host: Host) =>
    address === cluster.endpoint.address ? [] : (survey.hosts.find((each) => each.host === host)?.network?.addresses ?? []);
  const owner = masters(cluster).find((host) => [host.internalAddress, host.address].includes(address));
  return owner ?? masters(cluster).find((host) => others(host).includes(address)) ?? name;
}

function poolProblems({ servers, idleSeconds }: ServerPool, balancer: Balancer): readonly Finding[] {
  const { on, examined, program } = balancer;
  const { file, keepIdle } = programs[program];
  const targets = servers.map((server) => targetOf(server, balancer));
  const missing = masters(examined.cluster)
    .flatMap((host) => (targets.includes(host) ? [] : [host.name]))
    .join(', ');
  const extra = Array.from(new Set(targets.filter((target) => typeof target === 'string'))).join(', ');
  const { name } = on.host;
  const found: Finding[] = [];
  if (missing !== '') found.push(error(name, `${program} does not know the control-plane node ${missing}`, `add it to ${file}`));
  if (extra !== '') {
    found.push(error(name, `${program} still sends connections to ${extra}, which is not a control-plane node`, `remove it from ${file}`));
  }
  if (idleSeconds < 3600) {
    found.push(
      warning(name, `${program} cuts connections that are idle for ${time(idleSeconds)}: watches, kubectl logs -f and exec`, keepIdle),
    );
  }
  return found;
}

function haproxyTraps(
  { servers, boundHosts, checksAnswer, isLastResort }: HaproxyBackend,
  on: ExaminedHost,
  { cluster }: Examined,
): readonly Finding[] {
  const { name } = on.host;
  const { address } = cluster.endpoint;
  const detection = Math.max(...servers.map(({ isChecked, detectionSeconds }) => (isChecked ? detectionSeconds : 0)));
  const found: Finding[] = [];
  if (!isLastResort && servers.some(({ isChecked }) => !isChecked)) {
    const message = 'haproxy does not check its servers: a part of all connections goes to a dead apiserver';
    found.push(error(name, message, 'add "check" to each server line'));
  }
  if (!isLastResort && !checksAnswer) {
    const message = 'haproxy only checks that a port is open: a hung apiserver stays in rotation';
    found.push(warning(name, message, 'add: option httpchk GET /readyz, and check-ssl verify none to the servers'));
  }
  if (detection > 10) found.push(warning(name, `haproxy needs ${time(detection)} to notice a dead apiserver`, 'check inter 1s fall 3'));
  if (/^\s*nbproc\b/m.test(on.text('haproxy'))) {
    found.push(warning(name, 'haproxy 2.5 and newer refuse nbproc: it will not start after an update', 'remove that line'));
  }
  const isOwn = address.startsWith('127.') || [on.host.address, on.host.internalAddress].includes(address);
  if (boundHosts.includes(address) && !isOwn && on.text('nonlocal-bind') === '0') {
    const message = `haproxy listens on ${address}, which this host may not have when it starts`;
    found.push(error(name, message, 'listen on *, or: sysctl -w net.ipv4.ip_nonlocal_bind=1'));
  }
  return found;
}

/** `50 s`, `90 s`, `10 minutes`. */
function time(seconds: number): string {
  const rounded = Number(seconds.toFixed(3));
  return rounded % 60 === 0 ? plural(rounded / 60, 'minute') : `${rounded} s`;
}
