/** Finds a cluster by the address of a control-plane node: `trivet status --master IP` needs no cluster file. */

import { type FoundCluster, foundCluster } from '../../components/nodes/found-cluster.ts';
import { masters } from '../../model/cluster.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import type { Connect } from '../../model/connection.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';

export interface FindClusterInput {
  /** Read from the flags: its control-plane nodes are tried in this order. */
  readonly given: ClusterSpec;
  /** Applies the flags that say how to connect. */
  readonly withLogin: (spec: ClusterSpec) => Promise<ClusterSpec>;
  readonly connect: Connect;
}

/** Throws the first failure if none of the hosts can be reached. */
export async function findCluster({ given, withLogin, connect }: FindClusterInput): Promise<ClusterSpec> {
  const failures: unknown[] = [];
  for (const named of masters(given)) {
    // Its name in the cluster is not known yet.
    const host = { ...named, name: named.address };
    try {
      const found = foundCluster.parse(await (await connect(host)).run(foundCluster.argv, { timeoutSeconds: 20 }));
      const spec = await specOf(found, host, withLogin);
      if (spec !== undefined) return withAddresses(spec, given, found, host);
      failures.push(noCluster(found, host));
    } catch (error) {
      if (!(error instanceof Failure) || error.code === 'INTERRUPTED') throw error;
      failures.push(error);
    }
  }
  throw failures[0];
}

function noCluster({ isMaster, kubeletServer, otherKind }: FoundCluster, { name: host }: Host): Failure {
  const failure = (message: string, remedy: string) => new Failure('KUBERNETES_UNREACHABLE', message, { host, remedy });
  if (isMaster) {
    return failure('the apiserver on this host does not list the nodes', 'name another control-plane node, or the cluster file with -f');
  }
  if (kubeletServer !== undefined) {
    return failure(`this host is not a control-plane node; its kubelet connects to ${kubeletServer}`, 'name a control-plane node');
  }
  return otherKind === undefined
    ? failure('this host is not a control-plane node: it has no /etc/kubernetes/admin.conf', 'name a control-plane node')
    : failure(`this host runs ${otherKind}, and trivet manages only clusters of kubeadm`, `use the tools of ${otherKind}`);
}

async function specOf(found: FoundCluster, host: Host, withLogin: FindClusterInput['withLogin']): Promise<ClusterSpec | undefined> {
  if (found.file === undefined) {
    const { specByHand } = await import('../../spec/spec-by-hand.ts');
    return specByHand(found, host.ssh);
  }
  const { parseClusterFile } = await import('../../spec/parse-cluster-file.ts');
  const result = parseClusterFile(found.file, { path: 'the cluster file in the cluster', directory: process.cwd(), allowEven: true });
  if (result.kind === 'ok') return withLogin(result.spec);
  const { problemsFailure } = await import('../../spec/problem.ts');
  throw problemsFailure(result.problems);
}

/** The hosts that the user named are reached as the user named them: from here, the addresses in the file may lead nowhere. */
function withAddresses(spec: ClusterSpec, given: ClusterSpec, { addresses }: FoundCluster, through: Host): ClusterSpec {
  const named = new Map(masters(given).map(({ address }) => [address, address]));
  const hosts = spec.hosts.map((host) => {
    const isThrough = addresses.includes(host.internalAddress);
    const address = isThrough ? through.address : (named.get(host.internalAddress) ?? host.address);
    return { ...host, address };
  });
  return { ...spec, hosts };
}
