/** A VIP that keepalived keeps on one of several hosts whose endpoint serves. */

import { type Cluster, reachableHosts } from '../../model/cluster.ts';
import type { VrrpOptions } from '../../model/cluster-spec.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { SchemeInput } from '../../model/scheme.ts';
import type { Step } from '../../model/step.ts';
import { interfaceFor } from '../host/network.ts';
import { keepStep } from '../kernel-state/kernel-state.ts';
import { fileStep, removeStep, serviceStep, stoppedStep, unitStep } from '../steps.ts';
import { type HostPrograms, hostPrograms } from '../tools/installed-tools.ts';
import { undoTable, undoVip } from '../undo.ts';
import { existingVirtualRouterId, freeVirtualRouterId } from './free-virtual-router-id.ts';
import { keepalivedConfig } from './keepalived-config.ts';
import { keepalivedInstances } from './keepalived-instances.ts';
import { keepalivedDropIn, keepalivedUnit, vipWatchUnit, vrrpFilterUnit } from './units.ts';
import { type VipWatchInput, vipWatch } from './vip-watch.ts';
import { vrrpFilter, vrrpFilterTable } from './vrrp-filter.ts';
import { vrrpSeen } from './vrrp-seen.ts';

const watchProgram = '/usr/local/lib/trivet/vip-watch';
export const watchUnit = 'trivet-vip-watch.service';
export const trackFile = '/run/trivet-vip/serves';
const filterRules = '/etc/trivet/vrrp.nft';
const filterUnit = 'trivet-vrrp-filter.service';

/** Debian packages with the programs that these steps and their units run. */
export const vipPackages = ['keepalived', 'curl', 'nftables'] as const;

export interface VipInput extends SchemeInput {
  readonly options: VrrpOptions;
  /** All hosts that may hold the VIP, including `host`, by descending priority. */
  readonly among: readonly Host[];
  /** What must serve on the VIP holder; undefined: any running host may hold the VIP. */
  readonly serves: Pick<VipWatchInput, 'what' | 'port' | 'onMaster' | 'socket'> | undefined;
  /** Additional blocks for keepalived.conf: LVS. */
  readonly virtualServers?: string;
}

export async function vipSteps(input: VipInput): Promise<readonly Step[]> {
  const { cluster, host, read, options, among, serves } = input;
  const peers = among.filter((other) => other !== host).map((peer) => peer.internalAddress);
  const [virtualRouterId, programs] = await Promise.all([routerId(input), hostPrograms(input)]);
  const config = keepalivedConfig({
    name: host.name,
    address: host.internalAddress,
    peers,
    vip: cluster.endpoint.address,
    interface: await vipInterface(cluster, options, host, read),
    virtualRouterId,
    priority: priorityOf(among, host),
    advertSeconds: options.advertSeconds,
    preempt: options.preempt,
    multicast: options.multicast,
    trackFile: serves === undefined ? undefined : trackFile,
    virtualServers: input.virtualServers ?? '',
  });
  const watch = {
    address: host.internalAddress,
    peers,
    vip: cluster.endpoint.address,
    podSubnet: cluster.network.podSubnet,
    trackFile,
  };
  return [
    ...filterSteps(host, vrrpFilter({ virtualRouterId, peers }), programs),
    ...(programs.kind === 'bundled' ? bundledSteps(host, programs) : []),
    ...(serves === undefined ? noWatchSteps(host) : watchSteps(host, vipWatch({ ...watch, ...serves }))),
    fileStep(host, 'endpoint/keepalived-config', '/etc/keepalived/keepalived.conf', config, {
      mode: 0o600,
      restarts: 'keepalived.service',
    }),
    fileStep(host, 'endpoint/keepalived-unit', '/etc/systemd/system/keepalived.service.d/10-trivet.conf', keepalivedDropIn(), {
      restarts: 'keepalived.service',
    }),
    {
      ...serviceStep(host, 'endpoint/keepalived', 'keepalived.service', 'run keepalived', { reloads: true }),
      undo: undoVip(cluster.endpoint.address),
    },
  ];
}

