/** What would keep Traefik from serving: too few nodes, ports or an address in use, and other definitions of the Gateway API. */

import { hostListeners } from '../../components/host/listeners.ts';
import type { Addon } from '../../model/addon.ts';
import type { Problem } from '../../model/check.ts';
import { nodes, reachableHosts } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { fieldsOf } from '../../model/json.ts';
import { balancerAddresses } from '../../model/readiness.ts';
import { listed, plural } from '../../model/text.ts';
import { askKubectl, getObjects, servedApis } from '../install/live-objects.ts';
import { type AddonInput, addonProblem } from '../named-addon.ts';
import { ownerKey, titleOf } from '../objects.ts';

export const namespace = 'trivet-ingress';
export const gatewayVersion = 'gateway.networking.k8s.io/v1';

const error = (message: string, remedy: string): Problem => addonProblem('error', 'ingress', message, remedy);

export async function ingressProblems(addon: Addon, input: AddonInput): Promise<readonly Problem[]> {
  const { address, replicas = 2, gatewayApi = 'install' } = addon;
  const hosts = await eligibleHosts(addon, input);
  const few = `it needs ${plural(Number(replicas), 'node')}, one for each replica, and can run on ${hosts.length}`;
  const found = await Promise.all([
    hosts.length < Number(replicas)
      ? error(few, 'set replicas or nodeSelector in its entry, as in spec.addons: [{name: ingress, replicas: 1}]')
      : [],
    address === undefined ? portProblems(hosts, input) : addressProblems(String(address), input),
    gatewayApi === 'none' ? [] : gatewayProblems(gatewayApi === 'existing', input),
  ]);
  return found.flat();
}

async function eligibleHosts({ nodeSelector }: Addon, input: AddonInput): Promise<readonly Host[]> {
  const live = nodeSelector === undefined ? [] : await getObjects(input, ['nodes']);
  return reachableHosts(input.cluster, nodes(input.cluster)).filter(({ name, labels, taints }) => {
    const node = live.find(({ metadata }) => metadata.name === name);
    const all = { ...fieldsOf(node?.metadata.labels), ...labels };
    // A node that is still to join gets labels of Kubernetes then.
    const has = ([key, value]: readonly [string, unknown]) => all[key] === value || (!node && key.includes('kubernetes.io/'));
    const isOpen = taints.every(({ key, effect }) => effect === 'PreferNoSchedule' || key === 'node-role.kubernetes.io/control-plane');
    return isOpen && Object.entries(fieldsOf(nodeSelector)).every(has);
  });
}

/** A host port would silently take the traffic of a program that listens there. */
async function portProblems(hosts: readonly Host[], input: AddonInput): Promise<readonly Problem[]> {
  const format =
    'jsonpath={range .items[*]}{.spec.nodeName} {.metadata.namespace}/{.metadata.name} {.spec.containers[*].ports[*].hostPort}{"\\n"}{end}';
  const { stdout } = await askKubectl(input, [
    'get',
    'pods',
    '-A',
    `--field-selector=status.phase=Running,metadata.namespace!=${namespace}`,
    '-o',
    format,
  ]);
  const pods = stdout
    .split('\n')
    .filter((line) => / (80|443)( |$)/.test(line))
    .map((line) => line.split(' '));
  const remedy = 'stop that, choose other nodes with nodeSelector, or give ingress an address of metallb';
  const each = hosts.map(async (host) => {
    const programs = (await input.read(host, hostListeners([80, 443]))).map(({ process = 'another program' }) => process);
    const users = [...new Set(programs), ...pods.flatMap(([node, pod]) => (node === host.name ? `the pod ${pod}` : []))];
    return users.length === 0
      ? []
      : { ...error(`it needs ports 80 and 443, where ${users.join(' and ')} listens`, remedy), host: host.name };
  });
  return (await Promise.all(each)).flat();
}

async function addressProblems(address: string, input: AddonInput): Promise<readonly Problem[]> {
  return (await getObjects(input, ['services', '--all-namespaces']))
    .filter((service) => service.metadata.namespace !== namespace && balancerAddresses(service).includes(address))
    .map((service) => error(`the ${titleOf(service)} has the address ${address}`, 'choose another address of metallb'));
}

/** Without one of these kinds, Traefik serves no Gateway, and only logs that. */
const kinds = ['GatewayClass', 'Gateway', 'HTTPRoute', 'GRPCRoute', 'TLSRoute', 'BackendTLSPolicy', 'ReferenceGrant'];

async function gatewayProblems(usesExisting: boolean, input: AddonInput): Promise<readonly Problem[]> {
  if (usesExisting) {
    // In a new cluster, an earlier add-on may bring them.
    if (input.master === undefined) return [];
    const served = await servedApis(input);
    const lacking = kinds.filter((kind) => !served.includes(`${gatewayVersion}/${kind}`));
    const remedy = 'let their owner install Gateway API 1.5 or later first, or set gatewayApi: none';
    return lacking.length === 0 ? [] : [error(`the cluster lacks ${listed(lacking, 7)} in ${gatewayVersion}`, remedy)];
  }
  const found = await getObjects(input, ['customresourcedefinitions', 'gateways.gateway.networking.k8s.io']);
  return found
    .filter(({ metadata }) => metadata.annotations?.[ownerKey] !== 'ingress')
    .map(() =>
      error(
        'the definitions of the Gateway API have another owner',
        'set gatewayApi: existing in its entry of spec.addons, or gatewayApi: none',
      ),
    );
}
