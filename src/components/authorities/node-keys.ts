/** Phase: kubelets follow the CA of the control plane, in a rotation or after they have missed one. */

import { restarting } from '../../model/change.ts';
import { type Cluster, masters, nodes, reachableHosts } from '../../model/cluster.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import type { Phase } from '../../model/phase.ts';
import { Secret } from '../../model/secret.ts';
import { bootstrapUser, kubeletProgram } from '../certificates/kubelet-renewal.ts';
import { hadOtherAuthority } from '../host/cluster-traces.ts';
import { readSections, sections } from '../host/sections.ts';
import { certificatesIn } from '../pem.ts';

interface NodeKeys {
  /** In base64, as in kubeconfigs; empty on a host that has not joined. */
  readonly trusted: string;
  /** The kubelet's, as PEM. */
  readonly client: string;
  /** A change was interrupted. */
  readonly isChanging: boolean;
}

const keysOfNode: Fact<NodeKeys> = {
  name: 'node-keys',
  argv: sections({
    trusted: 'test -e /etc/kubernetes/kubelet.conf && base64 -w 0 /etc/kubernetes/pki/ca.crt',
    client: "sed -n '/-BEGIN CERT/,/-END CERT/p' /var/lib/kubelet/pki/kubelet-client-current.pem",
    changing: 'ls /etc/kubernetes/pki/ca.trivet-changing',
  }),
  parse: ({ stdout }) => {
    const section = readSections(stdout);
    return { trusted: section('trusted'), client: section('client'), isChanging: section('changing') !== '' };
  },
};

/** For a rolling stage. */
export function nodeKeys(name: string): Phase {
  return {
    name,
    summary: 'let the kubelets follow the CA of the control plane',
    usualSeconds: 1,
    hosts: nodes,
    plan: async (input) => {
      const { cluster, host, read } = input;
      const wanted = await agreedAuthority(cluster, read);
      const [signer] = certificatesIn(atob(wanted));
      const own = signer && (await read(host, keysOfNode));
      if (!own?.trusted || signer === undefined) return [];
      const [client] = certificatesIn(own.client);
      const isSigned = client?.verify(signer.publicKey) ?? (own.trusted === wanted && !own.isChanging);
      if (own.trusted === wanted && isSigned && !own.isChanging) return [];
      const stdin = new Secret(`${wanted}\n${isSigned ? '' : (await bootstrapUser(input)).reveal()}`);
      return [
        {
          id: `${name}/${host.name}`,
          host: host.name,
          title: isSigned ? 'restart the kubelet with the CAs of the control plane' : 'let the kubelet request certificates of the new CA',
          effects: restarting('kubelet'),
          action: {
            kind: 'command',
            argv: kubeletProgram(input, 'follow'),
            stdin,
            check: kubeletProgram(input, 'follows', wanted, isSigned ? '' : (client?.raw.toString('base64') ?? '')),
            timeoutSeconds: 600,
            hint: `on ${host.name}: journalctl -u kubelet -n 50; on a control-plane node: kubectl get csr. Then run the same command again`,
          },
        },
      ];
    },
  };
}

/** Empty if the control-plane nodes differ, or have never had another CA: a damaged file must not spread. */
async function agreedAuthority(cluster: Cluster, read: ReadFact): Promise<string> {
  const control = reachableHosts(cluster, masters(cluster));
  if (!(await Promise.all(control.map((host) => hadOtherAuthority(host, read)))).includes(true)) return '';
  const all = await Promise.all(control.map((host) => read(host, keysOfNode)));
  const [wanted = '', other] = new Set(all.flatMap(({ trusted }) => trusted || []));
  return other === undefined ? wanted : '';
}
