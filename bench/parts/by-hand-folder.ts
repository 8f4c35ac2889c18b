/** Writes the files with which the scripts install hosts, taken from trivet's own plan. */

import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { joinDocuments, uploadCertsDocuments } from '../../src/components/kubeadm/kubeadm-config.ts';
import { cniConfig, podRoutes } from '../../src/components/pod-network/pod-routes.ts';
import { openConnections } from '../../src/connection/open-connections.ts';
import { runOperation } from '../../src/engine/run-operation.ts';
import { enterLab } from '../../src/lab/run-in-lab.ts';
import { type Cluster, masters, nodes } from '../../src/model/cluster.ts';
import type { Host } from '../../src/model/host.ts';
import type { Step } from '../../src/model/step.ts';
import { bindCluster } from '../../src/operations/local-files/bind-cluster.ts';
import { up } from '../../src/operations/up/stages.ts';
import { quiet } from './bench-lab.ts';
import { specOf, writeHosts } from './by-hand.ts';
import { uploadLines, writePrepareScript } from './prepare-script.ts';

/** The phases before kubeadm. A joining host gets no VIP from the scripts, as the other hosts would have to accept it as a peer. */
const beforeJoin = ['machine', 'packages', 'binaries', 'runtime', 'kubeadm-patches', 'images'];
const beforeInstallation = [...beforeJoin, 'founders-images', 'endpoint'];

/**
 * Writes the input of by-hand.sh: for each host uploads, prepare/, init/ or join/, network/; finish/ for the first. Changes nothing on the
 * hosts. Pod ranges, token and key are not known yet, and are written as @NAME@.
 */
export async function writeInstallation(directory: string, lab: string, clusterFile: string, signal: AbortSignal): Promise<void> {
  await writeHosts(directory, lab, clusterFile);
  const { cluster, steps } = await plan(lab, clusterFile, signal);
  for (const host of nodes(cluster)) {
    const own = join(directory, host.name);
    const of = (...phases: readonly string[]) => steps.filter((step) => step.host === host.name && phases.includes(phaseOf(step)));
    await writePreparation(own, of(...beforeInstallation));
    const network = of('pod-network').map((step) => withPodRanges(step, cluster, host));
    await writePrepareScript(join(own, 'network'), network);
    if (host !== masters(cluster)[0]) {
      await writeJoin(own, cluster, host);
      continue;
    }
    const configuration = of('first-master').find(({ action }) => action.kind === 'file')?.action;
    if (configuration?.kind !== 'file') throw new Error('trivet plans no configuration for kubeadm init');
    await mkdir(join(own, 'init'));
    await writeFile(join(own, 'init', 'kubeadm.yaml'), String(configuration.content));
    await writePrepareScript(join(own, 'finish'), of('finish'));
  }
}

/**
 * Writes the input of join-by-hand.sh for one host: uploads, prepare/, join/, cni.conflist, and upload-certs.yaml for a control-plane node.
 * `clusterText`: the cluster file with the new host, and without a dead one. Changes nothing on the hosts.
 */
export async function writeJoining(directory: string, lab: string, clusterText: string, name: string, signal: AbortSignal): Promise<void> {
  const clusterFile = join(directory, 'cluster.yaml');
  await writeFile(clusterFile, clusterText);
  await writeHosts(directory, lab, clusterFile);
  const { cluster, steps } = await plan(lab, clusterFile, signal, beforeJoin);
  const host = nodes(cluster).find((node) => node.name === name);
  if (host === undefined) throw new Error(`${name} is not in the cluster file`);
  const own = join(directory, name);
  await writePreparation(
    own,
    steps.filter((step) => step.host === name),
  );
  await writeJoin(own, cluster, host);
  await writeFile(join(own, 'cni.conflist'), cniConfig('@RANGE@'));
  if (host.roles.includes('master')) await writeFile(join(own, 'upload-certs.yaml'), uploadCertsDocuments(cluster));
}

async function writePreparation(directory: string, steps: readonly Step[]): Promise<void> {
  await mkdir(directory, { recursive: true });
  await writeFile(join(directory, 'uploads'), uploadLines(steps));
  await writePrepareScript(join(directory, 'prepare'), steps);
}

async function writeJoin(directory: string, cluster: Cluster, host: Host): Promise<void> {
  const certificateKey = host.roles.includes('master') ? '@KEY@' : undefined;
  await mkdir(join(directory, 'join'));
  await writeFile(
    join(directory, 'join', 'kubeadm.yaml'),
    joinDocuments({ cluster, host, discovery: discoveryByToken(cluster), certificateKey }),
  );
}

function phaseOf({ id }: Step): string {
  return id.slice(0, id.indexOf('/'));
}

/** Uses a token and the hash of the CA's key, as kubeadm's documentation does. */
function discoveryByToken({ endpoint }: Cluster) {
  return { bootstrapToken: { token: '@TOKEN@', apiServerEndpoint: `${endpoint.domain}:${endpoint.port}`, caCertHashes: ['@HASH@'] } };
}

/** Returns the steps that trivet would run, with the contents of all files. `only`: names of phases; default all. */
async function plan(
  lab: string,
  clusterFile: string,
  signal: AbortSignal,
  only?: readonly string[],
): Promise<{ readonly cluster: Cluster; readonly steps: readonly Step[] }> {
  // By hand, people install packages, and keep kubeadm's security.
  const cluster = await bindCluster({ ...(await specOf(clusterFile)), programs: 'host', containerd: 'host', security: 'none' }, quiet);
  const connections = openConnections({ environment: process.env, prefix: enterLab(lab, []) });
  try {
    const { connect } = connections;
    const { planned } = await runOperation({ operation: up, cluster, connect, emit: quiet, signal, mode: 'plan', only, operator: 'bench' });
    return { cluster, steps: planned };
  } finally {
    await connections.closeAll();
  }
}

/** Inserts @NAME@ for pod ranges, which are not known in the plan of a new cluster. */
function withPodRanges(step: Step, cluster: Cluster, host: Host): Step {
  const { action } = step;
  if (action.kind !== 'file') return step;
  const place = (of: Host) => `@${of.name}@`;
  const others = nodes(cluster).filter((other) => other !== host);
  const routes = others.map((other) => ({ podCidr: place(other), via: other.internalAddress }));
  if (action.path.endsWith('.conflist')) return { ...step, action: { ...action, content: cniConfig(place(host)) } };
  if (action.path.endsWith('/pod-routes') && !action.path.includes('/lib/'))
    return { ...step, action: { ...action, content: podRoutes(cluster.network, place(host), routes) } };
  return step;
}
