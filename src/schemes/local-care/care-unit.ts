/** Renders the systemd unit of trivet care, which starts before the kubelet and has only the permissions that its data plane needs. */

export type CareUnitBackend = 'auto' | 'nft' | 'ipvs' | 'proxy';

export interface CareUnitInput {
  /** auto gets what nft and ipvs need. */
  readonly backend: CareUnitBackend;
  /** Arguments after `trivet care`. */
  readonly arguments: readonly string[];
  /** Absolute path. Default /usr/local/bin/trivet. */
  readonly program?: string;
  /** Further directories to write to, such as that of a track_file. */
  readonly writes?: readonly string[];
}

/**
 * The minimum for each data plane. NET_ADMIN: routes, addresses, nftables, IPVS, conntrack, ss -K. NET_BIND_SERVICE: only the proxy
 * listens, perhaps below port 1024. Connections from pod namespaces are closed at their next packet, by conntrack. Closing idle ones too
 * would need SYS_ADMIN and SYS_PTRACE to enter the namespaces, which equals root. Pods use the Service address instead, so this is left to
 * the user; the unit explains how.
 */
export const careCapabilities: Readonly<Record<CareUnitBackend, readonly string[]>> = {
  auto: ['NET_ADMIN', 'NET_BIND_SERVICE'],
  nft: ['NET_ADMIN'],
  ipvs: ['NET_ADMIN'],
  proxy: ['NET_ADMIN', 'NET_BIND_SERVICE'],
};

/** MiB; a few backends need about 60. Leaves room for many more, and for traffic through the proxy. */
export const careMemory = { high: 192, most: 256 };

/** Saves 1.4 MB of 62, measured. Not for the proxy, where each read would allocate with a system call. */
const mallocTuning = `# Return freed memory to the kernel at once.
Environment=MALLOC_MMAP_THRESHOLD_=32768 MALLOC_TRIM_THRESHOLD_=16384 MALLOC_TOP_PAD_=4096
`;

const modules = ['ip_vs', 'ip_vs_rr', 'ip_vs_wrr', 'ip_vs_lc', 'ip_vs_wlc', 'ip_vs_sh', 'ip_vs_dh', 'nf_conntrack'];

export function careUnit({ backend, arguments: args, program = '/usr/local/bin/trivet', writes = [] }: CareUnitInput): string {
  const command = [program, 'care', ...args].map(unitArgument).join(' ');
  // systemd runs it with full permissions: the daemon itself may not load modules, and reports missing ones.
  const load = backend === 'ipvs' ? `ExecStartPre=-+/sbin/modprobe -a ${modules.join(' ')}\n` : '';
  return `# Written by trivet.
[Unit]
Description=trivet care: keeps a virtual address pointing at healthy backends
Wants=network-online.target
After=network-online.target
Before=kubelet.service keepalived.service
StartLimitIntervalSec=0

[Service]
Type=exec
${load}ExecStart=${command}
# One heap and one helper thread are enough: the daemon hardly ever reads files.
Environment=MALLOC_ARENA_MAX=1 UV_THREADPOOL_SIZE=1
${backend === 'nft' || backend === 'ipvs' ? mallocTuning : ''}Restart=always
RestartSec=200ms
TimeoutStopSec=10s
# The daemon sends watchdog messages through systemd-notify.
WatchdogSec=30s
NotifyAccess=all
MemoryHigh=${careMemory.high}M
MemoryMax=${careMemory.most}M
TasksMax=128
LimitNOFILE=65536
# A late health check would be a false alarm.
Nice=-10
OOMScoreAdjust=-900
UMask=0077
StateDirectory=trivet-care
StateDirectoryMode=0700
RuntimeDirectory=trivet-care
RuntimeDirectoryMode=0700
${writes.length === 0 ? '' : `ReadWritePaths=${writes.map((path) => unitArgument(`-${path}`)).join(' ')}\n`}CapabilityBoundingSet=${careCapabilities[backend].map((name) => `CAP_${name}`).join(' ')}
${backend === 'proxy' ? '' : podNamespaceNote}NoNewPrivileges=yes
# Not ProtectKernelTunables: the daemon sets some of net.ipv4.
ProtectSystem=strict
ProtectHome=yes
PrivateTmp=yes
PrivateDevices=yes
ProtectClock=yes
ProtectControlGroups=yes
ProtectHostname=yes
ProtectKernelLogs=yes
ProtectKernelModules=yes
LockPersonality=yes
RestrictAddressFamilies=AF_UNIX AF_INET AF_INET6 AF_NETLINK
RestrictNamespaces=yes
RestrictRealtime=yes
RestrictSUIDSGID=yes
SystemCallArchitectures=native

[Install]
WantedBy=multi-user.target
`;
}

const podNamespaceNote = `# Connections from pod namespaces are closed at their next packet. To close idle ones too, add a drop-in with these two lines:
# CapabilityBoundingSet=CAP_SYS_ADMIN CAP_SYS_PTRACE
# RestrictNamespaces=net
`;

/** Quotes an argument for a unit file, with literal specifiers and variables. */
function unitArgument(argument: string): string {
  const literal = argument.replaceAll('%', '%%').replaceAll('$', '$$$$');
  if (/^[\w@%+=:,./$?&[\]-]+$/.test(literal)) return literal;
  return `"${literal.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n').replaceAll('\t', '\\t')}"`;
}
