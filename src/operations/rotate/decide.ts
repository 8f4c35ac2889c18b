/** Decides the runs of trivet certs rotate: one that can be taken back, and the last one. */

import { namedAddons } from '../../addons/named-addons.ts';
import { grantLabel, grantOf, readBindings } from '../../components/access/grants.ts';
import { canRestart, outdatedPods } from '../../components/authorities/outdated-pods.ts';
import { tokenSecrets } from '../../components/authorities/published-keys.ts';
import { holdersOf, type Progress, progress } from '../../components/authorities/rotate-keys.ts';
import { type Api, apiFor } from '../../components/drain/cluster-objects.ts';
import type { Pod } from '../../components/drain/pods.ts';
import { clusterNodes } from '../../components/nodes/cluster-nodes.ts';
import { underWay } from '../../components/records/unfinished.ts';
import type { Grant } from '../../model/access.ts';
import { type Cluster, isAdopted, masters, reachableHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import { listed } from '../../model/text.ts';
import type { Decision, Site } from '../decision.ts';
import { type Guarded, guarded } from '../guard/guard.ts';
import { findControlPlaneNode } from '../kubeconfig/find-control-plane-node.ts';
import { refuse } from '../preflight/run-preflight.ts';
import { issuedAccess } from '../security/revoke.ts';
import { withoutSilent } from '../security/secrets.ts';
import { obstacles, signedByCluster } from './obstacles.ts';
import { beginRotation, finishRotation, rollBack, rollbackCommand } from './stages.ts';

export interface RotationRequest {
  readonly rollback?: boolean | undefined;
  /** What becomes of the user's pods that have the old CA. Absent: the rotation stops before its last run while there are any. */
  readonly pods?: 'restart' | 'keep' | undefined;
  /** The first run has just ended. */
  readonly follows?: true;
}

export interface RotationOutcome {
  readonly run: 'first' | 'last' | 'rollback';
  /** The user's workloads that have the old CA. */
  readonly workloads: readonly string[];
}

const exempt = { inputs: 'it applies no setting', version: 'keys do not depend on it', settings: 'it applies none' };

export const decideKeyRotation: (site: Site, request: RotationRequest) => Promise<Decision<RotationOutcome>> = guarded(
  async (site, request: RotationRequest, read): Promise<Guarded<RotationOutcome>> => {
    if (isAdopted(site.cluster))
      throw new Failure('USAGE', 'trivet replaces the keys only of clusters that it has installed', { remedy: 'docs/certificates.md' });
    const cluster = await withoutSilent(site.cluster, site.cluster.hosts, read);
    const { command, hosts } = await rotationOf(cluster, read);
    const isDropping = hosts.some(({ state, next }) => [state, next].includes('new-new-new'));
    if (request.rollback) {
      if (command === undefined || isDropping) {
        const why = isDropping ? 'the old keys are being deleted, so there is no way back' : 'no rotation is under way';
        throw new Failure('USAGE', why, { remedy: isDropping ? 'finish it: trivet certs rotate' : 'trivet certs status' });
      }
      const hasSigned = hosts.some(({ state = 'both-new', next }) => `${state} ${next}`.includes('both-new'));
      const operation = rollBack(cluster, hasSigned || command === rollbackCommand);
      return {
        cluster,
        operation,
        outcome: { run: 'rollback', workloads: [] },
        exempt: { ...exempt, writes: 'it must be possible at any time' },
      };
    }
    if (command === rollbackCommand)
      throw new Failure('USAGE', 'the rollback of a rotation is unfinished', { remedy: `finish it: ${rollbackCommand}` });
    if (command === undefined) refuse(await obstacles(cluster, read), 'the keys cannot be replaced');
    const api = await apiFor({ cluster, read, host: await findControlPlaneNode(cluster, site.connect) });
    if (request.follows) return afterPods(cluster, api, request);
    const pods = isDropping ? [] : (await outdatedPods(api)).filter((pod) => !isOfSystem(pod) || !canRestart(pod));
    const outcome = { workloads: workloadsOf(pods) };
    const since = Math.min(...hosts.flatMap((one) => one.since ?? []));
    const grants = await grantsBefore(api, since);
    const destroys = await losses(cluster, api, grants, pods, request);
    if (!isDropping && !site.locked)
      for (const name of await signedByCluster(api))
        site.emit({
          kind: 'warning',
          message: `${name} has the old CA in its caBundle: it goes on working, and trusts the old key until you give its server another certificate`,
        });
    const restarts = (pod: Pod) => isOfSystem(pod) || request.pods === 'restart';
    const last = async (then: Site) => decideKeyRotation(then, { ...request, follows: true });
    if (isDropping) return { ...(await lastRun(cluster, grants, read)), destroys };
    return {
      cluster,
      operation: beginRotation(cluster, restarts, command === undefined),
      outcome: { ...outcome, run: 'first' },
      destroys,
      exempt,
      next: last,
    };
  },
);

async function afterPods(cluster: Cluster, api: Api, request: RotationRequest): Promise<Guarded<RotationOutcome>> {
  const { read } = api;
  const pods = (await outdatedPods(api)).filter(({ node }) => !cluster.skipped?.some(({ name }) => name === node));
  if (request.pods === undefined && pods.length > 0) {
    throw new Failure('CONFIRMATION', 'the old keys are still trusted, as these would lose the API without them', {
      findings: workloadsOf(pods),
      remedy: `restart them, and run trivet certs rotate again; or add --restart-pods; or go back: ${rollbackCommand}`,
    });
  }
  const { since = Number.POSITIVE_INFINITY } = await read(api.master, progress('control-plane'));
  return lastRun(cluster, await grantsBefore(api, since), read);
}

async function lastRun(cluster: Cluster, grants: readonly Grant[], read: ReadFact): Promise<Guarded<RotationOutcome>> {
  const { stages } = (await issuedAccess(cluster, read)).revocation(grants.map(({ id }) => id));
  return {
    cluster,
    operation: finishRotation(cluster, grants.length === 0 ? [] : stages),
    outcome: { run: 'last', workloads: [] },
    exempt,
  };
}

/** `command`: of its record; undefined: none is under way. */
async function rotationOf(cluster: Cluster, read: ReadFact): Promise<{ command: string | undefined; hosts: readonly Progress[] }> {
  const each = (['control-plane', 'etcd'] as const).flatMap((set) =>
    reachableHosts(cluster, holdersOf(cluster, set)).map((host) => read(host, progress(set))),
  );
  const [{ operations }, hosts] = await Promise.all([underWay(reachableHosts(cluster, masters(cluster)), read), Promise.all(each)]);
  const commands = operations.flatMap((one) => (one.kind === 'operation' && one.record.kind === 'authorities' ? one.record.command : []));
  return { command: commands.find((one) => one === rollbackCommand) ?? commands[0], hosts: commands.length === 0 ? [] : hosts };
}

/** `since`: in seconds. Later ones have a certificate of the new CA. */
async function grantsBefore({ master, read }: Api, since: number): Promise<readonly Grant[]> {
  const bindings = await readBindings(master, read, `?labelSelector=${grantLabel}`);
  return bindings.filter(({ metadata }) => Date.parse(metadata.creationTimestamp ?? '') < since * 1000).map(grantOf);
}

function isOfSystem({ namespace }: Pod): boolean {
  return namespace === 'kube-system' || namedAddons.some((addon) => addon.namespace === namespace);
}

function workloadsOf(pods: readonly Pod[]): readonly string[] {
  return [...new Set(pods.map(({ workload }) => workload))].sort();
}

async function losses(
  { hosts }: Cluster,
  api: Api,
  grants: readonly Grant[],
  pods: readonly Pod[],
  { pods: fate }: RotationRequest,
): Promise<readonly string[]> {
  const restarting = fate === 'restart' ? pods.filter(canRestart) : [];
  const known = (await api.read(api.master, clusterNodes([]))).map(({ name }) => name);
  const lines = {
    'until they join again, the nodes that the cluster file lacks:': known.filter((name) => !hosts.some((host) => host.name === name)),
    'the personal kubeconfigs of': [...new Set(grants.map(({ name }) => name))],
    'copies of the tokens in the Secrets': (await tokenSecrets(api)).map(({ namespace, name }) => `${namespace}/${name}`),
    'the emptyDir volumes of': workloadsOf(restarting.filter(({ emptyDirs }) => emptyDirs.length > 0)),
    'until their next start, the access to the API of':
      fate === undefined ? [] : workloadsOf(pods.filter((pod) => !restarting.includes(pod))),
  };
  return [
    'every certificate and token of the old keys, such as copies of admin.conf',
    ...Object.entries(lines).flatMap(([what, names]) => (names.length === 0 ? [] : `${what} ${listed(names, 20)}`)),
  ];
}
