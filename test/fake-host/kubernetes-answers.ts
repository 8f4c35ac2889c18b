/** Simulates a Debian host for the commands of `trivet up`: dpkg, ctr, kubeadm, kubectl, etcdctl, curl and small scripts. */

import { ownPrograms } from '../../src/components/binaries/own-programs.ts';
import { installedContainerd } from '../../src/components/containerd/installed-containerd.ts';
import { hostCapacity } from '../../src/components/host/capacity.ts';
import { hostClock } from '../../src/components/host/clock.ts';
import { hostEnvironment } from '../../src/components/host/environment.ts';
import { kubectl } from '../../src/components/kubeadm/kubectl.ts';
import { installedPackages } from '../../src/components/packages/installed-packages.ts';
import { podAddresses } from '../../src/components/pod-network/former-range.ts';
import { schedulers } from '../../src/components/priority/priority.ts';
import { podsMemory } from '../../src/components/settings/kubelet-room.ts';
import type { RunResult } from '../../src/model/connection.ts';
import type { Host } from '../../src/model/host.ts';
import { addonAnswers } from './addon-answers.ts';
import { admissionAnswers } from './admission-answers.ts';
import { backupAnswers } from './backup-answers.ts';
import { balancerAnswers } from './balancer-answers.ts';
import { etcdAnswers } from './etcd-answers.ts';
import { fakeApiserver } from './fake-apiserver.ts';
import { fakeRelease, imagesOf, versionOfArchive } from './fake-bundle.ts';
import { addressesOf, endpointAnswers, type FakeCluster } from './fake-cluster.ts';
import { type Answer, type FakeMachine, fakeMachine } from './fake-machine.ts';
import { kubeadmAnswers } from './kubeadm-answers.ts';
import { kubectlAnswers } from './kubectl-answers.ts';
import { leaveAnswers } from './leave-answers.ts';
import { digest, pathsUnder } from './machine-state.ts';
import { monitoringAnswers } from './monitoring-answers.ts';
import { moveAnswers } from './move-answers.ts';
import { securityAnswers } from './security-answers.ts';
import { settingsAnswers } from './settings-answers.ts';
import { shellCondition } from './shell-condition.ts';
import { toolsAnswers } from './tools-answers.ts';
import { upgradeAnswers } from './upgrade-answers.ts';

export interface KubernetesMachineInput {
  readonly cluster: FakeCluster;
  readonly host: Host;
  /** Packages installed before trivet runs; default: those of a minimal Debian. */
  readonly packages?: readonly string[];
  readonly files?: Readonly<Record<string, string>>;
  /** Answers that take precedence over the default ones. */
  readonly answers?: readonly Answer[];
}

/** Creates a bare machine with systemd, and adds it to the cluster. */
export function kubernetesMachine({
  cluster,
  host,
  packages = ['dpkg', 'perl-base'],
  files,
  answers = [],
}: KubernetesMachineInput): FakeMachine {
  const machine = fakeMachine({
    host,
    packages,
    files: { '/etc/hosts': `127.0.0.1 localhost\n127.0.1.1 ${host.name}\n`, ...files },
    answers: [
      ...answers,
      backupAnswers(cluster),
      securityAnswers(cluster),
      fakeApiserver(cluster),
      admissionAnswers(cluster),
      moveAnswers(cluster),
      upgradeAnswers(cluster),
      settingsAnswers(cluster),
      leaveAnswers(cluster),
      etcdAnswers(cluster),
      balancerAnswers,
      monitoringAnswers(cluster),
      smallScripts,
      network(cluster),
      debian,
      toolsAnswers,
      containerd,
      kernel,
      conditions(cluster),
      addonAnswers(cluster),
      kubeadmAnswers(cluster),
      kubectlAnswers(cluster),
    ],
  });
  unitsOfFiles(machine);
  cluster.machines.set(host.name, machine);
  return machine;
}

const servicePackages = ['containerd', 'keepalived'];

