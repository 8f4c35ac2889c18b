/** Simulates an external etcd: its user, certificates created by kubeadm, members as systemd units, and etcdctl. */

import { createAuthorityScript, createCertificatesScript, hasCertificates } from '../../src/components/etcd/etcd-certificates.ts';
import { etcdMemberState, joiningMarker } from '../../src/components/etcd/etcd-member-state.ts';
import {
  etcdClientDirectory,
  etcdConfigPath,
  etcdDataDirectory,
  etcdKubeadmPath,
  etcdPki,
  etcdUnit,
  etcdUser,
} from '../../src/components/etcd/etcd-paths.ts';
import { userEtcdState } from '../../src/components/etcd/user-etcd-state.ts';
import type { RunResult } from '../../src/model/connection.ts';
import { type FakeCluster, runs } from './fake-cluster.ts';
import type { Answer, FakeMachine } from './fake-machine.ts';
import { parseDocuments } from './fake-settings.ts';

type Result = Partial<RunResult>;

export function etcdAnswers(cluster: FakeCluster): Answer {
  return (argv, machine) => {
    const [program, flags, script = ''] = argv;
    const line = argv.join(' ');
    if (program === 'useradd') return addUser(machine, argv.at(-1) ?? '');
    if (program === 'getent' && flags === 'passwd') return { code: hasUser(machine, script) ? 0 : 2 };
    if (program === 'cat' && argv.length === 3 && line.includes(etcdPki)) return catBoth(machine, argv.slice(1));
    if (program === 'install' && argv.at(-1) === etcdDataDirectory) return makeData(machine);
    if (script === createAuthorityScript) return makePairs(machine, ['etcd/ca']);
    if (script === createCertificatesScript(true)) return makeCertificates(machine, true);
    if (script === createCertificatesScript(false)) return makeCertificates(machine, false);
    if (line === userEtcdState.argv.join(' ')) return foreignState(machine);
    if (line === etcdMemberState.argv.join(' ')) {
      running(cluster);
      return memberState(machine);
    }
    if (program !== 'sh') return undefined;
    if (argv[3] === 'etcd-alarm') {
      if (argv[4] === 'disarm') cluster.disarm?.();
      return { code: cluster.disarm === undefined ? 0 : 1 };
    }
    if (script.includes('# join-etcd.sh')) return joinEtcd(cluster, machine, argv[4] ?? '');
    if (script.includes(`stat -c '%U %a' ${etcdDataDirectory}`)) return { code: machine.files.has(dataMarker) ? 0 : 1 };
    if (script.includes(' get /registry/ --prefix --limit=1 ')) return { code: serves(cluster, machine, script) ? 0 : 1 };
    if (/(endpoint|get) health/.test(script)) return { code: serves(cluster, machine, script) ? 0 : 1 };
    if (script.includes(' member list -w json')) return serves(cluster, machine, script) ? { stdout: memberList(cluster) } : { code: 1 };
    if (script.includes('> /var/lib/trivet/etcd-cluster.new')) return note(cluster, machine, script);
    return undefined;
  };
}

/** Represents the data directory. */
const dataMarker = `${etcdDataDirectory}/.directory`;
/** Represents the data of a member that has started. */
const dataFile = `${etcdDataDirectory}/member/snap/db`;

function addUser(machine: FakeMachine, user: string): Result {
  machine.put('/etc/passwd', { content: `${machine.files.get('/etc/passwd')?.content ?? ''}${user}:x:998\n` });
  return {};
}

function hasUser(machine: FakeMachine, user: string): boolean {
  return (machine.files.get('/etc/passwd')?.content ?? '').includes(`${user}:`);
}

function catBoth(machine: FakeMachine, paths: readonly string[]): Result {
  const files = paths.map((path) => machine.files.get(path)?.content);
  return { code: files.includes(undefined) ? 1 : 0, stdout: files.join('') };
}

function makeData(machine: FakeMachine): Result {
  if (!hasUser(machine, etcdUser)) return { code: 1, stderr: 'install: invalid user\n' };
  machine.put(dataMarker, { owner: `${etcdUser}:${etcdUser}` });
  return {};
}

