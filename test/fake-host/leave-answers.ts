/** Simulates how hosts leave a fake cluster: drain, the removal of etcd members and nodes; and the member list of stacked etcd. */

import { controlPlaneLabel } from '../../src/components/nodes/cluster-members.ts';
import type { RunResult } from '../../src/model/connection.ts';
import { leaveHostedEtcd } from './etcd-answers.ts';
import { addressesOf, type FakeCluster, memberData, memberLog, memberRuns, register, runs, serves } from './fake-cluster.ts';
import type { Answer, FakeMachine } from './fake-machine.ts';

export function leaveAnswers(cluster: FakeCluster): Answer {
  return (argv, machine) => {
    const balancer = balancerAnswer(cluster, argv, machine);
    if (balancer !== undefined) return balancer;
    const [shell, flags, script = '', , verb = ''] = argv;
    if (shell === 'curl' && argv.at(-1)?.endsWith(':2380/members')) {
      return healthy(cluster, machine.host.name) ? { stdout: JSON.stringify(membersOf(cluster)) } : { code: 7 };
    }
    if (shell !== 'sh' || flags !== '-c') return undefined;
    if (verb === 'stop_serving' || verb === 'has_stopped') return stopServing(verb, machine);
    if (script.includes('Was the raft log corrupted'))
      return { code: machine.files.has(memberLog) ? 0 : 1, stdout: machine.files.get(memberLog)?.content ?? '' };
    if (script.includes('# register-node.sh')) {
      if (verb !== 'check') register(cluster, machine);
      return { code: cluster.nodes.has(machine.host.name) ? 0 : 1 };
    }
    if (script.includes('etcdutl snapshot status')) {
      const revision = /\d+/.exec(machine.files.get(memberData)?.content ?? '')?.[0];
      return { stdout: revision === undefined ? '' : `{"revision":${revision}}\n` };
    }
    const value = (name: string) => new RegExp(`^${name}='?([^'\\n]*)'?$`, 'm').exec(script)?.[1] ?? '';
    if (
      script.includes('member list -w json') &&
      !cluster.externalEtcd &&
      script.includes('/etc/kubernetes/pki/etcd/healthcheck-client.crt')
    ) {
      return { stdout: memberList(cluster, machine) };
    }
    if (script.includes("Removes trivet's files and units") || script.includes('# member-sources.sh')) return {};
    const keepsFenced = script.includes('keep-fenced.sh run ');
    const leaves = ['# leave-etcd.sh', '# delete-node.sh', '#   bar-worker.sh'].some((name) => script.includes(name));
    if (!leaves && !keepsFenced) return undefined;
    if (!machine.files.has('/etc/kubernetes/admin.conf') || !serves(cluster)) return { code: 1, stderr: 'connection refused\n' };
    if (script.includes('# leave-etcd.sh')) {
      return cluster.externalEtcd ? leaveHostedEtcd(cluster, verb, value('address')) : leaveEtcd(cluster, verb, value('address'));
    }
    if (script.includes('#   bar-worker.sh')) return barWorker(cluster, verb, value('node'), value('record'));
    if (keepsFenced) return keepFenced(cluster, verb, value('hosts'), value('records'));
    return deleteNode(cluster, verb, value('node'), value('record'));
  };
}

/** Not the state of the unit, which also stands for its member of etcd. */
const stoppedKubelets = new WeakSet<object>();

function stopServing(verb: string, { units }: FakeMachine): Partial<RunResult> {
  const kubelet = units.get('kubelet.service');
  if (kubelet?.active !== true) return {};
  if (verb === 'stop_serving') stoppedKubelets.add(kubelet);
  return { code: stoppedKubelets.has(kubelet) ? 0 : 1 };
}

