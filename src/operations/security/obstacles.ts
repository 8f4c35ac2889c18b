/** What keeps a cluster from another security level or another key. */

import { lines } from '../../components/host/sections.ts';
import { apiList, itemsOf } from '../../components/kubeadm/api-list.ts';
import { hasAuthorityWithoutKey } from '../../components/kubeadm/authority-key.ts';
import type { ClusterSettings } from '../../components/kubeadm/kubeadm-config.ts';
import { flagsIn } from '../../components/kubeadm/manifest-flags.ts';
import { apiserverVersion } from '../../components/kubeadm/running-version.ts';
import type { Key } from '../../components/kubeadm/security/key-file.ts';
import { askKeys } from '../../components/kubeadm/security/key-steps.ts';
import { securityArguments, usesKeys } from '../../components/kubeadm/security/level-settings.ts';
import type { KubeNode } from '../../model/api-objects.ts';
import type { Problem } from '../../model/check.ts';
import type { Cluster } from '../../model/cluster.ts';
import { masters } from '../../model/cluster.ts';
import { argumentOf } from '../../model/component-argument.ts';
import type { ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { PlanInput } from '../../model/phase.ts';
import { lastLine } from '../../model/text.ts';
import { isOlder } from '../../versions/upgrade-path.ts';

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
      const value = flagsIn(text).get(name) ?? wanted;
      const remedy = `to keep it, add {name: ${name}, value: ${value}} to spec.kubernetes.kubeadm.clusterConfiguration.apiServer.extraArgs`;
      const isOurs = value === wanted || value.startsWith('/etc/kubernetes/trivet-');
      return isOurs ? [] : securityError(`its apiserver was given --${name} by hand, which trivet would replace`, remedy, host);
    }),
  );
}

/** Before 1.34, no apiserver reports which keys it has loaded, or reads version 1 of AuthenticationConfiguration. */
export async function oldApiservers(hosts: readonly Host[], wish: string, read: ReadFact): Promise<readonly Problem[]> {
  const versions = await Promise.all(hosts.map((host) => read(host, apiserverVersion)));
  const old = versions.find((version) => version !== undefined && isOlder(version, 'v1.34.0'));
  if (old === undefined) return [];
  const remedy = 'leave spec.security and spec.oidc out until the cluster is upgraded: docs/upgrade.md';
  return [securityError(`trivet can ${wish} only with Kubernetes 1.34 or newer, and the cluster has ${old}`, remedy)];
}

export async function rewriteProblems(input: PlanInput): Promise<readonly Problem[]> {
  const reload = 'encryption-provider-config-automatic-reload';
  if (usesKeys(input.cluster) && String(argumentOf(input.cluster.kubernetes.kubeadm.cluster.apiServer, reload)) === 'false')
    return [securityError('the apiservers would not load a new key', `remove the argument ${reload}, and run trivet up`)];
  const [tried, counted] = await Promise.all([askKeys(input, 'try'), askKeys(input, 'count')]);
  const failed = [tried, counted].find(({ code }) => code !== 0);
  if (failed) return [securityError(`the Secrets cannot be listed: ${lastLine(failed.stderr)}`, 'trivet doctor', input.host)];
  const remedy = 'repair that webhook or policy, or let it admit updates that change nothing; or delete the Secret';
  return lines(tried.stdout).map((line) => securityError(`a Secret cannot be rewritten: ${line}`, remedy));
}

/** Kubelets that would get no certificate, and so serve no logs. `master`: undefined in a new cluster. */
export async function unsignedKubelets(cluster: Cluster, master: Host | undefined, read: ReadFact): Promise<readonly Problem[]> {
  const remedy = 'to leave kubelets unverified, set serverTLSBootstrap: false in spec.kubernetes.kubeadm.kubeletConfiguration';
  const host = master ?? masters(cluster)[0];
  if (host && (await read(host, hasAuthorityWithoutKey)))
    return [securityError("without the CA's key, nothing signs for the kubelets", remedy, host)];
  const found = master ? itemsOf(await read(master, apiList<KubeNode>('/api/v1/nodes')), 'the nodes') : [];
  const byName = new Map(cluster.hosts.map((one) => [one.name, [one.name, one.address, one.internalAddress]]));
  return found.flatMap(({ metadata: { name }, status }) => {
    const others = (status?.addresses ?? []).flatMap(({ address }) => (byName.get(name)?.includes(address) ? [] : address));
    return others.length === 0
      ? []
      : securityError(`the node ${name} would get no certificate, as the cluster file lacks ${others.join(', ')}`, remedy);
  });
}
