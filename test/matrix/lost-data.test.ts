/**
 * What people delete by mistake: nodes with kubectl, and the data of etcd, first on one control-plane node and then on two. Each time `up` or
 * `restore` brings the cluster back without losing an object. About 15 minutes.
 */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { variantFile } from '../../bench/parts/variant.ts';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { expectNothingToChange, healthyStatus, outputOf, trivet, trivetOk } from '../lab/on-lab.ts';
import { untilDoctorFindsNothing } from '../lab/parts/doctor-suite.ts';
import { storyLab } from '../lab/parts/story-lab.ts';

const name = 'lostdata';
const hosts = ['m1', 'm2', 'm3', 'w1'];
const file = join(labDirectories(name).directory, 'lost-data.yaml');
const admin = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';

storyLab(name, file, { masters: 3, workers: 1 });

/**
 * The kubelet would start etcd without its data, and etcd would panic or be refused again and again. After SIGTERM, it would serve from the
 * deleted files for 8 s more.
 */
const loseData = (machine: string, directory = '/var/lib/etcd') =>
  outputOf(name, machine, `pkill -STOP -x etcd; rm -r ${directory}/member && pkill -KILL -x etcd`);

/** Nobody is there before the member has tried to start again. */
const untilRestarted = (machine: string, directory = '/var/lib/etcd') =>
  outputOf(name, machine, `timeout 120 sh -c 'until [ -e ${directory}/member ]; do sleep 1; done' && sleep 5`);

const stopControlPlane = (machine: string) =>
  outputOf(name, machine, "systemctl stop kubelet; pkill -KILL -x 'etcd|kube-apiserver'; while pgrep -x etcd; do sleep 0.2; done");

/** All hosts are ready nodes, a new pod on each gets an address and runs, and nothing is left to do. */
async function expectComplete(object: string): Promise<void> {
  expect((await healthyStatus(file)).etcd).toMatchObject({ voters: 3, healthy: 3 });
  await outputOf(name, 'm1', `${admin} wait --for=condition=Ready ${hosts.map((host) => `node/${host}`).join(' ')} --timeout=120s`);
  for (const host of hosts) {
    const overrides = JSON.stringify({ spec: { nodeName: host, tolerations: [{ operator: 'Exists' }] } });
    const pod = `${object}-${host}`;
    await outputOf(name, 'm1', `${admin} run ${pod} --image trivet.dev/hello:v1 --overrides='${overrides}'`);
    await outputOf(name, 'm1', `${admin} wait --for=condition=Ready pod/${pod} --timeout=120s`);
  }
  await expectNothingToChange(file);
  await untilDoctorFindsNothing(file);
}

test('nodes that were deleted with kubectl register again', async () => {
  await outputOf(name, 'm1', `${admin} delete node m3 w1`);
  await trivetOk('up', '-f', file, '-y');
  await expectComplete('deleted');
});

test('a control-plane node whose etcd has lost its data joins again', async () => {
  await outputOf(name, 'm1', `${admin} create configmap one`);
  await loseData('m3');
  await untilRestarted('m3');
  await trivetOk('up', '-f', file, '-y');
  await outputOf(name, 'm3', `${admin} get configmap one`);
  await expectComplete('one');
});

test('up that has to start the cluster first names the member without data, and the next one lets it join', async () => {
  await Promise.all(['m1', 'm2', 'm3'].map(stopControlPlane));
  await outputOf(name, 'm2', 'rm -r /var/lib/etcd/member');
  const started = await trivet(['up', '-f', file, '-y']);
  expect([started.code, started.stderr]).toEqual([1, expect.stringMatching(/m2 has lost the data of its etcd member.*trivet up again/s)]);
  await trivetOk('up', '-f', file, '-y');
  await expectComplete('started');
});

test('two have lost their data: up refuses, and the third has everything that restore needs', async () => {
  await outputOf(name, 'm1', `${admin} create configmap two`);
  // As at a boot with empty disks, where m3 comes last.
  await Promise.all(['m1', 'm2', 'm3'].map(stopControlPlane));
  await Promise.all(['m1', 'm2'].map((host) => outputOf(name, host, 'rm -r /var/lib/etcd/member && systemctl start kubelet')));
  const refusal = 'grep -qs "cannot fetch cluster info" /var/log/pods/kube-system_etcd-*/etcd/*.log';
  await outputOf(name, 'm1', `timeout 120 sh -c 'until ${refusal}; do sleep 1; done'`);
  await outputOf(name, 'm3', "systemctl start kubelet; timeout 120 sh -c 'until pgrep -x etcd; do sleep 1; done' && sleep 10");
  const refused = await trivet(['up', '-f', file, '-y']);
  expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining('trivet restore')]);
  await trivetOk('backup', 'now', '-f', file);
  await trivetOk('restore', '-f', file, '-y');
  await outputOf(name, 'm1', `${admin} get configmap one two`);
  await expectComplete('two');
});

test('a member that is a systemd unit has lost its data, and joins again', async () => {
  await trivetOk('reset', '-f', file, '-y');
  await writeFile(file, variantFile(await readFile(file, 'utf8'), { scheme: 'vip-on-masters', proxy: 'none', etcd: 'on masters' }));
  await trivetOk('up', '-f', file, '-y');
  await loseData('m2', '/var/lib/trivet-etcd');
  await untilRestarted('m2', '/var/lib/trivet-etcd');
  await trivetOk('up', '-f', file, '-y');
  await expectComplete('unit');
});
