/** Check: the cluster file lists the members of the running cluster with the same name, address and role. Only workers may be missing. */

import type { Check, Problem } from '../../model/check.ts';
import { type Cluster, masters, movesEndpoint, nodes } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { etcdMembers, hostOf } from '../etcd/etcd-members.ts';
import { membershipAccess } from '../etcd/members-seen-by.ts';
import { hostsFile } from '../host/hosts-file.ts';
import { kubernetesState } from '../kubeadm/kubernetes-state.ts';
import { nodeLists } from './cluster-nodes.ts';

export const controlPlaneLabel = 'node-role.kubernetes.io/control-plane';

/** `role` is undefined if only the name and address are known. */
interface Member {
  readonly name: string;
  readonly address: string | undefined;
  readonly role: 'control-plane node' | 'worker' | 'etcd member' | undefined;
  readonly ready?: boolean;
}

/**
 * A missing line does not remove a host: the others would drop it from their VRRP peers, and once it boots again two hosts would hold the
 * virtual IP. The same happens if a host is renamed or gets another address.
 */
export const clusterMembers: Check = {
  name: 'cluster-members',
  run: async ({ cluster, hosts, read }) => {
    const control = masters(cluster).filter((host) => hosts.includes(host));
    const states = await Promise.all(control.map(async (host) => ({ host, state: await read(host, kubernetesState) })));
    const complete = states.filter(({ state }) => state.completed && state.hasAdminKubeconfig).map(({ host }) => host);
    // Workers that the cluster file lists as control-plane nodes.
    const leaving = new Set(cluster.leaving?.map(({ host }) => host.name));
    const changed = states.filter(({ host, state }) => state.completed && !state.hasApiserverManifest && !leaving.has(host.name));
    const members = await membersOf(cluster, complete, read);
    const listed = new Set([...cluster.hosts.flatMap(({ name, internalAddress }) => [name, internalAddress]), ...leaving]);
    // A move would take the endpoint away from one that runs.
    const isTolerated = ({ name, address = '', role, ready }: Member) =>
      role === 'worker' && !listed.has(name) && !listed.has(address) && !(ready && movesEndpoint(cluster));
    const { unlisted = [], others = [] } = Object.groupBy(members, (member) => (isTolerated(member) ? 'unlisted' : 'others'));
    return [
      ...unlistedWorkers(unlisted),
      ...others.filter((member) => !leaves(cluster, member)).flatMap((member) => differences(cluster, member)),
      ...changed.map(({ host }) => changedRole(host.name, 'worker')),
    ];
  },
};

/** Reads the members from the first apiserver that answers; without one, from the hosts that the last `up` wrote to /etc/hosts. */
async function membersOf(cluster: Cluster, complete: readonly Host[], read: ReadFact): Promise<readonly Member[]> {
  for await (const [host, known] of nodeLists(complete, read)) {
    const etcd = cluster.etcd.name === 'foreign' ? [] : await read(host, etcdMembers(membershipAccess(cluster, host)));
    const others = etcd.filter(({ name }) => name !== '' && (!known.some((node) => node.name === name) || lacksEtcd(cluster, name)));
    const listed = known.map(({ name, internalAddress, labels, ready }) => ({
      name,
      ready,
      address: internalAddress,
      role: controlPlaneLabel in labels ? ('control-plane node' as const) : ('worker' as const),
    }));
    return [...listed, ...others.map(({ name, clientUrl }) => ({ name, address: hostOf(clientUrl), role: 'etcd member' as const }))];
  }
  const [first] = complete;
  if (first === undefined) return [];
  const entries = (await read(first, hostsFile)).filter((entry) => entry.ours && !entry.names.includes(cluster.endpoint.domain));
  return entries.flatMap(({ address, names }) => names.map((name) => ({ name, address, role: undefined })));
}

