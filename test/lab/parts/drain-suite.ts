/** Drains and restarts the workers of a cluster that is in use, and changes their kubelets under their pods. */

import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { expect } from 'vitest';
import { specOf } from '../../../bench/parts/by-hand.ts';
import { withSettings } from '../../../bench/parts/with-settings.ts';
import { turnEffects } from '../../../src/components/drain/drain-effects.ts';
import { nodeTurns } from '../../../src/components/drain/node-turns.ts';
import { shellProgram } from '../../../src/components/shell-program.ts';
import { openConnections } from '../../../src/connection/open-connections.ts';
import { factReader } from '../../../src/engine/fact-reader.ts';
import { runOperation } from '../../../src/engine/run-operation.ts';
import type { Lab } from '../../../src/lab/lab-file.ts';
import { enterLab } from '../../../src/lab/run-in-lab.ts';
import { workers } from '../../../src/model/cluster.ts';
import type { Emit } from '../../../src/model/event.ts';
import type { Phase } from '../../../src/model/phase.ts';
import { quote } from '../../../src/model/quote.ts';
import { bindCluster } from '../../../src/operations/local-files/bind-cluster.ts';
import { phase } from '../../fake-host/small-operation.ts';
import { emit, onHost, outputOf, printedByTrivet, trivet, trivetOk, until } from '../on-lab.ts';

export interface DrainSuite {
  /** Registers a test. */
  readonly step: (what: string, work: () => Promise<void>) => void;
  /** Available once the tests run: a filled cluster of m1 to m3, w1 and w2. */
  readonly cluster: () => { readonly lab: Lab; readonly file: string };
}

export function drainSuite({ step, cluster }: DrainSuite): void {
  const kubectl = (words: string) => outputOf(cluster().lab.name, 'm1', `kubectl --kubeconfig /etc/kubernetes/admin.conf ${words}`);
  const cordoned = async () => (await kubectl('get nodes --field-selector spec.unschedulable=true -o name')).match(/w\d/g) ?? [];
  const withKubelet = async (settings: string) => {
    const path = join(dirname(cluster().file), 'kubelet.yaml');
    const text = await readFile(cluster().file, 'utf8');
    await writeFile(path, withSettings(text, `kubeadm: { kubeletConfiguration: { ${settings} } }`));
    return path;
  };

  step('drain: remove names what it destroys, and refuses a budget that never allows an eviction', async () => {
    const remove = () => trivet(['remove', 'w1', '-f', cluster().file, '--dry-run', '-o', 'json']);
    const { code, stdout, stderr } = await remove();
    expect(code, stderr).toBe(0);
    const lost = [/pod shop\/debug-w1 on w1/, /PersistentVolume db-w1 .*\/srv\/volumes\/db/];
    expect(JSON.parse(stdout).destroys).toEqual(expect.arrayContaining(lost.map((line) => expect.stringMatching(line))));
    await kubectl('-n shop create pdb strict --selector app=agent --max-unavailable 0');
    try {
      await kubectl('-n shop wait pdb/strict --for=jsonpath={.status.expectedPods}=1');
      const refused = await remove();
      expect(refused.code).not.toBe(0);
      expect(refused.stdout + refused.stderr).toMatch(/shop\/strict never allows .*kubectl -n shop edit pdb strict/s);
    } finally {
      await kubectl('-n shop delete pdb strict');
    }
  });

  step('drain: each worker takes its turn; a pod that tolerates everything returns, and the cordon of an owner stays', async () => {
    await kubectl('cordon w2');
    try {
      const titles = await restartWorkers(cluster().lab.name, cluster().file);
      expect(titles).toEqual(expect.arrayContaining(['cordon w1', 'evict 1 pod of webhooks on w1', 'let w1 accept pods again']));
      expect(await cordoned()).toEqual(['w2']);
    } finally {
      await kubectl('uncordon w2');
    }
    await kubectl('-n shop wait pods --all --for=condition=Ready --timeout=120s');
  });

  step('drain: kubelet settings are refused where pods would not fit, and stop at the first worker that loses one', async () => {
    const refused = await trivet(['up', '-f', await withKubelet('maxPods: 3'), '-y']);
    expect(refused.code).not.toBe(0);
    expect(refused.stderr).toMatch(/w1.*maxPods would leave\s+room\s+for\s+3/s);
    const up = (file: string) => ['up', '-f', file, '-y', '--only', 'worker-settings'];
    await trivetOk(...up(await withKubelet('allowedUnsafeSysctls: [net.core.somaxconn]')));
    try {
      for (const nodeName of ['w1', 'w2']) {
        const spec = { nodeName, securityContext: { sysctls: [{ name: 'net.core.somaxconn', value: '1024' }] } };
        await kubectl(`run tuned-${nodeName} -l tuned=yes --image trivet.dev/hello:v1 --overrides ${quote([JSON.stringify({ spec })])}`);
      }
      await kubectl('wait pods -l tuned=yes --for=condition=Ready --timeout=120s');
      const stopped = await trivet(up(cluster().file));
      expect(stopped.code).not.toBe(0);
      expect(stopped.stderr).toContain('default/tuned-w1');
      expect(await kubectl('get pod tuned-w2 -o jsonpath={.status.phase}')).toBe('Running');
    } finally {
      await kubectl('delete pods -l tuned=yes');
      await trivetOk(...up(cluster().file));
    }
  });

  // Kubernetes' own controllers attach and detach; the test answers for the driver, and for the kubelet of a node without a host.
  step('drain: the volume of a dead node is detached before the node is deleted', async () => {
    const run = (path: string, parameters: Readonly<Record<string, string>>, ...words: readonly string[]) =>
      onHost(cluster().lab.name, 'm1', quote(['sh', '-c', shellProgram(path, { node: 'gone', ...parameters }), 'test', ...words]));
    const patch = (what: string, status: object) =>
      kubectl(`patch ${what} --subresource status --type merge -p ${quote([JSON.stringify({ status })])}`);
    const attachment = async () => (await kubectl('get volumeattachments -o name')).trim();
    const volume = 'kubernetes.io/csi/disk.example.org^gone';
    const isDetached = async () => !(await kubectl("get node gone -o 'jsonpath={.status.volumesAttached}'")).includes(volume);
    await kubectl(`create --validate=false -f - << 'END'\n${deadNode}\nEND`);
    try {
      await until('the volume is requested', 30, async () => (await attachment()) !== '');
      await patch(await attachment(), { attached: true });
      await until('the volume is attached', 30, async () => !(await isDetached()));
      await patch('node/gone', { volumesInUse: [volume], conditions: [{ type: 'Ready', status: 'Unknown' }] });
      const deleted = await run('components/nodes/delete-node.sh', { server: 'https://192.0.2.11:6443', record: '' }, 'delete-dead');
      expect([deleted.code, deleted.stdout]).toEqual([0, expect.stringMatching(/^node\/gone (tainted|modified)\nnode "gone" deleted\n$/)]);
      await until('the volume is free', 3, async () => (await attachment()) === '');
    } finally {
      await kubectl('delete pod/gone pvc/gone pv/gone node/gone --ignore-not-found --force --grace-period=0');
    }
  });
}

