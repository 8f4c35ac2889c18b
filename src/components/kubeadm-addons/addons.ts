/** Phase: kubeadm's addons by the cluster file: where DNS runs, how soon they detect a dead apiserver, and what the scheme needs there. */

import type { Cluster } from '../../model/cluster.ts';
import { isAdopted, masters, reachableHosts } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { JsonObject } from '../../model/json.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { readRecord } from '../../model/stored-format.ts';
import { formerFile } from '../cluster-file/former-file.ts';
import { founder } from '../kubeadm/first-master.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { clientGoTimeouts } from '../kubelet/client-go-timeouts.ts';
import { applyStep, availableStep, createStep, deleteStep, type Kind, patchStep, scaleDownStep } from './addon-steps.ts';
import { addonWorkloads } from './addon-workloads.ts';
import { corefileStep } from './corefile.ts';
import {
  type DnsSettings,
  dnsChange,
  dnsObject,
  dnsPatch,
  dnsRecord,
  dnsReplicas,
  dnsSettings,
  kubeProxyPatch,
  recordPatch,
  storedDns,
} from './dns.ts';
import { isPatched } from './strategic-patch.ts';

/**
 * Runs while the others join: CoreDNS and their kube-proxy have not started yet, so a new cluster restarts nothing. Later it applies only
 * what has changed in the cluster file.
 */
export const addons: Phase = {
  name: 'addons',
  summary: 'configure DNS and kube-proxy',
  usualSeconds: 3,
  hosts: masters,
  adopted: true,
  plan: async (input) => {
    const { cluster, host, read } = input;
    const master = await completedMaster(cluster, read);
    if (host !== (master ?? (await founder(cluster, read)))) return [];
    // The addons of an adopted cluster are the user's.
    if (isAdopted(cluster)) return schemeSteps(cluster, host);
    const { kubeProxy, ...dns } = master === undefined ? asKubeadmMakesThem : await read(master, addonWorkloads);
    const former = master && (await formerSettings(input, dns));
    if (former !== undefined) return [...dnsSteps(cluster, host, dns, former), ...schemeSteps(cluster, host)];
    const proxy = kubeProxy === undefined || isPatched({ spec: kubeProxy.spec }, kubeProxyPatch) ? [] : [kubeProxyStep(host)];
    // While DNS serves, other control-plane nodes may have a name server.
    const serves = [dns.dnsDeployment, dns.dnsDaemonSet].some((workload) => (workload?.available ?? 0) > 0);
    return [...proxy, ...(serves ? [] : [corefileStep(cluster, host)]), ...dnsSteps(cluster, host, dns), ...schemeSteps(cluster, host)];
  },
};

/** What trivet has applied to DNS last; undefined: the addons are still as kubeadm has made them, or the user asks for a new start. */
async function formerSettings({ cluster, host, read }: PlanInput, have: DnsWorkloads): Promise<DnsSettings | undefined> {
  const { wanted, other, otherKind } = kinds(cluster, have);
  const workload = wanted ?? other;
  const recorded = workload?.annotations[dnsRecord];
  if (recorded !== undefined) return readRecord(storedDns, recorded || undefined);
  const file = await formerFile(cluster, host, read);
  if (file !== undefined) return dnsSettings(file);
  // The first releases kept no cluster file.
  return workload !== undefined && hasTimeouts(workload.spec)
    ? { ...dnsSettings(cluster), as: wanted === undefined ? otherKind : cluster.dns.as }
    : undefined;
}

/** Objects that the scheme needs in the cluster. */
function schemeSteps({ scheme: { name, manifests = [] } }: Cluster, host: Host): readonly Step[] {
  return manifests.length === 0
    ? []
    : [applyStep(host, 'addons/scheme', `create the objects that ${name} needs in the cluster`, manifests)];
}

type DnsWorkloads = Pick<ReturnType<typeof addonWorkloads.parse>, 'dnsDeployment' | 'dnsDaemonSet'>;

/** In a dry run of a new cluster. */
const made = { spec: {}, annotations: {}, available: 0 };
const asKubeadmMakesThem = { dnsDeployment: made, dnsDaemonSet: undefined, kubeProxy: made };

