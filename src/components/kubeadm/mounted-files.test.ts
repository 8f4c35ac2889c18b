import { expect, test } from 'vitest';
import { testCluster } from '../../health/preflight/healthy-survey.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import type { JsonObject } from '../../model/json.ts';
import { completedMarker } from '../../model/receipt.ts';
import { mountedFiles } from './mounted-files.ts';

const audit = { name: 'audit', hostPath: '/etc/kubernetes/audit.yaml', mountPath: '/etc/kubernetes/audit.yaml', pathType: 'File' };

/** `there`: by host, what `ls -d` finds. `manifest`: of the apiserver, if the nodes run. */
async function found(extraVolumes: readonly JsonObject[], there: Readonly<Record<string, string>>, policy?: string, manifest?: string) {
  const extraArgs = policy === undefined ? [] : [{ name: 'audit-policy-file', value: policy }];
  const kubeadm = { ...testCluster.kubernetes.kubeadm, cluster: { apiServer: { extraVolumes, extraArgs } } };
  const cluster: Cluster = {
    ...testCluster,
    kubernetes: { ...testCluster.kubernetes, kubeadm, files: [{ path: '/etc/copied.yaml', source: 'copied.yaml' }] },
  };
  const running = (name: string) => (manifest === undefined ? '' : name.includes('manifest') ? manifest : `${completedMarker}\n`);
  const read: ReadFact = async (host, fact) =>
    fact.parse({ code: 0, stdout: fact.name.startsWith('existing') ? (there[host.name] ?? '') : running(fact.name), stderr: '' });
  return mountedFiles.run({ cluster, hosts: cluster.hosts, read });
}

test('mountedFiles: a file that is on the first control-plane node only', async () => {
  expect(await found([audit], { m1: `${audit.hostPath}\n` })).toMatchObject([
    {
      host: 'm2',
      message: expect.stringContaining('/etc/kubernetes/audit.yaml does not exist'),
      remedy: expect.stringContaining('spec.kubernetes.files'),
    },
    { host: 'm3' },
  ]);
});

test('mountedFiles: ignores what kubeadm or the kubelet creates', async () => {
  const log = { name: 'log', hostPath: '/var/log/audit', mountPath: '/var/log/audit', pathType: 'DirectoryOrCreate' };
  const pki = { name: 'pki', hostPath: '/etc/kubernetes/pki/ca.crt', mountPath: '/ca.crt', pathType: 'File' };
  expect(await found([log, pki], {})).toEqual([]);
});

test('mountedFiles: a file that an argument names, in a mounted directory or among the certificates', async () => {
  const directory = { name: 'audit', hostPath: '/srv/audit/', mountPath: '/audit', pathType: 'DirectoryOrCreate' };
  const there = '/srv/audit/policy.yaml\n';
  expect(await found([directory], { m1: there, m2: there }, '/audit/policy.yaml')).toMatchObject([
    { host: 'm3', message: expect.stringMatching(/^\/srv\/audit\/policy.yaml does not exist/) },
  ]);
  expect(await found([], {}, '/etc/kubernetes/pki/audit.yaml')).toHaveLength(3);
  expect(await found([audit], {}, audit.mountPath)).toHaveLength(3);
});

test('mountedFiles: a file that an argument names and no volume contains, unless trivet copies it', async () => {
  const [problem] = await found([], { m1: `${audit.hostPath}\n` }, audit.hostPath);
  expect(problem?.message).toMatch(/^audit-policy-file is \/etc\/kubernetes\/audit.yaml, which the apiserver does not mount/);
  expect(await found([], {}, '/etc/copied.yaml')).toEqual([]);
});

test('mountedFiles: on running nodes, only what their apiservers do not have yet', async () => {
  const running = (manifest: string) => found([], {}, '/etc/audit/policy.yaml', manifest);
  expect(await running('    - mountPath: /etc/ssl/certs\n')).toHaveLength(3);
  expect(await running('    - mountPath: /etc/audit\n')).toEqual([]);
  expect(await running('    - --audit-policy-file=/etc/audit/policy.yaml\n')).toEqual([]);
});
