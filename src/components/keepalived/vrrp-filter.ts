/** nftables rules that accept adverts of the cluster's virtual router only from the configured peers. */

export const vrrpFilterTable = 'trivet-vrrp';

export interface VrrpFilterInput {
  /** VRRP virtual router id, 1–255; adverts with other ids pass. */
  readonly virtualRouterId: number;
  readonly peers: readonly string[];
}

/** VRRP version 3 has no passwords: one advert of higher priority from any other host would take the VIP. */
export function vrrpFilter({ virtualRouterId, peers }: VrrpFilterInput): string {
  const others = peers.length === 0 ? '' : `ip saddr != { ${peers.join(', ')} } `;
  return `#!/usr/sbin/nft -f
# Written by trivet: changes are overwritten by the next trivet up.
table inet ${vrrpFilterTable} {}
delete table inet ${vrrpFilterTable}
table inet ${vrrpFilterTable} {
    chain input {
        type filter hook input priority -10; policy accept;
        # Protocol 112 is VRRP; its second byte is the router id. In another order, nft 0.9 crashes on reading this.
        @th,8,8 ${virtualRouterId} meta l4proto 112 meta nfproto ipv4 ${others}drop
        @th,8,8 ${virtualRouterId} meta l4proto 112 meta nfproto ipv6 drop
    }
}
`;
}
