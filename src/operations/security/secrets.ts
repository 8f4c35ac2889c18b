/** trivet secrets: with which keys etcd stores them, and the decision to rotate. */

import { backups } from '../../components/backup/backups.ts';
import { keysPath, newestOf } from '../../components/kubeadm/security/key-file.ts';
import { askKeys, countsIn, keysByHost } from '../../components/kubeadm/security/key-steps.ts';
import { apiserverManifests, encryptionIn, securityIn, withRunningSecurity } from '../../components/kubeadm/security/level.ts';
import { hasOwnEncryption } from '../../components/kubeadm/security/level-settings.ts';
import { rotation } from '../../components/security/rotation.ts';
import { currentSettings } from '../../components/settings/cluster-settings.ts';
import { controlPlaneSettings } from '../../components/settings/phases.ts';
import { publishSettings } from '../../components/settings/publish-settings.ts';
import { sameSettings, wantedSettings } from '../../components/settings/settings.ts';
import { servingChecks } from '../../health/checks.ts';
import { runChecks } from '../../model/check.ts';
import { type Cluster, masters } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure, unlessUnreadable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { parallel, rolling } from '../../model/operation.ts';
import { lastLine } from '../../model/text.ts';
import { type Guarded, guarded } from '../guard/guard.ts';
import { unlistedAddons } from '../guard/unlisted-addons.ts';
import { findControlPlaneNode } from '../kubeconfig/find-control-plane-node.ts';
import { refuse } from '../preflight/run-preflight.ts';
import { stateOf } from '../skipped-hosts.ts';
import { argumentsByHand, isUnfinished, oldApiservers, rewriteProblems, securityError } from './obstacles.ts';

export interface SecretsStatus {
  /** own: with the user's configuration. */
  readonly state: 'plain' | 'encrypted' | 'unfinished' | 'own';
  /** The number of Secrets by their key in etcd; identity is none. */
  readonly stored: Readonly<Record<string, number>>;
  /** The first key of each encrypts. */
  readonly hosts: readonly { readonly name: string; readonly keys: readonly string[] }[];
  readonly unreachable: readonly string[];
}

export async function withoutSilent(
  cluster: Cluster,
  hosts: readonly Host[],
  read: ReadFact,
): Promise<Cluster & { readonly skipped: readonly Host[] }> {
  const states = await Promise.all(hosts.map((host) => stateOf(host, read)));
  return { ...cluster, skipped: hosts.filter((_, index) => states[index] === 'unreachable') };
}

export async function secretsStatus(given: Cluster, read: ReadFact): Promise<SecretsStatus> {
  const cluster = await withoutSilent(given, masters(given), read);
  const [manifests, keys] = await Promise.all([apiserverManifests(cluster, read), keysByHost(cluster, read)]);
  const findings: string[] = [];
  for (const host of manifests.keys()) {
    const { code, stdout, stderr } = await askKeys({ cluster, host, read }, 'count');
    findings.push(`${host.name}: ${lastLine(stderr)}`);
    if (code !== 0) continue;
    const stored = countsIn(stdout);
    const isOurs = securityIn([...manifests.values()].join('\n')).encrypts && ![...keys.values()].includes(undefined);
    const hosts = isOurs ? Array.from(keys, ([{ name }, own = []]) => ({ name, keys: own.map((key) => key.name) })) : [];
    const isDone = !isUnfinished(keys) && Object.keys(stored).every((name) => hosts.every((one) => one.keys[0] === name));
    const other = [...manifests.values()].some(encryptionIn) ? 'own' : 'plain';
    return {
      state: !isOurs ? other : isDone ? 'encrypted' : 'unfinished',
      stored,
      hosts,
      unreachable: cluster.skipped.map(({ name }) => name),
    };
  }
  throw new Failure('KUBERNETES_UNREACHABLE', 'no control-plane node can read etcd', { findings, remedy: 'trivet status' });
}

