/** The hostPorts of pods: their rules return after a reload of the firewall, and those of the add-on ingress follow that firewall. */

import { kindOf } from '../../model/addon.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { activeFirewalls } from '../host/host-settings.ts';
import { keepStep } from '../kernel-state/kernel-state.ts';
import { shellProgram } from '../shell-program.ts';
import { fileStep, removeStep } from '../steps.ts';
import { undoTable } from '../undo.ts';

export const ingressPorts: readonly number[] = [80, 443];

const [restorer, gate, table] = ['/usr/local/lib/trivet/host-ports', '/usr/local/lib/trivet/port-gate', 'ip trivet-ports'];
const declaration = '/etc/trivet/kernel-state/port-gate';
const deleteTable = undoTable(table);

/** For the built-in pod network. */
export function hostPortSteps(host: Host): readonly Step[] {
  return [
    fileStep(host, 'pod-network/host-ports', restorer, shellProgram('components/pod-network/host-ports.sh', {}), { mode: 0o755 }),
    keepStep(host, 'pod-network/keep-host-ports', {
      name: 'host-ports',
      checks: [{ what: 'the rules for the hostPort of a pod', command: `${restorer} check` }],
      restore: `${restorer} restore`,
    }),
  ];
}

export interface PortState {
  /** Of `ingressPorts`, those that the firewall refuses to a stranger. */
  readonly closed: readonly number[];
  /** A pod has the ports, and they do not follow the firewall yet. */
  readonly isBypassed: boolean;
  readonly firewalls: readonly string[];
}

export function portState(cluster: Cluster, host: Host): Fact<PortState> {
  const script = `sh -c "$0" port-gate closed "$@"; ${activeFirewalls}
grep -qsE '"HostPort":(${ingressPorts.join('|')}),' /var/lib/cni/results/* && [ ! -e ${declaration} ] && echo bypassed`;
  return {
    name: 'port-state',
    argv: ['sh', '-c', script, gateProgram(cluster, host), ...ingressPorts.map(String)],
    parse: ({ stdout }) => {
      const lines = stdout.split('\n');
      const closed = ingressPorts.filter((port) => lines.includes(String(port)));
      return { closed, isBypassed: lines.includes('bypassed'), firewalls: lines.filter((line) => /^(ufw|firewalld)/.test(line)) };
    },
  };
}

/** Closes no port that serves, unless the cluster file says so: the plan of the add-on names the command that opens it. */
export async function portGateSteps({ cluster, host, read }: PlanInput): Promise<readonly Step[]> {
  const ingress = cluster.addons?.find((addon) => addon.name === 'ingress' && kindOf(addon) === 'named' && addon.address === undefined);
  if (ingress === undefined) return (await read(host, hasGate)) ? removalSteps(host) : [];
  const { closed, isBypassed } = await read(host, portState(cluster, host));
  if (isBypassed && closed.length > 0 && ingress.restricted !== true) return [];
  const command = [gate, 'keep', ...ingressPorts].join(' ');
  return [
    { ...fileStep(host, 'pod-network/port-gate', gate, gateProgram(cluster, host), { mode: 0o755 }), undo: deleteTable },
    keepStep(host, 'pod-network/keep-port-gate', {
      name: 'port-gate',
      tables: [table],
      checks: [{ what: 'the gate of ports 80 and 443', command }],
      restore: command,
    }),
  ];
}

const hasGate: Fact<boolean> = { name: 'has-port-gate', argv: ['test', '-e', gate], parse: ({ code }) => code === 0 };

/** The program goes last, as it shows that something is left. */
function removalSteps(host: Host): readonly Step[] {
  const action = { kind: 'command', argv: deleteTable.argv, check: deleteTable.gone, timeoutSeconds: 30 } as const;
  return [
    removeStep(host, 'pod-network/forget-port-gate', declaration),
    { id: 'pod-network/open-port-gate', host: host.name, title: `delete the table ${table}`, action },
    removeStep(host, 'pod-network/remove-port-gate', gate),
  ];
}

function gateProgram({ network }: Cluster, { internalAddress }: Host): string {
  return shellProgram('components/pod-network/port-gate.sh', { address: internalAddress, pods: network.podSubnet });
}
