/** Runs `trivet up` on a cluster with one host off: it finishes the others, and a later run finishes that one. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Bundle } from '../../../src/model/bundle.ts';
import type { Cluster } from '../../../src/model/cluster.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { fakeCluster } from '../../fake-host/fake-cluster.ts';
import { kubernetesMachine } from '../../fake-host/kubernetes-answers.ts';
import { bind, clusterFile, rehearse, specOf } from '../../fake-host/rehearsal.ts';

let directory = '';
let bundle: Bundle;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-degraded-'));
  bundle = await fakeBundle(directory);
});
afterAll(() => rm(directory, { recursive: true }));

function living(text: string) {
  const fake = fakeCluster();
  const machinesOf = (cluster: Cluster) =>
    cluster.hosts.map((host) => fake.machines.get(host.name) ?? kubernetesMachine({ cluster: fake, host }));
  const run = (file: string) => {
    const cluster = bind(specOf(file), bundle);
    return rehearse(up, cluster, machinesOf(cluster), { ahead: true });
  };
  /** The fake connection throws for a host that is off, because nothing may connect to it. */
  const runWithout = (file: string, name: string, change: (cluster: Cluster) => Cluster = (cluster) => cluster) => {
    const cluster = change(bind(specOf(file), bundle));
    const power = fake.machines.get(name)?.units.get('kubelet.service');
    if (power !== undefined) power.active = false;
    const skipped = cluster.hosts.filter((host) => host.name === name);
    const others = machinesOf(cluster).filter((machine) => machine.host.name !== name);
    return rehearse(up, { ...cluster, skipped }, others, { ahead: true });
  };
  const powerOn = (name: string) => {
    const unit = fake.machines.get(name)?.units.get('kubelet.service');
    if (unit !== undefined) unit.active = true;
  };
  return { fake, run, runWithout, powerOn, build: () => run(text) };
}

const file = clusterFile({ masters: 3, workers: 1 });
const larger = clusterFile({ masters: 3, workers: 2 });

describe('up without a host that is off', () => {
  test.each(['m1', 'm3'])(
    'a worker joins while %s is off; when it is back, the next run finishes it, and a further run changes nothing',
    async (name) => {
      const { fake, build, run, runWithout, powerOn } = living(file);
      await build();
      const { error, result, steps } = await runWithout(larger, name);
      expect(error).toBeUndefined();
      expect(result?.skipped).toEqual([name]);
      expect(fake.nodes.has('w2')).toBe(true);
      expect(fake.founders).toEqual(['m1']);
      expect(steps('changed').filter((step) => step.startsWith(`${name} `))).toEqual([]);
      powerOn(name);
      const later = await run(larger);
      expect(later.error).toBeUndefined();
      expect(new Set(later.steps('changed').map((step) => step.split(' ')[0]))).toEqual(new Set([name]));
      expect((await run(larger)).result?.changed).toBe(0);
    },
  );

  test('the other control-plane nodes keep it as a peer, and their VRRP settings do not change', async () => {
    const { fake, build, run, runWithout, powerOn } = living(file);
    await build();
    const config = () => fake.machines.get('m1')?.files.get('/etc/keepalived/keepalived.conf')?.content;
    const before = config();
    expect(before).toContain('192.0.2.13');
    const faster = file.replace('spec:\n', 'spec:\n  scheme: { kind: vip-on-masters, advertSeconds: 0.5 }\n');
    const keepalived = fake.machines.get('m2')?.units.get('keepalived.service');
    if (keepalived !== undefined) keepalived.active = false;
    // As installed by an older version of trivet without this unit.
    fake.machines.get('m1')?.files.delete('/etc/systemd/system/trivet-vrrp-filter.service');
    expect((await runWithout(faster, 'm3')).error).toBeUndefined();
    expect(config()).toBe(before);
    expect(keepalived?.active).toBe(true);
    powerOn('m3');
    await run(faster);
    expect(config()).toContain('advert_int 0.5');
  });

  test('hosted etcd: keeps one CA while the host with the first CA is off', async () => {
    const hosted = file.replace('spec:\n', 'spec:\n  etcd: external\n').replaceAll('[master]', '[master, etcd]');
    const { fake, build, run, runWithout, powerOn } = living(hosted);
    expect((await build()).error).toBeUndefined();
    const etcd = fake.machines.get('m1')?.units.get('trivet-etcd.service');
    const authorities = () =>
      new Set([...fake.machines.values()].flatMap(({ files }) => files.get('/etc/trivet/pki/etcd/ca.crt')?.content ?? []));
    if (etcd !== undefined) etcd.active = false;
    const more = hosted.replace('    - { name: w1,', '    - { name: w2, address: 192.0.2.22, roles: [worker] }\n    - { name: w1,');
    expect((await runWithout(more, 'm1')).error).toBeUndefined();
    expect(authorities().size).toBe(1);
    if (etcd !== undefined) etcd.active = true;
    powerOn('m1');
    expect((await run(more)).error).toBeUndefined();
    expect((await run(more)).result?.changed).toBe(0);
  });
});
