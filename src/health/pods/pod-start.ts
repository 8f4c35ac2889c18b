/** Check: each node can start a pod. It tries that where trivet has set up containerd, and quotes the kubelet for pods that wait. */

import { cniPath } from '../../components/host/cluster-traces.ts';
import { apiList } from '../../components/kubeadm/api-list.ts';
import { shellProgram } from '../../components/shell-program.ts';
import type { PodObject } from '../../model/api-objects.ts';
import type { Check, CheckInput, Problem } from '../../model/check.ts';
import { masters, nodes } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import { lastLine } from '../../model/text.ts';
import { reasonIn } from '../crashes.ts';

const check = 'pod-start';

export const podStart: Check = {
  name: check,
  run: async (input) => {
    const { cluster, hosts, read } = input;
    const tried = nodes({ ...cluster, hosts }).map(async (host): Promise<readonly Problem[]> => {
      const why = host.adopted ? undefined : await unlessUnreadable(read(host, containerStart));
      if (why === undefined) return [];
      return [
        {
          ...cannotStart(host.name, why, remedyFor(host.name, why)),
          explains: (other) => other.host === host.name && other.check === 'pod-traffic',
        },
      ];
    });
    const [waiting, ...found] = await Promise.all([waitingPods(input), ...tried]);
    return [...found.flat(), ...waiting.filter(({ host }) => !found.flat().some((one) => one.host === host))];
  },
};

export function cannotStart(host: string, why: string, remedy: string): Problem {
  return { severity: 'error', check, host, message: `it cannot start pods: ${reasonIn(why)}`, remedy };
}

function remedyFor(host: string, why: string): string {
  if (why.includes('comes before')) return 'if that network was uninstalled, delete its file on that host';
  if (why.includes('name servers'))
    return 'on that host, restore that file; for one in /run/systemd: systemctl enable --now systemd-resolved';
  if (/no space left|read-only file|input\/output error/.test(why))
    return 'repair its disk, or free space there; on that host: df -h /var/lib/containerd /run; dmesg | tail';
  return `trivet up installs missing programs and images again; if that does not help: trivet replace ${host}`;
}

/** Why it fails. */
const containerStart: Fact<string | undefined> = {
  name: 'start-container',
  argv: ['sh', '-c', shellProgram('health/pods/start-container.sh', { cni: cniPath }), 'start-container'],
  slow: true,
  parse: ({ code, stderr }) => (code === 3 ? lastLine(stderr).replace(/^ctr: /, '') : undefined),
};

interface SandboxEvent {
  readonly involvedObject: { readonly uid?: string };
  readonly message?: string;
  readonly count?: number;
}

/** One for each node. Only a failure of the network is an error: others may be the fault of that pod. */
async function waitingPods({ cluster, hosts, read }: CheckInput): Promise<readonly Problem[]> {
  const [master] = masters({ ...cluster, hosts });
  const list = async <Item>(path: string) => {
    const found = master && (await unlessUnreadable(read(master, apiList<Item>(`/api/v1/${path}`))));
    return found?.kind === 'listed' ? found.items : [];
  };
  const all = await list<SandboxEvent>('events?fieldSelector=reason%3DFailedCreatePodSandBox');
  // Each try has an event of its own if the message names its sandbox.
  const events = [...Map.groupBy(all, ({ involvedObject }) => involvedObject.uid).values()]
    .filter((own) => own.reduce((tries, { count = 1 }) => tries + count, 0) > 2)
    .flat();
  const pods = events.length === 0 ? [] : await list<PodObject>('pods?fieldSelector=status.phase%3DPending');
  const problems = pods.flatMap(({ metadata: { uid, name, namespace }, spec: { nodeName = '' }, status }): readonly Problem[] => {
    const { message } = events.findLast(({ involvedObject }) => involvedObject.uid === uid) ?? {};
    const waits = status?.conditions?.some(({ type, status: is }) => type === 'PodReadyToStartContainers' && is === 'False');
    if (message === undefined || !waits) return [];
    const why = message.replace(/.*desc = |failed to setup network for sandbox "\w+": /g, '');
    const problem = cannotStart(nodeName, why, `kubectl -n ${namespace} describe pod ${name}; on that host: ls /etc/cni/net.d`);
    if (/setup network/.test(message) && !/network-?attachment/i.test(message)) return [problem];
    return [{ ...problem, severity: 'warning', message: `the pod ${namespace}/${name} does not start: ${reasonIn(why)}` }];
  });
  return [...Map.groupBy(problems, ({ host }) => host).values()].flatMap(
    (same) => same.find(({ severity }) => severity === 'error') ?? same.slice(0, 1),
  );
}
