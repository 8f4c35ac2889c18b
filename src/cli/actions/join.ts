/** Implements trivet join: adds hosts to the cluster file and runs `up`; --print: a command for kubeadm instead. */

import { Failure } from '../../model/failure.ts';
import { refuseOtherCluster } from '../../operations/guard/file-fits.ts';
import { findControlPlaneNode } from '../../operations/kubeconfig/find-control-plane-node.ts';
import { planFileChange, withFileChange } from '../../operations/local-files/edit-cluster-file.ts';
import { printedJoin } from '../../operations/members/join-command.ts';
import { joiningHosts } from '../../operations/members/joining-hosts.ts';
import { withNewHosts } from '../../spec/edit-hosts.ts';
import type { RunOptions } from '../change-cluster.ts';
import { clusterFileOf, readClusterSpec } from '../cluster-options.ts';
import { printResult } from '../print-result.ts';
import { withCluster } from '../with-cluster.ts';
import { up } from './up.ts';

export interface JoinOptions extends RunOptions {
  /** Print a kubeadm command for a host of this role. */
  readonly print?: 'worker' | 'master';
}

export async function join({ master, node, print, ...options }: JoinOptions): Promise<void> {
  if (print !== undefined) return printCommand(options, print);
  const file = clusterFileOf(options) ?? 'cluster.yaml';
  const added = joiningHosts(await readClusterSpec(options, () => undefined), { master, node });
  if (added.length === 0) return up(options);
  const remedy = `trivet join --node IP adds a worker, --master IP,IP control-plane nodes; or change ${file}, then: trivet up`;
  const change = await planFileChange(
    file,
    `with ${added.map(({ name }) => name).join(', ')}`,
    (text) => withNewHosts(text, added),
    remedy,
  );
  if (change === undefined)
    throw new Failure('USAGE', `${file} cannot be edited`, { remedy: `add the hosts to ${file}, then run trivet up` });
  await withFileChange(change, options.dryRun, (changed) => up({ ...options, ...changed }, { joining: added.map(({ name }) => name) }));
  if (!options.dryRun) process.stderr.write(`added ${added.map(({ name }) => name).join(', ')} to ${file}\n`);
}

/** The secrets are printed on request only. */
async function printCommand(options: RunOptions, role: 'worker' | 'master'): Promise<void> {
  await withCluster(options, { bundle: false }, async ({ cluster, connect, reader }) => {
    const master = await findControlPlaneNode(cluster, connect);
    const read = reader();
    await refuseOtherCluster({ ...cluster, hosts: [master] }, read);
    const { command, notes } = await printedJoin(cluster, master, role, read);
    process.stderr.write(notes);
    await printResult(options.output, { data: { command }, text: () => `${command}\n` });
  });
}
