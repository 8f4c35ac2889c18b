/** Decides the next run of `trivet upgrade`: to the next version on the way, or back to the former one. */

import { kubeadmAddonProblems } from '../../components/upgrade/addon-problems.ts';
import { managesEtcdVersion } from '../../components/upgrade/upgraded-files.ts';
import { runOperation } from '../../engine/run-operation.ts';
import type { Bundle } from '../../model/bundle.ts';
import type { Effects } from '../../model/change.ts';
import type { Cluster } from '../../model/cluster.ts';
import { etcdHosts, masters, nodes } from '../../model/cluster.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { versionsOfMinor } from '../../versions/versions.ts';
import type { Decision, Site } from '../decision.ts';
import { everyCheck, type Guarded, guarded } from '../guard/guard.ts';
import { withUnlistedAddons } from '../guard/unlisted-addons.ts';
import { refuse, runPreflight, warn } from '../preflight/run-preflight.ts';
import { up } from '../up/stages.ts';
import { addonProblems } from './addon-problems.ts';
import { drainsOf } from './drains.ts';
import { type PlannedUpgrade, planRollback, planUpgrade } from './plan-upgrade.ts';
import { prepareUpgrade, rollback, rollbackParts, type UpgradeOptions, type UpgradePart, upgrade, upgradeParts } from './stages.ts';
import { upgradeProblems } from './upgrade-problems.ts';

export interface UpgradeRequest {
  /** As for planUpgrade(). */
  readonly wanted: string | undefined;
  readonly statesVersion: boolean;
  /** Seconds for all evictions on a node; 0: pods stay. */
  readonly drainSeconds: number;
  /** Workers whose turns may overlap. Default: a tenth of them. */
  readonly atOnce?: number | undefined;
  readonly allowRemovedApis: boolean;
  /** Ends before the first restart. */
  readonly prepare: boolean;
  /** The later runs of a command find the cluster as the first one has left it. */
  readonly run: 'first' | 'later';
}

export interface UpgradeOutcome extends PlannedUpgrade {
  readonly kind: 'upgrade';
  /** etcd gets the versions that belong to Kubernetes. */
  readonly upgradesEtcd: boolean;
  /** Empty if nothing restarts. */
  readonly parts: readonly UpgradePart[];
}

const everyHost = { name: 'upgrade', needs: 'every-host' } as const;
const underWay = { exempt: { writes: 'a webhook may be down until this run has brought its node back' } };

export const decideUpgrade: (site: Site, request: UpgradeRequest) => Promise<Decision<UpgradeOutcome>> = guarded(
  async (site, request: UpgradeRequest, read): Promise<Guarded<UpgradeOutcome>> => {
    const { wanted, statesVersion, drainSeconds, atOnce, allowRemovedApis, prepare, run } = request;
    const given = await site.files.spec();
    const planned = await planUpgrade({ ...site.cluster, kubernetes: given.kubernetes }, wanted, read, { statesVersion });
    const { from, path, continues } = planned;
    const [next] = path;
    const outcome = { ...planned, kind: 'upgrade', upgradesEtcd: managesEtcdVersion(site.cluster) } as const;
    if (run === 'later' && next === from) {
      throw new Failure('PREFLIGHT', `etcd is still too old for ${path[1]}, although ${from} was installed again`, {
        remedy: `its bundle may be an old one: trivet bundle create --kubernetes ${from}`,
      });
    }
    if (prepare && continues) {
      throw new Failure('USAGE', `the upgrade to ${next} has begun already`, { remedy: 'continue it: trivet upgrade' });
    }
    if (next === undefined) {
      // An interrupted run may have left the former version and its bundle in the cluster file.
      const bundle = given.bundle === undefined ? undefined : await site.files.findBundle(from, given.bundle).catch(() => undefined);
      const cluster = await clusterAt(site, given, { version: from, bundle }, from);
      return { cluster, operation: undefined, outcome: { ...outcome, parts: [] }, exempt: everyCheck('no host changes') };
    }
    const found = await openAll(site, path, given);
    const bundles = found.map(({ bundle }) => bundle);
    const cluster = await clusterAt(site, given, { version: next, bundle: found[0]?.path }, from);
    const how = { bundles, drainSeconds, atOnce, backup: continues ? undefined : backupBefore('upgrading to', next) };
    const checked = await runPreflight({ ...site, cluster }, everyHost, read);
    if (!continues) {
      const problems = [
        ...(await upgradeProblems({ cluster, bundles, allowRemovedApis }, read)),
        ...(await kubeadmAddonProblems(cluster, path.at(-1) ?? next, read)),
        ...(await addonProblems(cluster, bundles.at(-1), read)),
      ];
      warn(site.emit, problems);
      refuse(problems);
      if (run === 'first') await refusePendingChanges(site, given, from, read);
    }
    const { destroys, evicts } = await drainsOf(
      { ...site, cluster: checked.cluster },
      { goal: path.at(-1) ?? next, drainSeconds, begun: continues },
      read,
    );
    if (prepare) return { ...checked, operation: prepareUpgrade(bundles), outcome: { ...outcome, parts: [] } };
    return {
      ...checked,
      ...(continues && underWay),
      destroys,
      operation: upgrade(checked.cluster, how),
      outcome: { ...outcome, parts: upgradeParts(cluster, how) },
      effects: { ...upgradeEffects(cluster, [from, ...path]), interrupts: evicts },
      next: path.length === 1 ? undefined : (then) => decideUpgrade(then, { ...request, wanted: path.at(-1), run: 'later' }),
    };
  },
);

