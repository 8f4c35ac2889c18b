/** Phase: apiservers listen on all addresses, or only on that of their host, where a scheme needs port 6443 beside them. */

import { parse, stringify } from 'yaml';
import { masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { JsonObject } from '../../model/json.ts';
import type { Phase } from '../../model/phase.ts';
import { asGoReads, yamlStyle } from '../../model/yaml-style.ts';
import { asList, asObject } from '../apply-difference.ts';
import { kubernetesState } from '../kubeadm/kubernetes-state.ts';
import { apiserverManifest } from '../kubeadm/security/level.ts';
import { replaceFileStep } from '../settings/replace-file.ts';

export const apiserverManifestPath = '/etc/kubernetes/manifests/kube-apiserver.yaml';

/** For a rolling stage: each apiserver restarts. Nothing for hosts that have not joined yet: kubeadm applies the scheme's patch there. */
export const bindApiservers: Phase = {
  name: 'apiserver-address',
  summary: 'change the address that apiservers listen on',
  usualSeconds: 90,
  hosts: masters,
  adopted: true,
  plan: async ({ cluster, host, read }) => {
    if (!(await read(host, kubernetesState)).completed) return [];
    const text = await read(host, apiserverManifest);
    const bound = cluster.scheme.apiserverBindAddress(host) !== undefined;
    const content = withBindAddress(text, host, bound);
    const changes = content === text ? [] : [bound ? `listen on ${host.internalAddress} only` : 'listen on all addresses'];
    return [
      replaceFileStep(host, {
        id: 'apiserver-address/manifest',
        component: 'kube-apiserver',
        path: apiserverManifestPath,
        content,
        changes,
      }),
    ];
  },
};

/** Adds or removes the argument of the schemes' patch. An address that the user has chosen stays. */
export function withBindAddress(text: string, { internalAddress }: Pick<Host, 'internalAddress'>, bound: boolean): string {
  const argument = `--bind-address=${internalAddress}`;
  const pod: JsonObject = parse(text, asGoReads);
  const spec = asObject(pod.spec);
  const [apiserver, ...others] = asList(spec.containers).map(asObject);
  if (apiserver === undefined) return text;
  const command = asList(apiserver.command);
  if (command.includes(argument) === bound) return text;
  const changed = bound ? [...command, argument] : command.filter((word) => word !== argument);
  const containers = [{ ...apiserver, command: changed }, ...others];
  return stringify({ ...pod, spec: { ...spec, containers } }, { ...yamlStyle, aliasDuplicateObjects: false });
}
