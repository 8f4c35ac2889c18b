/** Refuses a restore onto adopted control-plane nodes whose etcd trivet cannot rebuild safely, before anything changes. */

import { etcdManifestPath } from '../../components/backup/etcd-manifest.ts';
import { masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { list, type RestoreRequest, refused } from './restore-request.ts';
import type { HostFacts, RestoreSurvey } from './survey-restore.ts';

const byHand = 'docs/adopt.md, "Restore a backup by hand"';

export function refuseAdopted({ survey }: RestoreRequest): void {
  for (const host of masters(survey.cluster)) {
    const facts = survey.hosts.get(host);
    if (facts === undefined) continue;
    if (host.adopted && !facts.kubernetes.completed) {
      throw refused(
        `${host.name} was adopted, and is no node any more: there is no /etc/kubernetes/kubelet.conf`,
        'if it was reinstalled, delete “adopted: true” from its line in the cluster file; then the same command sets it up',
      );
    }
    if (facts.otherRuntime !== undefined) {
      throw refused(
        `the container runtime of ${host.name} is at ${facts.otherRuntime}, and a restore needs containerd at its usual socket`,
        byHand,
      );
    }
    const reason = manifestProblem(survey, host, facts);
    if (reason !== undefined) {
      throw refused(
        `etcd cannot be rebuilt on ${host.name}: ${etcdManifestPath} ${reason}`,
        `correct that, and run the same command again; or see ${byHand}`,
      );
    }
  }
}

function manifestProblem({ cluster, hosts }: RestoreSurvey, host: Host, { manifest }: HostFacts): string | undefined {
  if (manifest === undefined) return undefined;
  if (manifest.kind === 'missing') return host.adopted ? 'is missing' : undefined;
  if (manifest.kind === 'unsupported') return manifest.reason;
  const { name, peerUrl } = manifest.member;
  const { address } = cluster.endpoint;
  // etcd ignores this flag once it has data, so a wrong one goes unnoticed until a restore.
  if (address !== host.internalAddress && peerUrl.includes(`//${address}:`)) {
    return `has the endpoint's address ${address} in --initial-advertise-peer-urls, instead of ${host.internalAddress}`;
  }
  const twins = cluster.hosts.filter((other) => {
    const found = hosts.get(other)?.manifest;
    return other !== host && found?.kind === 'member' && (found.member.name === name || found.member.peerUrl === peerUrl);
  });
  return twins.length === 0 ? undefined : `has the same --name or --initial-advertise-peer-urls as on ${list(twins)}`;
}
