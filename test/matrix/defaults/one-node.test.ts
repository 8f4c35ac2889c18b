/** A cluster with one control-plane node, whose etcd was founded as kubeadm and earlier releases do. */

import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { existingFlag, existingPatchPath } from '../../../src/components/kubeadm/found-etcd.ts';
import { labDown } from '../../../src/lab/lab-down.ts';
import { labUp } from '../../../src/lab/lab-up.ts';
import { powerOff, powerOn } from '../../../src/lab/power.ts';
import { emit, expectNothingToChange, healthyStatus, onHost, outputOf, testBundle, trivet, trivetOk, until } from '../../lab/on-lab.ts';
import { addonLab } from '../../lab/parts/addon-lab.ts';
import { adoptWithTrivet, createWithKubeadm, forgetHostKeys } from '../../lab/parts/cluster-without-trivet.ts';
import { endLabAfterAll } from '../../lab/parts/end-lab.ts';

const name = 'founder';
const { file, run, kubectl } = addonLab(name);
const [manifest, machine] = ['/etc/kubernetes/manifests/etcd.yaml', 'm1'];
const succeeds = async (command: string) => (await onHost(name, machine, command)).code === 0;

endLabAfterAll(name, file);

test('up restarts nothing, and after a power cut with lost data no empty cluster is founded', async () => {
  await labDown(name, { emit });
  await labUp({ name, shape: { masters: 1, workers: 0, etcd: 0, lb: 0 }, bundle: await testBundle(), emit });
  await run('up');
  await outputOf(
    name,
    machine,
    `rm ${existingPatchPath}; sed '/${existingFlag}/d' ${manifest} > /root/etcd.yaml; cp /root/etcd.yaml ${manifest}`,
  );
  await until('etcd runs without the flag', 90, () => succeeds(`pgrep -ax etcd | grep -qv -e ${existingFlag}`));
  await healthyStatus(file);
  await expectNoEmptyCluster(file, () => run('up'));
});

test('the same after doctor --fix, if the cluster is adopted', async () => {
  const [bundle, adopted] = [await testBundle(), join(dirname(file), 'adopted.yaml')];
  await labDown(name, { emit });
  const { lab } = await labUp({ name, shape: { masters: 1, workers: 0, etcd: 0, lb: 0 }, bundle, emit });
  onTestFinished(() => forgetHostKeys(lab));
  await createWithKubeadm({ lab: name, bundle, workers: [], controlPlaneEndpoint: '192.0.2.11:6443' });
  const finding = 'etcd would found an empty cluster';
  expect((await adoptWithTrivet(name, adopted)).stdout).toContain(finding);
  await expectNoEmptyCluster(adopted, async () => {
    await trivet(['doctor', '--fix', '-y', '-f', adopted]);
    expect((await trivet(['doctor', '-f', adopted])).stdout).not.toContain(finding);
  });
});

async function expectNoEmptyCluster(path: string, protect: () => Promise<unknown>): Promise<void> {
  await kubectl('create configmap kept');
  const processes = () => outputOf(name, machine, "pgrep -x 'etcd|kube-apiserver'");
  const before = await processes();
  await protect();
  expect(await processes()).toBe(before);
  await trivetOk('backup', 'now', '-f', path);

  await outputOf(name, machine, 'systemctl stop kubelet; pkill -KILL -x etcd; rm -r /var/lib/etcd/member');
  await powerOff({ lab: name, machine, emit });
  await powerOn({ lab: name, machine, emit });
  await until('etcd has refused to start', 60, () =>
    succeeds("grep -qs 'cannot fetch cluster info' /var/log/pods/kube-system_etcd-m1_*/etcd/*.log"),
  );
  expect(await succeeds('test -e /var/lib/etcd/member/wal')).toBe(false);
  await trivetOk('restore', '--discard-changes', '-y', '-f', path);
  await kubectl('get configmap kept');
  await expectNothingToChange(path);
}
