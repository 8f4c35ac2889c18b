/** Phases that lead the clients on all nodes to the new endpoint, while both serve. */

import { type Cluster, masters, nodes } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { JsonObject } from '../../model/json.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { requestAction } from '../drain/cluster-objects.ts';
import { clusterTraces } from '../host/cluster-traces.ts';
import { hostsBlock } from '../host/host.ts';
import { hostsSteps } from '../host/hosts-steps.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { addonWorkloads } from '../kubeadm-addons/addon-workloads.ts';
import { rewritten } from '../kubeadm-addons/config-maps.ts';
import { restartSteps } from '../kubeadm-addons/restart-kube-proxy.ts';
import { type ShellParameters, shellProgram } from '../shell-program.ts';
import { between, type EndpointMove, nameIn, portsLeft } from './endpoint-move.ts';

const membersOf = ({ members }: EndpointMove, hosts: readonly Host[]) => hosts.filter(({ name }) => members.includes(name));
const isAddress = (name: string) => /^[\d.]+$/.test(name);

/** Stops the move if one node does not reach the endpoint. Every phase after it relies on both endpoints. */
export function endpointAnswers(move: EndpointMove): Phase {
  const middle = between(move);
  const name = move.to.endpoint.domain;
  const { address: former, port: formerPort } = move.from.endpoint;
  const targets = [
    { address: move.to.endpoint.address, port: move.to.endpoint.port, left: '' },
    ...(middle === undefined ? [] : [{ ...middle, left: `${former}:${formerPort}` }]),
  ];
  return {
    name: 'endpoint-answers',
    summary: 'check the new endpoint from every node',
    usualSeconds: 3,
    hosts: (cluster) => membersOf(move, nodes(cluster)),
    adopted: true,
    plan: async ({ cluster, host }) =>
      targets.map(({ address, port, left }) => ({
        id: `endpoint-answers/${address}-${port}`,
        host: host.name,
        title: `wait until ${address}:${port} answers as ${name}`,
        action: {
          kind: 'wait',
          argv: program('endpoint-answers.sh', { name, address, port, left }),
          everySeconds: 1,
          deadlineSeconds: 240,
          hint: `${cluster.scheme.endpointHint}. All clients still use the former endpoint; trivet endpoint rollback removes the new one`,
        },
      })),
  };
}

/** A firewall or a pod network may treat pods differently from their nodes. No pod reaches an endpoint on its node's loopback address. */
export function podsReachEndpoint(move: EndpointMove): Phase {
  const [former = '', next = ''] = [move.from, move.to].map(({ endpoint: { address, port } }) => `${address}:${port}`);
  return {
    name: 'pods-reach-endpoint',
    summary: 'check the new endpoint from pods',
    usualSeconds: 1,
    hosts: (cluster) => (next.startsWith('127.') ? [] : membersOf(move, nodes(cluster))),
    adopted: true,
    plan: async ({ host }) => [
      {
        id: 'pods-reach-endpoint/wait',
        host: host.name,
        title: `wait until pods reach ${next}`,
        action: {
          kind: 'wait',
          argv: program('pods-reach.sh', { former, next }),
          everySeconds: 1,
          deadlineSeconds: 30,
          hint: 'all clients still use the former endpoint. Allow the new one in your network policies and firewalls, and run the command again. If all pods use the Service kubernetes, which does not change: trivet endpoint move --skip-pod-check',
        },
      },
    ],
  };
}

/** Before kube-proxy restarts: its pods copy /etc/hosts when they start, and never again. */
export function endpointName(move: EndpointMove): Phase {
  const former = move.from.endpoint;
  const renamed = former.domain !== move.to.endpoint.domain && !isAddress(former.domain);
  return {
    name: 'endpoint-name',
    summary: "lead the endpoint's name to the new address in /etc/hosts",
    usualSeconds: 1,
    hosts: (cluster) => membersOf(move, cluster.hosts),
    adopted: true,
    plan: ({ cluster, host, read }) =>
      hostsSteps({
        host,
        read,
        phase: 'endpoint-name',
        title: `${move.to.endpoint.domain} is ${move.to.endpoint.address} in /etc/hosts`,
        content: `${hostsBlock(cluster, host)}${renamed ? `${former.address} ${former.domain}\n` : ''}`,
      }),
  };
}

