/** For the guard: a run that applies the cluster file keeps the security of the hosts, or changes it in a safe order. */

import { removeApprover } from '../../addons/metrics-server/approver.ts';
import { kubernetesState } from '../../components/kubeadm/kubernetes-state.ts';
import { flagsIn } from '../../components/kubeadm/manifest-flags.ts';
import { newestOf } from '../../components/kubeadm/security/key-file.ts';
import { keysByHost } from '../../components/kubeadm/security/key-steps.ts';
import { apiserverManifests, securityIn, withRunningSecurity } from '../../components/kubeadm/security/level.ts';
import { securityArguments, usesKeys, verifiesKubelets } from '../../components/kubeadm/security/level-settings.ts';
import { authenticationPath } from '../../components/kubeadm/security/oidc.ts';
import { refusedPods } from '../../components/kubeadm/security/refused-pods.ts';
import { kubeletCertificates } from '../../components/security/phases.ts';
import { rotation } from '../../components/security/rotation.ts';
import { currentSettings } from '../../components/settings/cluster-settings.ts';
import { controlPlaneSettings, kubeletSettings, workerSettings } from '../../components/settings/phases.ts';
import { wantedSettings } from '../../components/settings/settings.ts';
import { joinedServe } from '../../health/checks.ts';
import type { Problem } from '../../model/check.ts';
import type { Cluster } from '../../model/cluster.ts';
import { masters, reachableHosts, rejoins } from '../../model/cluster.ts';
import type { SecurityLevel } from '../../model/cluster-spec.ts';
import type { ReadFact } from '../../model/fact.ts';
import { type Operation, parallel, rolling, type Stage, tenthOfWorkers } from '../../model/operation.ts';
import type { Phase } from '../../model/phase.ts';
import { refuse } from '../preflight/run-preflight.ts';
import { argumentsByHand, isUnfinished, oldApiservers, rewriteProblems, securityError, unsignedKubelets } from './obstacles.ts';

interface Secured {
  readonly cluster: Cluster;
  readonly operation: Operation | undefined;
  readonly destroys: readonly string[];
}

