/**
 * `certificates: copy`: copies the control plane's shared files over SSH to a joining control-plane node, without a Secret in the cluster.
 */

import { hash } from 'node:crypto';
import type { Cluster } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { PlanInput } from '../../model/phase.ts';
import { Secret } from '../../model/secret.ts';
import type { Step } from '../../model/step.ts';
import { fileStep } from '../steps.ts';
import { certificateDigests, certificateFiles, clusterCaPath, etcdClientPair, sharedFiles } from './control-plane-certificates.ts';
import { clusterCa } from './join-secrets.ts';

/**
 * One step for each file, before kubeadm's preflight. `master` is undefined in a dry run of a new cluster.
 * FOREIGN_CLUSTER if one of the files exists with other content: nothing is written then.
 */
export async function copyCertificates({ cluster, host, read }: PlanInput, master: Host | undefined): Promise<readonly Step[]> {
  const shared = sharedFiles(cluster, host);
  const pair = etcdClientPair(cluster, host);
  const there = await read(host, certificateDigests([...shared, ...pair]));
  // An existing pair is kept: the steps of etcd's topology may have issued one for this host.
  const wanted = pair.every((path) => there.has(path)) ? shared : [...shared, ...pair];
  const contents = master === undefined ? [] : await contentsOn(cluster, master, wanted.length, read);
  const foreign = shared.filter((path, index) => {
    const content = contents[index];
    return there.has(path) && content !== undefined && there.get(path) !== hash('sha256', content.reveal());
  });
  if (foreign.length > 0) throw foreignFiles(cluster, host, foreign);
  return wanted.map((path, index) => copyStep(host, path, contents[index] ?? new Secret('copied when needed')));
}

/** The first `count` of the files on a complete control-plane node, shared ones first. A dry run reads the CA, but no keys. */
async function contentsOn(cluster: Cluster, master: Host, count: number, read: ReadFact): Promise<readonly (Secret | undefined)[]> {
  const paths = [...sharedFiles(cluster, master), ...etcdClientPair(cluster, master)].slice(0, count);
  const [ca, contents] = await Promise.all([read(master, clusterCa), read(master, certificateFiles(paths))]);
  return paths.map((path, index) => contents[index] ?? (path === clusterCaPath && ca !== undefined ? new Secret(ca) : undefined));
}

function copyStep(host: Host, path: string, content: Secret): Step {
  const id = `join-masters/copy${path.replace('/etc/kubernetes/pki', '').replaceAll('/', '-')}`;
  const mode = path.endsWith('.key') ? 0o600 : 0o644;
  return fileStep(host, id, path, content, { title: `copy ${path} from another control-plane node`, mode });
}

function foreignFiles(cluster: Cluster, host: Host, paths: readonly string[]): Failure {
  return new Failure('FOREIGN_CLUSTER', `${host.name} has certificates or keys of a cluster other than ${cluster.name}`, {
    host: host.name,
    findings: paths.map((path) => `${path} differs from the one on the other control-plane nodes`),
    remedy: `remove ${host.name} from the cluster file; or, if its cluster is no longer needed, delete /etc/kubernetes there`,
  });
}
