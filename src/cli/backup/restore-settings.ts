/** After a restore, brings the objects of trivet in the API back to what the hosts run. */

import { clusterFilePath } from '../../components/cluster-file/cluster-file.ts';
import { underWay } from '../../components/records/unfinished.ts';
import { batchingFactReader } from '../../engine/fact-reader.ts';
import { masters, reachableHosts } from '../../model/cluster.ts';
import { Failure } from '../../model/failure.ts';
import { decideUp } from '../../operations/up/decide.ts';
import { portableClusterFile } from '../../spec/portable-cluster-file.ts';
import { changeCluster, type RunOptions } from '../change-cluster.ts';
import { isForPrograms, printWarning } from '../print-result.ts';
import type { Session } from '../with-cluster.ts';

/** current: the backup has the objects of today. outdated: it has not. edited: and the cluster file has changes that no run has applied. */
export type RestoredObjects = 'current' | 'outdated' | 'edited';

export async function restoredObjects(session: Session): Promise<RestoredObjects> {
  const { cluster, connect, signal } = session;
  const hosts = reachableHosts(cluster, masters(cluster));
  const { operations } = await underWay(hosts, batchingFactReader(session));
  const names = operations.flatMap((one) => (one.kind === 'operation' && one.record.kind === 'restored' ? one.record.on : []));
  const host = hosts.find(({ name }) => names.includes(name));
  if (host === undefined) return 'current';
  return (await (await connect(host, signal)).read(clusterFilePath)) === portableClusterFile(await session.files.spec())
    ? 'outdated'
    : 'edited';
}

/** Runs `up` without its add-ons, unless that would do more than the operator has agreed to. If it cannot begin, status keeps asking for it. */
export async function updateObjects(objects: RestoredObjects, options: RunOptions): Promise<void> {
  const ask = (why: string) => printWarning(`the backup is from before the last change of the cluster file: run trivet up. ${why}`);
  if (objects === 'current') return;
  if (objects === 'edited') return ask('The restore has not, as the file has changes that are not applied yet');
  let hasStarted = false;
  const starts = () => {
    hasStarted = true;
  };
  await changeCluster(
    { ...options, yes: true, starts },
    {
      command: 'up',
      bundle: true,
      everyHost: true,
      decide: async (session) => {
        const decision = await decideUp(session, { drainSeconds: 300 });
        if (decision.operation?.name === 'up' && decision.destroys.length === 0) return decision;
        throw new Failure('CONFIRMATION', 'it would do more than that, and must ask first');
      },
      present: () => ({ explanation: 'The cluster file has changed since the backup: applying it again.\n', question: '' }),
      report: async ({ cluster }) =>
        isForPrograms(options.output)
          ? undefined
          : { text: `${cluster.name}: the objects of trivet follow the cluster file again\n`, json: {} },
    },
  ).catch((error: unknown) => {
    if (hasStarted || !(error instanceof Failure) || error.code === 'INTERRUPTED') throw error;
    ask(`The restore could not: ${error.message}`);
  });
}
