/** Offers to accept control groups of version 1, if nothing else stops `up`. */

import type { Failure } from '../model/failure.ts';
import { planFileChange, writeFileChange } from '../operations/local-files/edit-cluster-file.ts';
import { withKubernetesKey } from '../spec/edit-version.ts';
import type { RunOptions } from './change-cluster.ts';
import { clusterFileOf } from './cluster-options.ts';
import { fitTerminal } from './fit-terminal.ts';
import { confirm } from './prompt.ts';

/**
 * `refusal`: PREFLIGHT. Adds the setting to the cluster file if the operator agrees; otherwise throws the refusal. Only a person can agree: -y
 * never turns a check off.
 */
export async function offerCgroupV1(refusal: Failure, finding: string, options: RunOptions, ask = confirm): Promise<void> {
  const file = !options.yes && options.file !== '-' && process.stdin.isTTY === true ? clusterFileOf(options) : undefined;
  const edit = (text: string) => withKubernetesKey(text, 'ignorePreflightErrors', ['SystemVerification']);
  const change = file === undefined ? undefined : await planFileChange(file, 'with cgroup v1 accepted', edit);
  if (change === undefined) throw refusal;
  const advice =
    'Version 1 still works, but Kubernetes will drop it. If you accept it, this error and kubeadm’s checks of the kernel become warnings. For production, boot the hosts with systemd.unified_cgroup_hierarchy=1 instead.';
  process.stderr.write(fitTerminal(`${finding}\n${advice}\n`, process.stderr));
  if (!(await ask(`Accept cgroup v1 in ${file}?`)) || !(await writeFileChange(change))) throw refusal;
  process.stderr.write(`added ignorePreflightErrors: [SystemVerification] to ${file}\n`);
}
