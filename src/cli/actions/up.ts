/** Implements trivet up and trivet plan. */

import { Failure } from '../../model/failure.ts';
import type { Site } from '../../operations/decision.ts';
import type { MoveOutcome } from '../../operations/endpoint-move/decide.ts';
import { refuseOnlyCopies } from '../../operations/members/only-copies.ts';
import type { SavedPlan } from '../../operations/runner/saved-plan.ts';
import { decideUp, refuseUnknownPhase, type UpRequest } from '../../operations/up/decide.ts';
import { decideNewerVersion } from '../../operations/up/newer-version.ts';
import type { UpOutcome } from '../../operations/up/outcome.ts';
import type { UpgradeOutcome } from '../../operations/upgrade/decide.ts';
import { type Change, changeCluster, type RunOptions } from '../change-cluster.ts';
import { presentMove, reportMove } from '../endpoint/run-move.ts';
import { statesVersion } from '../upgrade/update-file.ts';
import { upgradeByPlan } from '../upgrade/upgrade-by-plan.ts';
import { presentUp, reportUp } from './up-report.ts';

export interface UpOptions extends RunOptions, Partial<SavedPlan['flags']> {
  /** Adds the cluster to the kubeconfig on this computer. Default false. */
  readonly kubeconfig?: boolean;
}

type Outcome = UpOutcome | MoveOutcome | UpgradeOutcome;

/** For the commands that edit the cluster file, and apply that. */
export function up(options: UpOptions, request: Omit<UpRequest, 'drainSeconds'> = {}): Promise<void> {
  const decide = (site: Site) => decideUp(site, { ...request, drainSeconds: options.drainTimeout ?? 300 });
  return changeCluster(options, { ...upChange(options), decide });
}

export function upChange(options: UpOptions): Omit<Change<UpOutcome | MoveOutcome>, 'decide'> {
  return {
    command: options.dryRun ? 'plan' : 'up',
    bundle: true,
    everyHost: true,
    present: ({ cluster, outcome }) => (outcome.kind === 'move' ? presentMove({ cluster, outcome }) : presentUp(cluster, outcome)),
    report: ({ outcome, ...decision }, result, session) =>
      outcome.kind === 'move'
        ? reportMove({ ...decision, outcome }, result, session)
        : reportUp({ ...decision, outcome }, result, session, options),
  };
}

interface FileOptions extends UpOptions {
  /** Saves the plan there. */
  readonly out?: string;
  /** The path of a saved plan. */
  readonly plan?: string;
  readonly clients?: boolean;
}

const plans = () => import('../../operations/runner/saved-plan.ts');

/** `trivet up` and `trivet plan`: all that the cluster file says. */
export async function applyFile(given: FileOptions): Promise<void> {
  const { out, plan: path, from, only } = given;
  refuseUnknownPhase(from, only);
  if ([out, path].some((name) => name === '' || name === '-'))
    throw new Failure('USAGE', `${out === undefined ? '--plan' : '--out'} needs the name of a file`, {
      remedy: 'trivet plan --out plan.json, and then trivet up --plan plan.json',
    });
  if (out !== undefined) await (await plans()).refuseOtherFile(out);
  const saved = path === undefined ? undefined : await savedPlan(path, given);
  const { revertEdits = false, discardVolumes = false, drainTimeout = 300 } = saved?.flags ?? given;
  const flags = { revertEdits, discardVolumes, drainTimeout };
  const options = { ...given, ...flags };
  const wholeFile = from === undefined && only === undefined;
  const request = { drainSeconds: drainTimeout, mayMoveEndpoint: wholeFile, wholeFile, addons: { revertEdits, removesAbsent: wholeFile } };
  const mayUpgrade = saved !== undefined || (options.dryRun && wholeFile);
  const upgrade = upgradeByPlan(options);
  const plain = upChange(options);
  await changeCluster<Outcome>(options, {
    ...plain,
    // The clients of an upgrade, and the servers in a kubeconfig.
    direct: ({ access }) => !options.dryRun && (saved !== undefined || access !== undefined),
    decide: async (site) => {
      if (path && saved) await (await plans()).refusePlanOfOthers(path, saved, site);
      const newer = mayUpgrade && (await statesVersion(options)) ? await decideNewerVersion(site, drainTimeout) : undefined;
      return newer ?? decideUp(site, request);
    },
    check: ({ outcome }, { emit }) => refuseOnlyCopies((outcome.kind === 'up' && outcome.absent?.volumes) || [], options, emit),
    provide: async (...need) => (await import('../offer.ts')).offer(options, ...need),
    save: out === undefined ? undefined : async (planned) => (await plans()).savePlan(out, planned, flags),
    approve: path && saved ? async (planned, follows) => (await plans()).refuseStalePlan(path, saved, planned, follows) : undefined,
    present: ({ outcome, ...run }) =>
      outcome.kind === 'upgrade' ? upgrade.present({ ...run, outcome }) : plain.present({ ...run, outcome }),
    report: ({ outcome, ...run }, ...rest) =>
      outcome.kind === 'upgrade' ? upgrade.report({ ...run, outcome }, ...rest) : plain.report({ ...run, outcome }, ...rest),
  });
}

/** Before any host is contacted. */
async function savedPlan(path: string, options: FileOptions): Promise<SavedPlan> {
  const { from, only, dryRun, revertEdits, discardVolumes, drainTimeout } = options;
  const [other] = Object.entries({ from, only, dryRun, revertEdits, discardVolumes, drainTimeout }).filter(
    ([, value]) => value !== undefined,
  );
  if (other === undefined) return (await plans()).readSavedPlan(path);
  const flag = `--${other[0].replace(/[A-Z]/, (letter) => `-${letter.toLowerCase()}`)}`;
  throw new Failure('USAGE', `${flag} cannot be combined with --plan, which applies exactly what was planned`, {
    remedy: /^--(from|only|dry-run)$/.test(flag) ? 'leave out one of them' : `give ${flag} to trivet plan --out: the saved plan keeps it`,
  });
}