/** Restarts kube-proxy node by node. None where the pod network replaces it. */
export function kubeProxyEndpoint(move: EndpointMove): Phase {
  return {
    name: 'kube-proxy-endpoint',
    summary: 'lead kube-proxy to the new endpoint',
    usualSeconds: 30,
    hosts: (cluster) => membersOf(move, masters(cluster)),
    adopted: true,
    plan: async (input) => ((await completedMaster(input.cluster, input.read)) === input.host ? newServerSteps(input, move.servers) : []),
  };
}

/** On a complete control-plane node: names the endpoint in cluster-info and for kube-proxy. */
export async function newServerSteps(input: PlanInput, servers: EndpointMove['servers']): Promise<readonly Step[]> {
  const { cluster, host, read } = input;
  const { kubeProxy } = await read(host, addonWorkloads);
  const maps = [
    configMapStep(servers, host, 'kube-public', 'cluster-info', 'name the endpoint for nodes that join'),
    ...(kubeProxy === undefined ? [] : [configMapStep(servers, host, 'kube-system', 'kube-proxy', 'name the endpoint for kube-proxy')]),
  ];
  return [...(servers.from === servers.to ? [] : maps), ...restartSteps(input, 'kube-proxy-endpoint', kubeProxy, endpointVersion(cluster))];
}

/** Pods that have it were started after the endpoint's name led to this address. */
function endpointVersion({ endpoint: { address, port } }: Cluster): JsonObject {
  return { spec: { template: { metadata: { annotations: { 'trivet.dev/endpoint': `${address}:${port}` } } } } };
}

export function kubeProxyConnected(move: EndpointMove): Phase {
  return {
    name: 'kube-proxy-connected',
    summary: 'check that kube-proxy uses the new endpoint on every node',
    usualSeconds: 2,
    hosts: (cluster) => membersOf(move, nodes(cluster)),
    adopted: true,
    plan: async ({ cluster, host, read }) => {
      const master = await completedMaster(cluster, read);
      if (master === undefined || (await read(master, addonWorkloads)).kubeProxy === undefined) return [];
      const { address, port } = cluster.endpoint;
      return [
        {
          id: 'kube-proxy-connected/wait',
          host: host.name,
          title: `wait until kube-proxy is connected to ${address}:${port}`,
          action: {
            kind: 'wait',
            argv: program('kube-proxy-connected.sh', { address, port }),
            everySeconds: 1,
            deadlineSeconds: 300,
            hint: `kubectl -n kube-system get pods -o wide -l k8s-app=kube-proxy; on that host: tail /var/log/pods/kube-system_kube-proxy*/*/*.log`,
          },
        },
      ];
    },
  };
}

/** For a rolling stage: those that did so before do not restart. */
export function ownApiservers(move: EndpointMove): Phase {
  return {
    name: 'own-apiservers',
    summary: 'let adopted control planes use the apiserver beside them',
    usualSeconds: 1,
    // trivet has never set them up otherwise.
    hosts: (cluster) => membersOf(move, masters(cluster)).filter(({ adopted }) => adopted),
    adopted: true,
    plan: async ({ host, read }) => {
      const own = `${host.internalAddress}:6443`;
      const argv = program('own-apiserver.sh', { own });
      const { kubeletServer } = await read(host, clusterTraces);
      const from = kubeletServer?.replace('https://', '');
      // Neither its own nor one that kubeconfigServers() knows: the address was replaced by hand.
      const isOther = from !== undefined && ![own, move.servers.from, move.servers.to].includes(from);
      const files = '/etc/kubernetes/kubelet.conf';
      return [
        ...(isOther ? [serverStep(host, 'own-kubelet', `name ${own} in ${files}`, { from, to: own, files, kubelet: 'yes' })] : []),
        {
          id: 'own-apiservers/servers',
          host: host.name,
          title: `name ${own} in controller-manager.conf and scheduler.conf`,
          action: {
            kind: 'command',
            argv,
            check: [...argv, '--check'],
            timeoutSeconds: 240,
            hint: 'on that host: journalctl -u kubelet -n 50; tail /var/log/pods/kube-system_kube-{controller-manager,scheduler}-*/*/*.log',
          },
        },
      ];
    },
  };
}

