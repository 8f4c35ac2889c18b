/** LVS on a balancer host: keepalived's virtual server in NAT mode. */

import { masters } from '../../model/cluster.ts';
import type { VrrpOptions } from '../../model/cluster-spec.ts';
import type { Host } from '../../model/host.ts';
import type { SchemeInput } from '../../model/scheme.ts';
import type { Step } from '../../model/step.ts';
import { vipInterface, vipSteps } from '../keepalived/keepalived.ts';
import { keepStep } from '../kernel-state/kernel-state.ts';
import { fileStep, serviceStep, unitStep } from '../steps.ts';
import { hostPrograms } from '../tools/installed-tools.ts';
import { lvsRules, lvsSetup, lvsTable, lvsUnit, undoVirtualServer, virtualServer } from './virtual-server.ts';

const setupProgram = '/usr/local/lib/trivet/lvs-setup';
const rulesPath = '/etc/trivet/lvs.nft';
const unit = 'trivet-lvs.service';

/** keepalived checks the apiservers itself, so no watcher is needed: a running host may hold the VIP. */
export async function lvsSteps(
  input: SchemeInput & { readonly options: VrrpOptions; readonly among: readonly Host[] },
): Promise<readonly Step[]> {
  const { cluster, host, options, read } = input;
  const server = {
    address: cluster.endpoint.address,
    port: cluster.endpoint.port,
    backends: masters(cluster).map((master) => ({ name: master.name, address: master.internalAddress, port: 6443 })),
  };
  const interfaceName = await vipInterface(cluster, options, host, read);
  const setup = lvsSetup(interfaceName, rulesPath);
  return [
    fileStep(host, 'endpoint/lvs-rules', rulesPath, lvsRules(server), { restarts: unit }),
    fileStep(host, 'endpoint/lvs-setup', setupProgram, setup, { mode: 0o755, restarts: unit }),
    unitStep(host, 'endpoint/lvs-unit', unit, lvsUnit(setupProgram, lvsTable, await hostPrograms(input))),
    {
      ...serviceStep(host, 'endpoint/trivet-lvs', unit, 'prepare the kernel for the virtual server', { reloads: true }),
      undo: undoVirtualServer(server),
    },
    keepStep(host, 'endpoint/keep-lvs', {
      name: 'lvs',
      tables: [`ip ${lvsTable}`],
      // Those that lvs-setup sets.
      sysctls: [
        ['net/ipv4/ip_forward', '1'],
        ['net/ipv4/vs/conntrack', '1'],
        ['net/ipv4/vs/expire_nodest_conn', '1'],
        ['net/ipv4/conf/all/send_redirects', '0'],
        [`net/ipv4/conf/${interfaceName}/send_redirects`, '0'],
      ],
      restore: `systemctl try-reload-or-restart ${unit}`,
    }),
    ...(await vipSteps({ ...input, serves: undefined, virtualServers: virtualServer(server) })),
  ];
}
