/** One command from the oldest minor to the newest, on three control-plane nodes and two workers: 25 to 95 minutes. */

import { beforeAll, expect, test } from 'vitest';
import { outputOf, trivetOk } from '../../lab/on-lab.ts';
import { compileKubeadmSuite, runKubeadmSuite } from './kubeadm-e2e.ts';
import { upgradeSuite } from './upgrade-suite.ts';

let suite = '';
beforeAll(async () => {
  suite = await compileKubeadmSuite('1.37');
});

const { name, file, unnoticed, testOutcome } = upgradeSuite({
  name: 'every-minor',
  minors: ['1.34', '1.35', '1.36', '1.37'],
  variant: { scheme: 'local-care' },
  masters: 3,
  workers: 2,
  kubeadm: {
    clusterConfiguration: { apiServer: { extraArgs: [{ name: 'profiling', value: 'false' }] } },
    // Four versions on five hosts take 14 GB of one disk, which each host believes to be its own.
    kubeletConfiguration: { maxPods: 77, imageGCHighThresholdPercent: 100, evictionHard: { 'nodefs.available': '1Gi' } },
  },
});
const manifests = '/etc/kubernetes/manifests';

test('no request fails, and settings survive', { timeout: 120 * 60_000 }, async () => {
  // What a kubeadm patch leaves on one host.
  await outputOf(
    name,
    'm2',
    `sed 's/cpu: 100m/cpu: 123m/' ${manifests}/kube-scheduler.yaml > /root/s && mv /root/s ${manifests}/kube-scheduler.yaml`,
  );
  await unnoticed('1.34 to 1.37', async () => console.log(await trivetOk('upgrade', '1.37', '-f', file, '-y')));
  const settings = await outputOf(name, 'm2', `cat ${manifests}/*.yaml /var/lib/kubelet/config.yaml`);
  for (const kept of ['--profiling=false', 'cpu: 123m', 'maxPods: 77']) expect(settings).toContain(kept);
});

testOutcome();

test("kubeadm's end-to-end suite passes", async () => {
  const { code, stdout, stderr } = await runKubeadmSuite(suite, name);
  console.log(stdout.slice(-6000), stderr.slice(-2000));
  expect([code, stdout]).toEqual([0, expect.stringMatching(/SUCCESS! -- [1-9]\d+ Passed/)]);
});
