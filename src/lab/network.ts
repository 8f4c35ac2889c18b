/** The isolated network of a lab: a switch in its own namespace, and a namespace and a cable for each host. */

import { readdir } from 'node:fs/promises';
import { runLocal } from '../local/run-local.ts';
import { labHostId, switchNamespace } from './lab-names.ts';
import { gatewayOf, hardwareAddress, type LabHost, labNetwork } from './lab-plan.ts';
import { runTool, toolPath } from './run-tool.ts';

const { controller, prefixLength } = labNetwork;

/** Creates the switch if it does not exist, and replaces an incomplete one. */
export async function ensureSwitch(lab: string): Promise<void> {
  const namespace = switchNamespace(lab);
  if (await linkIsUp(namespace, 'br0')) return;
  await addNamespace(namespace);
  // Bridged traffic must bypass the switch's packet filter. Forwarding lets connections to the outside fail immediately as unreachable.
  // Redirects would make neighbours of the hosts of two subnets.
  const settings =
    'cd /proc/sys/net; echo 1 > ipv4/ip_forward; echo 0 | tee bridge/bridge-nf-call-iptables ipv4/conf/*/send_redirects > /dev/null';
  await runTool(['ip', 'netns', 'exec', namespace, 'sh', '-c', `{ ${settings}; } 2> /dev/null; true`]);
  await batch(namespace, [
    'link set lo up',
    'link add br0 type bridge stp_state 0 forward_delay 0',
    `address add ${controller}/${prefixLength} dev br0`,
    'route add unreachable default',
    'link set br0 up',
  ]);
}

/** Creates the network namespace of a host and its cable to the switch. A host with its own kernel needs only the cable. */
export async function connectHost(lab: string, host: LabHost): Promise<void> {
  const inside = labHostId(lab, host.name);
  await disconnectHost(lab, host.name);
  if (host.kind === 'uml') {
    await batch(switchNamespace(lab), [`tuntap add dev ${host.name} mode tap`, `link set ${host.name} master br0 up`]);
    return;
  }
  await addNamespace(inside);
  const address = hardwareAddress(host.address);
  await batch(switchNamespace(lab), [
    `link add ${host.name} type veth peer name eth0 address ${address} netns ${inside}`,
    `link set ${host.name} master br0 up`,
  ]);
  await batch(inside, [
    'link set lo up',
    `address add ${host.address}/${prefixLength} dev eth0`,
    'link set eth0 up',
    `route add default via ${gatewayOf(host)}`,
  ]);
  if (gatewayOf(host) !== controller) await batch(switchNamespace(lab), [`address replace ${gatewayOf(host)}/${prefixLength} dev br0`]);
  if (host.filterSources) await filterSources(lab, host);
}

export async function filterSources(lab: string, { name, address }: LabHost): Promise<void> {
  const rules = `table bridge ${name} { chain in { type filter hook prerouting priority 0; }; }
flush table bridge ${name}
add rule bridge ${name} in iifname "${name}" ip saddr != ${address} ip saddr != ${labNetwork.vip} drop\n`;
  await runTool(['ip', 'netns', 'exec', switchNamespace(lab), 'nft', rules]);
}

/** Disconnects the cable at the switch: no further frame of the host arrives anywhere. */
export async function pullCable(lab: string, host: string): Promise<void> {
  await attempt(['ip', '-n', switchNamespace(lab), 'link', 'set', host, 'down']);
}

/** Removes the cable and the namespace. Closing sockets may keep the namespace alive for a while, but it is disconnected. */
export async function disconnectHost(lab: string, host: string): Promise<void> {
  await attempt(['ip', '-n', switchNamespace(lab), 'link', 'delete', host]);
  await removeNamespace(labHostId(lab, host));
}

export async function removeNamespace(namespace: string): Promise<void> {
  if ((await namespaces()).includes(namespace)) await attempt(['ip', 'netns', 'delete', namespace]);
}

export async function cableIsUp(lab: string, { name, kind }: LabHost): Promise<boolean> {
  if (!(await linkIsUp(switchNamespace(lab), name))) return false;
  return kind === 'uml' || linkIsUp(labHostId(lab, name), 'eth0');
}

/** Returns all named network namespaces of this computer. */
export async function namespaces(): Promise<readonly string[]> {
  return readdir('/run/netns').catch(() => []);
}

/** Deletes an existing one first: a killed `ip netns add` leaves a name without a namespace. */
async function addNamespace(namespace: string): Promise<void> {
  await removeNamespace(namespace);
  await runTool(['ip', 'netns', 'add', namespace]);
}

async function linkIsUp(namespace: string, link: string): Promise<boolean> {
  if (!(await namespaces()).includes(namespace)) return false;
  const result = await attempt(['ip', '-n', namespace, '-o', 'link', 'show', 'dev', link, 'up']);
  return result.code === 0 && result.stdout.trim() !== '';
}

function batch(namespace: string, lines: readonly string[]): Promise<string> {
  return runTool(['ip', '-n', namespace, '-batch', '-'], { stdin: `${lines.join('\n')}\n` });
}

function attempt(argv: readonly string[]) {
  return runLocal(argv, { env: { PATH: toolPath() } });
}
