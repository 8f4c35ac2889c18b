import { expect, test } from 'vitest';
import { runChecks } from '../model/check.ts';
import type { Fact, ReadFact } from '../model/fact.ts';
import { Failure } from '../model/failure.ts';
import type { Host } from '../model/host.ts';
import { completedMarker } from '../model/receipt.ts';
import { preflightChecks } from './checks.ts';
import { runtimePrograms, testCluster } from './preflight/healthy-survey.ts';

/** What healthy hosts print, by the first word of the fact's name. */
function healthyOutput(host: Host, fact: string): string {
  const section = (name: string, text: string) => `\n==section ${name}\n${text}\n`;
  const outputs: Record<string, string> = {
    'host-identity':
      section('hostname', host.name) +
      section('machine-id', `id-${host.name}`) +
      section('os-release', 'ID=debian\nVERSION_ID="13"\nVERSION_CODENAME=trixie') +
      section('machine', 'x86_64') +
      section('init', 'systemd') +
      section('programs', [...runtimePrograms, 'kubelet', 'kubeadm', 'kubectl', 'etcdctl', 'keepalived'].join('\n')),
    'host-clock': '1795246310.637730544',
    'host-capacity':
      section('processors', '2') + section('memory', 'MemTotal: 4000000 kB') + section('disks', '99000000000 50000000000 / /'),
    'host-kernel':
      section('loaded', 'overlay\nbr_netfilter\nnf_tables') + section('filesystem', 'cgroup2fs') + section('controllers', 'memory'),
    'host-network':
      section('trie', `|-- ${host.internalAddress}\n/32 host LOCAL`) +
      section('routes', 'Iface\neth0 000200C0 00000000 0001 0 0 0 00FFFFFF 0 0 0'),
    'vrrp-seen': 'listened\n192.0.2.250 100 100 2\n',
  };
  return outputs[fact.split(' ')[0] ?? ''] ?? '';
}

function reading(overrides: (host: Host, fact: string) => string | Failure | undefined = () => undefined) {
  const reads: string[] = [];
  const read: ReadFact = async <T>(host: Host, fact: Fact<T>) => {
    reads.push(`${host.name} ${fact.name}`);
    const override = overrides(host, fact.name);
    if (override instanceof Failure) throw override;
    return fact.parse({ code: 0, stdout: override ?? healthyOutput(host, fact.name), stderr: '' });
  };
  return { reads, read };
}

const now = () => 1795246310637;
const preflight = (read: ReadFact) => runChecks(preflightChecks, { cluster: testCluster, hosts: testCluster.hosts, read, now });

test('preflightChecks: no problem on healthy hosts, and each fact is read once for all checks', async () => {
  const { reads, read } = reading();
  expect(await preflight(read)).toEqual([]);
  expect(reads.filter((line) => line.startsWith('w1 '))).toEqual([...new Set(reads.filter((line) => line.startsWith('w1 ')))]);
});

test('preflightChecks: an unreachable host is one problem, and the others are still checked', async () => {
  const { read } = reading((host, fact) => {
    if (host.name === 'm1') return new Failure('CONNECTION_REFUSED', 'nothing answers at 192.0.2.11 port 22', { remedy: 'start sshd' });
    if (host.name === 'm3' && fact === 'host-capacity') return '\n==section swaps\nFilename\n/dev/sda2 partition 1 0 -2\n';
    return undefined;
  });
  const findings = await preflight(read);
  expect(findings).toMatchObject([
    { severity: 'error', host: 'm1', check: 'reachable', code: 'CONNECTION_REFUSED', remedy: 'start sshd' },
    { severity: 'error', host: 'm3', check: 'swap' },
  ]);
});

test('preflightChecks: a fact that cannot be read is one problem of its host', async () => {
  const { read } = reading((host, fact) =>
    host.name === 'w1' && fact !== 'host-identity' ? new Failure('SUDO', 'the user may not become root') : undefined,
  );
  const findings = await preflight(read);
  expect(findings).toMatchObject([{ severity: 'error', host: 'w1', check: 'sudo', code: 'SUDO' }]);
});

test('preflightChecks: each unreachable host is a problem', async () => {
  const { read } = reading(() => new Failure('CONNECTION_TIMEOUT', 'no answer'));
  expect(await preflight(read)).toHaveLength(4);
});

test('preflightChecks: an abort is thrown', async () => {
  const { read } = reading(() => new Failure('INTERRUPTED', 'stopped'));
  await expect(preflight(read)).rejects.toMatchObject({ code: 'INTERRUPTED' });
});

test('preflightChecks: reads little from the hosts of a running cluster, everything from a new host, and does not probe the network', async () => {
  const { reads, read } = reading((host, fact) => {
    if (fact === 'kubernetes-state') return completedMarker;
    return fact === 'cluster-traces' && host.name !== 'w1' ? '\n==section receipt\nyes\n\n==section cluster\ntest\n' : undefined;
  });
  expect(await preflight(read)).toEqual([]);
  expect(reads.filter((line) => line.startsWith('m1 '))).toEqual([
    'm1 kubernetes-state',
    'm1 host-identity',
    'm1 cluster-traces',
    'm1 installed-tools',
    'm1 host-clock',
    'm1 host-capacity',
    'm1 host-network',
    'm1 endpoint-as-built 192.0.2.11',
  ]);
  expect(reads.filter((line) => line.startsWith('w1 '))).toHaveLength(12);
});
