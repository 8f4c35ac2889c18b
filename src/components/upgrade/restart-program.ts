/** The shell programs of this folder that restart components. */

import { type Cluster, masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { type ShellParameters, shellProgram } from '../shell-program.ts';

/** The text of `file` in this folder, with the functions of restarts.sh. */
export function restartProgram(file: string, parameters: ShellParameters): string {
  return shellProgram(`components/upgrade/${file}`, parameters, ['components/upgrade/restarts.sh', 'components/apiserver-ready.sh']);
}

/** For a command that restarts the apiserver on `host`: if the cluster has no other one, a copy of it serves meanwhile. */
export function withStandIn(cluster: Cluster, host: Host, argv: readonly string[]): readonly string[] {
  if (masters(cluster).length > 1 || !host.roles.includes('master')) return argv;
  return ['sh', '-c', restartProgram('stand-in.sh', { address: host.internalAddress }), 'stand-in', ...argv];
}
