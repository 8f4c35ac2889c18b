/** What `replace` of a working host, `remove` and `up` refuse on fake hosts before anything is changed. */

import { readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Bundle } from '../../../src/model/bundle.ts';
import type { Cluster } from '../../../src/model/cluster.ts';
import type { Fact, ReadFact } from '../../../src/model/fact.ts';
import type { Host } from '../../../src/model/host.ts';
import { planRemoval } from '../../../src/operations/members/plan-removal.ts';
import { skippedHosts } from '../../../src/operations/skipped-hosts.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { livingCluster } from '../../fake-host/living-cluster.ts';
import { clusterFile } from '../../fake-host/rehearsal.ts';

let directory = '';
let bundle: Bundle;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-refusals-'));
  bundle = await fakeBundle(directory);
});
afterAll(() => rm(directory, { recursive: true }));

const living = (masters = 3) => livingCluster(clusterFile({ masters, workers: 1 }), bundle);

describe('replace of a working host, before the new one joins', () => {
  async function joiningFirst(masters: number, change: (cluster: Cluster) => Cluster = (cluster) => cluster) {
    const { cluster, read, machineOf } = await living(masters);
    const [first] = cluster.hosts;
    if (first === undefined) throw new Error('no host');
    const m4 = { ...first, name: 'm4', address: '192.0.2.14', internalAddress: '192.0.2.14' };
    machineOf(m4);
    const target = change({ ...cluster, hosts: [...cluster.hosts, m4] });
    return planRemoval(target, { names: ['m1'], drainSeconds: 60, joining: [m4], joinsFirst: true }, read());
  }

  test('accepts it, also the only control-plane node', async () => {
    expect((await joiningFirst(3)).quorum).toMatchObject({ during: { tolerated: 1 }, after: { voters: 3 } });
    expect((await joiningFirst(1)).quorum).toMatchObject({ before: { voters: 1 }, during: { voters: 2 }, after: { voters: 1 } });
  });

  test.each([1, 3])('refuses it if the endpoint is its own address (of %i control-plane nodes)', async (masters) => {
    const own = (cluster: Cluster) => ({ ...cluster, endpoint: { ...cluster.endpoint, address: '192.0.2.11' } });
    await expect(joiningFirst(masters, own)).rejects.toMatchObject({
      code: 'UNSAFE_REMOVAL',
      remedy: expect.stringContaining('trivet endpoint move'),
    });
  });
});

describe('with expired certificates, which look like a lost quorum', () => {
  const captured = readFileSync(join(import.meta.dirname, '../../../src/components/certificates/testdata/control-plane-node.txt'), 'utf8');
  /** All were valid for 35 minutes, except for the CAs. */
  const at =
    (time: string, read: ReadFact): ReadFact =>
    async <T>(host: Host, fact: Fact<T>): Promise<T> => {
      if (!fact.name.startsWith('host-certificates ')) return read(host, fact);
      return fact.parse({ code: 0, stdout: captured.replace(/\d{13}/, String(Date.parse(time))), stderr: '' }, host);
    };

  async function silent() {
    const whole = await living();
    for (const { units } of whole.fake.machines.values()) Object.assign(units.get('kubelet.service') ?? {}, { active: false });
    whole.off.add('m3');
    return whole;
  }

  test.each([
    ['2026-12-20', 'trivet certs renew'],
    ['2046-12-20', 'replace the CA: docs/certificates.md'],
  ])('remove names them, and the way out (%s)', async (time, remedy) => {
    const { cluster, read } = await silent();
    const removal = planRemoval(cluster, { names: ['m3'], drainSeconds: 0 }, at(time, read()));
    await expect(removal).rejects.toMatchObject({
      code: 'PREFLIGHT',
      message: expect.stringContaining('certificates have expired'),
      findings: expect.arrayContaining([expect.stringContaining(remedy)]),
    });
    const { problems } = await skippedHosts(cluster, up, at(time, read()));
    expect(problems.map(({ check }) => check)).not.toContain('etcd-quorum');
    expect(problems.map((problem) => problem.remedy)).toContain(remedy);
  });

  test('without any, both name the quorum', async () => {
    const { cluster, read } = await silent();
    await expect(planRemoval(cluster, { names: ['m3'], drainSeconds: 0 }, read())).rejects.toMatchObject({ code: 'QUORUM_LOST' });
    expect((await skippedHosts(cluster, up, read())).problems).toMatchObject([{ check: 'etcd-quorum' }]);
  });
});
