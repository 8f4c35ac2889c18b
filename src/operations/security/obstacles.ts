/** What keeps a cluster from another security level or another key. */

import { lines } from '../../components/host/sections.ts';
import type { ClusterSettings } from '../../components/kubeadm/kubeadm-config.ts';
import type { Key } from '../../components/kubeadm/security/key-file.ts';
import { askKeys } from '../../components/kubeadm/security/key-steps.ts';
import { securityArguments } from '../../components/kubeadm/security/level-settings.ts';
import type { Problem } from '../../model/check.ts';
import type { Cluster } from '../../model/cluster.ts';
import { argumentOf } from '../../model/component-argument.ts';
import type { Host } from '../../model/host.ts';
import type { PlanInput } from '../../model/phase.ts';
import { lastLine } from '../../model/text.ts';

export function securityError(message: string, remedy: string, host?: Host): Problem {
  return { severity: 'error', check: 'security', message, remedy, ...(host && { host: host.name }) };
}

/** False for a file that trivet did not write. */
export function isUnfinished(keys: ReadonlyMap<Host, readonly Key[] | undefined>): boolean {
  const all = [...keys.values()].flat();
  return !all.includes(undefined) && (new Set(all.map((key) => key?.name)).size > 1 || all.some((key) => key?.generation === 0));
}

/** Those that name a file of the user in a manifest, and that trivet's would replace. */
export function argumentsByHand(cluster: Cluster, before: ClusterSettings, manifests: ReadonlyMap<Host, string>): readonly Problem[] {
  const added = Object.entries(securityArguments(cluster)).filter(
    ([name, value]) => value.startsWith('/') && argumentOf(before.cluster.apiServer, name) === undefined,
  );
  return [...manifests].flatMap(([host, text]) =>
    added.flatMap(([name, wanted]) => {
      const value = new RegExp(`^[^#\\n]*--${name}(?:=|["',\\s]+(?:- )?["']?)([^\\s"',\\]]+)`, 'm').exec(text)?.[1] ?? wanted;
      const remedy = `to keep it, add {name: ${name}, value: ${value}} to spec.kubernetes.kubeadm.clusterConfiguration.apiServer.extraArgs`;
      const isOurs = value === wanted || value.startsWith('/etc/kubernetes/trivet-');
      return isOurs ? [] : securityError(`its apiserver was given --${name} by hand, which trivet would replace`, remedy, host);
    }),
  );
}

export async function rewriteProblems(input: PlanInput): Promise<readonly Problem[]> {
  const [tried, counted] = await Promise.all([askKeys(input, 'try'), askKeys(input, 'count')]);
  const failed = [tried, counted].find(({ code }) => code !== 0);
  if (failed) return [securityError(`the Secrets cannot be listed: ${lastLine(failed.stderr)}`, 'trivet doctor', input.host)];
  const remedy = 'repair that webhook or policy, or let it admit updates that change nothing; or delete the Secret';
  return lines(tried.stdout).map((line) => securityError(`a Secret cannot be rewritten: ${line}`, remedy));
}
