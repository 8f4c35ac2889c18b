/** Steps and facts from the verbs of maintenance.sh. */

import { type Cluster, hasHostedMember, masters, nodes } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { subnetAddress } from '../../model/ipv4.ts';
import type { Phase } from '../../model/phase.ts';
import type { CommandAction, Step } from '../../model/step.ts';
import { readRecord } from '../../model/stored-format.ts';
import { memberAccess } from '../etcd/etcd-paths.ts';
import { memberHosts } from '../etcd/members-seen-by.ts';
import { type MaintenanceRecord, maintenancePath, storedMaintenance } from '../host/maintenance-record.ts';
import { shellProgram } from '../shell-program.ts';

/** They would fail on a host that is out of service. */
const timed = ['trivet-backup', 'trivet-renew-control-plane-certificates', 'trivet-renew-etcd-certificates'];

/** On hosts that trivet has set up, for what they do by themselves. */
export const maintenanceFile = '/usr/local/lib/trivet/maintenance';

/** A function of the program, with its arguments. */
type Verb = readonly string[];

interface Program {
  readonly text: string;
  readonly argv: (...verb: Verb) => readonly string[];
  readonly step: (title: string, verb: Verb, check: Verb, more?: Partial<CommandAction>) => Step;
  /** Repeats `attempt` until it succeeds, also while the host cannot be reached. */
  readonly wait: (title: string, attempt: Verb, check: Verb, deadlineSeconds: number, hint: string) => Step;
}

/** `run`: as in the record. */
export function maintenanceProgram(cluster: Cluster, host: Host, run = ''): Program {
  const isHosted = hasHostedMember(cluster, host);
  const { caFile: ca, certFile: cert, keyFile: key } = memberAccess([]);
  const services = {
    'trivet-etcd': isHosted,
    kubelet: nodes(cluster).includes(host),
    keepalived: cluster.scheme.vipHosts(cluster).includes(host),
  };
  const units = Object.entries(services).flatMap(([unit, runs]) => (runs ? [unit] : []));
  const holds = [...units, ...timed].map((unit) => `/etc/systemd/system/${unit}.service.d/trivet-hold.conf`);
  const program = shellProgram('components/maintenance/maintenance.sh', {
    record: maintenancePath,
    address: host.internalAddress,
    services: units.join(' '),
    holds: holds.join(' '),
    apiserver: !host.roles.includes('master') ? '' : masters(cluster).length > 1 ? 'shared' : 'only',
    member: memberHosts(cluster).includes(host) ? host.internalAddress : '',
    run,
    vip: services.keepalived && cluster.scheme.vipHosts(cluster).length > 1 ? cluster.endpoint.address : '',
    service: subnetAddress(cluster.network.serviceSubnet, 1) ?? '',
    ...(isHosted && { ca, cert, key }),
  });
  const argv = (...verb: Verb) => ['sh', '-c', program, 'maintenance', ...verb];
  const head = (title: string, [id = '']: Verb) => ({ id, host: host.name, title });
  return {
    text: program,
    argv,
    step: (title, verb, check, more) => ({
      ...head(title, verb),
      action: {
        kind: 'command',
        argv: argv(...verb),
        check: argv(...check),
        timeoutSeconds: 1500,
        once: true,
        hint: 'run the same command again: it continues from here',
        ...more,
      },
      undo: { removes: [...holds, maintenancePath] },
    }),
    wait: (title, attempt, check, deadlineSeconds, hint) => ({
      ...head(title, attempt),
      action: { kind: 'wait', argv: argv(...check), attempt: argv(...attempt), reconnects: true, everySeconds: 2, deadlineSeconds, hint },
    }),
  };
}

export interface MaintenanceState {
  readonly boot: string;
  /** By the host's clock, in seconds. */
  readonly now: number;
  /** And it reaches the container runtime. */
  readonly hasCrictl: boolean;
  readonly record: MaintenanceRecord | undefined;
}

export function maintenanceState(cluster: Cluster, host: Host): Fact<MaintenanceState> {
  return {
    name: 'maintenance-state',
    argv: maintenanceProgram(cluster, host).argv('survey'),
    parse: ({ stdout }) => {
      const [boot = '', now, crictl, record] = stdout.split('\n');
      return { boot, now: Number(now), hasCrictl: crictl === 'crictl', record: readRecord(storedMaintenance, record || undefined) };
    },
  };
}

export function rebootRequired(cluster: Cluster, host: Host): Fact<boolean> {
  return { name: 'reboot-required', argv: maintenanceProgram(cluster, host).argv('required'), parse: ({ code }) => code === 0 };
}

/** A phase on the given hosts, adopted or not. */
export function hostPhase(name: string, summary: string, usualSeconds: number, hosts: readonly Host[], plan: Phase['plan']): Phase {
  // With the host in its id, a plan lists each turn by itself.
  const named = (step: Step) => ({ ...step, id: `${name}/${step.id}/${step.host}` });
  return { name, summary, usualSeconds, hosts: () => hosts, adopted: true, plan: async (input) => (await plan(input)).map(named) };
}
