/** Offers what a decision of `up` needs. */

import type { ClusterSpec } from '../model/cluster-spec.ts';
import type { Failure, Need } from '../model/failure.ts';
import type { RunOptions } from './change-cluster.ts';
import { offerBundle, releasesFor, withOffer } from './offer-bundle.ts';
import { offerCgroupV1 } from './offer-cgroup-v1.ts';
import type { Session } from './with-cluster.ts';

/** Returns the cluster file with it. Otherwise throws the refusal. */
export async function offer(
  options: RunOptions & { readonly plan?: string },
  { files }: Session,
  need: Need,
  refusal: Failure,
): Promise<ClusterSpec> {
  // Neither edits the cluster file.
  if (options.dryRun || options.plan !== undefined) throw need.kind === 'bundle' ? withOffer(refusal, 'trivet up') : refusal;
  if (need.kind === 'cgroup-v1') return offerCgroupV1(refusal, need.finding, options).then(files.spec);
  const spec = await files.spec();
  const architectures = [...new Set(need.hosts.flatMap(({ architecture }) => architecture ?? []))].sort();
  const wanted = { version: spec.kubernetes.version, releases: await releasesFor(spec, need.hosts), architectures };
  return { ...spec, bundle: await offerBundle(refusal, wanted, options) };
}
