/** Backs up an existing cluster, destroys its etcd, and restores it. */

import { expect } from 'vitest';
import { labDirectories } from '../../../src/lab/lab-directories.ts';
import { expectNothingToChange, healthyStatus, onHost, outputOf, trivet, trivetOk, until } from '../on-lab.ts';
import type { Losses } from './in-use.ts';

type Step = (what: string, work: () => Promise<void>, losses?: Losses) => void;

const masters = ['m1', 'm2', 'm3'];
const admin = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';

function backupLab(lab: string) {
  const file = labDirectories(lab).clusterFile;
  const on = (host: string, command: string) => outputOf(lab, host, command);
  const run = (...args: readonly string[]) => trivet([...args, '-f', file]);
  const ok = (...args: readonly string[]) => trivetOk(...args, '-f', file);
  const write = (name: string) => on('m1', `${admin} create configmap ${name} || ${admin} get configmap ${name}`);
  const written = async () => {
    const list = await on('m1', `${admin} get configmaps -o name`);
    return ['before', 'between', 'after'].filter((name) => list.includes(`configmap/${name}`));
  };
  const healthy = () => healthyStatus(file);
  const deleteOldData = async () => {
    await ok('restore', '--delete-old-data', '-y');
    for (const host of masters) expect(await on(host, 'ls /var/lib/etcd')).toBe('member');
  };
  const destroy = (hosts: readonly string[], then = 'true') =>
    Promise.all(hosts.map((host) => on(host, `systemctl stop kubelet; pkill -KILL -x etcd; rm -rf /var/lib/etcd/member; ${then}`)));
  return { file, on, run, ok, write, written, healthy, deleteOldData, destroy };
}

/** The cluster of m1, m2, m3 and workers is healthy before the first test and after the last. */
export function backupSuite(lab: string, step: Step): void {
  const { on, run, ok, write, written, healthy, deleteOldData, destroy } = backupLab(lab);

  step('backup: now, by the timer’s service, list, verify', async () => {
    await healthy();
    await write('before');
    const made = JSON.parse(await ok('backup', 'now', '-o', 'json'));
    await on('m3', 'systemctl start trivet-backup.service');
    // Earlier operations may have left backups there too.
    const modes = await on('m3', 'systemctl is-active trivet-backup.timer; stat -c %a /var/lib/trivet-backup/snapshots/* | sort -u');
    expect(modes).toBe('active\n600');
    const {
      backups,
    }: { readonly backups: readonly { readonly name: string; readonly hosts: readonly string[]; readonly path?: string }[] } = JSON.parse(
      await ok('backup', 'list', '-o', 'json'),
    );
    expect(backups.find(({ name }) => name === made.name)).toMatchObject({ hosts: [made.host], path: made.path });
    expect(backups.flatMap(({ hosts }) => hosts)).toContain('m3');
    expect(JSON.parse(await ok('backup', 'verify', made.path, '-o', 'json'))).toMatchObject({ name: made.name, keys: made.keys });
  });

  step('restore: refuses to lose changes of a working cluster, and names them', async () => {
    await write('between');
    const { code, stderr } = await run('restore', '-y');
    expect([code, stderr]).toEqual([1, expect.stringMatching(/RESTORE_REFUSED[\s\S]*would lose \d+ changes[\s\S]*--discard-changes/)]);
  });

  step('restore: after two of three members lost their data, nothing is lost', async () => {
    await destroy(['m2', 'm3']);
    await until('m1 has no quorum', 60, async () => (await onHost(lab, 'm1', `${admin} get --raw /readyz`)).code !== 0);
    await ok('restore', '-y');
    expect(await written()).toEqual(['before', 'between']);
    await healthy();
    await deleteOldData();
  });
}

/** After the loss of all members, only a backup is left. */
export function totalLossSuite(lab: string, step: Step): void {
  const { file, on, ok, write, written, healthy, deleteOldData, destroy } = backupLab(lab);

  step('restore: after all members lost their data, and a kill in the middle', async () => {
    await write('before');
    await write('between');
    await ok('backup', 'now');
    await write('after');
    await destroy(masters, 'systemctl start kubelet');
    const killed = await trivet(['restore', '-y', '-f', file], {
      started: (pid) => setTimeout(() => process.kill(pid, 'SIGKILL'), 6000),
    });
    expect(killed.code).toBe(137);
    await ok('restore', '-y');
    expect(await written()).toEqual(['before', 'between']);
    await healthy();
  });

  step('controllers and kubelets work after the restore, and up has nothing to change', async () => {
    await on('m1', `${admin} create deployment restored --image=trivet.dev/hello:v1 --replicas=2 || ${admin} get deployment restored`);
    await until(
      'the deployment is available',
      120,
      async () => (await on('m1', `${admin} get deployment restored -o 'jsonpath={.status.availableReplicas}'`)) === '2',
    );
    await on('m1', `${admin} delete deployment restored; ${admin} delete configmap before between`);
    await expectNothingToChange(file);
    await deleteOldData();
  });
}