/** What its package would bring. Debian's build exits without the file from which it prints its build options. */
function bundledSteps(host: Host, programs: HostPrograms): readonly Step[] {
  return [
    fileStep(host, 'endpoint/keepalived-options', '/etc/keepalived/keepalived.config-opts', '# Written by trivet.\n'),
    unitStep(host, 'endpoint/keepalived-own-unit', 'keepalived.service', keepalivedUnit(programs)),
  ];
}

function filterSteps(host: Host, rules: string, programs: HostPrograms): readonly Step[] {
  return [
    fileStep(host, 'endpoint/vrrp-filter', filterRules, rules, { restarts: filterUnit }),
    unitStep(host, 'endpoint/vrrp-filter-unit', filterUnit, vrrpFilterUnit(filterRules, programs)),
    {
      ...serviceStep(host, 'endpoint/trivet-vrrp-filter', filterUnit, 'accept VRRP only from the configured peers', { reloads: true }),
      undo: undoTable(`inet ${vrrpFilterTable}`),
    },
    keepStep(host, 'endpoint/keep-vrrp-filter', {
      name: 'keepalived',
      tables: [`inet ${vrrpFilterTable}`],
      restore: `systemctl try-reload-or-restart ${filterUnit}`,
    }),
  ];
}

function watchSteps(host: Host, program: string): readonly Step[] {
  return [
    fileStep(host, 'endpoint/watch', watchProgram, program, { mode: 0o755, restarts: watchUnit }),
    unitStep(host, 'endpoint/watch-unit', watchUnit, vipWatchUnit(watchProgram)),
    watchStep(host),
  ];
}

export function watchStep(host: Host): Step {
  return {
    ...serviceStep(host, 'endpoint/trivet-vip-watch', watchUnit, 'watch whether this host may hold the VIP'),
    undo: { removes: ['/run/trivet-vip'] },
  };
}

/** Removes the watcher of an earlier scheme. */
function noWatchSteps(host: Host): readonly Step[] {
  return [
    stoppedStep(host, 'endpoint/no-trivet-vip-watch', watchUnit, 'stop the VIP watcher'),
    removeStep(host, 'endpoint/no-watch-unit', `/etc/systemd/system/${watchUnit}`),
    removeStep(host, 'endpoint/no-watch', watchProgram),
  ];
}

/**
 * A standby host waits three advert intervals plus (256 − priority)/256 of one. This margin keeps two hosts from claiming the VIP together.
 * The first host needs a margin too: otherwise two lost adverts and a slightly late third would move the VIP.
 */
export function priorityOf(among: readonly Host[], host: Host): number {
  const step = Math.min(45, Math.floor(200 / among.length));
  return 210 - step * among.indexOf(host);
}

/** The host's interface for the VIP: the configured one, or the one in the VIP's subnet. */
export async function vipInterface(cluster: Cluster, options: VrrpOptions, host: Host, read: ReadFact): Promise<string> {
  const named = options.interface ?? host.interface;
  if (named !== undefined) return named;
  const found = await read(host, interfaceFor(cluster.endpoint.address));
  if (found === undefined) {
    throw new Failure('PREFLIGHT', `no interface of ${host.name} is in the subnet of the VIP ${cluster.endpoint.address}`, {
      host: host.name,
      remedy: 'choose a VIP in the subnet of these hosts, or set spec.scheme.interface',
    });
  }
  return found.interface;
}

async function routerId({ cluster, options, among, read }: VipInput): Promise<number> {
  const instances = await Promise.all(reachableHosts(cluster, among).map((host) => read(host, keepalivedInstances)));
  const existing = existingVirtualRouterId(instances.flat(), cluster.endpoint.address);
  const idInput = { address: cluster.endpoint.address, chosen: options.virtualRouterId, own: among };
  const [listener] = reachableHosts(cluster, among);
  if (existing !== undefined || options.virtualRouterId !== undefined || listener === undefined) {
    return freeVirtualRouterId(idInput, [], existing);
  }
  return freeVirtualRouterId(idInput, (await read(listener, vrrpSeen(listener.internalAddress))) ?? []);
}