/** After a restore: the backup had plain Secrets, the apiservers have a key, and `up` can encrypt them, as every host is on. */
export async function awaitsEncryption(cluster: Cluster, read: ReadFact): Promise<boolean> {
  if ((cluster.skipped ?? []).length > 0) return false;
  const keys = [...((await unlessUnreadable(keysByHost(cluster, read)))?.values() ?? [])].flatMap((own = []) => own);
  return keys.some(({ generation }) => generation === 0) && keys.some(({ generation }) => generation > 0);
}

const cannot = 'the key of the Secrets cannot change';

export const decideRotation = guarded(async (site, _: undefined, read): Promise<Guarded<'encrypt' | 'continue' | 'rotate'>> => {
  site.emit({ kind: 'progress', task: 'preflight', message: 'checking the hosts, and the Secrets in a dry run', usualSeconds: 5 });
  const present = await withoutSilent(site.cluster, site.cluster.hosts, read);
  const absent = (hosts: readonly Host[]) =>
    hosts.map((host) =>
      securityError('it cannot be reached, and would miss the change', `switch it on, or first: trivet remove ${host.name}`, host),
    );
  refuse(absent(present.skipped.filter(({ roles }) => roles.includes('master'))), cannot);
  const host = await findControlPlaneNode(present, site.connect);
  const [manifests, keys] = await Promise.all([apiserverManifests(present, read), keysByHost(present, read)]);
  if (hasOwnEncryption(present) || [...keys.values()].includes(undefined)) {
    const whose = hasOwnEncryption(present)
      ? 'the cluster file has your own encryption configuration'
      : `${keysPath} is not as trivet wrote it`;
    throw new Failure('USAGE', `${whose}, which trivet does not change`, { remedy: 'docs/settings.md describes how to change its key' });
  }
  refuse(await oldApiservers([...manifests.keys()], 'encrypt Secrets', read), cannot);
  refuse(await runChecks(servingChecks, { cluster: present, hosts: masters(present), read }), cannot);
  const before = await currentSettings(present, host, read);
  const isOn = [...manifests.values(), JSON.stringify(before)].every((text) => securityIn(text).encrypts);
  let cluster: Cluster = { ...(await withRunningSecurity(present, read)), encrypts: true };
  if (!isOn) {
    const addons = [...(cluster.addons ?? []), ...(await unlistedAddons(cluster, read))];
    cluster = { ...cluster, addons, controlPlaneFiles: await site.files.controlPlaneFiles(cluster) };
    const isApplied = sameSettings({ ...before }, { ...wantedSettings({ ...cluster, encrypts: undefined }, before) });
    const pending = isApplied ? [] : [securityError('the cluster file has settings that are not applied yet', 'first: trivet up')];
    refuse([...absent(present.skipped), ...pending, ...argumentsByHand(cluster, before, manifests)], cannot);
  }
  const lacking = [...keys].flatMap(([one, own]) =>
    isOn && own?.length === 0 ? securityError(`it lacks ${keysPath}`, 'first: trivet up', one) : [],
  );
  refuse([...lacking, ...(await rewriteProblems({ cluster, host, read }))], cannot);
  const outcome = !isOn ? 'encrypt' : isUnfinished(keys) ? 'continue' : 'rotate';
  const { generation } = newestOf([...keys.values()].flatMap((own = []) => own));
  // The backup program of an earlier release does not find the keys.
  const first = isOn ? [] : [parallel(backups), rolling([controlPlaneSettings], servingChecks), parallel(publishSettings)];
  const stages = [...first, ...rotation(Math.max(1, generation + Number(outcome === 'rotate')))];
  const operation = { name: 'secrets rotate', summary: 'store all Secrets with a new key', needs: 'quorum', stages } as const;
  return { cluster, outcome, operation, exempt: isOn ? { inputs: 'it applies no setting' } : {} };
});