/** The content of a key names its certificate; that of a certificate names its CA. */
function makePairs(machine: FakeMachine, names: readonly string[], issuer = `of ${machine.host.name}`): Result {
  const kubeadm = machine.files.get('/usr/local/bin/kubeadm')?.target ?? '';
  const kinds = parseDocuments(machine.files.get(etcdKubeadmPath)?.content ?? '').map(({ kind }) => kind);
  if (!machine.files.has(kubeadm) || !kinds.includes('ClusterConfiguration'))
    return { code: 1, stderr: 'kubeadm or its configuration is missing\n' };
  for (const name of names) {
    if (machine.files.has(`${etcdPki}/${name}.crt`)) continue;
    machine.put(`${etcdPki}/${name}.crt`, { content: `certificate ${name} ${issuer}\n` });
    machine.put(`${etcdPki}/${name}.key`, {
      content: `-----BEGIN RSA PRIVATE KEY-----\n${name} ${issuer}\n-----END RSA PRIVATE KEY-----\n`,
      mode: 0o600,
    });
  }
  return {};
}

function makeCertificates(machine: FakeMachine, forClients: boolean): Result {
  const ca = authorityOf(machine);
  if (ca === undefined || !hasUser(machine, etcdUser) || hasCertificates(forClients) === '')
    return { code: 1, stderr: 'no CA, or no user\n' };
  const names = ['etcd/server', 'etcd/peer', ...(forClients ? ['apiserver-etcd-client'] : []), 'etcd/healthcheck-client'];
  return makePairs(machine, names, `by ${ca}`);
}

function authorityOf(machine: FakeMachine): string | undefined {
  return /^certificate etcd\/ca of (\S+)$/m.exec(machine.files.get(`${etcdPki}/etcd/ca.crt`)?.content ?? '')?.[1];
}

/** Returns the running members: with an active unit, a data directory and a certificate. The first one founds etcd with those in its configuration. */
function running(cluster: FakeCluster): readonly FakeMachine[] {
  const active = [...cluster.machines.values()].filter(
    (machine) => runs(machine, etcdUnit) && machine.files.has(dataMarker) && machine.files.has(`${etcdPki}/etcd/server.crt`),
  );
  for (const machine of active) {
    const founders = /^initial-cluster: (.*)$/m.exec(machine.files.get(etcdConfigPath)?.content ?? '')?.[1]?.split(',') ?? [];
    if (cluster.etcd.size === 0) {
      for (const founder of founders) {
        const [name = '', url = ''] = founder.split('=');
        cluster.etcd.set(new URL(url).hostname, { name, learner: false });
      }
    }
  }
  // The others refuse a member that was removed, and it ends.
  const members = active.filter(({ host }) => cluster.etcd.has(host.internalAddress));
  for (const machine of members) if (!machine.files.has(dataFile)) machine.put(dataFile, { content: 'etcd\n', mode: 0o600 });
  return members;
}

/** Whether the running voters are a majority. */
function hasQuorum(cluster: FakeCluster): boolean {
  const up = running(cluster);
  const voters = [...cluster.etcd].filter(([, { learner }]) => !learner).map(([address]) => address);
  return (
    voters.length > 0 && voters.filter((address) => up.some(({ host }) => host.internalAddress === address)).length > voters.length / 2
  );
}

/** Simulates kubeadm's preflight check: the files in its configuration exist, and etcd accepts them. */
export function etcdServes(cluster: FakeCluster, machine: FakeMachine, config: string): boolean {
  const path = (key: string) => new RegExp(`${key}: (\\S+)`).exec(config)?.[1] ?? '';
  const files = ['caFile', 'certFile', 'keyFile'].map(path);
  return files.every((file) => machine.files.has(file)) && serves(cluster, machine, `--cert=${path('certFile')}`);
}

