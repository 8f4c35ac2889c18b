/** The version that all members of etcd have agreed on. Once it has risen, no member of the former minor starts any more. */

import type { EtcdAccess } from '../../model/etcd-topology.ts';
import type { Fact } from '../../model/fact.ts';

/** 3.6.0 for all patches of 3.6; undefined: etcd does not answer. */
export function etcdClusterVersion({ endpoints, caFile, certFile, keyFile }: EtcdAccess): Fact<string | undefined> {
  return {
    name: `etcd-cluster-version ${endpoints.join(' ')}`,
    argv: [
      ...['curl', '-s', '--noproxy', '*', '--max-time', '5', '--cacert', caFile, '--cert', certFile, '--key', keyFile],
      ...endpoints.map((endpoint) => `${endpoint}/version`),
    ],
    parse: ({ stdout }) => /"etcdcluster":"(\d+\.\d+\.\d+)"/.exec(stdout)?.[1],
  };
}
