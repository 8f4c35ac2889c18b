/** Check: an adopted control-plane node uses its own address for etcd and the apiserver, not the virtual one that many guides put there. */

import type { Check } from '../../model/check.ts';
import { masters, movesEndpoint } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import { lines, readSections, sections } from '../host/sections.ts';
import { shellFunctions } from '../shell-program.ts';
import { byJoin } from './kubernetes-state.ts';

interface BorrowedAddress {
  readonly address: string;
  /** Names of the flags with it. */
  readonly flags: readonly string[];
}

/** undefined: none. */
const borrowedAddress: Fact<BorrowedAddress | undefined> = {
  name: 'borrowed-address',
  argv: sections({
    flags: `${shellFunctions('static-pod.sh')}{ flags_of etcd; flags_of kube-apiserver; } | grep -E '^--(advertise-address|[a-z-]*(client|peer)-urls)='`,
    keepalived: 'cat /etc/keepalived/*.conf',
  }),
  parse: ({ stdout }) => {
    const section = readSections(stdout);
    const flags = lines(section('flags'));
    const blocks = section('keepalived').matchAll(/virtual_ipaddress[^{]*\{([^}]*)\}/g);
    const virtual = [...blocks].flatMap(([, block = '']) => block.match(/\d+\.\d+\.\d+\.\d+/g) ?? []);
    const used = (address: string) => flags.filter((flag) => flag.split(/[^\d.]+/).includes(address));
    const address = virtual.find((each) => used(each).length > 0);
    return address === undefined ? undefined : { address, flags: used(address).map((flag) => flag.slice(0, flag.indexOf('='))) };
  },
};

/** Only where control-plane nodes join or the endpoint moves: then such a member of etcd cannot be reached, or does not start again. */
export const borrowedAddresses: Check = {
  name: 'borrowed-addresses',
  run: async ({ cluster, hosts, read }) => {
    const control = masters(cluster).filter((host) => hosts.includes(host));
    const { joined, joining } = await byJoin(control, read);
    if (!movesEndpoint(cluster) && joining.length === 0) return [];
    const found = await Promise.all(
      joined.filter(({ adopted }) => adopted).map(async (host) => ({ host, borrowed: await read(host, borrowedAddress) })),
    );
    return found.flatMap(({ host: { name, internalAddress }, borrowed }) => {
      if (borrowed === undefined) return [];
      const { address, flags } = borrowed;
      return [
        {
          severity: 'error',
          check: 'borrowed-addresses',
          host: name,
          message: `its etcd or apiserver uses the virtual IP ${address} for itself (${flags.join(', ')}): others cannot join it, and it does not start without that address`,
          remedy: `on that host: sed -i 's/${address.replaceAll('.', '\\.')}/${internalAddress}/g' /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/manifests/kube-apiserver.yaml, which restarts both`,
        },
      ];
    });
  },
};