/** A unit exists as long as its file or its package exists. Packages enable their units. */
function unitsOfFiles(machine: FakeMachine): void {
  const { units, files, packages } = machine;
  const known = units.get.bind(units);
  units.get = (name) => {
    const fromPackage = servicePackages.some((service) => name === `${service}.service` && packages.has(service));
    const there = fromPackage || files.has(`/etc/systemd/system/${name}`);
    if (there && known(name) === undefined) units.set(name, { enabled: fromPackage, active: false, starts: 0 });
    return there ? known(name) : undefined;
  };
  for (const service of servicePackages) units.get(`${service}.service`);
}

const is = (argv: readonly string[], expected: readonly string[]) =>
  argv.length === expected.length && argv.every((word, index) => word === expected[index]);

/** What the clocks of all hosts show, in seconds since 1970. */
export const fakeTime = 2_000_000_000;

const smallScripts: Answer = (argv, machine) => {
  const [program, ...args] = argv;
  if (is(argv, hostClock.argv)) return { stdout: `${fakeTime}.000000000\n` };
  // No DNS pod is ready, so no pod traffic is tried.
  if (args[2] === 'api-list' && args[3]?.endsWith('%3Dkube-dns')) return { stdout: '==list listed\n' };
  if (is(argv, schedulers.argv)) return { stdout: 'disk mq-deadline vda\n' };
  if (is(argv, hostCapacity.argv)) return { stdout: '\n==section memory\nMemTotal: 8000000 kB' };
  if (is(argv, podsMemory.argv)) return {};
  if (args[2] === 'pull-settings') return { stdout: matches(machine, '/etc/containerd', args.slice(3)) };
  if (program === 'bridge') return { code: 255 };
  if (is(argv.slice(-2), ['/usr/local/bin/trivet', '--version'])) return { code: machine.files.has('/usr/local/bin/trivet') ? 0 : 127 };
  if (is(argv, hostEnvironment.argv)) return { stdout: 'cgroup2fs\nnone\nN\n' };
  if (program === 'sh' && args[2] === 'certificates') return certificates(machine, args.slice(3));
  // Of a host whose certificates are all valid.
  if (program === 'sh' && args[1]?.includes('==section ') && args[1].includes('kubelet-client-current.pem'))
    return { stdout: `\n==section now\n${fakeTime}000\n` };
  if (program === 'sh' && args[2] === 'keep-files') {
    const kept = '/var/lib/trivet/originals/kubernetes';
    for (const path of pathsUnder(machine, '/etc/kubernetes'))
      machine.put(path.replace('/etc/kubernetes', kept), machine.files.get(path) ?? {});
    return {};
  }
  if (program === 'sh' && args[2] === 'units')
    return {
      stdout: args
        .slice(3)
        .filter((unit) => machine.units.get(unit) !== undefined)
        .join('\n'),
    };
  if (program === 'sh' && args[2] === 'digests') return { stdout: digests(machine, args.slice(3)) };
  if (program === 'cat' && args.length === 1) return cat(machine, args[0] ?? '');
  // No pod has an address.
  if (is(argv, podAddresses.argv)) return { code: 2 };
  if (program === 'ls' && args[0] === '-d') {
    const there = args.slice(1).filter((path) => pathsUnder(machine, path).length > 0);
    return { code: there.length === args.length - 1 ? 0 : 2, stdout: there.map((path) => `${path}\n`).join('') };
  }
  // No VRRP adverts are received.
  if (program === 'sh' && args.includes('1.5') && args.some((arg) => arg.includes('224.0.0.18'))) return { stdout: 'listened\n' };
  if (program === 'sh' && args[1]?.includes('/proc/net/fib_trie')) return { stdout: networkSections(machine) };
  return undefined;
};