/** For a rolling stage: a kubelet whose URL changes restarts. Those of control-plane nodes use their own apiserver. */
export function kubeconfigServers(move: EndpointMove): Phase {
  const { from, to } = move.servers;
  return {
    name: 'kubeconfigs',
    summary: 'name the new endpoint in kubeconfigs, one node after another',
    usualSeconds: 10,
    hosts: (cluster) => (from === to ? [] : membersOf(move, nodes(cluster))),
    adopted: true,
    plan: async ({ host }) => {
      const step = (id: string, files: readonly string[], kubelet: '' | 'yes') =>
        serverStep(host, id, `name ${to} in ${files.join(', ')}`, { from, to, files: files.join(' '), kubelet });
      const ofKubelet = step('kubelet', ['/etc/kubernetes/kubelet.conf'], 'yes');
      if (!host.roles.includes('master')) return [ofKubelet];
      const ofAdmins = step('admin', ['/etc/kubernetes/admin.conf', '/etc/kubernetes/super-admin.conf', '/root/.kube/config'], '');
      // The address may be that of the kubelet's own apiserver. kubeadm before 1.33 gave these kubelets the endpoint.
      return nameIn(from) === host.internalAddress ? [ofAdmins] : [ofAdmins, ofKubelet];
    },
  };
}

function serverStep(host: Host, id: string, title: string, parameters: ShellParameters): Step {
  const argv = program('kubeconfig-server.sh', { ...parameters, node: host.name });
  return {
    id: `kubeconfigs/${id}`,
    host: host.name,
    title,
    action: {
      kind: 'command',
      argv,
      check: [...argv, '--check'],
      timeoutSeconds: 240,
      hint: 'on that host: journalctl -u kubelet -n 50; the former endpoint still serves',
    },
  };
}

function configMapStep({ from, to }: EndpointMove['servers'], host: Host, namespace: string, map: string, title: string): Step {
  const edit = (text: string) => text.replaceAll(`server: https://${from}\n`, `server: https://${to}\n`);
  const hint = `kubectl -n ${namespace} get configmap ${map} -o yaml`;
  const action = requestAction(host, (api, acts) => rewritten(api, acts, namespace, map, edit), 90, hint);
  return { id: `kube-proxy-endpoint/${map}`, host: host.name, title, action };
}

/** For a rolling stage. The kubelets keep running: only their connections are closed. */
export function kubeletConnections(move: EndpointMove): Phase {
  const { address } = move.from.endpoint;
  return {
    name: 'kubelet-connections',
    summary: 'let the kubelets connect to the new endpoint',
    usualSeconds: 5,
    // An apiserver's own kubelet stays connected to it.
    hosts: (cluster) => membersOf(move, nodes(cluster)).filter(({ internalAddress }) => internalAddress !== address),
    adopted: true,
    plan: async ({ host }) => {
      const argv = program('move-kubelet.sh', { address, ports: portsLeft(move).join(' ') });
      return [
        {
          id: 'kubelet-connections/move',
          host: host.name,
          title: `close the kubelet's connections to ${address}`,
          action: {
            kind: 'command',
            argv,
            check: [...argv, '--check'],
            timeoutSeconds: 90,
            hint: 'on that host: journalctl -u kubelet -n 50; the former endpoint still serves',
          },
        },
      ];
    },
  };
}

/** `$0` is the program's name. */
function program(file: string, parameters: ShellParameters): readonly string[] {
  return ['sh', '-c', shellProgram(`components/endpoint-move/${file}`, parameters), file.replace('.sh', '')];
}
