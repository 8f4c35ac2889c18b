/** Simulates kubeadm: its preflight checks, the files that it writes, and crashes between its stages. */

import { z } from 'zod';
import { existingPatchPath } from '../../src/components/kubeadm/found-etcd.ts';
import { reservationPatchPath } from '../../src/components/kubeadm/kubeadm-patches.ts';
import { merge } from '../../src/components/kubeadm/merge.ts';
import type { RunResult } from '../../src/model/connection.ts';
import type { JsonObject } from '../../src/model/json.ts';
import { makeAddons } from './addon-answers.ts';
import { etcdServes } from './etcd-answers.ts';
import { caCertificate, endpointAnswers, type FakeCluster, markMaster, memberData, register, runs } from './fake-cluster.ts';
import type { FakeMachine } from './fake-machine.ts';
import { documentsOf, parseDocuments, renderPhase, storedDocuments, storeSettings } from './fake-settings.ts';

type Result = Partial<RunResult>;
const kubernetes = '/etc/kubernetes';
/** Files that are the same on all control-plane nodes. */
const sharedFiles = ['ca.key', 'sa.pub', 'sa.key', 'front-proxy-ca.crt', 'front-proxy-ca.key', 'etcd/ca.crt', 'etcd/ca.key'].map(
  (name) => `pki/${name}`,
);
const masterFiles = ['pki/apiserver.crt', 'admin.conf', 'controller-manager.conf', 'scheduler.conf'];

/** A stage of kubeadm, after which a test can let it die. */
type Stage = readonly [name: string, work: () => void];

function carryOut(cluster: FakeCluster, machine: FakeMachine, what: string, stages: readonly Stage[]): Result {
  cluster.kubeadmRuns.push(`${machine.host.name} ${what}`);
  for (const [name, work] of stages) {
    work();
    if (cluster.deaths.delete(`${machine.host.name} ${what} ${name}`)) return { code: 137, stderr: 'killed' };
  }
  return {};
}

/** kubeadm init --config; `again`: with --skip-phases=preflight. */
export function kubeadmInit(cluster: FakeCluster, machine: FakeMachine, configPath: string, again: boolean): Result {
  const config = machine.files.get(configPath)?.content ?? '';
  const documents = parseDocuments(config);
  const kinds = documents.map(({ kind }) => kind);
  const taints = registrationSchema.parse(documents[kinds.indexOf('InitConfiguration')] ?? {}).nodeRegistration?.taints;
  if (!kinds.includes('InitConfiguration') || !kinds.includes('ClusterConfiguration')) return refuse('no configuration');
  const external = /^ {2}external:$/m.test(config);
  if (external && !etcdServes(cluster, machine, config)) return refuse('the external etcd does not answer');
  cluster.externalEtcd = external;
  const complaint = complaintOf(machine, again ? [] : ['pki/ca.crt', 'manifests/kube-apiserver.yaml', 'kubelet.conf']);
  if (complaint !== undefined) return refuse(complaint);
  const settings = documentsOf(config);
  return carryOut(cluster, machine, 'init', [
    [
      'pki',
      () => {
        if (!machine.files.has(`${kubernetes}/pki/ca.crt`)) cluster.founders.push(machine.host.name);
        machine.put(`${kubernetes}/pki/ca.crt`, { content: caCertificate });
      },
    ],
    [
      'kubeconfigs',
      () => {
        writeSharedFiles(machine);
        writeMasterFiles(machine, settings);
      },
    ],
    ['kubelet', () => startKubelet(machine, 'kubelet.conf', settings)],
    ['etcd', () => startEtcd(cluster, machine, false, settings)],
    [
      'mark',
      () => {
        storeSettings(cluster, settings);
        markMaster(register(cluster, machine), taints?.map(taintText));
        makeAddons(cluster);
      },
    ],
  ]);
}

