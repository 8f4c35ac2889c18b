/**
 * Clusters that were made highly available as the guides describe it are adopted, their traps are named, and their endpoint moves. About fifteen
 * minutes each. TRIVET_GUIDE: a (keepalived, and sed over /etc/kubernetes) or b (haproxy at 127.0.0.1 of every node); default: both.
 */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { guideBalancer } from '../../bench/parts/guide-files.ts';
import { runGuideProcedure } from '../../bench/parts/guide-procedure.ts';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import type { Lab } from '../../src/lab/lab-file.ts';
import { labNetwork } from '../../src/lab/lab-plan.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { emit, onHost, outputOf, testBundle, trivet, trivetOk, until } from '../lab/on-lab.ts';
import {
  adoptWithTrivet,
  createWithKubeadm,
  forgetHostKeys,
  installPackage,
  podNetworkDaemon,
  readyNodes,
} from '../lab/parts/cluster-without-trivet.ts';
import { endLabAfterAll, keptLab } from '../lab/parts/end-lab.ts';
import { adminOn, failuresDuring, kubeletOn } from '../lab/parts/named-clients.ts';

const name = 'guidestest';
const file = join(labDirectories(name).directory, 'adopted.yaml');
const nodes = ['m1', 'w1', 'w2'];
const chosen = process.env.TRIVET_GUIDE;
let lab: Lab;

beforeAll(async () => {
  lab = (await keptLab(name)) ?? lab;
});

afterAll(() => forgetHostKeys(lab));
endLabAfterAll(name, file);

async function newLab(masters: number): Promise<{ readonly bundle: string; readonly clusterFile: string }> {
  const bundle = await testBundle();
  await labDown(name, { emit });
  const made = await labUp({ name, shape: { masters, workers: 2, etcd: 0, lb: 0 }, bundle, emit });
  lab = made.lab;
  await forgetHostKeys(lab);
  await rm(file, { force: true });
  return { bundle, clusterFile: made.clusterFile };
}

const move = (...args: readonly string[]) => trivet(['endpoint', 'move', ...args, '-f', file, '-y']);
const nothingToDo = async () =>
  expect(JSON.parse(await trivetOk('plan', '-f', file, '--verbose', '-o', 'json'))).toMatchObject({ steps: [] });

/** The kubelets on the workers and kubectl have no failed request meanwhile. */
async function unnoticed(work: () => Promise<unknown>): Promise<void> {
  expect.soft(await failuresDuring(lab, 'endpoint move', [kubeletOn('w1'), kubeletOn('w2'), adminOn('m1')], work)).toEqual([]);
}

