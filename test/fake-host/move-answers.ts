/** Simulates the clients of the endpoint on fake machines, and the scripts that lead them to another one. */

import { hostReceipt } from '../../src/engine/receipt.ts';
import type { Connection } from '../../src/model/connection.ts';
import { type FakeCluster, runs, serves } from './fake-cluster.ts';
import type { Answer, FakeMachine } from './fake-machine.ts';
import { undoAnswers } from './undo-answers.ts';

/** ADDRESS:PORT to which the kubelet is connected. */
const connection = '/run/fake-kubelet-connection';
/** The address to which new connections are counted. */
const counted = '/run/fake-counted-address';
const kubeletConf = '/etc/kubernetes/kubelet.conf';

export function moveAnswers(cluster: FakeCluster): Answer {
  return (argv, machine, stdin) => {
    const [shell, flags, script = '', name = '', verb] = argv;
    if (shell === 'bash' && name === 'trivet' && script.includes('/proc/net/arp')) return {};
    if (shell !== 'sh' || flags !== '-c') return undefined;
    if (script === hostReceipt.argv[2]) return { stdout: receiptOf(machine) };
    const undone = undoAnswers(argv, machine, stdin);
    if (undone !== undefined) return undone;
    // No drill has left anything.
    if (script.startsWith('for p in /opt/trivet/drill ')) return {};
    // Kernel state, which fake machines do not have.
    if (script.startsWith('left=$(')) return {};
    if (script.includes('systemctl stop trivet-vip-watch.service 2> /dev/null')) return pin(machine);
    if (script.startsWith('! systemctl -q is-active trivet-vip-watch.service && ')) return exit(isPinned(machine));
    const value = (key: string) => new RegExp(`^${key}='?([^'\\n]*)'?$`, 'm').exec(script)?.[1] ?? '';
    const isCheck = verb === '--check';
    const usesAny = () =>
      value('ports')
        .split(' ')
        .some((port) => connectionOf(machine) === `${value('address')}:${port}`);
    switch (name) {
      case 'endpoint-answers': {
        const [left = '', leftPort = ''] = value('left').split(':');
        const isLeft = left !== '' && !servesAt(cluster, machine, left, Number(leftPort));
        return exit(isLeft || servesAt(cluster, machine, value('address'), Number(value('port'))));
      }
      case 'endpoint-clients':
        if (verb === '--close') return stop(machine, argv.slice(5));
        if (verb === '--counts') return exit(machine.files.get(counted)?.content === value('address'));
        if (verb === '--count') {
          machine.put(counted, { content: value('address') });
          return {};
        }
        if (machine.files.get(counted)?.content !== value('address')) return exit(false);
        return exit(!usesAny());
      case 'stopped':
        return exit(!argv.slice(4).some((unit) => runs(machine, unit)));
      case 'kube-proxy-connected':
        return exit(kubeProxyAt(cluster) === `${value('address')}:${value('port')}`);
      case 'kubeconfig-server': {
        const files = value('files').split(' ');
        if (isCheck) return exit(!files.some((path) => machine.files.get(path)?.content.includes(`https://${value('from')}\n`)));
        for (const path of files) replaceIn(machine, path, value('from'), value('to'));
        if (value('kubelet') !== '') connect(machine);
        return {};
      }
      // Fake hosts have no processes.
      case 'pods-reach':
      case 'own-apiserver':
        return {};
      case 'move-kubelet':
        if (!isCheck && usesAny()) connect(machine);
        return exit(!usesAny());
      default:
        return undefined;
    }
  };
}

/** The ConfigMaps that name the endpoint. */
export function serverMaps(server: string) {
  return ['cluster-info', 'kube-proxy'].map((name) => ({
    metadata: { name },
    data: { kubeconfig: `server: https://${server}\nname: x\n` },
  }));
}

/** Gives the machines of a new cluster what kubeadm writes and the other fakes leave out: servers in kubeconfigs, and the apiservers' patch. */
export function completeKubeconfigs(cluster: FakeCluster, server: string): void {
  cluster.objects.set('configmaps', serverMaps(server));
  for (const machine of cluster.machines.values()) {
    const isMaster = machine.host.roles.includes('master');
    const own = isMaster ? `${machine.host.internalAddress}:6443` : server;
    if (machine.files.has(kubeletConf)) machine.put(kubeletConf, { content: `server: https://${own}\n`, mode: 0o600 });
    if (!isMaster) connect(machine);
    if (!machine.files.has('/etc/kubernetes/admin.conf')) continue;
    machine.put('/etc/kubernetes/admin.conf', { content: `server: https://${server}\n`, mode: 0o600 });
    const manifest = machine.files.get(apiserver);
    if (manifest === undefined || !machine.files.has('/etc/trivet/kubeadm-patches/kube-apiserver0+json.json')) continue;
    const argument = `        - --bind-address=${machine.host.internalAddress}\n`;
    machine.put(apiserver, {
      ...manifest,
      content: manifest.content.replace(/( +)- --leader-elect=true\n/, `$&${argument.replace(/^ +/, '$1')}`),
    });
  }
}

const apiserver = '/etc/kubernetes/manifests/kube-apiserver.yaml';