/** kubeadm join phase NAME --config, and kubeadm join --skip-phases (NAME finish). */
export function kubeadmJoin(cluster: FakeCluster, machine: FakeMachine, name: string, configPath: string): Result {
  const config = readJoin(machine, configPath);
  const complaint = joinComplaint(cluster, machine, config);
  if (config === undefined || complaint !== undefined) return refuse(complaint ?? 'no JoinConfiguration');
  const isMaster = config.controlPlane !== undefined;
  const does = (stages: readonly Stage[]) => carryOut(cluster, machine, name, stages);
  switch (name) {
    case 'preflight': {
      // With a certificate key, kubeadm downloads the certificates; without one they must exist.
      const copied = isMaster && config.controlPlane?.certificateKey === undefined;
      const found = complaintOf(machine, [...(copied ? [] : ['pki/ca.crt']), 'manifests/kube-apiserver.yaml', 'kubelet.conf']);
      if (copied && !hasSharedFiles(cluster, machine)) return refuse('failure loading certificate for CA');
      return found === undefined ? does([]) : refuse(found);
    }
    case 'control-plane-prepare all':
      return !isMaster ? refuse('no master') : prepare(cluster, machine, config.controlPlane?.certificateKey, does);
    case 'kubelet-start':
      return does([
        ['ca', () => machine.put(`${kubernetes}/pki/ca.crt`, { content: caCertificate })],
        ['start', () => startKubelet(machine, 'bootstrap-kubelet.conf', storedDocuments(cluster))],
        // With an external etcd, the apiserver serves without a local member.
        ['apiserver', () => (isMaster && cluster.externalEtcd ? startEtcd(cluster, machine, false) : undefined)],
      ]);
    case 'etcd-join':
      if (!isMaster || !runs(machine, 'kubelet.service')) return refuse('the kubelet does not run');
      return does([
        ['learner', () => startEtcd(cluster, machine, true)],
        ['promoted', () => startEtcd(cluster, machine, false)],
      ]);
    case 'finish':
      if (isMaster && cluster.members.get(machine.host.name)?.learner !== false) return refuse('no member of etcd');
      return does([
        ['bootstrap', () => bootstrap(cluster, machine)],
        ['mark', () => (isMaster ? markMaster(register(cluster, machine), config.nodeRegistration.taints?.map(taintText)) : undefined)],
      ]);
    default:
      return refuse(`unknown phase ${name}`);
  }
}

/** Downloads the certificates or uses the existing ones, then writes the other files of a control-plane node. */
function prepare(cluster: FakeCluster, machine: FakeMachine, key: string | undefined, does: (stages: readonly Stage[]) => Result): Result {
  if (key !== undefined && key !== cluster.certificateKeys.at(-1)) return refuse('no certificates for that key');
  if (key === undefined && !hasSharedFiles(cluster, machine)) return refuse('failure loading certificate for CA');
  const fetched: Stage = [
    'pki',
    () => {
      machine.put(`${kubernetes}/pki/ca.crt`, { content: caCertificate });
      writeSharedFiles(machine);
    },
  ];
  return does([...(key === undefined ? [] : [fetched]), ['manifests', () => writeMasterFiles(machine, storedDocuments(cluster))]]);
}

/** Whether the machine has the same files as the first control-plane node, with private keys. */
function hasSharedFiles(cluster: FakeCluster, machine: FakeMachine): boolean {
  const founder = cluster.machines.get(cluster.founders[0] ?? '');
  return ['pki/ca.crt', ...sharedFiles].every((path) => {
    const wanted = founder?.files.get(`${kubernetes}/${path}`);
    const file = machine.files.get(`${kubernetes}/${path}`);
    return wanted === undefined || (file?.content === wanted.content && (!path.endsWith('.key') || file.mode === 0o600));
  });
}

const taintSchema = z.object({ key: z.string(), value: z.string().optional(), effect: z.string() });
const registrationSchema = z.object({ nodeRegistration: z.object({ taints: z.array(taintSchema).optional() }).optional() });

function taintText({ key, value, effect }: z.infer<typeof taintSchema>): string {
  return `${key}${value === undefined ? '' : `=${value}`}:${effect}`;
}

const joinSchema = z.object({
  kind: z.literal('JoinConfiguration'),
  discovery: z.object({
    file: z.object({ kubeConfigPath: z.string() }),
    tlsBootstrapToken: z.string(),
  }),
  nodeRegistration: z.object({ name: z.string(), taints: z.array(taintSchema).optional() }),
  controlPlane: z.object({ certificateKey: z.string().optional() }).optional(),
});
type JoinConfig = z.infer<typeof joinSchema>;

function readJoin(machine: FakeMachine, path: string): JoinConfig | undefined {
  const file = machine.files.get(path);
  if (file === undefined || file.mode !== 0o600) return undefined;
  return joinSchema.safeParse(parseDocuments(file.content)[0]).data;
}

const discoverySchema = z.object({
  clusters: z.array(z.object({ cluster: z.object({ server: z.string(), 'certificate-authority-data': z.string() }) })).length(1),
});

function readDiscovery(machine: FakeMachine, path: string) {
  const found = discoverySchema.safeParse(parseDocuments(machine.files.get(path)?.content ?? '')[0]);
  return found.data?.clusters[0]?.cluster ?? { server: '', 'certificate-authority-data': '' };
}