describe.skipIf(chosen !== undefined && chosen !== 'a')(
  'guide A: a virtual IP instead of the address of the first node, in all files',
  () => {
    test('the cluster is made as the guide describes it', { timeout: 30 * 60_000 }, async () => {
      const { bundle, clusterFile } = await newLab(3);
      await createWithKubeadm({ lab: name, bundle, workers: ['w1', 'w2'], controlPlaneEndpoint: '192.0.2.11:6443' });
      await runGuideProcedure({ lab: name, clusterFile, bundle, signal: new AbortController().signal });
    });

    test('adopt names the traps', async () => {
      await rm(file, { force: true });
      const { code, stdout, stderr } = await adoptWithTrivet(name, file);
      process.stderr.write(`${stdout}${stderr}`);
      expect(code).toBe(0);
      expect(stdout).toContain(`https://cluster-endpoint:6443 (${labNetwork.vip}), kept by your own keepalived on m1`);
      expect(stdout).toMatch(/uses the endpoint's address for itself/);
      expect(stdout).toMatch(/kube-proxy in kube-system names https:\/\/192\.0\.2\.11:6443/);
    });

    test('the endpoint moves once they are corrected, and three control-plane nodes keep the same virtual IP', {
      timeout: 40 * 60_000,
    }, async () => {
      const { code, stderr } = await move('--to', 'local-care');
      expect([code === 0, stderr]).toEqual([false, expect.stringContaining('for itself')]);
      // As the remedies say.
      const own = `sed -i 's/${labNetwork.vip.replaceAll('.', '\\.')}/192.0.2.11/g' /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/manifests/kube-apiserver.yaml`;
      await outputOf(name, 'm1', own);
      const kubectl = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
      await until('the API answers again', 120, async () => (await onHost(name, 'm1', `${kubectl} get --raw /readyz`)).code === 0);
      const proxy = `${kubectl} -n kube-system get configmap kube-proxy -o yaml | sed 's|server: .*|server: https://cluster-endpoint:6443|' | ${kubectl} replace -f -; ${kubectl} -n kube-system rollout restart daemonset kube-proxy`;
      expect((await move('--to', 'local-care')).stderr).toContain('kube-proxy uses https://192.0.2.11:6443');
      await outputOf(name, 'm1', proxy);
      await outputOf(name, 'm1', `${kubectl} -n kube-system rollout status daemonset kube-proxy --timeout=180s`);
      await unnoticed(() => trivetOk('endpoint', 'move', '--to', 'local-care', '-f', file, '-y'));
      expect((await move('--to', 'vip-on-masters', '--vip', labNetwork.vip)).code).not.toBe(0);
      await outputOf(name, 'm1', 'systemctl disable --now keepalived');
      await unnoticed(() =>
        trivetOk('endpoint', 'move', '--to', 'vip-on-masters', '--vip', labNetwork.vip, '--unused-for', '10', '-f', file, '-y'),
      );
      for (const host of ['m2', 'm3']) await podNetworkDaemon(name, host);
      await trivetOk('join', '--master', 'm2=192.0.2.12,m3=192.0.2.13', '-f', file, '-y');
      expect(JSON.parse(await trivetOk('status', '-f', file, '-o', 'json'))).toMatchObject({ healthy: true, etcd: { voters: 3 } });
      await nothingToDo();
    });
  },
);

describe.skipIf(chosen !== undefined && chosen !== 'b')('guide B: haproxy at 127.0.0.1 of every node', () => {
  test('adopt reads it, and plan has nothing to do', { timeout: 30 * 60_000 }, async () => {
    const { bundle } = await newLab(1);
    const haproxy = async (host: string) => {
      await installPackage(name, host, bundle, 'haproxy');
      const configuration = await guideBalancer('b-haproxy');
      await outputOf(name, host, `cat > /etc/haproxy/haproxy.cfg << 'END'\n${configuration}\nEND\nsystemctl enable --now haproxy`);
    };
    // The apiserver leaves 127.0.0.1 first.
    const bind =
      "sed -i 's/^    - --advertise-address=.*/&\\n    - --bind-address=192.0.2.11/' /etc/kubernetes/manifests/kube-apiserver.yaml";
    await createWithKubeadm({
      ...{ lab: name, bundle, workers: ['w1', 'w2'], controlPlaneEndpoint: '127.0.0.1:6443' },
      beforeJoin: async () => {
        await outputOf(name, 'm1', bind);
        await until('the apiserver leaves 127.0.0.1', 120, async () => {
          const { stdout } = await onHost(name, 'm1', "ss -Htln 'sport = :6443'");
          return stdout.includes('192.0.2.11:6443') && !stdout.includes('*:6443');
        });
        for (const host of nodes) await haproxy(host);
        await until('haproxy finds it', 60, async () => (await onHost(name, 'w1', 'curl -skf https://127.0.0.1:6443/readyz')).code === 0);
      },
    });
    const { code, stdout, stderr } = await adoptWithTrivet(name, file);
    process.stderr.write(`${stdout}${stderr}`);
    expect([code, stdout]).toEqual([0, expect.stringContaining('https://127.0.0.1:6443, kept by your own haproxy on m1, w1, w2')]);
    await nothingToDo();
  });

  test('the endpoint moves to every node’s own address, and may return', { timeout: 30 * 60_000 }, async () => {
    expect((await move('--to', 'vip-on-masters', '--vip', labNetwork.vip)).stderr).toContain('listens on 192.0.2.11 only');
    await unnoticed(() => trivetOk('endpoint', 'move', '--to', 'local-care', '-f', file, '-y'));
    await nothingToDo();
    expect(JSON.parse(await trivetOk('up', '-f', file, '-y', '-o', 'json'))).toMatchObject({ changed: 0 });
    await outputOf(name, 'w1', 'systemctl stop haproxy');
    expect(await readyNodes(name)).toEqual(nodes);
  });
});
