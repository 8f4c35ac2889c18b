/** For the guard: a run that applies the cluster file keeps the security of the hosts, or changes it in a safe order. */

import { removeApprover } from '../../addons/metrics-server/approver.ts';
import { kubernetesState } from '../../components/kubeadm/kubernetes-state.ts';
import { newestOf } from '../../components/kubeadm/security/key-file.ts';
import { keysByHost } from '../../components/kubeadm/security/key-steps.ts';
import { apiserverManifests, securityIn, withRunningSecurity } from '../../components/kubeadm/security/level.ts';
import { securityArguments, usesKeys, verifiesKubelets } from '../../components/kubeadm/security/level-settings.ts';
import { kubeletCertificates } from '../../components/security/phases.ts';
import { refusedPods } from '../../components/security/refused-pods.ts';
import { rotation } from '../../components/security/rotation.ts';
import { currentSettings } from '../../components/settings/cluster-settings.ts';
import { controlPlaneSettings, kubeletSettings, workerSettings } from '../../components/settings/phases.ts';
import { wantedSettings } from '../../components/settings/settings.ts';
import { servingChecks } from '../../health/checks.ts';
import type { Problem } from '../../model/check.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { type Operation, parallel, rolling, type Stage, tenthOfWorkers } from '../../model/operation.ts';
import type { Phase } from '../../model/phase.ts';
import { refuse } from '../preflight/run-preflight.ts';
import { argumentsByHand, isUnfinished, rewriteProblems, securityError } from './obstacles.ts';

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
  if (master === undefined || operation.name === 'secrets rotate') return same;
  const texts = [...manifests.values()].filter((text) => text !== '');
  const changesLevel = given.security !== undefined && texts.some((text) => securityIn(text).level !== given.security);
  const changesKeys = texts.some((text) => securityIn(text).encrypts !== usesKeys(cluster));
  const keys = await keysByHost(cluster, read);
  const isWhole = operation.stages.some(({ phases }) => phases.includes(controlPlaneSettings)) && (cluster.skipped ?? []).length === 0;
  const encrypts = isWhole && operation.name !== 'remove' && usesKeys(cluster) && (changesKeys || isUnfinished(keys));
  const decrypts = changesKeys && !usesKeys(cluster) && [...keys.values()].flat().some((key) => key?.generation);
  const problems: Problem[] = [];
  if (changesLevel || changesKeys || cluster.oidc) {
    const before = await currentSettings(cluster, master, read);
    problems.push(...argumentsByHand(cluster, before, manifests));
    if (changesLevel && before.kubelet.nodeLeaseDurationSeconds !== wantedSettings(cluster, before).kubelet.nodeLeaseDurationSeconds)
      problems.push(
        securityError(
          'security and nodeFailover restart the kubelets in different orders',
          'change one of them, run trivet up, then the other',
        ),
      );
  }
  if ((changesLevel || decrypts) && !(isWhole && operation.name === 'up'))
    problems.push(
      securityError(
        'the security level and the encryption change only by trivet up, with every host',
        'take that change out of the cluster file until then',
      ),
    );
  else if (changesKeys && (encrypts || decrypts)) problems.push(...(await rewriteProblems({ cluster, host: master, read })));
  refuse(problems, 'the security of the cluster cannot change');
  const enforces = changesLevel && cluster.security === 'strict' && 'admission-control-config-file' in securityArguments(cluster);
  const reorders = texts.some((text) => text.includes('--kubelet-certificate-authority') !== verifiesKubelets(cluster));
  const first = [...(decrypts ? rotation(0) : []), ...(reorders && changesLevel ? ordered(verifiesKubelets(cluster)) : [])];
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
  return { cluster, operation: { ...operation, stages }, destroys: enforces ? await refusedPods(master, read) : [] };
}

/** No apiserver demands a signed certificate while a kubelet lacks one. */
function ordered(verifies: boolean): readonly Stage[] {
  if (!verifies) return [rolling([controlPlaneSettings], servingChecks)];
  const joined: Phase = {
    ...kubeletCertificates,
    name: 'signed-kubelets',
    plan: async (input) => ((await input.read(input.host, kubernetesState)).completed ? kubeletCertificates.plan(input) : []),
  };
  return [rolling([kubeletSettings], servingChecks), { ...rolling([workerSettings], []), atOnce: tenthOfWorkers }, parallel(joined)];
}
