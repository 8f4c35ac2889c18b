/** Implements trivet endpoint move, rollback and retire. */

import { type MoveRecord, moveRecord } from '../../components/endpoint-move/move-record.ts';
import { factReader } from '../../engine/fact-reader.ts';
import { formatFindings } from '../../health/preflight/format-findings.ts';
import { type Cluster, type ClusterSpec, isAdopted, masters, workers } from '../../model/cluster.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { clientProblems } from '../../operations/endpoint-move/client-problems.ts';
import { clientsToday } from '../../operations/endpoint-move/former-clients.ts';
import { healthProblems } from '../../operations/endpoint-move/health-problems.ts';
import { moveProblems } from '../../operations/endpoint-move/move-problems.ts';
import { describe, type FormerCluster, layoutOf, planMove, sameLayout } from '../../operations/endpoint-move/plan-move.ts';
import { watchClients } from '../../operations/endpoint-move/watch-clients.ts';
import { type MoveOptions, endpointMove as moveOperation, moveParts } from '../../operations/endpoint-move.ts';
import { schemeOf, schemes } from '../../schemes/schemes.ts';
import { serviceSubnetOf } from '../../spec/scheme-options.ts';
import { changeCluster, type RunOptions } from '../change-cluster.ts';
import { readClusterSpec } from '../cluster-options.ts';
import { clusterFileOf, withFileChange } from '../edit-cluster-file.ts';
import { endpointLines } from '../endpoint-lines.ts';
import { keepOnThisComputer } from '../kept-clusters.ts';
import { runPreflight } from '../run-preflight.ts';
import { withCluster } from '../with-cluster.ts';
import { balancerNames, firstValid, planEndpointChange, roleOf } from './endpoint-settings.ts';
import { formerCluster } from './former-cluster.ts';
import { formerClientsText, ownBalancerNotes } from './former-endpoint-text.ts';
import { freeEndpointName } from './free-endpoint-name.ts';

export interface EndpointMoveOptions extends RunOptions {
  /** The new scheme; undefined: as in the cluster file. */
  readonly to?: string;
  readonly keepOld?: boolean;
}

export async function endpointMove({ to, vip, keepOld = false, ...options }: EndpointMoveOptions): Promise<void> {
  const { file, spec } = await readFile(options);
  const how = { retire: keepOld ? 'later' : 'when-unused', back: false } as const;
  if (to === undefined) {
    if (vip !== undefined) throw new Failure('USAGE', '--vip needs --to', { remedy: 'name the scheme too: --to vip-on-masters' });
    return run(options, { ...how, former: undefined });
  }
  const isOwn = isAdopted(spec) && schemeOf(spec.schemeOptions).balancer === 'user';
  const domain = isOwn ? await withCluster(options, { bundle: false }, freeEndpointName) : undefined;
  const change = await planEndpointChange(file, spec, { to, vip, domain });
  const former = { ...spec, scheme: schemeOf(spec.schemeOptions) };
  await withFileChange(change, options.dryRun, (starts) => run({ ...options, starts }, { ...how, former }));
}

export async function endpointRetire({ now = false, ...options }: RunOptions & { readonly now?: boolean }): Promise<void> {
  await requireMove(options);
  await run(options, { retire: now ? 'now' : 'when-unused', back: false, former: undefined });
}

export async function endpointRollback(options: RunOptions): Promise<void> {
  const { file, spec } = await readFile(options);
  const { former, balancers } = await requireMove(options);
  const target = layoutOf(former);
  const go = (starts?: () => void) =>
    run({ ...options, ...(starts && { starts }) }, { retire: 'when-unused', back: true, former: undefined });
  if (sameLayout(target, { ...spec, scheme: schemeOf(spec.schemeOptions) })) return go();
  const definition = schemes.find(({ name }) => name === target.scheme.name);
  const change = await firstValid(file, 'with the former endpoint', [
    {
      scheme: definition?.variants === undefined ? target.scheme.name : target.schemeOptions,
      // An address, if the cluster was adopted with one.
      ...(target.endpoint.domain === spec.endpoint.domain ? {} : { domain: target.endpoint.domain }),
      address: target.endpoint.address,
      port: target.endpoint.port,
      serviceSubnet: serviceSubnetOf(target.scheme) === spec.network.serviceSubnet ? undefined : spec.network.serviceSubnet,
      without: roleOf(target.scheme) === 'lb' ? [] : balancerNames(spec),
      balancers: roleOf(target.scheme) === 'lb' ? balancers.filter(({ name }) => !spec.hosts.some((host) => host.name === name)) : [],
    },
  ]);
  await withFileChange(change, options.dryRun, go);
}

async function readFile(options: RunOptions): Promise<{ readonly file: string; readonly spec: ClusterSpec }> {
  const file = clusterFileOf(options);
  if (file === undefined) {
    throw new Failure('USAGE', 'the endpoint moves by a change of the cluster file', {
      remedy: 'trivet init creates one from these flags',
    });
  }
  return { file, spec: await readClusterSpec(options, () => undefined) };
}

