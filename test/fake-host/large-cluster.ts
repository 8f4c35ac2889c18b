/** A fake cluster with many hosts, on which whole commands run: the decision with its guard, and the operation with its gates. */

import { join } from 'node:path';
import { hostNetwork } from '../../src/components/host/network.ts';
import { type RunOperationResult, runOperation } from '../../src/engine/run-operation.ts';
import { apiserverView } from '../../src/health/apiserver-view.ts';
import { clusterObjects } from '../../src/health/doctor/cluster-objects.ts';
import { subjects } from '../../src/health/doctor/subjects.ts';
import { hostHealth } from '../../src/health/host-health.ts';
import type { Bundle } from '../../src/model/bundle.ts';
import type { Cluster } from '../../src/model/cluster.ts';
import type { Connect } from '../../src/model/connection.ts';
import type { Emit } from '../../src/model/event.ts';
import { Failure } from '../../src/model/failure.ts';
import type { Host } from '../../src/model/host.ts';
import type { Decision, Site } from '../../src/operations/decision.ts';
import { defaultKubernetesVersion } from '../../src/versions/versions.ts';
import { fakeBundle } from './fake-bundle.ts';
import { type FakeCluster, fakeCluster, readyNodes, register, runs } from './fake-cluster.ts';
import type { Answer } from './fake-machine.ts';
import { fakeTime, kubernetesMachine } from './kubernetes-answers.ts';
import { machineIdOf } from './living-cluster.ts';
import { copyState } from './machine-state.ts';
import { bind, specOf } from './rehearsal.ts';
import { siteOf } from './site.ts';
import { sections, surveyAnswers } from './survey-answers.ts';

/** Three control-plane nodes, and workers with a label, whose addresses are reserved for benchmarks. */
export function largeClusterFile(hosts: number, version: string = defaultKubernetesVersion): string {
  const line = (number: number) => {
    const address = `198.18.${Math.floor(number / 250)}.${(number % 250) + 1}`;
    return number <= 3
      ? `    - { name: m${number}, address: 192.0.2.${10 + number}, roles: [master] }\n`
      : `    - { name: worker-${number}, address: ${address}, roles: [worker], labels: { rack: r${number % 20} } }\n`;
  };
  return `apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata: { name: large }
spec:
  kubernetes: { version: ${version} }
  controlPlaneEndpoint: { address: 192.0.2.100 }
  network: { podSubnet: 100.64.0.0/10 }
  hosts:
${Array.from({ length: hosts }, (_, index) => line(index + 1)).join('')}`;
}

/** With a containerd of its own. */
export function largeBundle(directory: string, version: string): Promise<Bundle> {
  return fakeBundle(join(directory, version), version, { containerd: '2.2.0', runc: '1.3.0' });
}

/** Bare hosts. `bundles`: the first one is that of the cluster file. `around`: observes each command. `first`: asked first. */
export function largeCluster(
  bundles: readonly Bundle[],
  around: <T>(argv: readonly string[], run: () => T) => T = (_, run) => run(),
  first: readonly Answer[] = [],
) {
  const fake = fakeCluster();
  const off = new Set<string>();
  const answers = [...first, running(fake), surveyAnswers];
  const bundleOf = (version: string) => bundles.find(({ manifest }) => manifest.kubernetesVersion === version);
  const machineOf = (host: Host) => {
    const files = { '/etc/machine-id': `${machineIdOf(host.name)}\n`, '/proc/net/addresses': host.internalAddress };
    const machine = fake.machines.get(host.name) ?? kubernetesMachine({ cluster: fake, host, files, answers });
    // They would take most of the memory.
    machine.calls.length = 0;
    return machine;
  };
  const connect: Connect = async (host) => {
    if (off.has(host.name)) throw new Failure('CONNECTION_TIMEOUT', `${host.name} is off`, { host: host.name });
    const machine = machineOf(host);
    return { ...machine, run: (argv, options) => around(argv, () => machine.run(argv, options)) };
  };
  const siteOfFile = (text: string): Site & { readonly warnings: readonly string[] } => {
    const spec = specOf(text);
    const bound = (given: typeof spec): Cluster => bind(given, bundleOf(given.kubernetes.version));
    const usual = siteOf(bound(spec), connect);
    const openBundle = async (_: string, wanted: string) => bundleOf(wanted) ?? Promise.reject(new Error(`no bundle of ${wanted}`));
    return { ...usual, files: { ...usual.files, bind: async (given) => bound(given), openBundle } };
  };
  /** The cluster file lists so many hosts. */
  const site = (hosts: number, version = bundles[0]?.manifest.kubernetesVersion) => siteOfFile(largeClusterFile(hosts, version));
  const powerOff = (name: string) => {
    off.add(name);
    Object.assign(fake.machines.get(name)?.units.get('kubelet.service') ?? {}, { active: false });
  };
  /** Much faster than `up`: the workers beyond the first get its files, and so have outdated lists of hosts and routes. */
  const copyWorker = (hosts: number) => {
    const [model, ...others] = site(hosts).cluster.hosts.slice(3).map(machineOf);
    for (const machine of others) {
      const own = [...machine.files];
      if (model !== undefined) copyState(model, machine);
      for (const [path, file] of own) if (path !== '/etc/hosts') machine.put(path, file);
      register(fake, machine);
    }
  };
  return { fake, site, siteOfFile, powerOff, copyWorker };
}

