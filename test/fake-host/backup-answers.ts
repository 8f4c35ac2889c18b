/** Simulates the backup with which `up` ends. Its file has the cluster's CA as its content. */

import { snapshotDirectory } from '../../src/components/backup/backup-paths.ts';
import { backupTimerName } from '../../src/components/backup/backup-units.ts';
import { backupState } from '../../src/components/backup/recent-backup.ts';
import { type FakeCluster, runs, serves } from './fake-cluster.ts';
import type { Answer } from './fake-machine.ts';
import { sections } from './survey-answers.ts';

export function backupAnswers(cluster: FakeCluster): Answer {
  return ([, , script, name, verb], machine) => {
    if (name !== 'backup' && name !== 'has-backup' && script !== backupState.argv[2]) return undefined;
    const path = `${snapshotDirectory}/20261218T165003Z-${machine.host.name}.tar.gz`;
    const id = machine.files.get('/etc/kubernetes/pki/ca.crt')?.content;
    const hasOne = id !== undefined && machine.files.get(path)?.content === id;
    if (name === 'has-backup') return { code: hasOne ? 0 : 1 };
    if (name !== 'backup')
      return sections({ age: hasOne ? '60' : '', id: id ?? '', timer: runs(machine, backupTimerName) ? 'active' : '' });
    if (verb !== 'check' && verb !== 'now') return undefined;
    if (id === undefined || !serves(cluster)) return { code: 1, stderr: `etcd does not answer on ${machine.host.name}\n` };
    if (verb === 'now') machine.put(path, { content: id, mode: 0o600 });
    return { stdout: 'member 100 20480 5\n' };
  };
}
