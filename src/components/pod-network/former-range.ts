/** A restore, or a Node that was deleted, may give a running node another range. No other node routes the addresses that its pods still have. */

import { restarting } from '../../model/change.ts';
import type { Fact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { contains, parseIpv4, parseSubnet } from '../../model/ipv4.ts';
import type { Step } from '../../model/step.ts';
import { shellProgram, verbCommand } from '../shell-program.ts';

const records = '/var/lib/cni/networks/trivet';

export const podAddresses: Fact<readonly number[]> = {
  name: 'pod-addresses',
  argv: ['ls', records],
  parse: ({ stdout }) => stdout.split('\n').flatMap((name) => parseIpv4(name) ?? []),
};

/** After the CNI configuration is written. `configured`: the range that it had before. */
export function formerRangeSteps(host: Host, range: string, configured: string | undefined, addresses: readonly number[]): readonly Step[] {
  const subnet = parseSubnet(range);
  if (subnet === undefined || configured === undefined) return [];
  if (configured === range && addresses.every((address) => contains(subnet, address))) return [];
  const program = shellProgram('components/pod-network/former-range.sh', { first: subnet.first, last: subnet.last, records });
  return [
    {
      id: 'pod-network/former-range',
      host: host.name,
      title: `restart the pods whose addresses are outside ${range}`,
      effects: restarting(`the pods whose addresses are outside ${range}`),
      action: verbCommand(program, 'stop', {
        timeoutSeconds: 900,
        hint: 'crictl pods; or let all pods of that host start again: reboot it',
      }),
    },
  ];
}
