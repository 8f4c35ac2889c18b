/** What would keep Traefik from serving: too few nodes, an address in use, and other definitions of the Gateway API. */

import type { Addon } from '../../model/addon.ts';
import type { Problem } from '../../model/check.ts';
import { nodes, reachableHosts } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { fieldsOf, recordsOf } from '../../model/json.ts';
import { balancerAddresses } from '../../model/readiness.ts';
import { listed, plural } from '../../model/text.ts';
import { getObjects, servedApis } from '../install/live-objects.ts';
import { type AddonInput, addonProblem } from '../named-addon.ts';
import { type KubeObject, ownerKey, titleOf } from '../objects.ts';

export const namespace = 'trivet-ingress';
export const gatewayVersion = 'gateway.networking.k8s.io/v1';

export const error = (message: string, remedy: string): Problem => addonProblem('error', 'ingress', message, remedy);

export async function ingressProblems(addon: Addon, input: AddonInput): Promise<readonly Problem[]> {
  const { address, replicas = 2, gatewayApi = 'install' } = addon;
  const hosts = await eligibleHosts(addon, input);
  const few = `it needs ${plural(Number(replicas), 'node')}, one for each replica, and can run on ${hosts.length}`;
  const found = await Promise.all([
    hosts.length < Number(replicas)
      ? error(few, 'set replicas or nodeSelector in its entry, as in spec.addons: [{name: ingress, replicas: 1}]')
      : [],
    address === undefined ? [] : addressProblems(String(address), input),
    changedIngresses(input),
    hiddenPaths(input),
    gatewayApi === 'none' ? [] : gatewayProblems(gatewayApi === 'existing', input),
  ]);
  return found.flat();
}

export async function eligibleHosts({ nodeSelector }: Addon, input: AddonInput): Promise<readonly Host[]> {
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

/** NAMESPACE/NAME. `own`: Traefik serves them. `others`: of another class with its controller's name. */
export async function ingressesOf(input: AddonInput): Promise<Readonly<Record<'own' | 'others', readonly string[]>>> {
  const [all, classes] = await Promise.all([
    getObjects(input, ['ingresses.networking.k8s.io', '--all-namespaces']),
    getObjects(input, ['ingressclasses.networking.k8s.io']),
  ]);
  const classOf = ({ spec, metadata }: KubeObject): unknown =>
    fieldsOf(spec).ingressClassName ?? (metadata.annotations?.['kubernetes.io/ingress.class'] || 'traefik');
  const similar = classes.filter(({ spec }) => fieldsOf(spec).controller === 'traefik.io/ingress-controller');
  const named = (name: string) => all.flatMap((one) => (classOf(one) === name ? `${one.metadata.namespace}/${one.metadata.name}` : []));
  return { own: named('traefik'), others: similar.flatMap(({ metadata: { name } }) => (name === 'traefik' ? [] : named(name))) };
}

/** Names the Ingresses that a new Traefik publishes, or that one of an earlier release has published although they are not its own. */
async function changedIngresses(input: AddonInput): Promise<readonly Problem[]> {
  const [{ own, others }, [live]] = await Promise.all([ingressesOf(input), getObjects(input, ['deployment', 'traefik', '-n', namespace])]);
  const warning = (names: readonly string[], what: string) =>
    names.length === 0 ? [] : [addonProblem('warning', 'ingress', `these Ingresses ${what}: ${listed(names, 50)}`, '')];
  if (live === undefined) return warning(own, 'become reachable from outside, as they have the class traefik or none');
  return JSON.stringify(live.spec).includes('own-class@file') ? [] : warning(others, 'are no longer served, as their class is not traefik');
}

/** Traefik prefers the longer rule, and that of a prefix has its path twice. */
async function hiddenPaths(input: AddonInput): Promise<readonly Problem[]> {
  const [all, { own }] = await Promise.all([getObjects(input, ['ingresses.networking.k8s.io', '--all-namespaces']), ingressesOf(input)]);
  const paths = all.flatMap(({ metadata, spec }) => {
    const name = `${metadata.namespace}/${metadata.name}`;
    const isRanked = 'traefik.ingress.kubernetes.io/router.priority' in (metadata.annotations ?? {});
    return recordsOf(own.includes(name) && !isRanked ? fieldsOf(spec).rules : []).flatMap(({ host, http }) =>
      recordsOf(fieldsOf(http).paths).map(({ path = '', pathType }) => ({ name, host, path: String(path), isExact: pathType === 'Exact' })),
    );
  });
  const hides = (prefix: string, path: string) =>
    prefix !== '' && `${path}/`.startsWith(`${prefix}/`) && path.length <= 2 * prefix.length + 21;
  const hidden = paths.filter(
    (one) =>
      one.isExact && paths.some((other) => !other.isExact && other.host === one.host && hides(other.path.replace(/\/$/, ''), one.path)),
  );
  const message = `a prefix wins over the exact path ${listed(
    hidden.map(({ name, path }) => `${path} of ${name}`),
    20,
  )}: give it the pathType Prefix`;
  return hidden.length === 0 ? [] : [addonProblem('warning', 'ingress', message, '')];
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
