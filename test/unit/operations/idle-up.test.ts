/** `trivet up` on a complete cluster: it must find out quickly that there is nothing to change, and never be wrong about it. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { batchingFactReader } from '../../../src/engine/fact-reader.ts';
import { requestSurvey } from '../../../src/health/preflight/gather-survey.ts';
import type { Bundle } from '../../../src/model/bundle.ts';
import { returningHosts } from '../../../src/operations/members/returning-hosts.ts';
import { runPreflight } from '../../../src/operations/preflight/run-preflight.ts';
import { renumberedHosts } from '../../../src/operations/renumber/renumbered-hosts.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { countRounds } from '../../fake-host/count-rounds.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { fakeCluster } from '../../fake-host/fake-cluster.ts';
import { type Answer, connectTo } from '../../fake-host/fake-machine.ts';
import { kubernetesMachine } from '../../fake-host/kubernetes-answers.ts';
import { bind, clusterFile, type Rehearsal, rehearse, specOf } from '../../fake-host/rehearsal.ts';
import { siteOf } from '../../fake-host/site.ts';

let directory = '';
let bundle: Bundle;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-idle-'));
  bundle = await fakeBundle(directory);
});
afterAll(() => rm(directory, { recursive: true }));

async function complete(answers: readonly Answer[] = []) {
  const fake = fakeCluster();
  const cluster = bind(specOf(clusterFile({ masters: 3, workers: 1 })), bundle);
  const machines = cluster.hosts.map((host) => kubernetesMachine({ cluster: fake, host, answers }));
  expect((await rehearse(up, cluster, machines)).error).toBeUndefined();
  return { cluster, machines };
}

test('a run that changes nothing takes three rounds, and three commands on each host beside the check of pod traffic', async () => {
  const { cluster, machines } = await complete();
  const counted = countRounds(machines);
  expect((await rehearse(up, cluster, counted.machines, { ahead: true })).result?.changed).toBe(0);
  expect(counted.rounds()).toBeLessThanOrEqual(3);
  expect(counted.commands.length).toBeLessThanOrEqual(12 + 5);
  // It takes 0.3 s of CPU time to start.
  expect(counted.commands.filter((command) => command.includes('kubectl --'))).toEqual([]);
});

test.each([true, false])('a run that changes nothing still fails with its proof (planned ahead: %s)', async (ahead) => {
  const { cluster, machines } = await complete();
  const problem = { severity: 'error', check: 'proof', message: 'no packet arrives', remedy: '', lasting: true } as const;
  const proof = { name: 'proof', run: async () => [problem] };
  const { error, steps } = await rehearse(up, cluster, machines, { ahead, operation: { ...up, settled: [proof], proof } });
  expect([String(error), steps('changed')]).toEqual([expect.stringContaining('no packet arrives'), []]);
});

/** The files of a host of this cluster; nothing else that preflight alone reads. So it refuses, once it has read everything. */
const surveyed: Answer = ([program, flags, script = '']) => {
  if (program === 'date' || program === 'grep') return {};
  const [, section] = (flags === '-c' && /^export LC_ALL=C.*\nprintf '\\n==section %s\\n' (\S+);/.exec(script)) || [];
  if (section === 'receipt') return { stdout: '\n==section receipt\nthere\n==section cluster\nrehearsal\n' };
  return ['hostname', 'processors', 'now'].includes(section ?? '') ? {} : undefined;
};

test('the preflight of a complete cluster takes three rounds, and at most three commands on each host', async () => {
  const { cluster, machines } = await complete([surveyed]);
  const counted = countRounds(machines);
  const session = siteOf(cluster, connectTo(...counted.machines));
  const read = batchingFactReader(session);
  requestSurvey({ hosts: cluster.hosts, read });
  await renumberedHosts(cluster, 300, read);
  await returningHosts(cluster, read);
  const preflight = runPreflight(session, up, read);
  await expect(preflight).rejects.toMatchObject({
    code: 'PREFLIGHT',
    findings: expect.not.arrayContaining([expect.stringMatching(/^reachable/)]),
  });
  expect(counted.rounds()).toBeLessThanOrEqual(3);
  expect(counted.commands.length).toBeLessThanOrEqual(9);
});

test('reports the same events as a run that plans stage by stage', async () => {
  const { cluster, machines } = await complete();
  const events = ({ events: all }: Rehearsal) =>
    all
      .filter(({ kind }) => kind !== 'progress')
      .map((event) => JSON.stringify(event))
      .sort();
  for (const mode of ['apply', 'plan'] as const) {
    const ahead = await rehearse(up, cluster, machines, { ahead: true, mode });
    expect(events(ahead)).toEqual(events(await rehearse(up, cluster, machines, { mode })));
  }
});

test.each([
  ['a missing file of a late stage', '/etc/trivet/pod-routes', undefined],
  ['a restart that an interrupted run has left', '/var/lib/trivet/restart/containerd.service', ''],
  ['a block that somebody removed', '/etc/hosts', '127.0.0.1 localhost\n'],
])('repairs %s, as a run that plans stage by stage does', async (_, path, content) => {
  const { cluster, machines } = await complete();
  const repaired = async (ahead: boolean) => {
    if (content === undefined) machines[2]?.files.delete(path);
    else machines[2]?.put(path, { content });
    const { steps, error } = await rehearse(up, cluster, machines, { ahead });
    expect(error).toBeUndefined();
    return steps('changed');
  };
  const changed = await repaired(false);
  expect(changed).not.toEqual([]);
  expect(await repaired(true)).toEqual(changed);
  expect((await rehearse(up, cluster, machines, { ahead: true })).result?.changed).toBe(0);
});

test('changes nothing if the hosts are no longer as preflight found them', async () => {
  const { cluster, machines } = await complete();
  machines[2]?.files.delete('/etc/trivet/pod-routes');
  const refusal = new Error('another operator was faster');
  const refused = await rehearse(up, cluster, machines, { ahead: true, verify: () => Promise.reject(refusal) });
  expect([refused.error, refused.steps('changed')]).toEqual([refusal, []]);
  const allowed = await rehearse(up, cluster, machines, { ahead: true, verify: () => Promise.resolve() });
  expect(allowed.steps('changed')).not.toEqual([]);
});