/** Whether other hosts answer. The kernel's ARP table is empty. */
function network(cluster: FakeCluster): Answer {
  return ([program, , script = '', , ...targets]) => {
    if (program !== 'bash') return undefined;
    if (script.includes('/proc/net/arp')) return {};
    if (!script.includes('/dev/tcp/')) return undefined;
    const outcome = (target: string) => {
      const [address = '', port] = target.split(':');
      const found = [...cluster.machines.values()].find((machine) => addressesOf(machine)?.includes(address));
      return found === undefined ? 'silent' : port !== '10250' || found.units.get('kubelet.service')?.active ? 'open' : 'refused';
    };
    return { stdout: targets.map((target) => `${target} ${outcome(target)}\n`).join('') };
  };
}

/** As grep -HoF with these arguments. */
function matches(machine: FakeMachine, directory: string, args: readonly string[]): string {
  const found = (path: string) => args.filter((text) => text !== '-e' && machine.files.get(path)?.content.includes(text));
  return pathsUnder(machine, directory)
    .flatMap((path) => found(path).map((text) => `${path}:${text}\n`))
    .join('');
}

function cat(machine: FakeMachine, path: string): Partial<RunResult> {
  const file = machine.files.get(path);
  return file === undefined ? { code: 1, stderr: `cat: ${path}: No such file or directory\n` } : { stdout: file.content };
}

function certificates(machine: FakeMachine, paths: readonly string[]): Partial<RunResult> {
  const missing = paths.find((path) => !machine.files.has(path));
  if (missing !== undefined) return { code: 1, stderr: `${missing} is not there\n` };
  return { stdout: paths.map((path) => `${Buffer.from(machine.files.get(path)?.content ?? '').toString('base64')}\n`).join('') };
}

function digests(machine: FakeMachine, paths: readonly string[]): string {
  return paths.map((path) => (machine.files.has(path) ? `${digest(machine.files.get(path)?.content ?? '')}  ${path}\n` : '')).join('');
}

/** eth0 in 192.0.2.0/24, as /proc/net/route writes it. */
const networkSections = (machine: FakeMachine) => `
==section trie
${(addressesOf(machine) ?? []).map((address) => `|-- ${address}\n/32 host LOCAL\n`).join('')}
==section routes
Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT
eth0\t000200C0\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0

==section macs
`;

const debian: Answer = (argv, machine) => {
  if (is(argv, installedPackages.argv)) {
    return { stdout: `release ${fakeRelease}\n${[...machine.packages].map((name) => `${name} 1.0 installed\n`).join('')}` };
  }
  const [shell, flags, script = '', name, ...args] = argv;
  if (shell !== 'sh') return undefined;
  if (flags === '-c' && script.includes('dpkg-query -W -f') && name === 'check') {
    const first = script.slice(0, script.indexOf('dpkg-query')).replace(/ && $/, '');
    if (first !== '' && testFile(machine, first) !== true) return { code: 1 };
    const count = script.match(/grep -qx (\d+)$/)?.[1];
    return { code: String(args.filter((arg) => machine.packages.has(arg)).length) === count ? 0 : 1 };
  }
  if (flags === '-c' && script.includes('/proc/locks')) return {};
  if (flags === '-c' && script.includes('dpkg --force-confdef --force-confold') && name === 'install') {
    if (!machine.files.has('/var/lib/trivet/packages.tar')) return { code: 2, stderr: 'tar: no archive\n' };
    for (const arg of args) install(machine, arg.replace(/_.*/, ''));
    return {};
  }
  return undefined;
};

/** Installs a package with its default configuration, which trivet must replace, and reset must restore. */
function install(machine: FakeMachine, name: string): void {
  machine.packages.add(name);
  if (name === 'containerd') machine.put('/etc/containerd/config.toml', { content: '# Debian’s\n' });
  if (name === 'containernetworking-plugins') machine.put('/usr/lib/cni/bridge', { mode: 0o755 });
}

