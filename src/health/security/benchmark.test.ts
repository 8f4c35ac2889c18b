import { expect, test } from 'vitest';
import { findingsIn } from './benchmark.ts';

test('findingsIn: the last flag counts, in either form and before the file; what does not run is no pass', () => {
  const sections = {
    'kube-scheduler': 'kube-scheduler\n--profiling=false\n--bind-address\n127.0.0.1\n--profiling',
    kubelet: 'kubelet\n--anonymous-auth=true',
    'kubelet-config': 'authentication: {anonymous: {enabled: false}, x509: {clientCAFile: /ca}}\nauthorization: {mode: Webhook}',
    files: 'file 640 root:root /etc/kubernetes/admin.conf\nfile 644 root:root /etc/kubernetes/pki/ca.crt\ndata 700 root:root /etcd',
  };
  const stdout = Object.entries(sections)
    .map(([name, text]) => `\n==section ${name}\n${text}`)
    .join('');
  expect(findingsIn(stdout, ['etcd']).map(({ message }) => /CIS (.*)\)/.exec(message)?.[1] ?? message)).toEqual([
    'etcd does not run, and is not checked',
    '1.4.1',
    '4.2.1',
    '1.1.13',
    '1.1.12',
  ]);
});