/** Autoscalers and virtual kubelets add nodes of their own. */
function unlistedWorkers(workers: readonly Member[]): readonly Problem[] {
  if (workers.length === 0) return [];
  const names = workers.slice(0, 5).map(({ name }) => name);
  const more = workers.length > names.length ? ` and ${workers.length - names.length} more` : '';
  const [are, them] = workers.length === 1 ? ['is a node', 'it'] : ['are nodes', 'them'];
  const message = `${names.join(', ')}${more} ${are} of this cluster, but not in the cluster file: trivet does not configure, upgrade or remove ${them}`;
  return [{ ...problem(message, 'if a line is missing, restore it; to remove a node: trivet remove NAME'), severity: 'warning' }];
}

/** A node that has a member of a hosted etcd, but is listed without the role etcd. */
function lacksEtcd({ etcd, hosts }: Cluster, name: string): boolean {
  return etcd.name === 'hosted' && hosts.some((host) => host.name === name && !host.roles.includes('etcd'));
}

/** False with a different address than in the cluster file: its etcd member would stay behind, and count for the quorum. */
function leaves({ leaving = [] }: Cluster, { name, address }: Member): boolean {
  return leaving.some(({ host }) => host.name === name && (address === undefined || host.internalAddress === address));
}

function differences(cluster: Cluster, { name, address, role }: Member): readonly Problem[] {
  const listed = [...cluster.hosts, ...(cluster.leaving ?? []).map((one) => one.host)];
  const host = listed.find((candidate) => candidate.name === name);
  const renamed = cluster.hosts.find((candidate) => candidate.internalAddress === address);
  if (host === undefined && renamed !== undefined) {
    return [
      problem(`${name} (${address}) is named ${renamed.name} in the cluster file`, `restore the name ${name}: a node cannot be renamed`),
    ];
  }
  if (host === undefined) {
    const listed = role === 'worker' ? 'worker' : role === 'etcd member' && cluster.etcd.name === 'hosted' ? 'etcd' : 'master';
    const line = `{ name: ${name}, address: ${address ?? 'ADDRESS'}, roles: [${listed}] }`;
    const what = role === undefined ? 'a host of this cluster' : `${role === 'etcd member' ? 'an' : 'a'} ${role} of this cluster`;
    return [
      problem(
        `${name}${address === undefined ? '' : ` (${address})`} is ${what}, but is not in the cluster file`,
        `to keep it, restore its line${role === undefined ? '' : `: ${line}`} (up skips a host that is off); to remove it: trivet remove ${name}`,
      ),
    ];
  }
  if (address !== undefined && address !== host.internalAddress) {
    return [problem(`${name} has the address ${address}, and the cluster file says ${host.internalAddress}`, addressRemedy(host, address))];
  }
  if (role === 'etcd member' && lacksEtcd(cluster, name)) {
    return [
      problem(
        `${name} has an etcd member, and the cluster file does not give it the role etcd`,
        `add etcd to its roles; a host leaves etcd and the cluster together: trivet remove ${name}`,
      ),
    ];
  }
  // A control-plane node that is still joining has no role label yet. A complete worker is detected by its files.
  if (role === 'control-plane node' && !host.roles.includes('master')) return [changedRole(name, role)];
  if (role === 'worker' && !nodes(cluster).includes(host)) return [changedRole(name, role)];
  return [];
}

/** `up` renumbers a host that answers at its new address; this one does not, or is another machine. */
function addressRemedy({ name, internalAddress, adopted }: Host, address: string): string {
  const restore = `restore ${address}: certificates, etcd and the other hosts use it`;
  if (adopted) return `${restore}. To change it: trivet renumber ${name} ${internalAddress}, which lets trivet set up the host`;
  return `${restore}. If ${name} itself has moved, make it reachable at ${internalAddress}, and run the same command again; if another machine takes its place: restore the line, then trivet replace ${name} ${internalAddress}`;
}

function changedRole(name: string, role: 'control-plane node' | 'worker'): Problem {
  const roles = role === 'worker' ? 'worker' : 'master';
  return problem(
    `${name} is a ${role}, and the cluster file gives it another role`,
    `restore its role: roles: [${roles}]. To change it: trivet remove ${name}, then add its line again with the new role, and run trivet up`,
  );
}

function problem(message: string, remedy: string): Problem {
  return { severity: 'error', check: 'cluster-members', message, remedy };
}
