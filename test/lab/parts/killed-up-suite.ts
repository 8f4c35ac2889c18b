/** Creates a cluster with `trivet up`, which is killed with SIGKILL at random points: each next run must continue. */

import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { labDirectories } from '../../../src/lab/lab-directories.ts';
import { stateDirectory } from '../../../src/local/directories.ts';
import { seededRandom } from '../../parts/seeded-random.ts';
import { expectNothingToChange, healthyStatus, onHost, outputOf, until } from '../on-lab.ts';
import { killOften } from './kill-often.ts';
import { sshProcesses, tracesOn } from './killed-run-traces.ts';

const masters = ['m1', 'm2', 'm3'];
const all = [...masters, 'w1'];
/** Each costs about 8 s. The places are random, so that repeated runs reach all steps. */
const kills = Number(process.env.TRIVET_KILLS ?? 12);
const seed = Number(process.env.TRIVET_SEED ?? Date.now() % 1_000_000);

/** The hosts m1, m2, m3 and w1 are empty before the first test. */
export function killedUpSuite(lab: string): void {
  const file = labDirectories(lab).clusterFile;

  test(`up, killed ${kills} times, continues each time and completes the cluster`, async () => {
    console.log(`seed: TRIVET_SEED=${seed}`);
    await killOften({ cluster: lab, kills, random: seededRandom(seed), prepare: async () => ['up', '-f', file] });
    for (const machine of all)
      expect(await outputOf(lab, machine, 'cat /var/lib/trivet/receipt.ndjson')).not.toContain('"kind":"packages"');
  });

  afterKilledUpSuite(lab);
}

/** The last `up` has just completed the cluster. */
export function afterKilledUpSuite(lab: string): void {
  const file = labDirectories(lab).clusterFile;

  test('the result is one complete cluster: three voting etcd members, one CA, one cluster id', async () => {
    const status = await healthyStatus(file);
    expect(status.etcd).toMatchObject({ voters: 3, healthy: 3, spare: 1 });
    expect(status.etcd.members.filter((member: { learner: boolean }) => member.learner)).toEqual([]);
    const cas = await Promise.all(all.map((machine) => outputOf(lab, machine, 'sha256sum < /etc/kubernetes/pki/ca.crt')));
    expect(new Set(cas).size).toBe(1);
    const ids = await Promise.all(
      masters.map((machine) =>
        outputOf(
          lab,
          machine,
          `etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key endpoint status -w json | grep -o '"cluster_id":[0-9]*'`,
        ),
      ),
    );
    expect(new Set(ids).size).toBe(1);
  });

  test('the lock is free, and another up changes nothing', async () => {
    for (const machine of masters) expect((await onHost(lab, machine, 'flock -n /run/trivet/operator.lock true')).code).toBe(0);
    await expectNothingToChange(file);
  });

  test('no secret, partial file or uploaded archive is left on a host', async () => {
    for (const machine of all) expect(`${machine}: ${await tracesOn(lab, machine)}`).toBe(`${machine}: `);
  });

  test('no process of the killed runs is left on this computer', async () => {
    await until('the killed runs’ ssh processes end', 60, async () => (await sshProcesses(lab)).length === 0, 1000);
  });

  test('no token or key is left on a host, in a receipt or in a log', async () => {
    const secret = '[a-z0-9]{6}\\.[a-z0-9]{16}|[0-9a-f]{64}';
    for (const machine of all) {
      const found = await onHost(
        lab,
        machine,
        `ls /run/trivet/*.yaml /run/trivet/*.stdin 2>/dev/null; grep -rhoE 'token [a-z0-9]{6}\\.[a-z0-9]{16}|certificateKey: *[0-9a-f]{64}|certificate-key [0-9a-f]{64}' /var/log/trivet /var/lib/trivet`,
      );
      expect(found.stdout).toBe('');
    }
    const logs = join(stateDirectory(), 'logs');
    for (const name of (await readdir(logs)).filter((entry) => entry.startsWith(`${lab}-`))) {
      const lines = (await readFile(join(logs, name), 'utf8')).split('\n').filter((line) => !line.includes('"sha256"'));
      expect(lines.filter((line) => new RegExp(`(token|[kK]ey)\\W{1,4}(${secret})`).test(line))).toEqual([]);
    }
  });
}
