/** systemd unit of an external etcd member. */

import { withoutProxies } from '../without-proxies.ts';
import { etcdConfigPath, etcdDataDirectory, etcdUser } from './etcd-paths.ts';

export function etcdServiceUnit(): string {
  return `# Written by trivet.
[Unit]
Description=trivet: etcd member
Wants=network-online.target
After=network-online.target
Before=kubelet.service
StartLimitIntervalSec=0

[Service]
# Not notify: etcd reports ready with a quorum only, so the first of three members would wait for the others.
Type=exec
User=${etcdUser}
Group=${etcdUser}
${withoutProxies}
ExecStart=/usr/local/bin/etcd --config-file=${etcdConfigPath}
Restart=always
# Only a member that was removed from the cluster ends with 0.
RestartPreventExitStatus=0
RestartSec=200ms
TimeoutStopSec=20s
LimitNOFILE=65536
# A late heartbeat causes an election.
Nice=-10
IOSchedulingClass=best-effort
IOSchedulingPriority=0
OOMScoreAdjust=-900
UMask=0077
CapabilityBoundingSet=
NoNewPrivileges=yes
ProtectSystem=strict
ReadWritePaths=${etcdDataDirectory}
ProtectHome=yes
PrivateTmp=yes
PrivateDevices=yes
ProtectClock=yes
ProtectControlGroups=yes
ProtectHostname=yes
ProtectKernelLogs=yes
ProtectKernelModules=yes
ProtectKernelTunables=yes
LockPersonality=yes
MemoryDenyWriteExecute=yes
RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX
RestrictNamespaces=yes
RestrictRealtime=yes
RestrictSUIDSGID=yes
SystemCallArchitectures=native
SystemCallFilter=@system-service

[Install]
WantedBy=multi-user.target
`;
}
