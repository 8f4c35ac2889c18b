/** Simulates the backup with which `up` ends. Its file has the cluster's CA as its content. */

import { snapshotDirectory } from '../../src/components/backup/backup-paths.ts';
import { backupTimerName } from '../../src/components/backup/backup-units.ts';
import { backupState } from '../../src/components/backup/recent-backup.ts';
import { type FakeCluster, runs, serves } from './fake-cluster.ts';
import type { Answer } from './fake-machine.ts';
import { pathsUnder } from './machine-state.ts';
import { sections } from './survey-answers.ts';

export function backupAnswers(cluster: FakeCluster): Answer {
  return (argv, machine) => keptFiles(argv, machine, '') ?? backups(cluster)(argv, machine, '');
}

/** What moves the files of a host that leaves. */
const keptFiles: Answer = ([program, , , name, ...args], machine) => {
  const line = (path: string) => `${machine.files.get(path)?.content.length} ${machine.files.get(path)?.modified} ${path}\n`;
  const listing = (path: string) =>
    pathsUnder(machine, path).length === 0 ? '' : `${path}\n${pathsUnder(machine, path).map(line).join('')}`;
  if (name === 'kept-files') return { stdout: args.map(listing).join('') };
  if (name === 'has-size') return { code: String(machine.files.get(args[0] ?? '')?.content.length) === args[1] ? 0 : 1 };
  return name === 'private-directory' || (program === 'touch' && name?.startsWith('@')) ? {} : undefined;
};

function backups(cluster: FakeCluster): Answer {
  return ([, , script, name, verb], machine) => {
    if (name !== 'backup' && name !== 'has-backup' && script !== backupState.argv[2]) return undefined;
    const path = `${snapshotDirectory}/20261218T165003Z-${machine.host.name}.tar.gz`;
    const id = machine.files.get('/etc/kubernetes/pki/ca.crt')?.content;
    const hasOne = id !== undefined && pathsUnder(machine, snapshotDirectory).some((one) => machine.files.get(one)?.content === id);
    if (name === 'has-backup') return { code: hasOne ? 0 : 1 };
    if (name !== 'backup')
      return sections({ age: hasOne ? '60' : '', id: id ?? '', timer: runs(machine, backupTimerName) ? 'active' : '' });
    if (verb !== 'check' && verb !== 'now') return undefined;
    if (id === undefined || !serves(cluster)) return { code: 1, stderr: `etcd does not answer on ${machine.host.name}\n` };
    if (verb === 'now') machine.put(path, { content: id, mode: 0o600 });
    return { stdout: 'member 100 20480 5\n' };
  };
}
