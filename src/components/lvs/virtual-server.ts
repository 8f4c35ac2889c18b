/** LVS in NAT mode in front of the apiservers: keepalived's virtual_server, and the rules that route replies through it. */

import type { UndoCommand } from '../../model/step.ts';
import type { Backend } from '../balancer/haproxy.ts';
import { shellProgram } from '../shell-program.ts';
import { retried } from '../steps.ts';
import { distributionPrograms, type HostPrograms } from '../tools/installed-tools.ts';
import { tableLeft, undoScript } from '../undo.ts';

export interface VirtualServerInput {
  readonly address: string;
  readonly port: number;
  readonly backends: readonly Backend[];
}

export const lvsTable = 'trivet-lvs';

export function virtualServer({ address, port, backends }: VirtualServerInput): string {
  return `
virtual_server ${address} ${port} {
    # A removal ends the connections: within 1 s if the host is silent or refuses, after 5.3 s if only its apiserver is silent.
    delay_loop 0.2
    lb_algo wlc
    lb_kind NAT
    protocol TCP
${backends.map(realServer).join('')}}
`;
}

function realServer({ address, port }: Backend): string {
  return `    real_server ${address} ${port} {
        weight 1
        TCP_CHECK {
            connect_timeout 0.3
            retry 1
            delay_before_retry 0.1
        }
        SSL_GET {
            url {
                # Checks whether this apiserver serves, not whether etcd has a leader.
                path "/readyz?exclude=etcd&exclude=etcd-readiness"
                status_code 200
            }
            connect_timeout 2.6
            retry 1
            delay_before_retry 0.1
        }
    }
`;
}

/**
 * Masquerades what the virtual server forwards. The apiservers are on the balancer's own network: otherwise they would reply to a client
 * there directly, from an address that it does not know.
 */
export function lvsRules({ address }: Pick<VirtualServerInput, 'address'>): string {
  return `#!/usr/sbin/nft -f
# Written by trivet: changes are overwritten by the next trivet up.
table ip ${lvsTable} {}
delete table ip ${lvsTable}
table ip ${lvsTable} {
    chain postrouting {
        type nat hook postrouting priority srcnat; policy accept;
        # Only the virtual server forwards packets for this address. Debian 12's nft cannot match the original port here.
        ct original ip daddr ${address} masquerade
    }
}
`;
}

/** A program for sh that prepares the kernel for IPVS and loads the rules. */
export function lvsSetup(interfaceName: string, rulesPath: string): string {
  return shellProgram('components/lvs/lvs-setup.sh', { interface: interfaceName, rules: rulesPath });
}

/** Prepares the kernel before keepalived adds its virtual server. */
export function lvsUnit(program: string, table: string, { sbin }: HostPrograms = distributionPrograms): string {
  return `# Written by trivet.
[Unit]
Description=trivet: prepares the kernel for the virtual server of the VIP
After=network.target
Before=keepalived.service
StartLimitIntervalSec=0

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=${retried(program)}
ExecReload=${program}
ExecStop=-${sbin}/nft delete table ip ${table}

[Install]
WantedBy=multi-user.target
`;
}

/** keepalived removes its virtual server itself, unless it was killed. */
export function undoVirtualServer({ address, port }: Pick<VirtualServerInput, 'address' | 'port'>): UndoCommand {
  return undoScript(
    `nft delete table ip ${lvsTable} 2> /dev/null\nipvsadm -D -t ${address}:${port} 2> /dev/null`,
    `${tableLeft(`ip ${lvsTable}`)}
ipvsadm -Ln 2> /dev/null | grep -F ' ${address}:${port} '`,
  );
}