export async function withSecurity(given: Cluster, operation: Operation | undefined, read: ReadFact): Promise<Secured> {
  if (given.controlPlaneFiles === undefined || operation === undefined) return { cluster: given, operation, destroys: [] };
  const [cluster, manifests] = await Promise.all([withRunningSecurity(given, read), apiserverManifests(given, read)]);
  const same = { cluster, operation, destroys: [] };
  const [master] = manifests.keys();
  if (master === undefined && verifiesKubelets(cluster)) refuse(await unsignedKubelets(cluster, undefined, read));
  if (master === undefined || operation.name === 'secrets rotate') return same;
  const texts = [...manifests.values()].filter((text) => text !== '');
  const keys = await keysByHost(cluster, read);
  const isWhole = operation.stages.some(({ phases }) => phases.includes(controlPlaneSettings)) && (cluster.skipped ?? []).length === 0;
  const changesKeys = texts.some((text) => securityIn(text).encrypts !== usesKeys(cluster));
  const levels = [...new Set(texts.map((text) => securityIn(text).level))];
  const changesLevel = given.security !== undefined && levels.some((level) => level !== given.security);
  const tooOld = (wish: string): Promise<readonly Problem[]> => oldApiservers([...manifests.keys()], wish, read);
  // A rotation that cannot end must not hold up other changes.
  const continues = isUnfinished(keys) && (await tooOld('encrypt Secrets')).length === 0;
  const encrypts = isWhole && operation.name !== 'remove' && usesKeys(cluster) && (changesKeys || continues);
  const decrypts = changesKeys && !usesKeys(cluster) && [...keys.values()].flat().some((key) => key?.generation);
  const reorders = changesLevel && texts.some((text) => flagsIn(text).has('kubelet-certificate-authority') !== verifiesKubelets(cluster));
  const mayChange = isWhole && operation.name === 'up';
  const stop = (problems: readonly Problem[]): void => refuse(problems, 'the security of the cluster cannot change');
  if ((changesLevel || decrypts) && !mayChange)
    stop([
      securityError(
        'the level and the encryption change only by trivet up, with every host',
        'take that change out of the cluster file until then',
      ),
    ]);
  const joinsBlind =
    !isWhole &&
    (manifests.size < reachableHosts(cluster, masters(cluster)).length || masters(cluster).some((host) => rejoins(cluster, host)));
  const addsOidc = cluster.oidc && texts.some((text) => !text.includes(authenticationPath(cluster)));
  if (changesKeys && (encrypts || decrypts)) stop(await tooOld('encrypt Secrets'));
  // The user's own file has its own version.
  if (addsOidc && 'authentication-config' in securityArguments(cluster)) stop(await tooOld('set up OIDC'));
  // No other run needs the API here: it may be the one that repairs the endpoint.
  if (changesLevel || changesKeys || joinsBlind || addsOidc) {
    const before = await currentSettings(cluster, master, read);
    stop(argumentsByHand(cluster, before, manifests));
    if (changesLevel && before.kubelet.nodeLeaseDurationSeconds !== wantedSettings(cluster, before).kubelet.nodeLeaseDurationSeconds)
      stop([
        securityError(
          'security and nodeFailover restart the kubelets in different orders',
          'change one of them, run trivet up, then the other',
        ),
      ]);
    // As after a restore. A node joins with the stored settings, which stay while a host is off.
    if (joinsBlind && usesKeys(cluster) && !securityIn(JSON.stringify(before)).encrypts)
      stop([securityError('a new apiserver would not read the Secrets', 'first switch on or remove the hosts that are off')]);
  }
  if (given.security === undefined && levels.length > 1) {
    if (mayChange) stop([securityError(`the apiservers have different levels: ${levels.join(', ')}`, 'choose one as spec.security')]);
    // Each host keeps its own.
    return { ...same, cluster: { ...cluster, security: undefined } };
  }
  if (changesKeys && (encrypts || decrypts)) stop(await rewriteProblems({ cluster, host: master, read }));
  if (reorders && verifiesKubelets(cluster)) stop(await unsignedKubelets(cluster, master, read));
  const enforces = changesLevel && cluster.security === 'strict' && 'admission-control-config-file' in securityArguments(cluster);
  const first = [...(decrypts ? rotation(0) : []), ...(reorders ? ordered(verifiesKubelets(cluster)) : [])];
  const moved = new Set(first.flatMap(({ phases }) => phases));
  const without = (stage: Stage): Stage => ({ ...stage, phases: stage.phases.filter((phase: Phase) => !moved.has(phase)) });
  const generation = Math.max(1, newestOf([...keys.values()].flatMap((own = []) => own)).generation);
  const stages = [
    ...(first.length === 0
      ? operation.stages
      : operation.stages.flatMap((stage) => [...(stage.phases.includes(controlPlaneSettings) ? first : []), without(stage)])),
    ...(changesLevel && cluster.security === 'none' ? [parallel(removeApprover)] : []),
    ...(encrypts ? rotation(generation) : []),
  ];
  return {
    cluster,
    operation: { ...operation, stages },
    destroys: enforces ? await refusedPods(master, read) : changesLevel ? levels.flatMap((level) => lostWith(level, cluster.security)) : [],
  };
}

function lostWith(former: SecurityLevel, next: SecurityLevel | undefined): readonly string[] {
  return [
    ...(former === 'strict' && next !== 'strict'
      ? ['the protection of strict: namespaces without a label admit privileged pods again']
      : []),
    ...(former !== 'none' && next === 'none' ? ['the protection of standard: no more audit log, and no verified kubelets'] : []),
  ];
}

/** No apiserver demands a signed certificate while a kubelet lacks one. */
function ordered(verifies: boolean): readonly Stage[] {
  if (!verifies) return [rolling([controlPlaneSettings], joinedServe)];
  const joined: Phase = {
    ...kubeletCertificates,
    name: 'signed-kubelets',
    plan: async (input) => ((await input.read(input.host, kubernetesState)).completed ? kubeletCertificates.plan(input) : []),
  };
  return [rolling([kubeletSettings], joinedServe), { ...rolling([workerSettings], []), atOnce: tenthOfWorkers }, parallel(joined)];
}
