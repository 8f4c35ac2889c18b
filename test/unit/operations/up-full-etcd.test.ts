/** Runs `trivet up` and the checks on fake clusters whose etcd has an alarm. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { etcdAlarms, etcdHasRoom } from '../../../src/components/etcd/etcd-alarms.ts';
import { servingChecks } from '../../../src/health/checks.ts';
import type { Bundle } from '../../../src/model/bundle.ts';
import type { Check } from '../../../src/model/check.ts';
import type { Connection } from '../../../src/model/connection.ts';
import type { Operation } from '../../../src/model/operation.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { fakeCluster } from '../../fake-host/fake-cluster.ts';
import { kubernetesMachine } from '../../fake-host/kubernetes-answers.ts';
import { bind, clusterFile, rehearse, specOf } from '../../fake-host/rehearsal.ts';

let directory = '';
let bundle: Bundle;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-full-'));
  bundle = await fakeBundle(directory);
});
afterAll(() => rm(directory, { recursive: true }));

const gibibyte = 1024 ** 3;

async function living(topology: 'stacked' | 'external') {
  const fake = fakeCluster();
  const etcd = { alarm: '', dbSize: 2 * gibibyte, dbSizeQuota: 2 * gibibyte, quotasAtDisarm: 0 };
  const clusterWith = (more = '') => {
    const text = clusterFile({ masters: 3, workers: 0 }).replace('spec:\n', `spec:\n  etcd: {topology: ${topology}${more}}\n`);
    return bind(specOf(topology === 'stacked' ? text : text.replaceAll('[master]', '[master, etcd]')), bundle);
  };
  const path = topology === 'stacked' ? '/etc/kubernetes/manifests/etcd.yaml' : '/etc/trivet/etcd/etcd.yaml';
  const machines = clusterWith().hosts.map((host) => kubernetesMachine({ cluster: fake, host }));
  const raise = (alarm: string) => {
    etcd.alarm = alarm;
    fake.disarm = () => {
      fake.disarm = undefined;
      etcd.alarm = '';
      etcd.quotasAtDisarm = machines.filter(({ files }) =>
        /quota-backend-bytes(=|: )4294967296/.test(files.get(path)?.content ?? ''),
      ).length;
    };
  };
  const state = () =>
    `"dbSize":${etcd.dbSize},"dbSizeQuota":${etcd.dbSizeQuota},"errors":${etcd.alarm === '' ? '[]' : `["memberID:2 alarm:${etcd.alarm} "]`}`;
  const connections = machines.map(
    (machine): Connection => ({
      ...machine,
      run: async (...args) => {
        const result = await machine.run(...args);
        return { ...result, stdout: result.stdout.replaceAll('"leader":1', `"leader":1,${state()}`) };
      },
    }),
  );
  // Nobody leads while etcd refuses writes.
  const leaders: Check = {
    name: 'leaders',
    run: async () => (etcd.alarm === '' ? [] : [{ severity: 'error', check: 'leaders', message: 'no leader', remedy: '' }]),
  };
  const operation: Operation = {
    ...up,
    stages: up.stages.map((stage) =>
      stage.kind === 'rolling' ? { ...stage, gate: stage.gate.some((check) => servingChecks.includes(check)) ? [leaders] : [] } : stage,
    ),
  };
  const run = (more?: string) => rehearse(operation, clusterWith(more), connections);
  const problems = (check: Check, more?: string) => {
    const cluster = clusterWith(more);
    return check.run({
      cluster,
      hosts: cluster.hosts,
      read: async (host, fact) =>
        fact.parse(await (connections.find((one) => one.host.name === host.name) ?? expect.fail()).run(fact.argv), host),
    });
  };
  expect((await run()).error).toBeUndefined();
  return { etcd, raise, run, problems };
}

describe.each(['stacked', 'external'] as const)('%s etcd', (topology) => {
  test('up gives every member the new quota, then clears NOSPACE, before a gate needs a leader', async () => {
    const { etcd, raise, run, problems } = await living(topology);
    raise('NOSPACE');
    expect(await problems(etcdAlarms)).toMatchObject([
      { severity: 'error', remedy: expect.stringMatching(/quota to 3Gi.*trivet etcd defrag/) },
    ]);
    expect(await problems(etcdHasRoom)).toHaveLength(1);
    expect(await problems(etcdHasRoom, ', quota: 4Gi')).toEqual([]);
    expect((await run(', quota: 4Gi')).error).toBeUndefined();
    expect(etcd).toMatchObject({ alarm: '', quotasAtDisarm: 3 });
    expect(await problems(etcdAlarms)).toEqual([]);
  });

  test('once there is room, the remedy is only to clear the alarm', async () => {
    const { etcd, raise, problems } = await living(topology);
    raise('NOSPACE');
    etcd.dbSize = gibibyte;
    expect(await problems(etcdAlarms)).toMatchObject([{ remedy: expect.stringMatching(/^there is room again.*trivet up.*etcd defrag$/) }]);
  });

  test('up refuses CORRUPT, and a quota below the size of the database', async () => {
    const { etcd, raise, problems } = await living(topology);
    etcd.dbSize = gibibyte;
    expect(await problems(etcdHasRoom)).toEqual([]);
    expect(await problems(etcdHasRoom, ', quota: 512Mi')).toMatchObject([{ message: expect.stringContaining('would refuse all writes') }]);
    raise('CORRUPT');
    expect(await problems(etcdHasRoom, ', quota: 4Gi')).toMatchObject([{ remedy: expect.stringContaining('trivet replace m2') }]);
  });
});