const containerd: Answer = (argv, machine) => {
  const [shell, flags, script = '', , ...references] = argv;
  const images = '/var/lib/containerd/images';
  const have = machine.files.get(images)?.content.split('\n').filter(Boolean) ?? [];
  const runs = machine.units.get('containerd.service')?.active === true;
  if (is(argv, ['readlink', '-m', '/opt/cni/bin'])) return { stdout: '/opt/cni/bin\n' };
  if (is(argv, ownPrograms.argv)) return { stdout: pluginsOf(machine) };
  if (is(argv, ['uname', '-m'])) return { stdout: 'x86_64' };
  if (is(argv, installedContainerd.argv)) return { stdout: containerdOf(machine) };
  if (is(argv, ['ctr', '-n', 'k8s.io', 'images', 'ls', '-q'])) return runs ? { stdout: `${have.join('\n')}\n` } : { code: 1 };
  if (shell === 'sh' && flags === '-c' && script.startsWith('have=$(ctr -n k8s.io images ls -q)')) {
    return { code: runs && references.every((reference) => have.includes(reference)) ? 0 : 1 };
  }
  if (argv[3] === 'pin-images') return runs ? pinImages(machine, argv.slice(4)) : { code: 1 };
  if (argv[3] === 'import-images') {
    if (!runs || !machine.files.has(argv[4] ?? '')) return { code: 1, stderr: 'ctr: nothing to import, or nowhere\n' };
    machine.put(images, { content: [...new Set([...have, ...importedFrom(machine)])].map((image) => `${image}\n`).join('') });
    return {};
  }
  return undefined;
};

function pinImages(machine: FakeMachine, words: readonly string[]) {
  const path = '/var/lib/containerd/io.containerd.metadata.v1.bolt/pinned';
  const [mode, ...references] = words.filter((word) => word !== 'check');
  const before = machine.files.get(path)?.content.split(' ') ?? [];
  const after = mode === 'pin' ? [...new Set([...before, ...references])] : before.filter((image) => references.includes(image));
  if (words[0] === 'check') return { code: after.length === before.length ? 0 : 1 };
  machine.put(path, { content: after.join(' ') });
  return {};
}

