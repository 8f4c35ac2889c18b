/** Connects a command to the hosts of a lab, which can only be reached from the lab's network namespace. */

import { existsSync } from 'node:fs';
import { isSea } from 'node:sea';
import { joinOperators } from '../lab/operator-group.ts';
import { enteredVariable, labSwitchNamespace, enterLab as withNsenter } from '../lab/run-in-lab.ts';
import { Failure } from '../model/failure.ts';
import type { HostAccess } from '../operations/open-hosts.ts';
import { withStandardInput } from './standard-input.ts';

/** Lets ssh enter the lab's namespace: starting this process again would take as long as all that `status` does before it connects. */
export function sshAccess(lab: string | undefined): Pick<HostAccess, 'environment' | 'prefix'> {
  if (lab === undefined || process.env[enteredVariable] === lab) return { environment: process.env };
  checkLabIsUp(lab);
  return { environment: { ...process.env, [enteredVariable]: lab }, prefix: withNsenter(lab, []) };
}

/**
 * For commands that connect to the hosts themselves: re-executes this process inside the lab's namespace. Returns only without a lab, or if the
 * process is already there.
 */
export function enterLab(lab: string | undefined): void {
  if (lab === undefined || process.env[enteredVariable] === lab) return;
  const namespace = checkLabIsUp(lab);
  joinOperators();
  // exec instead of a child process: kill -9 must not leave a child behind.
  if (process.execve === undefined) throw new Failure('INTERNAL', 'this Node has no process.execve; 22.15 or newer is needed');
  process.removeAllListeners('warning');
  const self = [process.execPath, ...process.execArgv, ...process.argv.slice(isSea() ? 2 : 1)];
  const argv = withStandardInput(['/usr/bin/nsenter', `--net=${namespace}`, ...self]);
  process.execve(argv[0] ?? '', argv, { ...definedEnvironment(), [enteredVariable]: lab });
}

/** Returns the path of the lab's network namespace. Throws LAB_MISSING if the lab is not running. */
function checkLabIsUp(lab: string): string {
  const namespace = labSwitchNamespace(lab);
  if (existsSync(namespace)) return namespace;
  throw new Failure('LAB_MISSING', `the cluster file uses the lab ${lab}, which is not running on this computer`, {
    remedy: `trivet lab up --name ${lab}, or trivet lab status`,
  });
}

function definedEnvironment(): Record<string, string> {
  return Object.fromEntries(Object.entries(process.env).flatMap(([key, value]) => (value === undefined ? [] : [[key, value]])));
}
