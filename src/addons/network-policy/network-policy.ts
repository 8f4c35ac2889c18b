/** The add-on network-policy: kube-router with only its firewall. See docs/decisions/0056-network-policies.md. */

import * as z from 'zod';
import { shellProgram } from '../../components/shell-program.ts';
import type { Addon } from '../../model/addon.ts';
import type { Problem } from '../../model/check.ts';
import { nodes } from '../../model/cluster.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { listed } from '../../model/text.ts';
import { getObjects } from '../install/live-objects.ts';
import { busybox } from '../local-path/local-path.ts';
import { type AddonInput, addonProblem, type NamedAddon } from '../named-addon.ts';

const [name, namespace, version] = ['network-policy', 'trivet-network-policy', 'v2.11.1'];

const run = (verb: string): readonly string[] => ['sh', '-c', shellProgram('addons/network-policy/kernel.sh', {}), 'policy-kernel', verb];

const kernel = (verb: 'lacks' | 'endangers'): Fact<string> => ({
  name: `policy-kernel ${verb}`,
  argv: run(verb),
  parse: ({ stdout }) => stdout.trim().replaceAll('\n', ', '),
});

/** The end of a remedy. */
export const withoutPolicies = `to do without NetworkPolicies, add {name: ${name}, enforce: false} to spec.addons`;

/** Whether the entry only turns the default off. */
export const isTurnedOff = (addon: Addon): boolean => addon.name === name && addon.enforce === false;

export const networkPolicy: NamedAddon = {
  name,
  summary: 'enforces NetworkPolicies on the built-in pod network',
  namespace,
  options: {
    enforce: z
      .boolean({ error: 'true or false' })
      .optional()
      .describe('network-policy: false keeps trivet up from installing it, so that NetworkPolicies have no effect. Default: true.'),
  },
  images: {
    firewall: {
      reference: `docker.io/cloudnativelabs/kube-router:${version}`,
      source: {
        firewall: `github.com/k3s-io/kube-router/v2@${version}-k3s1`,
        path: 'usr/local/bin/kube-router',
      },
    },
    busybox,
  },
  ports: [20244],
  // `up` adds the range of the cluster to the entry.
  parameters: ({ serviceSubnet = '10.96.0.0/16' }) => ({ services: `--service-cluster-ip-range=${serviceSubnet}` }),
  problems: async (_, input) => {
    if (input.cluster.network.podNetwork.kind !== 'builtin')
      return [addonProblem('error', name, 'it is only for the built-in pod network', 'use the policies of your own pod network')];
    return (await policiesOf(input, true)).map((names) =>
      addonProblem('warning', name, `these policies take effect: ${names}`, 'kubectl get networkpolicies -A'),
    );
  },
  hostProblems: async (_, { read }, host) => {
    const [modules, firewall] = await Promise.all([read(host, kernel('lacks')), endangeredFirewall(read, host)]);
    if (modules === '') return firewall;
    const remedy = `install the distribution's full kernel modules, such as kernel-modules-extra; or ${withoutPolicies}`;
    return [...firewall, addonProblem('error', name, `the kernel of ${host.name} cannot enforce policies: it lacks ${modules}`, remedy)];
  },
  destroys: async (input) => (await policiesOf(input)).map((names) => `the protection by the NetworkPolicies ${names}`),
  // The rules outlast their pod, so that its restart opens nothing.
  removal: {
    name: 'remove-policy-rules',
    summary: 'remove the rules of NetworkPolicies from the kernel',
    usualSeconds: 1,
    hosts: nodes,
    adopted: true,
    plan: async ({ host }) => [
      {
        id: 'remove-policy-rules/rules',
        host: host.name,
        title: "remove kube-router's rules",
        action: { kind: 'command', argv: run('remove'), check: run('is-removed'), timeoutSeconds: 120 },
      },
    ],
  },
};

export async function endangeredFirewall(read: ReadFact, host: Host): Promise<readonly Problem[]> {
  const place = await read(host, kernel('endangers'));
  const message = `kube-router rewrites the table ip filter with iptables, which damages the rules of nft that ${host.name} has there (in ${place})`;
  const remedy = `give that table another name, such as ip firewall, and load it again; or ${withoutPolicies}`;
  return place === '' ? [] : [addonProblem('error', name, message, remedy)];
}

/** One list, or none. `dormant`: none if the add-on is installed. */
async function policiesOf(input: AddonInput, dormant = false): Promise<readonly string[]> {
  const found = await getObjects(input, ['networkpolicies.networking.k8s.io', '--all-namespaces']);
  const names = found.flatMap(({ metadata }) => (metadata.namespace === namespace ? [] : `${metadata.namespace}/${metadata.name}`));
  return names.length === 0 || (dormant && names.length < found.length) ? [] : [listed(names, 50)];
}