function kubeProxyStep(host: Host): Step {
  return patchStep(
    host,
    'addons/kube-proxy',
    'make kube-proxy detect a dead apiserver within seconds',
    'daemonset/kube-proxy',
    kubeProxyPatch,
  );
}

/** Keeps DNS running: deletes the other kind here only when none of its pods serve; otherwise dnsHandover() does, at the end of up. */
function dnsSteps(cluster: Cluster, host: Host, have: DnsWorkloads, former?: DnsSettings): readonly Step[] {
  const { wanted, other, target, otherKind, otherTarget } = kinds(cluster, have);
  const next = dnsSettings(cluster);
  const title = `run DNS on ${{ all: 'all nodes', masters: 'control-plane nodes', workers: 'workers' }[next.on]} as a ${next.as}`;
  const recordTitle = 'record which settings of DNS are from the cluster file';
  // Without its record, the other kind would count as the user's.
  const isLeaving = other !== undefined && (former === undefined ? wanted === undefined : former.as === otherKind);
  const claim =
    isLeaving && !other.annotations[dnsRecord]
      ? [patchStep(host, 'addons/dns-record', recordTitle, otherTarget, recordPatch(former ?? { ...next, as: otherKind }))]
      : [];
  if (wanted === undefined) {
    if (!isLeaving) return [];
    const create = createStep(
      host,
      'addons/dns',
      title,
      target,
      dnsObject(cluster, other.spec, hasTimeouts(other.spec) ? former : undefined),
    );
    const idle = deleteStep(host, 'addons/dns-other', `delete the ${otherTarget}, which has no running pods`, otherTarget);
    return [...claim, create, ...(other.available === 0 ? [idle] : [])];
  }
  const asUsers = { ...next, scaledByUser: true } as const;
  if ([next, asUsers].some((record) => wanted.annotations[dnsRecord] === JSON.stringify(record))) return [];
  const isScaled =
    former?.as === 'deployment' && next.as === 'deployment' && (former.scaledByUser || wanted.spec.replicas !== former.replicas);
  const change = former === undefined ? dnsPatch(cluster) : dnsChange(cluster, former, wanted.spec);
  const nothingToLose = former === undefined && wanted.available === 0 && other === undefined && next.as === 'deployment';
  return [
    ...claim,
    ...(nothingToLose ? [scaleDownStep(host, 'addons/dns-begin', 'delete the DNS pods that wait for a node', target)] : []),
    patchStep(host, 'addons/dns', isPatched({ spec: wanted.spec }, change) ? recordTitle : title, target, {
      ...recordPatch(isScaled ? asUsers : next),
      ...change,
    }),
  ];
}

/** Every release has set these variables. */
function hasTimeouts(spec: JsonObject): boolean {
  return isPatched(spec, {
    template: { spec: { containers: [{ name: 'coredns', env: clientGoTimeouts.map(({ name }) => ({ name })) }] } },
  });
}

/** Once the nodes are Ready: if DNS exists as both kinds, the wanted one takes over and the other is deleted, if it is trivet's. */
export async function dnsHandover({ cluster, host, read }: PlanInput, master: Host | undefined): Promise<readonly Step[]> {
  if (master === undefined || isAdopted(cluster)) return [];
  const { wanted, other, otherTarget } = kinds(cluster, await read(master, addonWorkloads));
  if (wanted === undefined || other?.annotations[dnsRecord] === undefined) return [];
  const pods = dnsReplicas({ ...cluster, hosts: reachableHosts(cluster, cluster.hosts) });
  return [
    availableStep(host, 'finish/dns-serves', `wait until DNS runs as a ${cluster.dns.as} with ${pods} pods`, cluster.dns.as, pods),
    deleteStep(host, 'finish/dns-other', `delete the ${otherTarget}`, otherTarget),
  ];
}

function kinds({ dns: { as } }: Cluster, { dnsDeployment, dnsDaemonSet }: DnsWorkloads) {
  const otherKind: Kind = as === 'deployment' ? 'daemonset' : 'deployment';
  const have = { deployment: dnsDeployment, daemonset: dnsDaemonSet };
  return { wanted: have[as], other: have[otherKind], target: `${as}/coredns`, otherKind, otherTarget: `${otherKind}/coredns` };
}