async function requireMove(options: RunOptions): Promise<MoveRecord> {
  const record = await withCluster(options, { bundle: false }, async (session) => {
    const read = factReader({ ...session, mode: 'apply' });
    return firstKnown(masters(session.cluster).map((host) => read(host, moveRecord)));
  });
  if (record !== undefined) return record;
  throw new Failure('USAGE', 'no move of the endpoint is under way, and no former endpoint is kept', {
    remedy: 'to another endpoint, or back to an earlier one: trivet endpoint move --to SCHEME',
  });
}

interface Run extends Pick<MoveOptions, 'retire'> {
  readonly back: boolean;
  /** The cluster file before this command changed it. */
  readonly former: FormerCluster | undefined;
}

async function run(options: RunOptions, { retire, back, former }: Run): Promise<void> {
  let left: readonly string[] = [];
  await changeCluster(options, {
    command: 'endpoint',
    bundle: true,
    prepare: async (session) => {
      const read = factReader({ ...session, mode: 'apply' });
      const cluster: Cluster = { ...session.cluster, movesEndpoint: true };
      const checked = await runPreflight(
        { ...session, cluster },
        { name: 'endpoint move', summary: '', needs: 'every-host', stages: [] },
        read,
      );
      const known = (await formerCluster(cluster, read)) ?? former;
      const moving = await firstKnown(masters(cluster).map((host) => read(host, moveRecord)));
      // A run that was killed may have completed the move, or only changed the cluster file.
      if (former !== undefined && known !== undefined && moving === undefined && sameLayout(known, cluster)) {
        return { ...checked, operation: { name: 'endpoint move', summary: '', needs: 'every-host', stages: [] }, question: '' };
      }
      const { move, continues } = await planMove({ cluster, former: known, back, read });
      left = ownBalancerNotes(cluster, move.from);
      for (const { name, address } of move.silent ?? []) {
        const message = `cannot be reached, so the old endpoint stays on it. Before it boots again beside this cluster, reinstall it (${address})`;
        session.emit({ kind: 'warning', host: name, message });
      }
      if (!continues) {
        const problems = (
          await Promise.all([healthProblems, moveProblems, clientProblems].map((check) => check(cluster, move, read)))
        ).flat();
        for (const { severity, message, host } of problems) {
          if (severity === 'warning') session.emit({ kind: 'warning', message, ...(host === undefined ? {} : { host }) });
        }
        refuse(problems.filter(({ severity }) => severity === 'error'));
      }
      const backup = continues ? undefined : { at: new Date(), reason: 'before moving the endpoint' };
      // A second later, as its name is its time.
      const after = { at: new Date(Date.now() + 1000), reason: 'after moving the endpoint' };
      const how = { backup, backupAfter: move.servers.from === move.servers.to ? undefined : after, retire };
      const isMember = ({ name }: Host) => move.members.includes(name);
      const clients = continues && retire !== 'later' ? await clientsToday(cluster, move, read) : [];
      const parts = moveParts(move, how).map(({ title }, index) => `  ${index + 1} ${title}\n`);
      return {
        ...checked,
        operation: moveOperation(move, how),
        // The kubelets of control-plane nodes use their own apiservers.
        guard: ({ connect, signal }) => watchClients({ hosts: workers(cluster).filter(isMember), connect, signal }),
        explanation: `The API moves from ${describe(move.from)} to ${describe(move.to)}. Both serve until all clients have moved.\n${parts.join('')}Interrupted? The same command goes on; trivet endpoint rollback goes back.\n${formerClientsText(clients)}`,
        question: `Move the endpoint of ${cluster.name} to ${describe(move.to)}?`,
      };
    },
    report: async ({ cluster }, { changed, seconds }, { logFile }) => {
      await keepOnThisComputer(cluster);
      const [where = '', ...how] = endpointLines(cluster);
      const notes = [
        ...how,
        'clients outside the cluster: run trivet kubeconfig again where it was used',
        ...left,
        ...(retire === 'later' ? ['the old endpoint still serves; trivet endpoint retire removes it, and up waits for that'] : []),
      ];
      return {
        text: `${cluster.name}: ${changed === 0 ? 'nothing to change' : 'moved the endpoint'} in ${seconds.toFixed(1)} s; ${where}\n${notes.map((note) => `  ${note}\n`).join('')}`,
        json: {
          cluster: cluster.name,
          changed,
          seconds,
          scheme: cluster.scheme.variant,
          endpoint: `https://${cluster.endpoint.address}:${cluster.endpoint.port}`,
          formerKept: retire === 'later',
          log: logFile,
        },
      };
    },
  });
}

function refuse(problems: Awaited<ReturnType<typeof moveProblems>>): void {
  if (problems.length === 0) return;
  throw new Failure('PREFLIGHT', 'the endpoint cannot move; nothing was changed', {
    findings: formatFindings(problems),
    remedy: 'fix the errors above and run the command again',
  });
}

async function firstKnown<T>(reading: readonly Promise<T | undefined>[]): Promise<T | undefined> {
  return (await Promise.all(reading)).find((value) => value !== undefined);
}
