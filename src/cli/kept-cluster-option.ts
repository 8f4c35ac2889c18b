/** --cluster, and the cluster that a command uses where there is no cluster.yaml. */

import { existsSync } from 'node:fs';
import { type Command, Option } from 'commander';
import { Failure } from '../model/failure.ts';
import { commandPath } from './help/command-path.ts';

export interface KeptClusterUse {
  /** --master and --node name new hosts, not the cluster. Default false. */
  readonly joins?: boolean;
  /** withCluster() looks for the file, except with -y. Default false. */
  readonly finds?: boolean;
}

type Given = {
  readonly file?: string;
  readonly cluster?: string;
  readonly master?: readonly string[];
  readonly node?: readonly string[];
  readonly yes?: boolean;
};

export function addKeptClusterOption(command: Command, { joins = false, finds = false }: KeptClusterUse = {}): Command {
  const option = new Option('--cluster <name>', 'a cluster that trivet up has set up from this computer');
  command.addOption(option.conflicts(joins ? ['file'] : ['file', 'master', 'node']));
  return command.hook('preAction', () => (finds && !command.opts<Given>().yes ? undefined : useKeptCluster(command, joins)));
}

/** Sets --file, unless the flags or the directory have a cluster. */
async function useKeptCluster(command: Command, joins: boolean): Promise<void> {
  const { file, cluster, master, node, yes = false } = command.opts<Given>();
  if (file !== undefined || (!joins && (master !== undefined || node !== undefined))) return;
  // It takes the cluster file from the storage.
  if (cluster === undefined && commandPath(command) === 'restore' && (command.opts().storage || command.args[0]?.includes('://'))) return;
  // drill list is useful without a cluster.
  if (cluster === undefined && (existsSync('cluster.yaml') || commandPath(command) === 'drill list')) return;
  const { keptFile, keptNames, originOf } = await import('./kept-clusters.ts');
  const kept = await keptFile(cluster);
  if (kept === undefined) return;
  // A script in the wrong directory must not change a cluster that it never named.
  if (cluster === undefined && (yes || command.name() === 'reset')) {
    const [name] = await keptNames();
    throw new Failure(
      'CLUSTER_FILE_MISSING',
      `there is no cluster.yaml here, and ${yes ? 'with -y, trivet' : 'reset'} does not guess the cluster`,
      {
        remedy: `add --cluster ${name}, or name a cluster file with -f FILE`,
      },
    );
  }
  const origin = await originOf(kept);
  process.stderr.write(`using ${origin}\n`);
  command.setOptionValue('file', origin).setOptionValue('cluster', undefined);
}
