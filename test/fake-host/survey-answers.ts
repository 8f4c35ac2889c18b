/** What preflight and the guard read of a healthy host, derived from its files. */

import { hostCapacity } from '../../src/components/host/capacity.ts';
import { clusterTraces } from '../../src/components/host/cluster-traces.ts';
import { endpointAsBuilt, schemeRecordPath } from '../../src/components/host/endpoint-as-built.ts';
import { hostSettings } from '../../src/components/host/host-settings.ts';
import { hostIdentity } from '../../src/components/host/identity.ts';
import { hostKernel } from '../../src/components/host/kernel.ts';
import { hostListeners } from '../../src/components/host/listeners.ts';
import { clusterNamePath, moveRecordPath, receiptPath } from '../../src/model/receipt.ts';
import { fakeRelease } from './fake-bundle.ts';
import type { Answer } from './fake-machine.ts';
import { digest } from './machine-state.ts';

const builtScript = endpointAsBuilt('').argv[2];

export const surveyAnswers: Answer = ([program, , script, , file], { files, host }) => {
  const text = (path: string) => files.get(path)?.content ?? '';
  const existing = (...paths: readonly string[]) => paths.filter((path) => files.has(path)).join('\n');
  if (program === 'grep' && script === '1') return { stdout: /.*image:.*/.exec(text(file ?? ''))?.[0] ?? '' };
  if (script === 'kubelet --version') return { code: 127 };
  if (script === hostIdentity.argv[2]) {
    const release = `ID=debian\nVERSION_ID=13\nVERSION_CODENAME=${fakeRelease}`;
    return sections({
      hostname: host.name,
      'machine-id': text('/etc/machine-id'),
      'os-release': release,
      machine: 'x86_64',
      init: 'systemd',
    });
  }
  if (script === hostKernel.argv[2]) {
    return sections({ release: '6.12.0', loaded: 'overlay\nbr_netfilter\nnf_tables', filesystem: 'cgroup2fs', controllers: 'memory' });
  }
  if (script === hostListeners([]).argv[2] || script === hostSettings('').argv[2]) return {};
  if (script === hostCapacity.argv[2]) return sections({ processors: '4', memory: 'MemTotal: 8000000 kB' });
  if (script === clusterTraces.argv[2]) {
    return sections({
      receipt: existing(receiptPath),
      cluster: text(clusterNamePath),
      kubernetes: existing('/etc/kubernetes/kubelet.conf', '/etc/kubernetes/manifests/etcd.yaml', '/etc/trivet/etcd-client/client.key'),
      ca: files.has('/etc/kubernetes/pki/ca.crt')
        ? text('/etc/kubernetes/pki/cluster-id') + digest(text('/etc/kubernetes/pki/ca.crt'))
        : '',
    });
  }
  if (script !== builtScript) return undefined;
  const isMaster = files.has('/etc/kubernetes/admin.conf');
  return sections({
    scheme: text(schemeRecordPath),
    move: existing(moveRecordPath),
    named: /^# BEGIN trivet cluster.*\n(.*)/m.exec(text('/etc/hosts'))?.[1] ?? '',
    ...(isMaster && { server: 'server: https://apiserver.cluster.local:6443', certificate, serves: '200' }),
  });
};

export function sections(texts: Readonly<Record<string, string>>) {
  return { stdout: Object.entries(texts).reduce((all, [name, text]) => `${all}\n==section ${name}\n${text}`, '') };
}

/** For apiserver.cluster.local, 192.0.2.100, m1, m2 and m3. The private key was deleted. */
export const certificate = `-----BEGIN CERTIFICATE-----
MIIBgTCCATOgAwIBAgIUUlgkxDCebNPGV8CLztjqlDxRThIwBQYDK2VwMBkxFzAV
BgNVBAMMDmt1YmUtYXBpc2VydmVyMCAXDTI2MTIyNjEyNDYxMVoYDzIxMjYxMjAy
MTI0NjExWjAZMRcwFQYDVQQDDA5rdWJlLWFwaXNlcnZlcjAqMAUGAytlcAMhAGCU
P3/B3bUS9OQo83hnqI0nMXEvH9hmrSBE8rgdu/8Yo4GKMIGHMB0GA1UdDgQWBBQi
4nDmPO5enlyO8hXKBC8TsOABLjAfBgNVHSMEGDAWgBQi4nDmPO5enlyO8hXKBC8T
sOABLjAPBgNVHRMBAf8EBTADAQH/MDQGA1UdEQQtMCuCF2FwaXNlcnZlci5jbHVz
dGVyLmxvY2FshwTAAAJkggJtMYICbTKCAm0zMAUGAytlcANBAHyLXbESZxPUtkU7
G7e4OonouDMc0l6qF7oSHCyxQmotF59C7ArYXPXWIC76z9v3eepFeZTdjYiOMDrX
Jdo9dgg=
-----END CERTIFICATE-----`;
