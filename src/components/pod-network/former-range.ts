/** A restore, or a Node that was deleted, may give a running node another range. No other node routes the addresses that its pods still have. */

import { restarting } from '../../model/change.ts';
import { type Cluster, nodes, reachableHosts } from '../../model/cluster.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { contains, parseIpv4, parseSubnet } from '../../model/ipv4.ts';
import type { Operation } from '../../model/operation.ts';
import type { Step } from '../../model/step.ts';
import { listed } from '../../model/text.ts';
import { podsOn } from '../drain/pods.ts';
import { livingCluster } from '../nodes/living-cluster.ts';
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

/** What those steps end for good: the kubelet may not start a task again. One line for each node. */
export async function endedTasks(cluster: Cluster, operation: Operation | undefined, read: ReadFact): Promise<readonly string[]> {
  const runs = operation?.stages.some(({ phases }) => phases.some(({ name }) => name === 'pod-network'));
  if (!runs || cluster.network.podNetwork.kind !== 'builtin') return [];
  const hosts = reachableHosts(cluster, nodes(cluster)).filter(({ name }) => !cluster.leaving?.some(({ host }) => host.name === name));
  const [living, ...addresses] = await Promise.all([
    livingCluster(cluster, read),
    ...hosts.map((host) => unlessUnreadable(read(host, podAddresses))),
  ]);
  const lines = hosts.map(async ({ name }, index) => {
    const range = living?.nodes.find((node) => node.name === name)?.podCidr ?? '';
    const subnet = parseSubnet(range);
    if (living === undefined || subnet === undefined || (addresses[index] ?? []).every((address) => contains(subnet, address))) return [];
    // Not by their addresses: after a restore, the API may still have those of the backup.
    const pods = await podsOn({ master: living.master, read }, [name]);
    const tasks = pods.flatMap(({ id, lasts, ended, hostNetwork }) => (lasts || ended || hostNetwork ? [] : id));
    return tasks.length === 0 ? [] : `the work of these pods on ${name}, which stop as its range becomes ${range}: ${listed(tasks, 200)}`;
  });
  return (await Promise.all(lines)).flat();
}