/** What a new connection of the kubelet reaches: undefined if nothing serves there. Workers only: the others use their own apiserver. */
function kubeletReaches(cluster: FakeCluster, machine: FakeMachine): boolean {
  const [address = '', port = ''] = target(machine).split(':');
  const [heldAddress = '', heldPort = ''] = connectionOf(machine).split(':');
  return servesAt(cluster, machine, address, Number(port)) && servesAt(cluster, machine, heldAddress, Number(heldPort));
}

/** Checks the workers before every command and file on any host. `unserved`: the first failures. */
export function watchWorkers(cluster: FakeCluster) {
  const unserved: string[] = [];
  const look = () => {
    for (const machine of cluster.machines.values()) {
      const { name } = machine.host;
      if (unserved.length < 3 && name.startsWith('w') && !kubeletReaches(cluster, machine))
        unserved.push(`${name} after ${machine.changes.at(-1)}: ${whereabouts(machine)}`);
    }
  };
  const watched = (connection: Connection): Connection => ({
    ...connection,
    run: async (...args) => {
      const result = await connection.run(...args);
      look();
      return result;
    },
  });
  return { unserved, watched };
}

/** Where the kubelet is connected, and where it would connect now. */
function whereabouts(machine: FakeMachine): string {
  return `${connectionOf(machine)}, next ${target(machine)}`;
}

/** The endpoint's address in /etc/hosts, and the port in the kubelet's kubeconfig. */
function target(machine: FakeMachine): string {
  const [, domain = '', port = ''] = /server: https:\/\/([^:]+):(\d+)/.exec(machine.files.get(kubeletConf)?.content ?? '') ?? [];
  if (/^[\d.]+$/.test(domain)) return `${domain}:${port}`;
  const lines = (machine.files.get('/etc/hosts')?.content ?? '').split('\n');
  return `${lines.find((line) => line.endsWith(` ${domain}`))?.split(' ')[0]}:${port}`;
}

function connect(machine: FakeMachine): void {
  machine.put(connection, { content: target(machine) });
}

function connectionOf(machine: FakeMachine): string {
  return machine.files.get(connection)?.content ?? '';
}

function kubeProxyAt({ workloads }: FakeCluster): string | undefined {
  return /"trivet\.dev\/endpoint":"([^"]+)"/.exec(JSON.stringify(workloads.get('daemonset/kube-proxy')))?.[1];
}

/** Whether an apiserver answers there for clients on this machine. */
export function servesAt(cluster: FakeCluster, from: FakeMachine, address: string, port: number): boolean {
  if (!serves(cluster)) return false;
  const text = (machine: FakeMachine, path: string) => machine.files.get(path)?.content ?? '';
  const balances = (machine: FakeMachine, listen: string) =>
    runs(machine, 'trivet-balancer.service') &&
    ['haproxy.cfg', 'nginx.conf'].some((file) => text(machine, `/etc/trivet/balancer/${file}`).includes(`${listen}:${port}`));
  if (cluster.ownBalancer === address) return port === 6443;
  if (address === '127.0.0.1') return balances(from, address);
  if (text(from, '/etc/trivet/care.json').includes(`"vs": "${address}:${port}"`)) return runs(from, 'trivet-care.service');
  return [...cluster.machines.values()].some((machine) => {
    if (machine.host.internalAddress === address) return port === 6443 && cluster.members.get(machine.host.name)?.learner === false;
    const config = text(machine, '/etc/keepalived/keepalived.conf');
    if (!config.includes(`${address}/32`) || !runs(machine, 'keepalived.service')) return false;
    if (config.includes(`virtual_server ${address} ${port} `)) return true;
    if (!runs(machine, 'trivet-vip-watch.service') && !isPinned(machine)) return false;
    const answersItself = machine.host.roles.includes('master') && port === 6443 && !text(machine, apiserver).includes('--bind-address=');
    return answersItself || balances(machine, '0.0.0.0');
  });
}

function stop(machine: FakeMachine, units: readonly string[]) {
  for (const name of units) Object.assign(machine.units.get(name) ?? {}, { active: false });
  return {};
}

function pin(machine: FakeMachine) {
  const watch = machine.units.get('trivet-vip-watch.service');
  if (watch !== undefined) watch.active = false;
  machine.put('/run/trivet-vip/serves', { content: '0\n' });
  return {};
}

export function isPinned(machine: FakeMachine): boolean {
  return !runs(machine, 'trivet-vip-watch.service') && machine.files.get('/run/trivet-vip/serves')?.content === '0\n';
}

function replaceIn(machine: FakeMachine, path: string, from: string, to: string): void {
  const file = machine.files.get(path);
  if (file !== undefined) machine.put(path, { ...file, content: file.content.replaceAll(`https://${from}\n`, `https://${to}\n`) });
}

function receiptOf({ files }: FakeMachine): string {
  const [name = '\n', receipt = ''] = ['cluster', 'receipt.ndjson'].map((file) => files.get(`/var/lib/trivet/${file}`)?.content);
  return `${name}${receipt}`;
}

function exit(holds: boolean) {
  return { code: holds ? 0 : 1 };
}