const deadNode = `apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: Node
    metadata: { name: gone, annotations: { volumes.kubernetes.io/controller-managed-attach-detach: "true" } }
    status: { nodeInfo: { machineID: "0123" } }
  - apiVersion: v1
    kind: PersistentVolume
    metadata: { name: gone }
    spec: { capacity: { storage: 1Mi }, accessModes: [ReadWriteOnce], csi: { driver: disk.example.org, volumeHandle: gone } }
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: { name: gone }
    spec: { volumeName: gone, storageClassName: "", accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } }
  - apiVersion: v1
    kind: Pod
    metadata: { name: gone }
    spec:
      nodeName: gone
      containers: [{ name: hello, image: trivet.dev/hello:v1, volumeMounts: [{ name: data, mountPath: /data }] }]
      volumes: [{ name: data, persistentVolumeClaim: { claimName: gone } }]`;

/** The turns of an upgrade, with the same kubelet. Returns the titles of the steps that changed something. */
async function restartWorkers(lab: string, file: string): Promise<readonly string[]> {
  const cluster = await bindCluster(await specOf(file), emit);
  const { connect, closeAll } = openConnections({ environment: process.env, prefix: enterLab(lab, []) });
  const run = { cluster, connect, signal: new AbortController().signal, mode: 'apply', operator: 'test' } as const;
  const marker = `/run/trivet/restarted-${Date.now()}`;
  const argv = ['sh', '-c', `systemctl restart kubelet && touch ${marker}`];
  const change: Phase = phase(
    'restart',
    { kubelet: { kind: 'command', argv, check: ['test', '-e', marker], timeoutSeconds: 60 } },
    { hosts: workers },
  );
  const titles: string[] = [];
  const record: Emit = (event) => (event.kind === 'step' && event.state === 'changed' ? void titles.push(event.title) : emit(event));
  try {
    const { destroys, problems } = await turnEffects(cluster, () => true, 300, factReader(run));
    expect(problems.filter(({ severity }) => severity === 'error')).toEqual([]);
    printedByTrivet.push(...destroys);
    const stages = [nodeTurns({ change, concerns: () => true, drainSeconds: 300, gate: [], atOnce: () => 2 })];
    await runOperation({ ...run, emit: record, operation: { name: 'restart', summary: '', needs: 'every-host', stages } });
    return titles;
  } finally {
    await closeAll();
  }
}
