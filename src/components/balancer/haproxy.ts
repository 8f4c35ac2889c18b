/** haproxy's configuration: TCP to the apiservers, with a few health checks a second for each. */

import { hash } from 'node:crypto';
import { distributionPrograms, type HostPrograms } from '../tools/installed-tools.ts';

export interface Backend {
  /** Name of the control-plane node: a DNS label. */
  readonly name: string;
  readonly address: string;
  readonly port: number;
}

export interface BalancerInput {
  /** 127.0.0.1 for a node-local balancer, 0.0.0.0 where the VIP may move in. */
  readonly listenAddress: string;
  readonly listenPort: number;
  readonly backends: readonly Backend[];
  /** How many hosts run such a balancer: the more there are, the less often each one checks. */
  readonly balancers: number;
  /** Default: those of Debian. */
  readonly programs?: HostPrograms;
}

export const haproxySocket = '/run/trivet-balancer/haproxy.sock';
/** Abstract, so that haproxy reaches it from its chroot. */
const checkSocket = 'abns@trivet-balancer';

/**
 * The whole file. Servers can change without a reload, through the socket; everything else is identified by the fingerprint, which the
 * running haproxy reports as its description.
 */
export function haproxyConfig(input: BalancerInput): string {
  return `# Written by trivet: changes are overwritten by the next trivet up.
global
    # Identifies the settings that haproxy has loaded: echo show info | socat - ${haproxySocket}
    description ${haproxyFingerprint(input)}
${settings(input)}${servers(input, serverOptions(input))}
# If all fail their checks at once, this host or all of them are probably too busy to answer in time. Any apiserver that accepts a
# connection is better than none.
backend unchecked
    balance roundrobin
${servers(input, '')}`;
}

function servers({ backends }: BalancerInput, words: string): string {
  return backends.map(({ name, address, port }) => `    server ${`${name} ${address}:${port} ${words}`.trimEnd()}\n`).join('');
}

/** Identifies everything in the file except the list of servers. */
export function haproxyFingerprint(input: BalancerInput): string {
  return `trivet-${hash('sha256', settings(input) + serverOptions(input)).slice(0, 16)}`;
}

/** Budgets in milliseconds for three failed checks: of a dead host, and of an apiserver that accepts connections but does not answer. */
export const haproxyCuts = { watchCut: 1200, frozenWatchCut: 6000 } as const;

/** The options of a server, in the file and in the socket's `add server`, which ignores default-server. */
export function serverOptions({ balancers }: Pick<BalancerInput, 'balancers'>): string {
  // With up to 200 balancers, an apiserver gets at most about 100 checks a second.
  const inter = Math.min(2000, Math.max(250, balancers * 10));
  // Three failed checks in a row: a lost packet, or an apiserver that is busy for five seconds, costs no connection.
  const health = `check inter ${inter}ms fastinter 50ms downinter 500ms fall 3 rise 3`;
  // An apiserver that returns answers before its etcd has caught up, so it starts with one connection in thirty while others serve.
  return `${health} slowstart 30s on-marked-down shutdown-sessions`;
}

function settings({ listenAddress, listenPort, programs: { haproxy } = distributionPrograms }: BalancerInput): string {
  return `    user ${haproxy.user}
    group ${haproxy.user}
    chroot ${haproxy.chroot}
    # For root only; there is no statistics page. Logs go to the journal through standard error.
    stats socket ${haproxySocket} mode 600 level admin
    # After a reload the old worker keeps its sessions but runs no health checks, so it must end soon.
    hard-stop-after 10s
    # Two files each: within the unit's LimitNOFILE, even where only 20000 are allowed.
    maxconn 8000

defaults
    mode tcp
    # A host without power does not answer: try the next after 250 ms.
    timeout connect 250ms
    retries 3
    option redispatch 1
    timeout check 1700ms
    # Watches may be idle for hours. TCP keepalive finds dead peers instead.
    timeout client 24h
    timeout server 24h
    option clitcpka
    option srvtcpka
    clitcpka-idle 30s
    clitcpka-intvl 10s
    clitcpka-cnt 3
    srvtcpka-idle 30s
    srvtcpka-intvl 10s
    srvtcpka-cnt 3

frontend endpoint
    bind ${listenAddress}:${listenPort}
    use_backend unchecked if { nbsrv(apiservers) eq 0 }
    default_backend apiservers

# Carries the health checks on connections that stay open: haproxy's own would make a TLS handshake each.
listen checks
    mode http
    bind ${checkSocket}
    # A connection may be from before a reboot.
    retry-on empty-response
    timeout connect 2s
    timeout client 2s
    timeout server 2s
    http-reuse always
    http-request deny unless METH_GET { path /readyz }
    http-request set-dst req.hdr(host),field(1,:)
    http-request set-dst-port req.hdr(host),field(2,:)
    # The certificate is not verified: the check only selects a server, and every client verifies the certificate itself.
    server any 0.0.0.0:0 ssl verify none pool-low-conn 8 pool-purge-delay 1m

backend apiservers
    balance roundrobin
    option tcp-check
    # The kernel of a living host accepts at once, however busy its apiserver is. The apiserver must answer within "timeout check".
    tcp-check connect
    tcp-check set-var(check.address) bc_dst
    tcp-check set-var(check.port) bc_dst_port
    tcp-check connect addr ${checkSocket}
    # Checks whether this apiserver serves, not whether etcd has a leader: without one, all would fail at the same moment.
    tcp-check send-lf "GET /readyz?exclude=etcd&exclude=etcd-readiness HTTP/1.1\\r\\nHost: %[var(check.address)]:%[var(check.port)]\\r\\nConnection: close\\r\\n\\r\\n"
    # 401: a cluster without anonymous access serves too. Not 403: a starting apiserver answers so until it has read the roles.
    tcp-check expect min-recv 12 error-status L7STS status-code res.payload(9,3),field(1,:) rstring "^HTTP/1.. (2..|401)"
`;
}
