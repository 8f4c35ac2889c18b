/**
 * A cluster that kubeadm created without trivet is adopted, and every command works on it: about ten minutes. TRIVET_ADOPT_ENDPOINT: its
 * controlPlaneEndpoint, or none; default: the address of its control-plane node.
 */

import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parseDocument } from 'yaml';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import type { Lab } from '../../src/lab/lab-file.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { emit, healthyStatus, onHost, outputOf, testBundle, trivet, trivetOk, until } from '../lab/on-lab.ts';
import { adoptWithTrivet, createWithKubeadm, forgetHostKeys, podNetworkDaemon, readyNodes } from '../lab/parts/cluster-without-trivet.ts';
import { endLabAfterAll } from '../lab/parts/end-lab.ts';

const name = 'adopttest';
const { directory } = labDirectories(name);
const file = join(directory, 'adopted.yaml');
const adopted = ['m1', 'w1', 'w2'];
const { TRIVET_ADOPT_ENDPOINT: endpoint = '192.0.2.11:6443' } = process.env;
let lab: Lab;
let before: readonly string[] = [];

/** What belongs to the user: all of Kubernetes, its units, and what the host is configured with. */
const sums = () =>
  Promise.all(
    adopted.map((host) =>
      outputOf(
        name,
        host,
        // The kubelet writes new certificates, and trivet its records. Each container is a transient unit.
        `find /etc /usr/bin /usr/local /var/lib/kubelet/config.yaml -xdev -type f ! -path '/etc/trivet/*' | sort | xargs -d '\\n' sha256sum
systemctl list-unit-files --no-legend | grep -vw transient | sort`,
      ),
    ),
  );

const plannedSteps = async () => JSON.parse(await trivetOk('plan', '-f', file, '--verbose', '-o', 'json'));

const kubectl = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';

/** Returns the errors of a move that must be refused. Soft assertions: one run on the lab shows every refusal that is missing. */
async function refusedMove(vip = '192.0.2.100', path = file): Promise<string> {
  const text = await readFile(path, 'utf8');
  const { code, stderr } = await trivet(['endpoint', 'move', '--to', 'vip-on-masters/none', '--vip', vip, '-f', path, '-y']);
  const errors = stderr.replaceAll(/\s+/g, ' ');
  expect.soft(code).not.toBe(0);
  expect.soft(errors).toContain('nothing was changed');
  expect.soft(await readFile(path, 'utf8')).toBe(text);
  return errors;
}

beforeAll(async () => {
  const bundle = await testBundle();
  await labDown(name, { emit });
  lab = (await labUp({ name, shape: { masters: 1, workers: 3, etcd: 0, lb: 0 }, bundle, emit })).lab;
  await createWithKubeadm({ lab: name, bundle, workers: ['w1', 'w2'], controlPlaneEndpoint: endpoint === 'none' ? undefined : endpoint });
  await forgetHostKeys(lab);
  await rm(file, { force: true });
  before = await sums();
});

endLabAfterAll(name, file);

afterAll(async () => {
  await forgetHostKeys(lab);
});

test('adopt writes a cluster file, and changes nothing on the hosts', async () => {
  const { code, stdout, stderr } = await adoptWithTrivet(name, file);
  process.stderr.write(`${stdout}${stderr}`);
  expect(code).toBe(0);
  expect(stdout).toContain('https://192.0.2.11:6443, the address of m1');
  expect(stdout).toMatch(/ checks on 3 hosts in /);
  expect(stdout.match(/^error .*/gm)).toBeNull();
  process.stderr.write(await readFile(file, 'utf8'));
  expect(await sums()).toEqual(before);
  expect((await adoptWithTrivet(name, file)).stderr).toContain('already exists');
});

test('plan has nothing to do', async () => {
  expect(await plannedSteps()).toMatchObject({ steps: [] });
});

test('status, doctor, certs, kubeconfig, endpoint check and backup work', async () => {
  expect(JSON.parse(await trivetOk('status', '-f', file, '-o', 'json'))).toMatchObject({ healthy: true });
  expect((await trivet(['doctor', '-f', file])).code).not.toBe(1);
  expect((await trivet(['doctor', '--security', '-f', file])).stdout).toContain('encryption-provider-config');
  expect(await trivetOk('certs', 'status', '-f', file)).toContain('apiserver');
  expect(await trivetOk('kubeconfig', '-f', file, '-o', '-')).toContain('https://192.0.2.11:6443');
  expect(await trivetOk('endpoint', 'check', '-f', file)).toContain('The endpoint is healthy.');
  expect(await trivetOk('backup', 'now', '-f', file, '--to', directory)).toContain('rehearsed in a scratch etcd');
  expect(await sums()).toEqual(before);
});

