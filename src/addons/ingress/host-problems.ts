/** What stands between Traefik and ports 80 and 443 of a node: the API's endpoint, another program, or the firewall. */

import { hostListeners } from '../../components/host/listeners.ts';
import { ingressPorts, portState } from '../../components/pod-network/host-ports.ts';
import { type Addon, kindOf } from '../../model/addon.ts';
import type { Problem } from '../../model/check.ts';
import type { Host } from '../../model/host.ts';
import { askKubectl } from '../install/live-objects.ts';
import type { AddonInput } from '../named-addon.ts';
import { eligibleHosts, error, namespace } from './problems.ts';

const elsewhere = 'choose other nodes with nodeSelector, or give ingress an address of metallb';

export async function hostProblems(addon: Addon, input: AddonInput, host: Host): Promise<readonly Problem[]> {
  if (addon.address !== undefined || !(await eligibleHosts(addon, input)).includes(host)) return [];
  const found = await Promise.all([takenEndpoint(input, host), listeners(input, host), firewall(addon, input, host)]);
  return found.flat().map((problem) => ({ ...problem, host: host.name }));
}

/** For a cluster whose endpoint moves. */
export async function endpointProblems(input: AddonInput): Promise<readonly Problem[]> {
  const addon = input.cluster.addons?.find((one) => one.name === 'ingress' && kindOf(one) === 'named' && one.address === undefined);
  if (addon === undefined || !ingressPorts.includes(input.cluster.endpoint.port)) return [];
  return (await eligibleHosts(addon, input)).flatMap((host) => takenEndpoint(input, host));
}

/** Also while nothing listens there yet. */
function takenEndpoint({ cluster }: AddonInput, host: Host): readonly Problem[] {
  const taken = cluster.scheme.ports(cluster, host).filter(({ port }) => ingressPorts.includes(port));
  return taken.map(({ port }) => ({
    ...error(`it would take port ${port} from the endpoint of the API`, `give controlPlaneEndpoint another port, ${elsewhere}`),
    host: host.name,
  }));
}

/** A host port would silently take the traffic of a program that listens there. */
async function listeners(input: AddonInput, host: Host): Promise<readonly Problem[]> {
  const format =
    'jsonpath={range .items[*]}{.spec.nodeName} {.metadata.namespace}/{.metadata.name} {.spec.containers[*].ports[*].hostPort}{"\\n"}{end}';
  const selector = `--field-selector=status.phase=Running,metadata.namespace!=${namespace}`;
  const [{ stdout }, programs] = await Promise.all([
    askKubectl(input, ['get', 'pods', '-A', selector, '-o', format]),
    input.read(host, hostListeners(ingressPorts)),
  ]);
  const pods = stdout.split('\n').filter((line) => line.startsWith(`${host.name} `) && / (80|443)( |$)/.test(line));
  const users = [
    ...new Set(programs.map(({ process = 'another program' }) => process)),
    ...pods.map((line) => `the pod ${line.split(' ')[1]}`),
  ];
  return users.length === 0 ? [] : [error(`it needs ports 80 and 443, where ${users.join(' and ')} listens`, `stop that, ${elsewhere}`)];
}

/** Earlier releases have served these ports whatever the firewall said. */
async function firewall({ restricted }: Addon, { cluster, read }: AddonInput, host: Host): Promise<readonly Problem[]> {
  if (restricted === true || host.adopted) return [];
  const { closed, isBypassed, firewalls } = await read(host, portState(cluster, host));
  if (closed.length === 0) return [];
  const open = firewalls.includes('ufw')
    ? `ufw allow ${closed.join()}/tcp`
    : firewalls.includes('firewalld')
      ? `firewall-cmd --permanent ${closed.map((port) => `--add-port=${port}/tcp`).join(' ')} && firewall-cmd --reload`
      : `accept tcp dport { ${closed.join(', ')} } in the input chain of its firewall`;
  const message = `the firewall refuses port ${closed.join(' and ')}`;
  const remedy = `${open}; or, if it is meant to refuse clients, set restricted: true in the entry of ingress`;
  return isBypassed
    ? [error(`${message}, where Traefik has served anyway, and would no longer`, remedy)]
    : [{ ...error(`${message}, so clients will not reach Traefik: ${remedy}`, ''), severity: 'warning' }];
}
