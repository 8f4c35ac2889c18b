/**
 * Closes the connections of this node and its pods to a node that is fenced. A client that only waits for an answer would notice after half
 * a minute or more, and an operator would fail over that much later.
 */

import { addressText } from '../care/address.ts';
import { openFlowCutter } from '../care/dataplane/cut-flows.ts';
import { type Flow, parseConntrack } from '../care/dataplane/flows.ts';
import { programOutput } from '../care/dataplane/run-program.ts';
import { contains, parseIpv4, parseSubnet } from '../model/ipv4.ts';
import type { FencedNotice } from './peers.ts';

export async function closeConnections(fenced: FencedNotice, log: (line: string) => void): Promise<void> {
  const flows = flowsTo(fenced, await programOutput(['conntrack', '-L', '-p', 'tcp']));
  const byTarget = [...Map.groupBy(flows, ({ target }) => addressText(target)).values()];
  await Promise.all(
    byTarget.map((same) => same[0] && openFlowCutter({ service: same[0].target, log: (_, line) => log(line) }).endClients(same)),
  );
  if (flows.length > 0) log(`closed ${flows.length} connections to ${fenced.node}`);
}

/** Those to its pods and its apiserver, also through a Service. `table`: of conntrack. @internal */
export function flowsTo({ address, podRange }: FencedNotice, table: string): readonly Flow[] {
  const pods = parseSubnet(podRange ?? '');
  const open = table.split('\n').filter((line) => / (ESTABLISHED|SYN_SENT) /.test(line));
  return parseConntrack(open.join('\n')).filter(
    ({ backend: { ip, port } }) => (ip === address && port === 6443) || (pods !== undefined && contains(pods, parseIpv4(ip) ?? 0)),
  );
}
