/** Whoever may create pods in a namespace may take over its nodes, unless Pod Security is enforced there. */

import type { Named } from '../../model/api-objects.ts';
import type { RunResult } from '../../model/connection.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { quote } from '../../model/quote.ts';
import type { Step } from '../../model/step.ts';
import { lastLine } from '../../model/text.ts';
import { apiList, itemsOf } from '../kubeadm/api-list.ts';
import { kubectlAt } from '../kubeadm/kubectl.ts';
import { enforceLabel, namedPods } from '../kubeadm/security/refused-pods.ts';

export type Confinement =
  | { readonly kind: 'confined' | 'missing' | 'exempt' }
  /** `label`: the present one. `refused`: names the pods that the step's level would not admit again. */
  | { readonly kind: 'open'; readonly step: Step; readonly label: string | undefined; readonly refused: string | undefined };

/** Changes nothing. The apiserver judges, as its default level and its exemptions may be the user's. Throws KUBERNETES. */
export async function confinementOf(host: Host, namespace: string, read: ReadFact): Promise<Confinement> {
  const kubectl = (...args: readonly string[]): string => `${kubectlAt(host)} ${quote(args)}`;
  const ask = (name: string, script: string): Promise<RunResult> =>
    read(host, { name: `${name} ${namespace}`, argv: ['sh', '-c', script, name, namespace], parse: (result) => result });
  const trial = kubectl(
    '-n',
    namespace,
    'run',
    'trivet-trial',
    '--image=none',
    '--overrides={"spec":{"hostPID":true}}',
    '--dry-run=server',
  );
  const path = `/api/v1/namespaces?fieldSelector=metadata.name%3D${namespace}`;
  const [list, tried] = await Promise.all([read(host, apiList<Named>(path, host.internalAddress)), ask('trial-pod', trial)]);
  const [found] = itemsOf(list, 'the namespaces');
  if (found === undefined) return { kind: 'missing' };
  const label = found.metadata.labels?.[enforceLabel];
  const enforced = /violates PodSecurity "(\w+)/.exec(tried.stderr)?.[1];
  // Webhooks, policies and quotas judge after Pod Security. Any other error leaves the level unknown, and a label could lower it.
  if (enforced === undefined && tried.code !== 0 && !/admission webhook|ValidatingAdmissionPolicy|quota/.test(tried.stderr))
    throw untried(tried);
  if (label !== undefined && label !== 'privileged') return { kind: enforced === undefined ? 'exempt' : 'confined' };
  // A default level may be lowered later.
  const level = enforced ?? 'baseline';
  const set = kubectl('label', 'namespace', namespace, '--overwrite', `${enforceLabel}=${level}`);
  const dryRun = await ask('trial-label', `${set} --dry-run=server`);
  if (dryRun.code !== 0) throw untried(dryRun);
  if (dryRun.stderr.includes('is exempt from Pod Security')) return { kind: 'exempt' };
  const hasLabel = `${kubectl('get', 'namespaces', '-l', `${enforceLabel}=${level}`, '-o', 'name')} | grep -qx namespace/${namespace}`;
  const step: Step = {
    id: `personal-access/confine-${namespace}`,
    host: host.name,
    title: `enforce Pod Security's level ${level} in the namespace ${namespace}`,
    action: {
      kind: 'command',
      argv: ['sh', '-c', set, 'confine', namespace, level],
      check: ['sh', '-c', `${hasLabel} && ${trial} 2>&1 | grep -q 'violates PodSecurity'`, 'is-confined', namespace],
      timeoutSeconds: 60,
      hint: "check that the apiservers' admission plugin PodSecurity is on, and does not exempt this namespace",
    },
  };
  const refused = dryRun.stderr.includes('existing pods') ? await namedPods(host, namespace, dryRun.stderr, 'baseline', read) : undefined;
  return { kind: 'open', step, label, refused };
}

function untried({ stderr }: RunResult): Failure {
  return new Failure('KUBERNETES', `Pod Security cannot be tried: ${lastLine(stderr)}`, {
    remedy: stderr.includes('serviceaccount "default" not found')
      ? 'a controller manager gives each new namespace that account: wait until trivet status shows one that leads, and try again'
      : 'fix that, and run the same command again',
  });
}
