/** Phase: host names; kernel modules and sysctls where containers run or packets are forwarded. */

import { type Cluster, hasOwnRecords, nodes } from '../../model/cluster.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import type { Host } from '../../model/host.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { keepStep } from '../kernel-state/kernel-state.ts';
import { fileStep, stepOf } from '../steps.ts';
import { schemeRecordPath } from './endpoint-as-built.ts';
import { hostsSteps } from './hosts-steps.ts';
import { keepUsersFiles } from './kept-files.ts';

export const machine: Phase = {
  name: 'machine',
  summary: 'names, kernel modules and sysctls',
  usualSeconds: 2,
  hosts: (cluster) => cluster.hosts.filter((host) => hasOwnRecords(cluster, host)),
  adopted: true,
  plan: (input) => machineSteps(input, { withEndpoint: true }),
};

/** `withEndpoint`: also the lines in /etc/hosts and the record of the scheme, which a move of the endpoint changes later. */
export async function machineSteps(
  { cluster, host, read }: PlanInput,
  { withEndpoint }: { readonly withEndpoint: boolean },
): Promise<readonly Step[]> {
  const step = stepOf(host, 'machine');
  const clusterName = fileStep(host, 'machine/cluster', '/var/lib/trivet/cluster', `${cluster.name}\n`, {
    title: 'record the name of the cluster',
  });
  const ofEndpoint = [
    // Preflight refuses another one from then on: its check scheme-change.
    fileStep(host, 'machine/scheme', schemeRecordPath, `${cluster.scheme.variant}\n`, { title: 'record the scheme' }),
    ...(await hostsSteps({
      host,
      read,
      phase: 'machine',
      title: host.adopted ? 'add the endpoint to /etc/hosts' : 'add the endpoint and all hosts to /etc/hosts',
      content: hostsBlock(cluster, host),
    })),
  ];
  const names = [clusterName, ...(withEndpoint ? ofEndpoint : [])];
  if (host.adopted) return names;
  const isNode = nodes(cluster).includes(host);
  // LVS forwards packets for other hosts.
  const sysctls = isNode ? sysctlsOfNodes(cluster) : cluster.scheme.packages(cluster, host).includes('ipvsadm') ? [forwarding] : [];
  const modules = [
    fileStep(host, 'machine/modules-file', '/etc/modules-load.d/trivet.conf', '# Written by trivet.\noverlay\nbr_netfilter\n', {
      title: 'load the kernel modules at boot',
    }),
    step('modules', 'load the kernel modules overlay and br_netfilter', {
      kind: 'command',
      argv: ['sh', '-c', 'grep -qw overlay /proc/filesystems || modprobe overlay; test -d /proc/sys/net/bridge || modprobe br_netfilter'],
      check: ['sh', '-c', 'grep -qw overlay /proc/filesystems && test -d /proc/sys/net/bridge'],
      timeoutSeconds: 30,
      hint: 'the kernel has no such module: install the distribution kernel package that carries overlay and br_netfilter',
    }),
  ];
  const settings = [
    fileStep(
      host,
      'machine/sysctl-file',
      '/etc/sysctl.d/90-trivet.conf',
      `# Written by trivet.\n${sysctls.map(([key, value]) => `${key} = ${value}\n`).join('')}`,
      { title: 'set the sysctls at boot' },
    ),
    step('sysctl', 'set the sysctls', {
      kind: 'command',
      argv: ['sh', '-ec', sysctls.map(([key, value]) => `echo ${value} > ${procPath(key)}`).join('\n')],
      check: ['sh', '-c', sysctls.map(([key, value]) => `test "$(cat ${procPath(key)})" = ${value}`).join(' && ')],
      timeoutSeconds: 30,
      hint: 'root cannot set them on this host: is it a container with a read-only /proc/sys/net?',
    }),
    keepStep(host, 'machine/keep-sysctls', {
      name: 'host',
      sysctls: sysctls.map(([key, value]) => [key.replaceAll('.', '/'), value] as const),
    }),
  ];
  return [...names, ...(isNode ? [keepUsersFiles(host), ...modules, ...limitSteps(host)] : []), ...(sysctls.length > 0 ? settings : [])];
}

/** With the kernel's 128 instances for all of root's processes, pods fail with "too many open files". */
const limits = Object.entries({ 'fs.inotify.max_user_instances': 8192, 'fs.inotify.max_user_watches': 524_288 });

/** The files of the administrator come later, and higher values stay. */
function limitSteps(host: Host): readonly Step[] {
  const text = `# Written by trivet.\n${limits.map(([key, value]) => `${key} = ${value}\n`).join('')}`;
  const isEnough = ([key, value]: (typeof limits)[number]) => `test "$(cat ${procPath(key)})" -ge ${value}`;
  return [
    fileStep(host, 'machine/limits-file', '/etc/sysctl.d/00-trivet-limits.conf', text, { title: 'raise the limits of inotify at boot' }),
    stepOf(host, 'machine')('limits', 'raise the limits of inotify', {
      kind: 'command',
      argv: ['sh', '-ec', limits.map((limit) => `${isEnough(limit)} || echo ${limit[1]} > ${procPath(limit[0])}`).join('\n')],
      check: ['sh', '-c', limits.map(isEnough).join(' && '), 'has-limits'],
      timeoutSeconds: 30,
      // A container may not set them.
      optional: true,
    }),
  ];
}

/** trivet's lines in /etc/hosts: the endpoint and, on hosts that trivet set up, all hosts. */
export function hostsBlock({ endpoint, hosts }: ClusterSpec, { adopted }: Pick<Host, 'adopted'>): string {
  // The endpoint of an adopted cluster may have no name.
  const named = endpoint.domain === endpoint.address ? '' : `${endpoint.address} ${endpoint.domain}\n`;
  if (adopted) return named;
  let block = blocks.get(hosts);
  if (block?.named !== named)
    block = { named, text: `${named}${hosts.map(({ internalAddress, name }) => `${internalAddress} ${name}\n`).join('')}` };
  blocks.set(hosts, block);
  return block.text;
}

/** All hosts share one text: a copy for each would grow with the square of their number. */
const blocks = new WeakMap<readonly Host[], { readonly named: string; readonly text: string }>();

const forwarding = ['net.ipv4.ip_forward', '1'] as const;

/** The kubelet refuses to start if it may not set the second group itself. */
function sysctlsOfNodes({ kubernetes: { kubeadm } }: Cluster) {
  return kubeadm.kubelet.protectKernelDefaults === true ? [...ofNodes, ...ofProtectedKubelets] : ofNodes;
}

const ofProtectedKubelets = [
  ['vm.overcommit_memory', '1'],
  ['vm.panic_on_oom', '0'],
  ['kernel.panic', '10'],
  ['kernel.panic_on_oops', '1'],
] as const;

const ofNodes = [forwarding, ['net.bridge.bridge-nf-call-iptables', '1'], ['net.bridge.bridge-nf-call-ip6tables', '1']] as const;

function procPath(key: string): string {
  return `/proc/sys/${key.replaceAll('.', '/')}`;
}
