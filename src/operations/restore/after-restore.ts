/** Decides the run of `up` that follows a restore: hosts join again, and the objects of trivet in the API follow what the hosts run. */

import { clusterFilePath } from '../../components/cluster-file/cluster-file.ts';
import { underWay } from '../../components/records/unfinished.ts';
import { patiently } from '../../engine/patience.ts';
import { type Cluster, masters, reachableHosts } from '../../model/cluster.ts';
import { Failure } from '../../model/failure.ts';
import { portableClusterFile } from '../../spec/portable-cluster-file.ts';
import { type Decision, reloaded, type Site } from '../decision.ts';
import type { MoveOutcome } from '../endpoint-move/decide.ts';
import { awaitsEncryption } from '../security/secrets.ts';
import { decideUp } from '../up/decide.ts';
import type { UpOutcome } from '../up/outcome.ts';

/** `refresh`: it applies nothing but what the hosts have already. */
export type AfterRestore = UpOutcome | MoveOutcome | { readonly kind: 'refresh' };

/** `cluster`: of the restore. `joins`: hosts must join again. If a refresh cannot begin, status keeps asking for it. */
export async function decideAfterRestore(site: Site, cluster: Cluster, joins: boolean): Promise<Decision<AfterRestore> | undefined> {
  const up = async () => decideUp(await reloaded(site), { drainSeconds: 300 });
  if (joins || (await awaitsEncryption(cluster, site.reader()))) return { ...(await up()), unannounced: true };
  const hosts = reachableHosts(cluster, masters(cluster));
  const { operations } = await underWay(hosts, site.reader());
  const names = operations.flatMap((one) => (one.kind === 'operation' && one.record.kind === 'restored' ? one.record.on : []));
  const host = hosts.find(({ name }) => names.includes(name));
  if (host === undefined) return undefined;
  const ask = (why: string) =>
    void site.emit({
      kind: 'warning',
      message: `the backup is from before the last change of the cluster file or the nodes: run trivet up. ${why}`,
    });
  if ((await (await site.connect(host, site.signal)).read(clusterFilePath)) !== portableClusterFile(await site.files.spec()))
    return ask('The restore has not, as the file has changes that are not applied yet');
  try {
    const decision = await patiently({ ...site, task: 'preflight', limitSeconds: 25 }, up);
    if (decision.operation?.name === 'up' && decision.destroys.length === 0) return { ...decision, outcome: { kind: 'refresh' } };
    return ask('The restore has not, as that would do more, and must ask first');
  } catch (error) {
    if (!(error instanceof Failure) || error.code === 'INTERRUPTED') throw error;
    return ask(`The restore could not: ${error.message}`);
  }
}