/** trivet-fence-balancer, and the record of a removed load balancer. Any of them that runs keepalived holds the VIP. */
function balancerAnswer(cluster: FakeCluster, argv: readonly string[], machine: FakeMachine): Partial<RunResult> | undefined {
  const joined = '/var/lib/trivet/balancer-joined';
  const [program = '', verb, script = '', name, , address = ''] = argv;
  if (program.endsWith('/fence-balancer') && verb === 'join') {
    machine.put(joined, {});
    return {};
  }
  if (script.endsWith('/fence-balancer member')) return { code: machine.files.has(joined) ? 0 : 1 };
  if (name === 'balancer-witness') {
    const fenced = machine.files.get('/etc/trivet/fenced-peers')?.content.includes(`${address}\n`) ? 'fenced\n' : '';
    return { stdout: `${runs(machine, 'keepalived.service') ? 'vip\n' : ''}${fenced}${cluster.anonymous ? 'readable\n' : ''}` };
  }
  const record = /(trivet.dev\/removed-balancer-[0-9.]+)(?:=|": ")(\d+)/.exec(script);
  if (record === null) return undefined;
  const annotation = `${record[1]}=${record[2]}`;
  if (script.includes(' annotate ')) cluster.applied.add(annotation);
  return { code: cluster.applied.has(annotation) ? 0 : 1 };
}

/** A member that has lost its address cannot be reached. */
function healthy(cluster: FakeCluster, name: string): boolean {
  const machine = cluster.machines.get(name);
  return addressesOf(machine)?.includes(cluster.members.get(name)?.address ?? '') !== false && memberRuns(machine);
}

function membersOf(cluster: FakeCluster) {
  return [...cluster.members].map(([name, { address, learner }], index) => ({
    ID: index + 1,
    name,
    peerURLs: [`https://${address}:2380`],
    clientURLs: [`https://${address}:2379`],
    isLearner: learner,
  }));
}

function memberList(cluster: FakeCluster, machine: FakeMachine): string {
  if (!healthy(cluster, machine.host.name) || !cluster.members.has(machine.host.name) || !serves(cluster)) return '';
  const members = membersOf(cluster);
  const statuses = members
    .filter(({ name }) => healthy(cluster, name))
    .map(({ ID }) => ({ Status: { header: { member_id: ID }, leader: 1 } }));
  return `${JSON.stringify({ members })}\n${JSON.stringify(statuses)}\n`;
}

function leaveEtcd(cluster: FakeCluster, verb: string, address: string): Partial<RunResult> {
  const name = [...cluster.members].find(([, member]) => member.address === address)?.[0];
  if (verb === 'check' || name === undefined) return { code: name === undefined ? 0 : 1 };
  const voters = [...cluster.members].filter(([, { learner }]) => !learner).map(([voter]) => voter);
  const left = voters.filter((voter) => voter !== name);
  if (healthy(cluster, name) && left.filter((voter) => healthy(cluster, voter)).length <= left.length / 2) {
    return { code: 1, stderr: 'etcdserver: unhealthy cluster\n' };
  }
  cluster.members.delete(name);
  return {};
}

function deleteNode(cluster: FakeCluster, verb: string, name: string, record: string): Partial<RunResult> {
  const recorded = record === '' || [...cluster.applied].some((one) => one.startsWith(record));
  if (verb === 'check') return { code: cluster.nodes.has(name) || !recorded ? 1 : 0 };
  const machine = cluster.nodes.get(name)?.machineId || 'unknown';
  if (record !== '') cluster.applied.add(`${record}${machine}`);
  cluster.nodes.delete(name);
  // Its apiserver; with stacked etcd, its member has left before.
  cluster.members.delete(name);
  return {};
}

function barWorker(cluster: FakeCluster, verb: string, name: string, record: string): Partial<RunResult> {
  if (verb !== 'check') cluster.applied.add(`${record}${cluster.nodes.get(name)?.machineId || 'unknown'}`);
  return { code: [...cluster.applied].some((one) => one.startsWith(record)) ? 0 : 1 };
}

/** As keep-fenced.sh, for control-plane nodes. */
function keepFenced(cluster: FakeCluster, verb: string, hosts: string, records: string): Partial<RunResult> {
  const unlisted = [...cluster.nodes].filter(([name, { labels }]) => controlPlaneLabel in labels && !` ${hosts}`.includes(` ${name}=`));
  const missing = records.split(' ').filter((record) => record !== '' && !cluster.applied.has(record));
  if (verb === 'check') return { code: unlisted.length + missing.length === 0 ? 0 : 1 };
  for (const record of missing) cluster.applied.add(record);
  for (const [name] of unlisted) deleteNode(cluster, 'delete', name, `trivet-removed-${name}-`);
  return {};
}
