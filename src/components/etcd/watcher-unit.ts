/** systemd unit of a watcher for etcd. It starts before the kubelet, and may change nothing but nftables and sockets. */

export interface WatcherUnitInput {
  readonly description: string;
  readonly program: string;
  /** Command that cleans up after the program, however it ended. */
  readonly afterwards?: string;
  /** Clients fail if it waits for the CPU. */
  readonly urgent?: true;
}

export function watcherUnit({ description, program, afterwards, urgent }: WatcherUnitInput): string {
  return `# Written by trivet.
[Unit]
Description=trivet: ${description}
Before=kubelet.service
StartLimitIntervalSec=0

[Service]
ExecStart=${program}
${afterwards === undefined ? '' : `ExecStopPost=-${afterwards}\n`}Restart=always
RestartSec=200ms
${urgent ? 'Nice=-10\n' : ''}OOMScoreAdjust=-900
CapabilityBoundingSet=CAP_NET_ADMIN
NoNewPrivileges=yes
ProtectSystem=strict
ProtectHome=yes
PrivateTmp=yes

[Install]
WantedBy=multi-user.target
`;
}