export const decideRollback = guarded(
  async (site, { drainSeconds, atOnce }: Pick<UpgradeRequest, 'drainSeconds' | 'atOnce'>, read): Promise<Guarded<UpgradeOutcome>> => {
    const spec = await site.files.spec();
    const { from, to } = await planRollback(site.cluster, read);
    // A digest is that of the bundle in the cluster file. A signature holds for the former one, too.
    const { publicKey } = spec.bundleTrust ?? {};
    const isOther = (await site.files.findBundle(from, spec.bundle)) !== spec.bundle;
    const given = isOther && publicKey !== undefined ? { ...spec, bundleTrust: { publicKey } } : spec;
    const found = await openAll(site, [from], given);
    const cluster = await clusterAt(site, given, { version: from, bundle: found[0]?.path }, to);
    const how = { bundles: found.map(({ bundle }) => bundle), drainSeconds, atOnce, backup: backupBefore('going back to', from) };
    const checked = await runPreflight({ ...site, cluster }, everyHost, read);
    const parts = rollbackParts(cluster, how);
    const outcome = {
      kind: 'upgrade',
      from: to,
      path: [from],
      continues: false,
      parts,
      upgradesEtcd: managesEtcdVersion(cluster),
    } as const;
    const { destroys } = await drainsOf({ ...site, cluster: checked.cluster }, { goal: from, drainSeconds, begun: true }, read);
    return { ...checked, ...underWay, destroys, operation: rollback(checked.cluster, how), outcome };
  },
);

/** `versions`: the present one first. */
function upgradeEffects(cluster: Cluster, versions: readonly string[]): Effects {
  const on = (hosts: readonly Host[], ...programs: readonly string[]) =>
    programs.map((what) => ({ what, hosts: hosts.map(({ name }) => name) }));
  const members = { stacked: masters(cluster), hosted: etcdHosts(cluster), foreign: [] }[cluster.etcd.name];
  const steps = versions.slice(1).map((to, index) => ({ from: versions[index] ?? to, to }));
  const hasNewDns = steps.some(({ from, to }) => versionsOfMinor(from)?.coredns !== versionsOfMinor(to)?.coredns);
  return {
    changes: steps.map((step) => ({ verb: 'change', object: 'Kubernetes', fields: [{ path: 'version', ...step }] })),
    restarts: [
      ...(members.length === 0 ? [] : on(members, 'etcd')),
      ...on(masters(cluster), 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'),
      ...on(nodes(cluster), 'kube-proxy', 'kubelet'),
      ...(hasNewDns ? [{ what: 'the pods of coredns' }] : []),
    ],
  };
}

interface FoundBundle {
  /** For the cluster file: a directory or a tar. */
  readonly path: string;
  readonly bundle: Bundle;
}

/** Finds all of them before it opens one: a missing one must not cost the time that verifying the others takes. */
async function openAll(
  { files }: Site,
  versions: readonly string[],
  { bundle: current, bundleTrust: trust }: ClusterSpec,
): Promise<readonly FoundBundle[]> {
  const paths: { readonly path: string; readonly version: string }[] = [];
  for (const version of versions) paths.push({ version, path: await files.findBundle(version, current) });
  if (trust?.digest !== undefined && new Set(paths.map(({ path }) => path)).size > 1) {
    throw new Failure('BUNDLE', 'spec.bundle.digest pins one bundle, and this upgrade needs several; nothing was changed', {
      remedy: `pin one with all versions (trivet bundle create --kubernetes ${versions.join(',')}), or upgrade one minor at a time`,
    });
  }
  const found: FoundBundle[] = [];
  for (const { path, version } of paths) found.push({ path, bundle: await files.openBundle(path, version, trust) });
  return found;
}

interface Software {
  readonly version: string;
  /** undefined: nothing has to be installed. */
  readonly bundle: string | undefined;
}

/** The cluster as it will be after this run. */
async function clusterAt({ files }: Site, given: ClusterSpec, { version, bundle }: Software, from: string): Promise<Cluster> {
  const spec = { ...given, kubernetes: { ...given.kubernetes, version }, bundle };
  return { ...(await files.bind(spec)), transition: { kind: 'upgrade', from } };
}

function backupBefore(what: string, version: string): UpgradeOptions['backup'] {
  return { at: new Date(), reason: `before ${what} ${version.slice(1).replaceAll('.', '-')}` };
}

/** An upgrade would apply a part of them, and it would not be clear which change a component does not start with. */
async function refusePendingChanges(
  { connect, signal, files, emit }: Site,
  given: ClusterSpec,
  version: string,
  read: ReadFact,
): Promise<void> {
  const bundle = await files.findBundle(version, given.bundle).catch(() => undefined);
  // Without it, up cannot run either.
  if (bundle === undefined) return;
  // Its content is only compared with the hosts.
  const spec = { ...given, kubernetes: { ...given.kubernetes, version }, bundle, bundleTrust: undefined };
  const cluster = await withUnlistedAddons(await files.bind(spec), read, emit);
  const { planned } = await runOperation({
    operation: up,
    cluster,
    connect,
    emit: () => undefined,
    signal,
    mode: 'plan',
    ahead: true,
    operator: '',
  });
  // An upgrade that was killed before its record leaves uploads, and removes them itself.
  const pending = planned.filter(({ id }) => !id.startsWith('images/clean-'));
  if (pending.length === 0) return;
  throw new Failure('PREFLIGHT', 'the hosts do not match the cluster file yet; nothing was changed', {
    findings: pending.slice(0, 10).map(({ host, title }) => `${host}: ${title}`),
    remedy: `run trivet up first${given.kubernetes.version === version ? '' : `, with spec.kubernetes.version: ${version}`}`,
  });
}
