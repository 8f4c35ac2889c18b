/** Clients of care's virtual address on the lab's node, and the state that a data plane may change there. */

import type { HeldConnections } from '../../../bench/parts/care-held.ts';
import { type CareLab, careCaFile, careNode, careVip, httpsPort } from '../../../bench/parts/care-lab.ts';
import { onMachine } from '../../../bench/parts/on-machine.ts';

/** Sends requests on new connections, one after another. Returns the name of each backend, or curl's exit status as `curl 7`. */
export async function sendRequests({ lab }: CareLab, times: number, { vip = careVip, port = httpsPort } = {}): Promise<readonly string[]> {
  const curl = `curl -sS --cacert ${careCaFile} -m 8 https://${vip}:${port}/ 2> /dev/null`;
  const script = `for i in $(seq ${times}); do ${curl} || echo "curl $?"; done`;
  return (await onMachine(lab, careNode, script)).trim().split('\n');
}

/** How held connections to a backend have ended since that moment. */
export function endsOf({ events }: HeldConnections, backend: string, sinceMs: number): readonly string[] {
  return events.flatMap((event) => (event.kind === 'ended' && event.backend === backend && event.atMs >= sinceMs ? [event.reason] : []));
}

/** Everything that a data plane may change. */
export function hostState({ lab }: CareLab): Promise<string> {
  const kernel = 'nft list ruleset; ip -4 addr; ip -6 addr; ip link; ip -4 route show table all; ip -6 route show table all; ip rule';
  const settings = 'sysctl -a 2> /dev/null | grep -E "arp_|route_localnet|rp_filter|forward|[.]vs[.]|nf_conntrack_tcp"';
  const files = 'ls -A /var/lib/trivet-care 2> /dev/null';
  const volatile = 's/ (expires|valid_lft|preferred_lft) [^ ]+//g; s/[0-9]+(sec)//g';
  return onMachine(lab, careNode, `{ ${kernel}; ${settings}; ${files}; } | sed -E "${volatile}"; true`);
}
