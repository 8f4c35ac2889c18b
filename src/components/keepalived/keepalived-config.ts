/** keepalived.conf of one host: VRRP version 3; the watcher's file decides whether the host is eligible. */

export interface KeepalivedInput {
  readonly name: string;
  readonly address: string;
  readonly peers: readonly string[];
  readonly vip: string;
  readonly interface: string;
  readonly virtualRouterId: number;
  /** 1–254. The distance between two hosts decides how far apart they start an election. */
  readonly priority: number;
  readonly advertSeconds: number;
  readonly preempt: boolean;
  /** Adverts to 224.0.0.18 instead of to each peer. */
  readonly multicast: boolean;
  /** undefined: any running host may hold the VIP. */
  readonly trackFile: string | undefined;
  /** Additional blocks: LVS. */
  readonly virtualServers: string;
}

export function keepalivedConfig(input: KeepalivedInput): string {
  return `# Written by trivet: changes are overwritten by the next trivet up.
global_defs {
    router_id ${input.name}
    # Sub-second adverts need version 3. It has no passwords, so the peers are listed.
    vrrp_version 3
${input.multicast ? '' : '    vrrp_check_unicast_src\n'}    vrrp_priority -15
    vrrp_no_swap
    # Announce the VIP again after an advert of lower priority.
    vrrp_garp_lower_prio_repeat 2
    vrrp_garp_master_repeat 3
    vrrp_garp_master_delay 1
    # After a network split, clients would send to the former holder until their neighbour tables expire: up to a minute.
    vrrp_garp_master_refresh 1
    vrrp_garp_master_refresh_repeat 1
}

${input.trackFile === undefined ? '' : trackBlock(input.trackFile)}vrrp_instance trivet {
    # Every host starts as BACKUP: no two claim the VIP at boot, and nopreempt requires it.
    state BACKUP
${input.preempt ? '' : '    nopreempt\n'}    interface ${input.interface}
    virtual_router_id ${input.virtualRouterId}
    priority ${input.priority}
    advert_int ${input.advertSeconds}
${input.multicast ? '' : unicast(input)}${input.trackFile === undefined ? '' : '    track_file {\n        serves\n    }\n'}    # /32: the host answers at the VIP, but never uses it as the source of its own connections.
    virtual_ipaddress {
        ${input.vip}/32 dev ${input.interface}
    }
}
${input.virtualServers}`;
}

function trackBlock(path: string): string {
  return `# -254: not eligible (FAULT). -253: last resort. 0: eligible. A file instead of a script: scripts run once a second at most.
track_file serves {
    file "${path}"
    weight 1
    init_file -254
}

`;
}

/**
 * A single host is its own peer; the VRRP filter drops these adverts. Without any peer, keepalived uses multicast. The reload that brings the
 * first one would then start a new instance, which drops the VIP for 0.6 s.
 */
function unicast({ address, peers }: KeepalivedInput): string {
  return `    unicast_src_ip ${address}
    unicast_peer {
${(peers.length === 0 ? [address] : peers).map((peer) => `        ${peer}\n`).join('')}    }
`;
}