function pluginsOf({ files }: FakeMachine): string {
  const found = [...files].filter(([path]) => path.startsWith('/opt/cni/bin/'));
  const plugins = found.flatMap(([path, { target }]) => (target ? [] : [path.replace(/.*\//, '')]));
  const linked = found.flatMap(([, { target }]) => (target?.startsWith('/opt/trivet/') ? [target] : []));
  const directory = files.has('/usr/lib/cni/bridge') ? '/usr/lib/cni' : '';
  return ['==section plugins', ...plugins, '==section directory', directory, '==section linked', ...linked, ''].join('\n');
}

/** That of a bundle, by its unit, and that of Debian. */
function containerdOf(machine: FakeMachine): string {
  const unit = machine.files.get('/etc/systemd/system/containerd.service')?.content ?? '';
  const own = /^ExecStart=(\/opt\/trivet\/\S+)\/containerd$/m.exec(unit)?.[1];
  const other = machine.packages.has('containerd') ? 'other /usr/bin/containerd containerd containerd 1.7.24~ds1 1.7.24\n' : '';
  return `${own === undefined ? '' : `own ${own}\n`}${other}`;
}

/** Derives the images from the uploaded archive. */
function importedFrom(machine: FakeMachine): readonly string[] {
  const archive = machine.files.get('/var/lib/trivet/images/cluster.tar');
  return archive === undefined ? [] : imagesOf(versionOfArchive(archive.content));
}

const kernel: Answer = (argv, machine) => {
  const [shell, flags, script = ''] = argv;
  if (shell !== 'sh') return undefined;
  if (flags === '-c' && script.includes('modprobe overlay')) {
    machine.put('/proc/sys/net/bridge/bridge-nf-call-iptables', { content: '0\n' });
    machine.put('/proc/filesystems', { content: 'nodev\toverlay\n' });
    return {};
  }
  if (flags !== '-ec' || !/^(echo 1 > \/proc\/sys\/\S+\n?)+$/.test(script)) return undefined;
  for (const [, path = ''] of script.matchAll(/> (\S+)/g)) machine.put(path, { content: '1\n' });
  return {};
};

/** Evaluates `test …`, and shell conditions with it and with programs such as systemctl and etcdctl. */
function conditions(cluster: FakeCluster): Answer {
  return (argv, machine) => {
    const [shell, flags, script = ''] = argv;
    if (shell === 'test') return exit(testFile(machine, argv.join(' ')));
    if (shell === 'curl' && argv.includes('/etc/kubernetes/pki/ca.crt')) return exit(reaches(cluster, machine, argv.at(-1) ?? ''));
    const marker = /^systemctl restart kubelet\.service; touch (\S+)$/.exec(script)?.[1];
    if (shell === 'sh' && flags === '-ec' && marker !== undefined) {
      machine.put(marker, {});
      return {};
    }
    if (shell !== 'sh' || flags !== '-c' || argv.length !== 3) return undefined;
    return exit(shellCondition(script, (atom) => testFile(machine, atom) ?? askProgram(cluster, machine, atom)));
  };
}

function exit(holds: boolean | undefined): Partial<RunResult> | undefined {
  return holds === undefined ? undefined : { code: holds ? 0 : 1 };
}

function testFile(machine: FakeMachine, atom: string): boolean | undefined {
  const [, not, kind, path = ''] = /^test (! )?-([efsd]) (\S+)$/.exec(atom) ?? [];
  if (kind !== undefined) {
    const there = kind === 's' ? (machine.files.get(path)?.content ?? '') !== '' : pathsUnder(machine, path).length > 0;
    return there !== (not !== undefined);
  }
  const [, read = '', value] = /^test "\$\(cat (\S+)\)" = (\S+)$/.exec(atom) ?? [];
  return value === undefined ? undefined : machine.files.get(read)?.content.trim() === value;
}

function askProgram(cluster: FakeCluster, machine: FakeMachine, atom: string): boolean | undefined {
  const unit = /^systemctl -q is-active (\S+)$/.exec(atom)?.[1];
  if (unit !== undefined) return machine.units.get(`${unit}.service`)?.active === true;
  // A fake kernel never loses state.
  if (atom === '/usr/local/lib/trivet/kernel-state check') return true;
  const [, pattern, searched = ''] = /^grep -qsE '(.+)' (\S+)$/.exec(atom) ?? [];
  if (pattern !== undefined) return new RegExp(pattern).test(machine.files.get(searched)?.content ?? '');
  if (atom === 'grep -qw overlay /proc/filesystems') return machine.files.get('/proc/filesystems')?.content.includes('overlay') === true;
  const { name, internalAddress } = machine.host;
  if (atom.startsWith(`etcdctl --command-timeout=3s --endpoints=https://${internalAddress}:2379 `)) {
    const member = cluster.members.get(name);
    if (atom.endsWith(`grep -q '"leader"'`)) return member !== undefined;
    if (atom.endsWith(`member list | grep -F 'https://${internalAddress}:2380' | grep -q ', false$'`)) return member?.learner === false;
  }
  if (
    atom === `curl -sf --noproxy '*' -o /dev/null --max-time 3 --cacert /etc/kubernetes/pki/ca.crt https://${internalAddress}:6443/readyz`
  )
    return cluster.members.get(name)?.learner === false && machine.files.has('/etc/kubernetes/manifests/kube-apiserver.yaml');
  if (atom === `${kubectl} get node ${name} -o 'jsonpath={.metadata.labels}' | grep -q 'node-role.kubernetes.io/control-plane'`)
    return cluster.nodes.get(name)?.labels['node-role.kubernetes.io/control-plane'] !== undefined;
  return undefined;
}

/** The name must be in the machine's /etc/hosts. */
function reaches(cluster: FakeCluster, machine: FakeMachine, url: string): boolean {
  const domain = new URL(url).hostname;
  if (/^[\d.]+$/.test(domain)) return endpointAnswers(cluster, domain, machine);
  const line = (machine.files.get('/etc/hosts')?.content ?? '').split('\n').find((text) => text.split(' ')[1] === domain);
  return line !== undefined && endpointAnswers(cluster, line.split(' ')[0] ?? '', machine);
}
