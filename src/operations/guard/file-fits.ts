/** The guard's first question: does the cluster file describe this cluster? */

import { clusterTraces } from '../../components/host/cluster-traces.ts';
import { endpointAsBuilt } from '../../components/host/endpoint-as-built.ts';
import { apiserverVersion, kubernetesVersion } from '../../components/kubeadm/running-version.ts';
import { clusterMembers } from '../../components/nodes/cluster-members.ts';
import { fixedSettings } from '../../components/settings/fixed-settings.ts';
import { inputChecks } from '../../health/checks.ts';
import { etcdTopology } from '../../health/preflight/checks/etcd-topology.ts';
import { schemeChange } from '../../health/preflight/checks/scheme-change.ts';
import { type CheckInput, type Problem, runChecks } from '../../model/check.ts';
import { type Cluster, masters, reachableHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import { refuse } from '../preflight/run-preflight.ts';
import { otherAuthorities, withTraces } from './other-authorities.ts';

const checks = {
  authority: otherAuthorities,
  endpoint: async (input) => ((await isMoving(input)) ? [] : endpointDifferences(input.cluster, input.read)),
  version: async (input) => ((await runsVersion(input)) ? [] : kubernetesVersion.run(input)),
  members: clusterMembers.run,
  settings: fixedSettings.run,
  inputs: async (input) => {
    if (input.cluster.controlPlaneFiles === undefined) throw new Failure('INTERNAL', 'the files of the control plane were not read');
    return runChecks(inputChecks, input);
  },
} satisfies Record<string, (input: CheckInput) => Promise<readonly Problem[]>>;

export type FileCheck = keyof typeof checks;
export const fileChecks: readonly string[] = Object.keys(checks);

/** `cluster`: with `skipped` and `leaving` as the operation has decided. */
export async function fileProblems(
  cluster: Cluster,
  exempt: Partial<Record<FileCheck, string>>,
  read: ReadFact,
): Promise<readonly Problem[]> {
  const input = { cluster, hosts: reachableHosts(cluster, cluster.hosts), read };
  const isExempt = (name: string) => name in exempt || (name === 'inputs' && 'settings' in exempt);
  const found = await Promise.all(Object.entries(checks).map(([name, run]) => (isExempt(name) ? [] : run(input))));
  return found.flat();
}

/**
 * Throws FOREIGN_CLUSTER if a host belongs to a cluster with another name, and PREFLIGHT for another etcd topology. Ignores hosts that cannot
 * be read: the operation decides whether it needs them.
 */
export async function refuseOtherCluster(cluster: Cluster, read: ReadFact, { anyTopology = false } = {}): Promise<void> {
  const hosts = await withTraces(reachableHosts(cluster, cluster.hosts), read);
  const other = hosts.find(({ traces }) => traces?.clusterName !== undefined && traces.clusterName !== cluster.name);
  if (other !== undefined) {
    const [host, name] = [other.host.name, other.traces?.clusterName];
    throw new Failure('FOREIGN_CLUSTER', `${host} belongs to the cluster ${name}, not to ${cluster.name}`, {
      host,
      remedy: `use the cluster file of ${name}; if only this host has moved there: switch it off while you run trivet remove ${host}`,
    });
  }
  if (!anyTopology) refuse(etcdTopology({ cluster, hosts }), 'the cluster file does not fit the running cluster');
}

/** Compares the endpoint of the cluster file with what the control-plane nodes were built with. */
export async function endpointDifferences(cluster: Cluster, read: ReadFact): Promise<readonly Problem[]> {
  const hosts = await Promise.all(
    reachableHosts(cluster, masters(cluster)).map(async (host) => {
      const [traces, built] = await Promise.all([read(host, clusterTraces), read(host, endpointAsBuilt(host.internalAddress))]);
      return { host, built, traces: host.adopted ? { hasReceipt: true, clusterName: cluster.name } : traces };
    }),
  );
  return schemeChange({ cluster, hosts });
}

async function isMoving({ cluster, read }: CheckInput): Promise<boolean> {
  const control = reachableHosts(cluster, masters(cluster));
  return (await Promise.all(control.map((host) => read(host, endpointAsBuilt(host.internalAddress))))).some(({ moving }) => moving);
}

/** One apiserver is enough: the owner of an adopted cluster may be upgrading it by hand. */
async function runsVersion({ cluster, read }: CheckInput): Promise<boolean> {
  const found = await Promise.all(reachableHosts(cluster, masters(cluster)).map((host) => read(host, apiserverVersion)));
  return found.every((version) => version === undefined) || found.includes(cluster.kubernetes.version);
}
