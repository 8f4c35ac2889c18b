/** Nothing that is sent to a host grows with the cluster beyond what a host can take. test/matrix has the same life with 1,000 hosts. */

import { expect, test } from 'vitest';
import { readySteps } from '../../../src/components/nodes/awaited-nodes.ts';
import { labelSteps } from '../../../src/components/nodes/node-labels.ts';
import { checkSteps } from '../../../src/engine/check.ts';
import { portsBetweenHosts } from '../../../src/health/doctor/ports.ts';
import { neededPorts } from '../../../src/health/preflight/needed-ports.ts';
import { fakeHost, fakeMachine } from '../../fake-host/fake-machine.ts';
import { largeClusterFile } from '../../fake-host/large-cluster.ts';
import { liveWith } from '../../fake-host/large-life.ts';
import { bind, specOf } from '../../fake-host/rehearsal.ts';

test('up, join, status, doctor, upgrade and remove complete on 20 fake hosts', () => liveWith(20), 300_000);

test('the commands of a control-plane node with 5,000 workers of long names fit into an argument', async () => {
  const small = bind(specOf(largeClusterFile(4)), undefined);
  const [host = fakeHost('m1')] = small.hosts;
  const workers = Array.from({ length: 5000 }, (_, index) => fakeHost(`w${index}`.padEnd(63, 'x'), { roles: ['worker'] }));
  const cluster = { ...small, hosts: [...small.hosts, ...workers] };
  const connection = fakeMachine({ answers: [() => ({})] });
  const steps = [...labelSteps(host, cluster, []), ...readySteps({ cluster, host, read: () => expect.unreachable() }, [], true)];
  expect((await checkSteps({ connection, signal: new AbortController().signal }, steps)).size).toBe(steps.length);
  for (const { argv } of portsBetweenHosts(cluster, host)) await connection.run(argv);
  expect(neededPorts(cluster, host).length).toBeLessThan(120);
  await expect(connection.run(workers.map(({ name }) => name))).rejects.toThrow('E2BIG');
});
