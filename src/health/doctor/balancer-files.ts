/** Subject: load balancers that were set up by hand know every control-plane node, detect dead ones, and keep idle connections. */

import type { Problem } from '../../model/check.ts';
import { masters } from '../../model/cluster.ts';
import { type Examined, type ExaminedHost, problemsOf, type Subject } from './subject.ts';

const { error, warning } = problemsOf('balancer-files');

export const balancerFiles: Subject = {
  means: 'Connections to the API fail or break although healthy apiservers exist.',
  see: 'cat /etc/haproxy/haproxy.cfg /etc/nginx/nginx.conf; ipvsadm -Ln',
  reads: {
    haproxy: "[ -d /etc/haproxy ] && systemctl -q is-active haproxy && grep -vE 'auth|password' /etc/haproxy/haproxy.cfg",
    nginx:
      '[ -d /etc/nginx ] && systemctl -q is-active nginx && cat /etc/nginx/nginx.conf /etc/nginx/stream.d/*.conf /etc/nginx/streams-enabled/*',
    lvscare: 'cat /etc/kubernetes/manifests/*lvscare*',
    'nonlocal-bind': 'cat /proc/sys/net/ipv4/ip_nonlocal_bind',
  },
  judge: (examined) =>
    examined.hosts.flatMap((on) => [
      ...backends(on, examined, 'haproxy', /^\s*server\s+\S+\s+([\d.]+):\d+/gm, '/etc/haproxy/haproxy.cfg; systemctl reload haproxy'),
      ...backends(on, examined, 'nginx', /^\s*server\s+([\d.]+):\d+/gm, '/etc/nginx/nginx.conf; systemctl reload nginx'),
      ...backends(on, examined, 'lvscare', /--rs[=\s"'-]+([\d.]+):\d+/g, '/etc/kubernetes/manifests/kube-lvscare.yaml'),
      ...haproxyTraps(on, examined),
      ...nginxTraps(on, examined),
    ]),
};

/** Nothing if the program balances over something else. */
function backends({ host, text }: ExaminedHost, { cluster }: Examined, program: string, pattern: RegExp, file: string): readonly Problem[] {
  const known = new Set(Array.from(text(program).matchAll(pattern), ([, address = '']) => address));
  const control = masters(cluster);
  if (!control.some(({ internalAddress }) => known.has(internalAddress))) return [];
  const missing = control.filter(({ internalAddress }) => !known.has(internalAddress)).map(({ name }) => name);
  const extra = [...known].filter((address) => !control.some(({ internalAddress }) => internalAddress === address));
  return [
    ...(missing.length === 0
      ? []
      : [error(host.name, `${program} does not know the control-plane node ${missing.join(', ')}`, `add it to ${file}`)]),
    ...(extra.length === 0
      ? []
      : [
          error(
            host.name,
            `${program} still sends connections to ${extra.join(', ')}, which is not a control-plane node`,
            `remove it from ${file}`,
          ),
        ]),
  ];
}

function balances({ text }: ExaminedHost, { cluster }: Examined, program: string): boolean {
  return masters(cluster).some(({ internalAddress }) => text(program).includes(`${internalAddress}:`));
}

function haproxyTraps(on: ExaminedHost, examined: Examined): readonly Problem[] {
  if (!balances(on, examined, 'haproxy')) return [];
  const config = on.text('haproxy').replaceAll(/#.*/g, '');
  const { name } = on.host;
  const servers = config.match(/^\s*server\s.*$/gm) ?? [];
  const cut = Array.from(
    config.matchAll(/^\s*timeout\s+(client|server|tunnel)\s+(\d+)(ms|s|m|h|d)?/gm),
    ([, side, value, unit = 'ms']) => ({ side, minutes: (Number(value) * (milliseconds[unit] ?? 1)) / 60_000 }),
  );
  const idle = cut.find(({ side }) => side === 'tunnel') ?? cut.toSorted((a, b) => a.minutes - b.minutes)[0];
  const [, inter = '2', unit = 's'] = /\binter\s+(\d+)(ms|s|m)?/.exec(servers[0] ?? '') ?? [];
  const detection = ((Number(inter) * (milliseconds[unit] ?? 1)) / 1000) * Number(/\bfall\s+(\d+)/.exec(servers[0] ?? '')?.[1] ?? 3);
  const bound = /^\s*bind\s+([\d.]+):/m.exec(config)?.[1];
  return [
    ...(servers.some((line) => !/\scheck\b/.test(line))
      ? [
          error(
            name,
            'haproxy does not check its servers: a part of all connections goes to a dead apiserver',
            'add "check" to each server line',
          ),
        ]
      : []),
    ...(!/option\s+httpchk/.test(config)
      ? [
          warning(
            name,
            'haproxy only checks that a port is open: a hung apiserver stays in rotation',
            'add: option httpchk GET /readyz, and check-ssl verify none to the servers',
          ),
        ]
      : []),
    ...(detection > 10 ? [warning(name, `haproxy needs ${detection} s to notice a dead apiserver`, 'check inter 1s fall 3')] : []),
    ...(idle !== undefined && idle.minutes < 60
      ? [
          warning(
            name,
            `haproxy cuts connections that are idle for ${idle.minutes} minutes: watches, kubectl logs -f and exec`,
            'timeout client 24h; timeout server 24h; option clitcpka; option srvtcpka',
          ),
        ]
      : []),
    ...(/^\s*nbproc\b/m.test(config)
      ? [warning(name, 'haproxy 2.5 and newer refuse nbproc: it will not start after an update', 'remove that line')]
      : []),
    ...(bound === examined.cluster.endpoint.address && !bound.startsWith('127.') && on.text('nonlocal-bind') === '0'
      ? [
          error(
            name,
            `haproxy listens on ${bound}, which this host may not have when it starts`,
            'listen on *, or: sysctl -w net.ipv4.ip_nonlocal_bind=1',
          ),
        ]
      : []),
  ];
}

function nginxTraps(on: ExaminedHost, examined: Examined): readonly Problem[] {
  if (!balances(on, examined, 'nginx')) return [];
  const [, value = '10', unit = 'm'] = /^\s*proxy_timeout\s+(\d+)(ms|s|m|h|d)?/m.exec(on.text('nginx')) ?? [];
  const minutes = (Number(value) * (milliseconds[unit] ?? 1000)) / 60_000;
  if (minutes >= 60) return [];
  return [
    warning(
      on.host.name,
      `nginx cuts connections that are idle for ${minutes} minutes: watches, kubectl logs -f and exec`,
      'proxy_timeout 24h; and so_keepalive=on at listen',
    ),
  ];
}

const milliseconds: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };
