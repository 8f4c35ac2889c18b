/** Backs up and restores a cluster whose disks are full, whose etcd has an alarm, or whose etcd is large. */

import { rm } from 'node:fs/promises';
import { expect } from 'vitest';
import { etcdctl } from '../../../bench/parts/cluster-state.ts';
import { raiseAlarm } from '../../../bench/parts/raise-alarm.ts';
import { saveResult } from '../../../bench/parts/results.ts';
import { surroundings } from '../../../bench/parts/surroundings.ts';
import { commandClock, healthyStatus, onHost, outputOf, trivet, trivetOk } from '../on-lab.ts';
import type { MemberSuite } from './member-suite.ts';

const masters = ['m1', 'm2', 'm3'];
const admin = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
const directory = '/var/lib/trivet-backup';

/** The cluster of m1, m2, m3 and workers is healthy before the first test and after the last. */
export function fullEtcdSuite({ step, cluster }: MemberSuite): void {
  const { on, ok, backUp } = commands(cluster);

  step('backup: on a full disk, deletes expired backups first; then uses another host; an operation relies on a recent one', async () => {
    const fillUp = (host: string) =>
      on(host, `fallocate -l $(($(df --output=avail -B1 ${directory} | tail -n 1) - 9000000)) ${directory}/foreign`);
    try {
      for (const host of masters) await on(host, `mkdir -p ${directory}; mount -t tmpfs -o size=500m,mode=700 full ${directory}`);
      const expired = `for day in 1 2 3; do file=2001010\${day}T000000Z-m2.tar.gz; fallocate -l 150M $file; touch -d 2001-01-0$day $file; done`;
      await on('m2', `mkdir ${directory}/snapshots; cd ${directory}/snapshots; ${expired}`);
      await fillUp('m1');
      const made = await backUp();
      await rm(made.path);
      expect(made.host).toBe('m2');
      for (const host of ['m2', 'm3']) await fillUp(host);
      const { code, stderr } = await trivet(['backup', 'now', '-f', cluster().file]);
      expect([code, stderr]).toEqual([1, expect.stringMatching(/no backup can be made on m1, m2, m3[\s\S]*no space left/)]);
      expect(await ok('remove', 'm3', '--dry-run', '-o', 'json')).toContain(`rely on ${made.name}`);
    } finally {
      for (const host of masters) await on(host, `! mountpoint -q ${directory} || umount ${directory}`);
    }
  });

  step('with the alarm NOSPACE, a backup works, and its restore disarms', async () => {
    await on('m1', `${admin} create configmap before-the-alarm`);
    await on('m1', raiseAlarm);
    expect((await onHost(cluster().lab.name, 'm1', `${admin} create configmap refused`)).stderr).toContain('space exceeded');
    await ok('restore', (await backUp()).name, '--discard-changes', '-y');
    expect(await on('m1', `${etcdctl} alarm list`)).toBe('');
    await healthyStatus(cluster().file);
    await on('m1', `${admin} create configmap after-the-alarm`);
    await on('m1', `${admin} delete configmap before-the-alarm after-the-alarm`);
    await ok('restore', '--delete-old-data', '-y');
  });
}

/** Needs a quota above etcd's default, and leaves its 1900 values of 1 MB there. Writes bench/results/large-etcd.json. */
export function largeEtcdSuite({ step, cluster }: MemberSuite, megabytes = 1900): void {
  const { on, ok, backUp } = commands(cluster);

  step(`an etcd of ${megabytes} MB is backed up and restored with the default limits`, async () => {
    const parts = Array.from({ length: Math.ceil(megabytes / 100) }, (_, part) => `/large/${part}/`);
    const each = async (command: (prefix: string) => string, host = 'm1') => {
      const printed: string[] = [];
      for (const prefix of parts) printed.push(await on(host, command(prefix)));
      return printed;
    };
    const patient = `${etcdctl} --command-timeout=200s`;
    const digest = (prefix: string) => `${patient} get --prefix ${prefix} | sha256sum`;
    const before = await each(writeValues);
    const [{ name, host, path }, backupSeconds] = await timed(backUp);
    await on('m1', `${patient} del --prefix /large/0/`);
    const [, restoreSeconds] = await timed(() => ok('restore', name, '--discard-changes', '-y'));
    expect(await each(digest, 'm2')).toEqual(before);
    expect(new Set(before).size).toBe(parts.length);
    await saveResult('large-etcd', { on: await surroundings(), megabytes, backupSeconds, restoreSeconds });

    await ok('restore', '--delete-old-data', '-y');
    await Promise.all([rm(path), on(host, `rm ${directory}/snapshots/${name}.tar.gz`)]);
    await healthyStatus(cluster().file);
  });
}

/** A command that writes 100 values, and prints their digest in the form of `etcdctl get`. curl starts faster than etcdctl. */
function writeValues(prefix: string): string {
  return `cd /etc/kubernetes/pki/etcd; : > /run/values
for n in $(seq -w 100); do
  head -c 750000 /dev/urandom | base64 -w 0 > /run/value
  { printf '{"key":"%s","value":"' "$(printf ${prefix}$n | base64)"; base64 -w 0 /run/value; echo '"}'; } |
    curl -sSf --retry 3 -o /dev/null --cacert ca.crt --cert server.crt --key server.key --data-binary @- https://127.0.0.1:2379/v3/kv/put || exit
  { echo ${prefix}$n; cat /run/value; echo; } >> /run/values
done
sha256sum < /run/values; rm /run/value /run/values`;
}

async function timed<T>(work: () => Promise<T>): Promise<readonly [result: T, seconds: number]> {
  const started = commandClock();
  return [await work(), Math.round((commandClock() - started) / 1000)];
}

function commands(cluster: MemberSuite['cluster']) {
  const ok = (...args: readonly string[]) => trivetOk(...args, '-f', cluster().file);
  return {
    ok,
    on: (host: string, command: string) => outputOf(cluster().lab.name, host, command),
    backUp: async (): Promise<Readonly<Record<'name' | 'host' | 'path', string>>> => JSON.parse(await ok('backup', 'now', '-o', 'json')),
  };
}