test('endpoint move names bad input before anything changes', async () => {
  const records = () =>
    outputOf(
      name,
      'm1',
      `${kubectl} -n kube-system get configmap kubeadm-config kube-proxy -o 'jsonpath={.items[*].data}' && find /etc /var/lib/trivet* -path '*/trivet*' -type f | sort`,
    );
  const former = await records();
  const storeAs = (version: string) =>
    `${kubectl} -n kube-system get configmap kubeadm-config -o json | sed 's|kubeadm.k8s.io/v1beta.|kubeadm.k8s.io/${version}|' | ${kubectl} replace -f -`;
  // A kubelet reads this file only when it starts, so its node stays Ready.
  const editKubelet = (script: string) => ({
    plant: `cp -a /etc/kubernetes/kubelet.conf /root/ && sed -i '${script}' /etc/kubernetes/kubelet.conf`,
    undo: 'mv /root/kubelet.conf /etc/kubernetes/',
  });
  const inputs = [
    {
      host: 'm1',
      plant: 'mv /etc/kubernetes/pki/ca.key /root/',
      undo: 'mv /root/ca.key /etc/kubernetes/pki/',
      named: 'authority-key: m1: ',
    },
    { host: 'm1', plant: storeAs('v1beta3'), undo: storeAs('v1beta4'), named: 'stored its configuration as kubeadm.k8s.io/v1beta3' },
    {
      host: 'w1',
      ...editKubelet('s|client-certificate: .*|token: planted|; /client-key:/d'),
      named: 'w1: its kubelet authenticates with a token',
    },
    { host: 'w2', ...editKubelet('s|server: .*|server: https://127.0.0.1:6443|'), named: 'w2: its kubelet uses https://127.0.0.1:6443' },
  ];
  try {
    for (const { host, plant } of inputs) await outputOf(name, host, plant);
    const errors = await refusedMove();
    for (const { named } of inputs) expect.soft(errors).toContain(named);
  } finally {
    for (const { host, undo } of inputs) await outputOf(name, host, undo);
  }

  // Preflight refuses these two before the checks above run. w3 has this address, and has not joined yet.
  expect.soft(await refusedMove('192.0.2.23')).toContain('the virtual IP 192.0.2.23 is in use');
  const unreachable = join(directory, 'unreachable.yaml');
  await writeFile(unreachable, (await readFile(file, 'utf8')).replace('address: 192.0.2.22', 'address: 192.0.2.29'));
  expect.soft(await refusedMove('192.0.2.100', unreachable)).toContain('reachable: w2: ');

  expect(await sums()).toEqual(before);
  expect(await records()).toBe(former);
  expect(await plannedSteps()).toMatchObject({ steps: [] });
});

test('a worker joins by trivet, and the others stay as they are', async () => {
  await podNetworkDaemon(name, 'w3');
  await trivetOk('join', '--node', 'w3=192.0.2.23', '-f', file, '-y');
  expect(await readyNodes(name)).toEqual([...adopted, 'w3']);
  expect(await sums()).toEqual(before);
  expect(await plannedSteps()).toMatchObject({ steps: [] });
});

test('restore brings back the deleted data of an etcd that is down, and changes nothing of the user', async () => {
  await outputOf(name, 'm1', `${kubectl} create configmap precious --from-literal=answer=42`);
  await trivetOk('backup', 'now', '-f', file, '--to', directory);
  // The kubelet would start an empty etcd, whose container has etcdutl.
  await outputOf(name, 'm1', '! command -v etcdutl && systemctl stop kubelet');
  await until(
    'etcd and the apiserver have ended',
    10,
    async () => (await onHost(name, 'm1', "pkill -KILL -x 'etcd|kube-apiserver'")).code === 1,
  );
  await outputOf(name, 'm1', 'rm -r /var/lib/etcd/member');
  expect.soft(await refusedMove()).toContain(' etcd: ');

  expect(await trivetOk('restore', '-f', file, '-y')).toContain('restored from');
  expect(await outputOf(name, 'm1', `${kubectl} get configmap precious -o 'jsonpath={.data.answer}'`)).toBe('42');
  await healthyStatus(file);
  await trivetOk('restore', '--delete-old-data', '-f', file, '-y');
  const traces = '{ cat /proc/mounts; ctr -n k8s.io snapshots ls; ctr -n k8s.io leases ls; } | grep trivet-backup; ls -d /var/lib/etcd/*/';
  expect.soft(await outputOf(name, 'm1', traces)).toBe('/var/lib/etcd/member/');
  expect(await sums()).toEqual(before);
  expect(await plannedSteps()).toMatchObject({ steps: [] });
});

test('certificates are renewed on request', async () => {
  const end = () => outputOf(name, 'm1', 'openssl x509 -noout -enddate -in /etc/kubernetes/pki/apiserver.crt');
  const former = await end();
  // New certificates are renewed only if they are to be valid for another time.
  const document = parseDocument(await readFile(file, 'utf8'));
  document.setIn(['spec', 'kubernetes', 'kubeadm', 'clusterConfiguration', 'certificateValidityPeriod'], '4380h0m0s');
  const shorter = join(directory, 'shorter.yaml');
  await writeFile(shorter, String(document));
  await trivetOk('certs', 'renew', '-f', shorter, '-y');
  expect(await end()).not.toBe(former);
});

test('an adopted worker is removed, and keeps its packages', async () => {
  await trivetOk('remove', 'w2', '-f', file, '-y');
  expect(await readyNodes(name)).toEqual(['m1', 'w1', 'w3']);
  expect(await outputOf(name, 'w2', 'ls /etc/kubernetes/*.conf 2> /dev/null | wc -l; command -v kubeadm')).toBe('0\n/usr/bin/kubeadm');
  expect(await plannedSteps()).toMatchObject({ steps: [] });
});

test('reset refuses while trivet’s own nodes are members, and then leaves the cluster running', async () => {
  expect((await trivet(['reset', '-f', file, '-y'])).stderr).toContain('trivet remove w3');
  await trivetOk('remove', 'w3', '-f', file, '-y');
  await trivetOk('reset', '-f', file, '-y');
  expect(await readyNodes(name)).toEqual(['m1', 'w1']);
  expect((await onHost(name, 'm1', 'test -e /var/lib/trivet')).code).toBe(1);
});
