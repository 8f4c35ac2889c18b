/** The programs that a bundle brings for hosts of every distribution. See docs/decisions/0049-a-private-root.md. */

/** By Debian's package. trivet's commands and units prefer them to those of the host, whose versions differ. */
export const toolPrograms: Readonly<Record<string, readonly string[]>> = {
  conntrack: ['conntrack'],
  curl: ['curl'],
  diffutils: ['cmp', 'diff'],
  gzip: ['gzip'],
  haproxy: ['haproxy'],
  hostname: ['hostname'],
  iproute2: ['ip', 'ss', 'bridge', 'tc'],
  ipvsadm: ['ipvsadm'],
  keepalived: ['keepalived'],
  nftables: ['nft'],
  nginx: ['nginx'],
  openssl: ['openssl'],
  procps: ['kill', 'free'],
  socat: ['socat'],
  tar: ['tar'],
};

/** One program under all these names. A host's own always wins: its firewall may be in the other backend of iptables. */
export const iptablesPrograms = ['iptables', 'ip6tables'].flatMap((name) => [name, `${name}-save`, `${name}-restore`]);

/** tools-0123456789ab: the folder in a bundle and in /opt/trivet; undefined if the path has none. */
export function toolsFolderIn(path: string): string | undefined {
  return /(?:^|\/)(tools-[0-9a-f]{12})(?:\/|$)/.exec(path)?.[1];
}
