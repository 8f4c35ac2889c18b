/** Provides what drills need: admin access, the agent's executable, the lab's power switches, the cluster's status. */

import { join } from 'node:path';
import { hostExecutables } from '../../bundle/care-executable.ts';
import type { DrillContext } from '../../drill/run/context.ts';
import type { ClusterStatus } from '../../health/cluster-status.ts';
import { kubernetesClient } from '../../kubernetes/client.ts';
import { type KubernetesAccess, readKubeconfig } from '../../kubernetes/kubeconfig.ts';
import { labPower } from '../../lab/drill-power.ts';
import { stateDirectory } from '../../local/directories.ts';
import { type Cluster, masters, tlsServerName } from '../../model/cluster.ts';
import { Failure } from '../../model/failure.ts';
import { refuseOtherCluster } from '../../operations/guard/file-fits.ts';
import { readStatus } from '../../operations/inspect/read-status.ts';
import { findControlPlaneNode } from '../../operations/kubeconfig/find-control-plane-node.ts';
import { findApiserver } from '../find-apiserver.ts';
import { version } from '../version.ts';
import type { Session } from '../with-cluster.ts';

/** Provides what is needed to choose drills and victims. `knownProblems`: texts of problems to ignore. */
export function drillEnvironment(
  { cluster, connect, emit }: Pick<Session, 'cluster' | 'connect' | 'emit'>,
  knownProblems: readonly string[] = [],
) {
  return {
    cluster,
    connect,
    readStatus: async () => withoutKnown(await readStatus(cluster, connect), knownProblems),
    power: cluster.lab === undefined ? undefined : labPower(cluster.lab, { emit }),
  };
}

export function withoutKnown(status: ClusterStatus, known: readonly string[]): ClusterStatus {
  if (known.length === 0) return status;
  const problems = status.problems.filter((problem) => !known.some((text) => problem.includes(text)));
  return { ...status, problems, healthy: status.healthy || problems.length === 0 };
}

/** Throws DRILL_REFUSED without admin access to the API. */
export async function drillContext(session: Session, knownProblems: readonly string[]): Promise<DrillContext> {
  const { emit, signal, tunnel } = session;
  await refuseOtherCluster(session.cluster, session.reader());
  const [access, program] = [await adminAccess(session), hostExecutables({ emit, signal })];
  return {
    ...drillEnvironment(session, knownProblems),
    tunnel,
    access,
    program,
    emit,
    signal,
    recordings: join(stateDirectory(), 'recordings'),
    trivet: version,
  };
}

/** Throws DRILL_REFUSED if this computer cannot use the API as its admin. */
export async function adminAccess({ cluster, connect, signal }: Session): Promise<KubernetesAccess> {
  const master = await findControlPlaneNode(cluster, connect);
  const text = await (await connect(master)).read('/etc/kubernetes/admin.conf');
  if (text === undefined) {
    throw new Failure('DRILL_REFUSED', `${master.name} has no admin kubeconfig, which drills require`, {
      host: master.name,
      remedy: 'trivet up',
    });
  }
  const access = { ...readKubeconfig(text), serverName: tlsServerName(cluster) };
  const found = await Promise.all(masters(cluster).map((host) => findApiserver(host, access, signal)));
  if (!found.some(({ answers }) => answers)) {
    throw new Failure('DRILL_REFUSED', 'no API server can be reached from this computer, so clients cannot be measured', {
      findings: found.map(({ server }) => server),
      remedy: 'run the drill on a computer that reaches port 6443 of the control-plane nodes',
    });
  }
  await mayAdminister(cluster, { ...access, servers: found.filter(({ answers }) => answers).map(({ server }) => server) }, signal);
  return { ...access, servers: found.map(({ server }) => server) };
}

async function mayAdminister(cluster: Cluster, access: KubernetesAccess, signal: AbortSignal): Promise<void> {
  const client = kubernetesClient(access);
  try {
    const { status } = await client.request({ method: 'GET', path: '/api/v1/namespaces?limit=1', signal });
    if (status < 300) return;
    throw new Failure(
      'DRILL_REFUSED',
      `the admin user of ${cluster.name} may not list namespaces (status ${status}), which drills require`,
      {
        remedy: 'on a control-plane node, move /etc/kubernetes/admin.conf away and write a new one: kubeadm init phase kubeconfig admin',
      },
    );
  } finally {
    client.close();
  }
}
