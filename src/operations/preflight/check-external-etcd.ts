/** Checks an external etcd before anything is changed: from every control-plane node, with the user's certificates. */

import { userEtcdState } from '../../components/etcd/user-etcd-state.ts';
import { judgeUserEtcd } from '../../health/preflight/user-etcd.ts';
import type { Problem } from '../../model/check.ts';
import { masters, reachableHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import type { Site } from '../decision.ts';

/** Returns no problems if trivet manages etcd itself. Skips unreachable nodes, which preflight reports. */
export async function checkExternalEtcd({ cluster, tunnel, signal }: Site, read: ReadFact): Promise<readonly Problem[]> {
  const { certificates } = cluster.etcd;
  if (cluster.etcdOptions.kind !== 'foreign' || certificates === undefined) return [];
  const { probeExternalEtcd } = await import('./probe-external-etcd.ts');
  const states = await Promise.allSettled(
    reachableHosts(cluster, masters(cluster)).map(async (host) => ({ host, state: await read(host, userEtcdState) })),
  );
  const reached = states.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []));
  const { endpoints } = cluster.etcdOptions;
  const hosts = reached.map(({ host }) => host);
  const answers = await probeExternalEtcd({ hosts, endpoints, certificates, read, tunnel, signal });
  return judgeUserEtcd(
    cluster,
    cluster.etcdOptions,
    answers,
    reached.map(({ state }) => state),
  );
}
