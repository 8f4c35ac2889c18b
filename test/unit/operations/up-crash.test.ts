/** Kills `trivet up` at any call on any host, and kubeadm in any stage: the next run must converge to one cluster. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Bundle } from '../../../src/model/bundle.ts';
import type { Cluster } from '../../../src/model/cluster.ts';
import type { Connection } from '../../../src/model/connection.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { crashing } from '../../fake-host/crash.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { fakeCluster } from '../../fake-host/fake-cluster.ts';
import type { FakeMachine } from '../../fake-host/fake-machine.ts';
import { kubernetesMachine } from '../../fake-host/kubernetes-answers.ts';
import { bind, clusterFile, rehearse, specOf, visible } from '../../fake-host/rehearsal.ts';
import { runsOf } from '../../parts/every-point.ts';

let directory = '';
let bundle: Bundle;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-crash-'));
  bundle = await fakeBundle(directory);
});
afterAll(() => rm(directory, { recursive: true }));

function bare(deaths: readonly string[] = []) {
  const fake = fakeCluster(deaths);
  const cluster = bind(specOf(clusterFile({ masters: 3, workers: 1 })), bundle);
  return { fake, cluster, machines: cluster.hosts.map((host) => kubernetesMachine({ cluster: fake, host })) };
}

const deaths = [
  'm1 init pki',
  'm1 init etcd',
  'm2 control-plane-prepare all pki',
  'm3 etcd-join learner',
  'm2 finish bootstrap',
  'w1 kubelet-start ca',
];

test('up: after crashes at any calls, the next run produces the same hosts as without a crash, and one cluster', async () => {
  const whole = bare();
  const calls = await connectionCalls(whole.cluster, whole.machines);
  const crash = fc.record({
    host: fc.nat(3),
    n: fc.integer({ min: 1, max: calls }),
    when: fc.constantFrom('before' as const, 'after' as const),
  });
  const scenario = [fc.array(crash, { minLength: 1, maxLength: 3 }), fc.subarray(deaths), fc.boolean()] as const;
  const property = fc.asyncProperty(...scenario, async (crashes, dying, ahead) => {
    const { fake, cluster, machines } = bare(dying);
    for (const { host, n, when } of crashes) {
      await rehearse(
        up,
        cluster,
        machines.map((machine, index) => (index === host ? crashing(machine, n, when) : machine)),
        { ahead },
      );
    }
    // Each run ends at the stage in which kubeadm died.
    for (let run = 0; fake.deaths.size > 0 && run <= dying.length; run += 1) await rehearse(up, cluster, machines, { ahead });
    const { error } = await rehearse(up, cluster, machines, { ahead });
    expect(error).toBeUndefined();
    expect(fake.founders).toEqual(['m1']);
    expect([...fake.members.values()].map(({ learner }) => learner)).toEqual([false, false, false]);
    expect(fake.nodes.size).toBe(4);
    for (const [index, machine] of machines.entries()) {
      expect(withoutPodRanges(visible(machine))).toEqual(withoutPodRanges(visible(whole.machines[index] ?? machine)));
      expect(machine.files.has('/run/trivet/join.yaml')).toBe(false);
    }
    expect((await rehearse(up, cluster, machines, { ahead })).result?.changed).toBe(0);
  });
  await fc.assert(property, { numRuns: runsOf(12) });
});

/** The maximum number of calls on one connection while a cluster is created. */
async function connectionCalls(cluster: Cluster, machines: readonly FakeMachine[]): Promise<number> {
  const counts = machines.map(() => 0);
  const counted = machines.map((machine, index): Connection => {
    const count = <T>(call: () => T): T => {
      counts[index] = (counts[index] ?? 0) + 1;
      return call();
    };
    return {
      ...machine,
      run: (argv, options) => count(() => machine.run(argv, options)),
      write: (path, content, mode) => count(() => machine.write(path, content, mode)),
      read: (path) => count(() => machine.read(path)),
      upload: (source, path, options) => count(() => machine.upload(source, path, options)),
    };
  });
  expect((await rehearse(up, cluster, counted)).error).toBeUndefined();
  return Math.max(...counts);
}

/** The assignment of pod ranges depends on the order in which nodes join. */
function withoutPodRanges(machine: ReturnType<typeof visible>) {
  return JSON.parse(
    JSON.stringify(machine)
      .replaceAll(/10\.244\.\d+\.0\/24/g, 'RANGE')
      .replaceAll(/route RANGE via [\d.]+\\n/g, 'ROUTE'),
  );
}