/** Whether etcd has quorum, and the certificate of etcdctl exists and is from the members' CA. */
function serves(cluster: FakeCluster, machine: FakeMachine, script: string): boolean {
  const cert = /--cert=(\S+)/.exec(script)?.[1] ?? '';
  const [, issuer] = /by (\S+)$/m.exec(machine.files.get(cert)?.content ?? '') ?? [];
  if (cluster.userEtcd !== undefined) return machine.files.has(`${etcdClientDirectory}/client.key`) && machine.files.has(cert);
  const up = running(cluster);
  const asked = (/--endpoints=(\S+)/.exec(script)?.[1] ?? '').split(',').map((url) => (URL.canParse(url) ? new URL(url).hostname : ''));
  const answers = (address: string) =>
    up.some((member) => (address === '127.0.0.1' ? member === machine : member.host.internalAddress === address));
  if (script.includes('--endpoints=') && !asked.some(answers)) return false;
  return hasQuorum(cluster) && up.every((member) => authorityOf(member) === issuer);
}

function memberList(cluster: FakeCluster): string {
  const up = running(cluster);
  const members = [...cluster.etcd].map(([address, { name, learner }], index) => ({
    ID: index + 1,
    name,
    peerURLs: [`https://${address}:2380`],
    clientURLs: cluster.machines.get(name)?.files.has(dataFile) === true || !learner ? [`https://${address}:2379`] : [],
    isLearner: learner,
  }));
  const statuses = members
    .filter(({ peerURLs }) => up.some(({ host }) => peerURLs[0] === `https://${host.internalAddress}:2380`))
    .map(({ ID }) => ({ Status: { header: { member_id: ID }, leader: 1 } }));
  return `${JSON.stringify({ members })}\n${JSON.stringify(statuses)}\n`;
}

function memberState(machine: FakeMachine): Result {
  const config = machine.files.get(etcdConfigPath)?.content ?? '';
  return {
    stdout: `
==section data
${machine.files.has(dataFile) ? 'member' : ''}
==section initial-cluster
${/^initial-cluster: (.*)$/m.exec(config)?.[1] ?? ''}
==section joining
${machine.files.has(joiningMarker) ? joiningMarker : ''}
`,
  };
}

/** As join-etcd.sh. etcd accepts no new member while another one is down. */
function joinEtcd(cluster: FakeCluster, machine: FakeMachine, verb: string): Result {
  const address = machine.host.internalAddress;
  const unit = machine.units.get(etcdUnit);
  const votes = cluster.etcd.get(address)?.learner === false;
  if (verb === 'check') return { code: votes && !machine.files.has(joiningMarker) ? 0 : 1 };
  machine.files.delete(joiningMarker);
  if (votes) return {};
  const complete = [...cluster.etcd.keys()].every((each) => running(cluster).some(({ host }) => host.internalAddress === each));
  if (!hasQuorum(cluster) || !complete || unit === undefined || !machine.files.has(dataMarker))
    return { code: 1, stderr: 'etcdserver: unhealthy cluster\n' };
  cluster.etcd.set(address, { name: machine.host.name, learner: false });
  unit.active = true;
  unit.starts += 1;
  return {};
}

/** As leave-etcd.sh. */
export function leaveHostedEtcd(cluster: FakeCluster, verb: string, address: string): Result {
  if (verb === 'check' || !cluster.etcd.has(address)) return { code: cluster.etcd.has(address) ? 1 : 0 };
  if (!hasQuorum(cluster)) return { code: 1, stderr: 'context deadline exceeded\n' };
  const member = cluster.etcd.get(address);
  cluster.etcd.delete(address);
  if (hasQuorum(cluster) || member === undefined) return {};
  cluster.etcd.set(address, member);
  return { code: 1, stderr: 'etcdserver: unhealthy cluster\n' };
}

function foreignState(machine: FakeMachine): Result {
  const completed = machine.files.has('/var/lib/trivet/completed') ? 'completed\n' : '';
  return { stdout: `${completed}${machine.files.get('/var/lib/trivet/etcd-cluster')?.content ?? ''}` };
}

function note(cluster: FakeCluster, machine: FakeMachine, script: string): Result {
  if (!serves(cluster, machine, script)) return { code: 1, stderr: 'context deadline exceeded\n' };
  const keys = cluster.userEtcd?.keys ?? 0;
  if (script.includes('keys of another Kubernetes') && keys > 0)
    return { code: 1, stdout: `etcd has ${keys} keys of another Kubernetes\n` };
  machine.put('/var/lib/trivet/etcd-cluster', { content: '14841639068965178418\n' });
  return {};
}
