import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { renewCertificates } from './stages.ts';

const text = clusterFile({ masters: 3, workers: 1 });
const members = ['e1', 'e2', 'e3']
  .map((name, index) => `    - { name: ${name}, address: 192.0.2.${31 + index}, roles: [etcd] }\n`)
  .join('');
const stacked = bind(specOf(text), undefined);
const external = bind(specOf(`${text.replace('spec:\n', 'spec:\n  etcd: {topology: external}\n')}${members}`), undefined);

test.each([
  [
    'stacked etcd',
    stacked,
    [],
    [
      'parallel certificate-renewal: m1 m2 m3',
      'parallel start-kubelets: m1 m2 m3',
      'parallel etcd-access: m1 m2 m3',
      'rolling renew: m1 m2 m3',
      'parallel renew-kubelets: m1 m2 m3 w1',
      'rolling restart-apiservers: m1 m2 m3',
    ],
  ],
  [
    'an external etcd; certificates on e1 and m2 have expired',
    external,
    ['e1', 'm2'],
    [
      'parallel certificate-renewal: m1 m2 m3 e1 e2 e3',
      'parallel start-kubelets: m1 m2 m3',
      'parallel renew-expired-etcd: e1',
      'rolling renew-etcd: e2 e3',
      'parallel etcd-access: m1 m2 m3 e1 e2 e3',
      'parallel renew-expired: m2',
      'rolling renew: m1 m3',
      'parallel renew-kubelets: m1 m2 m3 w1',
      'rolling restart-apiservers: m1 m2 m3',
    ],
  ],
])('renewCertificates: %s', (_, cluster, expired, expected) => {
  const stages = renewCertificates({ expired, gate: [] }).stages.flatMap(({ kind, phases }) =>
    phases.map((phase) => ({ title: `${kind} ${phase.name}`, hosts: phase.hosts(cluster).map(({ name }) => name) })),
  );
  expect(stages.filter(({ hosts }) => hosts.length > 0).map(({ title, hosts }) => `${title}: ${hosts.join(' ')}`)).toEqual(expected);
});
