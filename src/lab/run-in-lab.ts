/** Runs programs in the network namespace of a lab's switch, from where its hosts are reachable. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { constants } from 'node:os';
import { type LocalOptions, runLocal } from '../local/run-local.ts';
import type { RunResult } from '../model/connection.ts';
import { namespacePath, switchNamespace } from './lab-names.ts';
import { joinOperators } from './operator-group.ts';
import { toolPath } from './run-tool.ts';

/** Environment variable with the lab's name, set for programs that already run in its namespace. */
export const enteredVariable = 'TRIVET_LAB_ENTERED';

/** Returns the path of the switch's network namespace, for nsenter --net=. */
export function labSwitchNamespace(lab: string): string {
  return namespacePath(switchNamespace(lab));
}

/** Prefixes argv with the command that enters the lab's network namespace. From then on, this process counts as the operator's. */
export function enterLab(lab: string, argv: readonly string[]): readonly string[] {
  if (existsSync(labSwitchNamespace(lab))) joinOperators();
  return ['nsenter', `--net=${labSwitchNamespace(lab)}`, '--', ...argv];
}

/** Returns any exit status. */
export function runInLab(lab: string, argv: readonly string[], options: LocalOptions = {}): Promise<RunResult> {
  return runLocal(enterLab(lab, argv), { ...options, env: { [enteredVariable]: lab, PATH: toolPath(), ...options.env } });
}

/** Runs a program on the terminal of this process; returns its exit status. */
export async function runInLabInteractively(lab: string, argv: readonly string[]): Promise<number> {
  const [program = '', ...rest] = enterLab(lab, argv);
  const child = spawn(program, rest, { stdio: 'inherit', env: { ...process.env, [enteredVariable]: lab, PATH: toolPath() } });
  // The program handles Ctrl-C.
  const ignore = () => undefined;
  process.on('SIGINT', ignore);
  try {
    const [code, signal]: [number | null, NodeJS.Signals | null] = await once(child, 'exit').then(([a, b]) => [a, b]);
    return code ?? 128 + (signal === null ? 1 : constants.signals[signal]);
  } finally {
    process.off('SIGINT', ignore);
  }
}
