/** systemd unit of the load balancer: haproxy or nginx. */

import { distributionPrograms, type HostPrograms } from '../tools/installed-tools.ts';

/** sha256sum's output for the configuration that the running nginx has loaded. */
export const nginxLoadedDigest = '/run/trivet-balancer/taken-up';

export interface BalancerUnitInput {
  readonly program: 'haproxy' | 'nginx';
  readonly configPath: string;
}

/**
 * A separate unit, because the user may need the distribution's haproxy.service or nginx.service. Any change here, even of a comment,
 * restarts the load balancers of existing clusters on all hosts at once.
 */
export function balancerUnit({ program, configPath }: BalancerUnitInput, programs: HostPrograms = distributionPrograms): string {
  return `# Written by trivet.
[Unit]
Description=trivet: balances connections over the apiservers
After=network.target
Before=kubelet.service keepalived.service
StartLimitIntervalSec=0

[Service]
${program === 'haproxy' ? haproxyService(configPath, programs) : nginxService(configPath, programs)}RuntimeDirectory=trivet-balancer
LimitNOFILE=65536
KillMode=mixed
TimeoutStopSec=15
Restart=always
RestartSec=200ms
Nice=-10
OOMScoreAdjust=-900
# Root starts it, and sockets are all that it may open; what speaks to the network is another user in the same cage.
CapabilityBoundingSet=CAP_SETUID CAP_SETGID CAP_SYS_CHROOT CAP_KILL CAP_NET_BIND_SERVICE
NoNewPrivileges=yes
ProtectSystem=strict
ProtectHome=yes
PrivateTmp=yes
ProtectKernelTunables=yes
ProtectKernelModules=yes
ProtectControlGroups=yes
RestrictAddressFamilies=AF_UNIX AF_INET AF_INET6
RestrictNamespaces=yes
RestrictSUIDSGID=yes
LockPersonality=yes

[Install]
WantedBy=multi-user.target
`;
}

function haproxyService(configPath: string, { sbin, kill }: HostPrograms): string {
  return `Type=notify
ExecStartPre=${sbin}/haproxy -c -q -f ${configPath}
ExecStart=${sbin}/haproxy -Ws -f ${configPath} -p /run/trivet-balancer/haproxy.pid
ExecReload=${sbin}/haproxy -c -q -f ${configPath}
ExecReload=${kill} -USR2 $MAINPID
SuccessExitStatus=143
`;
}

/** nginx cannot report which configuration it has loaded, so every start and reload records the file's digest. */
function nginxService(configPath: string, { sbin, kill }: HostPrograms): string {
  const check = `${sbin}/nginx -t -q -e stderr -c ${configPath}`;
  const record = `/bin/sh -c 'sha256sum ${configPath} > ${nginxLoadedDigest}'`;
  return `ExecStartPre=${check}
ExecStartPre=${record}
ExecStart=${sbin}/nginx -e stderr -c ${configPath} -g 'daemon off;'
ExecReload=${check}
ExecReload=${kill} -HUP $MAINPID
ExecReload=${record}
`;
}