export async function carryOut(
  site: Site,
  { operation, cluster, ahead }: Decision<unknown>,
  mode: 'plan' | 'apply' = 'apply',
  emit: Emit = site.emit,
): Promise<RunOperationResult> {
  if (operation === undefined) throw new Error('there is nothing to do');
  // Fake hosts cannot make a backup.
  const stages = operation.stages.filter(({ phases }) => !/^(key-)?backup$/.test(phases[0]?.name ?? ''));
  return runOperation({ ...site, emit, operation: { ...operation, stages }, cluster, ahead, mode, operator: 'tester@here' });
}

const healthScript = hostHealth('', { address: '', port: 0 }).argv[2];
const objectsScript = clusterObjects('').argv[2];
const viewScript = apiserverView('').argv[2];

/** What status and the gates read. */
function running(fake: FakeCluster): Answer {
  return ([, flags, script = '', name], machine) => {
    const { host } = machine;
    if (script === hostNetwork.argv[2]) {
      const routes = 'Iface\neth0 000200C0 00000000 0001 0 0 0 00FFFFFF 0 0 0\neth0 000012C6 00000000 0001 0 0 0 0000FEFF 0 0 0';
      return sections({ trie: `|-- ${host.internalAddress}\n/32 host LOCAL`, routes });
    }
    if (script === healthScript) {
      const units = `active\n${runs(machine, 'kubelet.service') ? 'active' : 'inactive'}\nactive`;
      const requests = `endpoint 200\napiserver ${fake.members.has(host.name) ? 200 : 0}`;
      return sections({ requests, units, addresses: host.name === 'm1' ? '192.0.2.100' : '', kernel: 'active' });
    }
    if (script === viewScript) return { stdout: view(fake) };
    if (name === 'webhooks') return { stdout: 'answered\n' };
    if (script.includes('lacks memory')) return {};
    // No client uses an API that the next version removes.
    if (script.includes('6443/metrics') && name !== 'secret-keys') return {};
    // Of what only doctor reads, nothing is known.
    const [, section = ''] = /^export LC_ALL=C.*\nprintf '\\n==section %s\\n' (\S+);/.exec(script) ?? [];
    return section === doctorSection || script === objectsScript || flags === '-Zsk' ? {} : undefined;
  };
}

const [doctorSection] = Object.values(subjects).flatMap(({ reads = {} }) => Object.keys(reads));

function view(fake: FakeCluster): string {
  const ready = new Set(readyNodes(fake));
  const nodes = Array.from(fake.nodes, ([name, { labels, address }]) => ({
    metadata: { name, labels },
    status: {
      addresses: [{ type: 'InternalIP', address }],
      conditions: [{ type: 'Ready', status: ready.has(name) ? 'True' : 'Unknown' }],
      nodeInfo: { kubeletVersion: /v\d[\d.]+/.exec(fake.machines.get(name)?.files.get('/usr/local/bin/kubelet')?.target ?? '')?.[0] },
    },
  }));
  const spec = { holderIdentity: 'm1_1', renewTime: new Date(fakeTime * 1000) };
  const leases = ['kube-controller-manager', 'kube-scheduler'].map((name) => ({ metadata: { name }, spec }));
  return `${fakeTime}\n${[nodes, leases].map((items) => `${JSON.stringify({ items })}\n==list listed\n`).join('')}`;
}