/** Returns why a join fails: the endpoint must be reachable by name, and the CA and the token must match. */
function joinComplaint(cluster: FakeCluster, machine: FakeMachine, config: JoinConfig | undefined): string | undefined {
  if (config === undefined) return 'no JoinConfiguration that only root may read';
  const { file, tlsBootstrapToken: token } = config.discovery;
  const { server, 'certificate-authority-data': ca } = readDiscovery(machine, file.kubeConfigPath);
  const domain = server.replace(/^https:\/\/(.*):\d+$/, '$1');
  const named = new RegExp(`^(\\S+) ${domain.replaceAll('.', '\\.')}$`, 'm').exec(machine.files.get('/etc/hosts')?.content ?? '')?.[1];
  const address = /^[\d.]+$/.test(domain) ? domain : named;
  if (address === undefined || !endpointAnswers(cluster, address, machine)) return `no apiserver at ${server}`;
  if (Buffer.from(ca, 'base64').toString() !== caCertificate) return 'the cluster has another CA';
  if (!cluster.tokens.has(token)) return 'the token is not known';
  return config.nodeRegistration.name === machine.host.name ? undefined : 'the configuration is for another node';
}

/** Returns the first error of kubeadm's preflight, if any. */
function complaintOf(machine: FakeMachine, mustBeMissing: readonly string[]): string | undefined {
  if (!runs(machine, 'containerd.service')) return 'containerd does not run';
  if (machine.units.get('kubelet.service')?.enabled !== true) return 'kubelet.service is not enabled';
  const there = mustBeMissing.find((path) => machine.files.has(`${kubernetes}/${path}`));
  return there === undefined ? undefined : `${kubernetes}/${there} already exists`;
}

function writeMasterFiles(machine: FakeMachine, settings: ReadonlyMap<string, JsonObject>): void {
  for (const path of masterFiles) machine.put(`${kubernetes}/${path}`, { content: `${path}\n`, mode: 0o600 });
  for (const [name, content] of Object.entries(renderPhase('control-plane all', settings)))
    machine.put(`${kubernetes}/manifests/${name}`, { content, mode: 0o600 });
}

function writeSharedFiles(machine: FakeMachine): void {
  for (const path of sharedFiles)
    machine.put(`${kubernetes}/${path}`, { content: `shared ${path}\n`, mode: path.endsWith('.key') ? 0o600 : 0o644 });
}

function startKubelet(machine: FakeMachine, kubeconfig: string, settings: ReadonlyMap<string, JsonObject>): void {
  const patch: JsonObject = JSON.parse(machine.files.get(reservationPatchPath)?.content ?? '{}');
  const patched = new Map(settings).set('KubeletConfiguration', merge(settings.get('KubeletConfiguration') ?? {}, patch));
  machine.put('/var/lib/kubelet/config.yaml', { content: renderPhase('kubelet-start', patched)['config.yaml'] ?? '' });
  machine.put('/var/lib/kubelet/kubeadm-flags.env', { content: 'KUBELET_KUBEADM_ARGS=""\n' });
  if (!machine.files.has(`${kubernetes}/kubelet.conf`))
    machine.put(`${kubernetes}/${kubeconfig}`, { content: 'kubeconfig\n', mode: 0o600 });
  const unit = machine.units.get('kubelet.service');
  if (unit !== undefined) unit.active = true;
}

function bootstrap(cluster: FakeCluster, machine: FakeMachine): void {
  machine.put(`${kubernetes}/kubelet.conf`, { content: 'kubeconfig\n', mode: 0o600 });
  machine.files.delete(`${kubernetes}/bootstrap-kubelet.conf`);
  register(cluster, machine);
}

function startEtcd(cluster: FakeCluster, machine: FakeMachine, learner: boolean, settings = storedDocuments(cluster)): void {
  if (!cluster.externalEtcd) {
    const rendered = renderPhase('etcd local', settings)['etcd.yaml'] ?? '';
    const joins = cluster.members.size > (cluster.members.has(machine.host.name) ? 1 : 0);
    const content =
      joins || machine.files.has(existingPatchPath)
        ? rendered.replace(/^( *- )--leader-elect=true$/m, '$&\n$1--initial-cluster-state=existing')
        : rendered;
    machine.put(`${kubernetes}/manifests/etcd.yaml`, { content, mode: 0o600 });
    machine.put(memberData, { content: 'revision 2\n', mode: 0o600 });
  }
  const known = cluster.members.get(machine.host.name);
  if (known === undefined) cluster.members.set(machine.host.name, { address: machine.host.internalAddress, learner });
  else known.learner &&= learner;
}

function refuse(stderr: string): Result {
  return { code: 1, stderr: `${stderr}\n` };
}
