/** Phases: the backups and the audit log of a host that leaves move to a control-plane node that stays. */

import { basename } from 'node:path';
import { backupDirectory, backupPaths, snapshotDirectory, timeStamp } from '../../components/backup/backup-paths.ts';
import { backupState } from '../../components/backup/recent-backup.ts';
import { kubernetesState } from '../../components/kubeadm/kubernetes-state.ts';
import { auditDirectory } from '../../components/kubeadm/security/level-settings.ts';
import { removeStep } from '../../components/steps.ts';
import { spareBytes } from '../../health/recent-backup.ts';
import { type Cluster, masters, reachableHosts } from '../../model/cluster.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';

const liveLog = `${auditDirectory}/audit.log`;

/** Before the first change: most of it, so that a lack of space stops nothing halfway. */
export const copyKeptFiles = copying('copy-backups', (path) => path !== liveLog);

/** Once the host's apiserver has stopped. */
export const copyLastFiles = copying('copy-audit-log', () => true);

/** After the undo, which stops the host's timer. Backups contain the keys of the cluster. */
export const deleteKeptFiles: Phase = {
  name: 'delete-copied',
  summary: 'delete the backups and the audit log on hosts that leave',
  usualSeconds: 1,
  hosts: leavers,
  adopted: true,
  plan: async ({ cluster, host, read }) => {
    const { directories } = await read(host, keptFiles);
    const doomed = directories.flatMap((path) => (path !== backupDirectory ? [path] : staysMaster(cluster, host) ? [] : backupPaths));
    return doomed.map((path) => removeStep(host, `delete-copied/${basename(path)}`, path));
  },
};

function copying(name: string, isDue: (path: string) => boolean): Phase {
  return {
    name,
    summary: 'copy backups and the audit log to a control-plane node that stays',
    usualSeconds: 2,
    hosts: leavers,
    adopted: true,
    delegate: async (input) => ((await missingFiles(input)).length === 0 ? input.host : keeperOf(input)),
    plan: async (input) => {
      const { host, delegate = host } = input;
      const due = (await missingFiles(input)).filter(({ source }) => isDue(source));
      if (due.length > 0 && delegate === host) throw new Failure('STEP_FAILED', `${host.name} has got new files`, { remedy: again });
      return due.map(
        ({ source, path, bytes, modified }): Step => ({
          id: `${name}/${host.name}${source}`,
          host: delegate.name,
          title: `copy ${source} from ${host.name} (${Math.ceil(bytes / 1e6)} MB)`,
          action: { kind: 'transfer', from: host, source, path, modified, check: ['sh', '-c', hasSize, 'has-size', path, String(bytes)] },
        }),
      );
    },
  };
}

const again = 'run the same command again';
/** A file gets its name only after its SHA-256 has been verified. */
const hasSize = 'test "$(stat -c %s -- "$1")" = "$2"';

function leavers({ leaving = [] }: Cluster): readonly Host[] {
  return leaving.flatMap(({ host, state }) => (state === 'unreachable' ? [] : [host]));
}

/** It joins again, and keeps its backups. */
function staysMaster(cluster: Cluster, { name, address }: Host): boolean {
  return masters(cluster).some((one) => one.name === name && one.address === address);
}

async function stayingMasters(cluster: Cluster, read: ReadFact): Promise<readonly Host[]> {
  const others = reachableHosts(cluster, masters(cluster)).filter(
    (one) => !leavers(cluster).some(({ address }) => address === one.address),
  );
  const states = await Promise.all(others.map((host) => read(host, kubernetesState)));
  return others.filter((_, index) => states[index]?.completed);
}

/** The files of the host that no staying one has, each with its new path. */
async function missingFiles({ cluster, host, read }: PlanInput) {
  const own = (await read(host, keptFiles)).files.filter(({ path }) => !path.startsWith(backupDirectory) || !staysMaster(cluster, host));
  const staying = own.length === 0 ? [] : await stayingMasters(cluster, read);
  const there = (await Promise.all(staying.map((one) => read(one, keptFiles)))).flatMap(({ files }) => files);
  return own
    .map((file) => ({ ...file, source: file.path, path: newPath(host, file) }))
    .filter(({ path, bytes }) => !there.some((other) => other.path === path && other.bytes === bytes));
}

/** Backups have their host in their name. */
function newPath({ name }: Host, { path, modified }: KeptFile): string {
  if (path === liveLog) return `${auditDirectory}/removed/${name}/audit-${timeStamp(new Date(modified * 1000))}.log`;
  const root = path.startsWith(auditDirectory) ? auditDirectory : backupDirectory;
  const isUnique = path.startsWith(`${root}/removed/`) || /\/snapshots\/\d{8}T\d{6}Z-[^/]+$/.test(path);
  return isUnique ? path : path.replace(root, `${root}/removed/${name}`);
}

/** The one with the most space. Throws DISK_FULL unless the backups of all hosts that leave fit there. */
async function keeperOf({ cluster, host, read }: PlanInput): Promise<Host> {
  const staying = await stayingMasters(cluster, read);
  const spare = await Promise.all(staying.map(async (one) => spareBytes(cluster, one, await read(one, backupState), read)));
  const files = (await Promise.all(leavers(cluster).map((one) => missingFiles({ cluster, host: one, read })))).flat();
  const needed = files.reduce((sum, { path, bytes }) => sum + (path.startsWith(backupDirectory) ? bytes : 0), 0);
  const keeper = staying[spare.indexOf(Math.max(...spare))];
  if (keeper !== undefined && (needed === 0 || Math.max(...spare) >= needed)) return keeper;
  throw new Failure(
    'DISK_FULL',
    `no control-plane node that stays has ${Math.ceil(needed / 1e6)} MB free for the backups of ${host.name}`,
    {
      host: host.name,
      remedy: `free space on one of them, or delete the backups that you do not need in ${snapshotDirectory} on ${host.name}; then ${again}`,
    },
  );
}

interface KeptFile {
  readonly path: string;
  readonly bytes: number;
  /** Seconds since 1970. */
  readonly modified: number;
}

/** What belongs to a run, or is on every control-plane node. Anything else there may be the user's. */
const notKept = ['work.*', 'image', 'lock', 'restore', 'restored', 'restores', 'recovered.db', 'verify-*', 'revoked-access'];

/** Only on the host's own disks: other hosts may share a directory on NFS. */
const listing = `for path; do
  [ -n "$(df -l --output=target -- "$path" 2> /dev/null)" ] || continue
  echo "$path"
  find -H "$path" -ignore_readdir_race ${notKept.map((name) => `-path '${backupDirectory}/${name}' -prune -o`).join(' ')} -type f -printf '%s %Ts %p\\n' || exit
done`;

const keptFiles: Fact<{ readonly directories: readonly string[]; readonly files: readonly KeptFile[] }> = {
  name: 'kept-files',
  argv: ['sh', '-c', listing, 'kept-files', backupDirectory, auditDirectory],
  parse: ({ code, stdout, stderr }, host) => {
    if (code !== 0) throw new Failure('STEP_FAILED', `cannot list the backups of ${host?.name}: ${stderr.trim()}`, { remedy: again });
    const files = Array.from(stdout.matchAll(/^(\d+) (\d+) (.+)$/gm), ([, bytes, modified, path = '']) => ({
      path,
      bytes: Number(bytes),
      modified: Number(modified),
    }));
    return { directories: stdout.match(/^\/.+/gm) ?? [], files };
  },
};
