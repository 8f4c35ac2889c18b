/** The cluster file that trivet keeps in a cluster, for an operator who has lost theirs: also while the endpoint moves. */

import { moveCommand } from '../../components/endpoint-move/move-obstacle.ts';
import { endsOf, type MoveRecord, moveRecord } from '../../components/endpoint-move/move-record.ts';
import { foundCluster } from '../../components/nodes/found-cluster.ts';
import { factReader } from '../../engine/fact-reader.ts';
import { masters } from '../../model/cluster.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import { parseClusterFile } from '../../spec/parse-cluster-file.ts';
import { problemsFailure } from '../../spec/problem.ts';
import type { Site } from '../decision.ts';
import { describe, layoutOf } from '../endpoint-move/plan-move.ts';
import { findControlPlaneNode } from '../kubeconfig/find-control-plane-node.ts';
import { bundleHere } from './adopted-cluster.ts';

export interface RecoveredCluster {
  readonly spec: ClusterSpec;
  /** For people: what to do next, and what the file names that only the former computer has. */
  readonly notes: readonly string[];
}

/** undefined: trivet never changed this cluster. Throws CLUSTER_FILE if this version of trivet cannot read the file. */
export async function recoveredCluster(
  { cluster: found, connect, signal }: Pick<Site, 'cluster' | 'connect' | 'signal'>,
  withLogin: (spec: ClusterSpec) => Promise<ClusterSpec>,
  directory: string,
): Promise<RecoveredCluster | undefined> {
  const read = factReader({ connect, signal, mode: 'apply' });
  const master = await findControlPlaneNode(found, connect);
  const [{ file }, ...records] = await Promise.all([
    read(master, foundCluster),
    // Each has the record, unless the move was killed while it was written.
    ...masters(found).map((host) => unlessUnreadable(read(host, moveRecord))),
  ]);
  const record = records.find((one) => one !== undefined);
  // During a move, the kept file is the one from before it, and an adopted cluster may have none yet.
  const text = record?.file ?? file;
  if (text === undefined) return undefined;
  const result = parseClusterFile(text, { path: 'the cluster file in the cluster', directory, allowEven: true });
  if (result.kind === 'problems') throw problemsFailure(result.problems);
  const { hosts, ...spec } = await withLogin(result.spec);
  const addresses = new Map(found.hosts.map(({ name, address }) => [name, address]));
  const bundle = bundleHere(spec.kubernetes.version);
  return {
    spec: {
      ...spec,
      bundle,
      hosts: hosts.map((host) => ({ ...host, address: addresses.get(host.name) ?? host.address })),
    },
    notes: [...(record === undefined ? [] : movingNotes(record)), ...missingFiles(result.spec)],
  };
}

function movingNotes(record: MoveRecord): readonly string[] {
  const { origin, goal } = endsOf(record);
  const [from, to] = [layoutOf(origin), layoutOf(goal)];
  return [
    `its endpoint is being moved from ${describe(from)} to ${describe(to)}${record.back ? ', and a rollback has begun' : ''}`,
    `  to go on: ${moveCommand(to)}`,
    '  to go back: trivet endpoint rollback',
  ];
}

/** The kept file has their names only. */
function missingFiles({ network: { podNetwork }, etcdOptions: etcd, kubernetes, addons = [] }: ClusterSpec): readonly string[] {
  const files = [
    ...(podNetwork.kind === 'manifest' ? [podNetwork.path] : []),
    ...(etcd.kind === 'foreign' ? [etcd.caFile, etcd.certFile, etcd.keyFile] : []),
    ...kubernetes.files.map(({ source }) => source),
    ...addons.flatMap(({ manifests = [], valuesFiles = [], chart, repository }) => [
      ...manifests,
      ...valuesFiles,
      ...(chart && !repository ? [chart] : []),
    ]),
  ];
  return files.length === 0 ? [] : [`it needs these files from the computer where it was written: ${files.join(', ')}`];
}
