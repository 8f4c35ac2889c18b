/** Check: a CA whose key is kept elsewhere can have only one control-plane node. */

import type { Check } from '../../model/check.ts';
import { masters } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import { byJoin } from './kubernetes-state.ts';

const pki = '/etc/kubernetes/pki';

export const hasAuthorityWithoutKey: Fact<boolean> = {
  name: 'authority-without-key',
  argv: ['ls', '-d', `${pki}/ca.crt`, `${pki}/ca.key`],
  parse: ({ stdout }) => stdout.includes('ca.crt') && !stdout.includes('ca.key'),
};

/** kubeadm issues the certificates of a joining control-plane node there, from the shared CA. */
export const authorityKey: Check = {
  name: 'authority-key',
  run: async ({ cluster, hosts, read }) => {
    const control = masters(cluster).filter((host) => hosts.includes(host));
    const { joined, joining } = await byJoin(control, read);
    if (masters(cluster).length === 1 || joining.length === 0) return [];
    // An interrupted join may have left half of the files on its host.
    const sources = joined.length > 0 ? joined : control;
    const without = await Promise.all(sources.map((host) => read(host, hasAuthorityWithoutKey)));
    return sources
      .filter((_, index) => without[index])
      .map((host) => ({
        severity: 'error',
        check: 'authority-key',
        host: host.name,
        message: `${pki}/ca.crt has no ca.key, which control-plane nodes need to join`,
        remedy: `put the key there until all control-plane nodes have joined, or use an intermediate CA with its own key; without a CA of your own: delete ${pki}`,
      }));
  },
};
