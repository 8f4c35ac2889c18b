/** systemd units of keepalived, the VIP watcher and the VRRP filter. */

import { retried } from '../steps.ts';
import { distributionPrograms, type HostPrograms } from '../tools/installed-tools.ts';
import { vrrpFilterTable } from './vrrp-filter.ts';

/** Starts the watcher before keepalived, and with it. */
export function vipWatchUnit(program: string): string {
  return `# Written by trivet.
[Unit]
Description=trivet: decides whether this host may hold the VIP
Before=keepalived.service
StartLimitIntervalSec=0

[Service]
ExecStart=${program}
Restart=always
RestartSec=200ms
Nice=-10
OOMScoreAdjust=-900
RuntimeDirectory=trivet-vip
RuntimeDirectoryPreserve=yes

[Install]
WantedBy=multi-user.target
# Wanted, not required: a restart of the watcher must not restart keepalived.
WantedBy=keepalived.service
`;
}

/** For the keepalived of a bundle. */
export function keepalivedUnit({ sbin, kill }: HostPrograms): string {
  return `# Written by trivet.
[Unit]
Description=keepalived: moves the VIP
Wants=network-online.target
After=network-online.target

[Service]
Type=notify
ExecStart=${sbin}/keepalived --dont-fork
ExecReload=${kill} -HUP $MAINPID

[Install]
WantedBy=multi-user.target
`;
}

/** Restarts keepalived at once, however often it crashes; Debian's unit does not restart it at all. */
export function keepalivedDropIn(): string {
  return `# Written by trivet.
[Unit]
After=trivet-vip-watch.service
StartLimitIntervalSec=0

[Service]
Restart=always
RestartSec=500ms
OOMScoreAdjust=-900
`;
}

/** Loads the VRRP filter before keepalived starts, and keeps it while keepalived restarts. */
export function vrrpFilterUnit(rules: string, { sbin }: HostPrograms = distributionPrograms): string {
  return `# Written by trivet.
[Unit]
Description=trivet: accepts VRRP only from the configured peers
DefaultDependencies=no
After=local-fs.target nftables.service
Before=network.target keepalived.service
# nftables.service flushes the ruleset when it starts or reloads: load ours again afterwards.
PartOf=nftables.service
ReloadPropagatedFrom=nftables.service
StartLimitIntervalSec=0

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=${retried(`${sbin}/nft -f ${rules}`)}
ExecReload=${sbin}/nft -f ${rules}
ExecStop=${sbin}/nft delete table inet ${vrrpFilterTable}

[Install]
WantedBy=multi-user.target
WantedBy=keepalived.service
`;
}
