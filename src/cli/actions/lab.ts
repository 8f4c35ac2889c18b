/** What `trivet lab` does. */

import { cancelUndo } from '../../lab/armed-undo.ts';
import { fillLab } from '../../lab/fill/fill-lab.ts';
import { describeDifference, differences, readInventory, savedInventory } from '../../lab/fill/inventory.ts';
import { openLabCluster } from '../../lab/fill/lab-cluster.ts';
import { labDown as deleteLab, labNames } from '../../lab/lab-down.ts';
import { requireHost, requireLab } from '../../lab/lab-file.ts';
import { labSshCommand } from '../../lab/lab-ssh.ts';
import { type LabStatus, labStatus as readLabs } from '../../lab/lab-status.ts';
import { labUp as createLab } from '../../lab/lab-up.ts';
import { powerOff, powerOn } from '../../lab/power.ts';
import { runInLabInteractively } from '../../lab/run-in-lab.ts';
import type { Emit } from '../../model/event.ts';
import { Failure } from '../../model/failure.ts';
import { interruptible as stoppable } from '../interruptible.ts';
import { type OutputFormat, printResult } from '../print-result.ts';
import { confirm } from '../prompt.ts';

export interface UpOptions {
  readonly name: string;
  readonly masters: number;
  readonly workers: number;
  readonly etcd: number;
  readonly lb: number;
  readonly lbKernel: 'shared' | 'own';
  readonly os?: readonly string[];
  readonly subnets: number;
  readonly filterSources?: boolean;
  readonly vip?: boolean;
  readonly etcdDisk?: number;
  readonly bundle?: string;
  readonly package?: readonly string[];
  /** Each may be a list with commas. */
  readonly with?: readonly string[];
}

export async function labUp({
  name,
  bundle,
  vip,
  etcdDisk,
  package: packages = [],
  with: extras = [],
  ...shape
}: UpOptions): Promise<void> {
  const optional = {
    packages,
    extras: extras.flatMap((list) => list.split(',')),
    ...(bundle === undefined ? {} : { bundle }),
    ...(etcdDisk === undefined ? {} : { etcdDiskMb: etcdDisk }),
  };
  const result = await interruptible((signal) => createLab({ name, shape, vip, ...optional, emit: printProgress, signal }));
  const machines = result.lab.machines.map((machine) => `${machine.name} ${machine.address}`).join(', ');
  process.stdout.write(`${name}: ${machines}\ncluster file: ${result.clusterFile}\n`);
}

export interface FillOptions {
  readonly name: string;
  readonly check?: boolean;
  readonly output?: OutputFormat;
}

export async function labFill({ name, check, output }: FillOptions): Promise<void> {
  if (check === true) return checkFill(name, output);
  const { items } = await interruptible((signal) => fillLab(name, { emit: printProgress, signal }));
  await printResult(output, {
    data: { lab: name, items },
    text: () =>
      `${name}: filled; ${items.length} objects, settings and files recorded\nafter an operation: trivet lab fill --check --name ${name}\n`,
  });
}

async function checkFill(name: string, output: OutputFormat | undefined): Promise<void> {
  await requireLab(name);
  const before = await savedInventory(name);
  const found = differences(before, await interruptible(async (signal) => readInventory(await openLabCluster(name, signal))));
  const unchanged = before.items.length - found.length;
  const summary = `${name}: ${unchanged} of ${before.items.length} objects, settings and files are unchanged`;
  await printResult(output, {
    data: { lab: name, unchanged, differences: found },
    text: () => `${[...found.map(describeDifference), summary].join('\n')}\n`,
  });
  if (found.length > 0) process.exitCode = 1;
}

export interface DownOptions {
  /** undefined: `defaultName`, after a question. */
  readonly name?: string;
  readonly all?: boolean;
  readonly yes?: boolean;
}

export async function labDown(options: DownOptions, defaultName: string): Promise<void> {
  const names = options.all === true ? await labNames() : [options.name ?? defaultName];
  if (options.yes !== true) await confirmDown(names, options.name !== undefined || options.all === true);
  for (const name of names) {
    const wasThere = await interruptible((signal) => deleteLab(name, { emit: printProgress, signal }));
    process.stdout.write(wasThere ? `${name}: deleted\n` : `${name}: no such lab\n`);
  }
}

/** Prompts at a terminal. A script must name the lab instead. */
async function confirmDown(names: readonly string[], named: boolean): Promise<void> {
  if (process.stdin.isTTY !== true) {
    if (named) return;
    throw new Failure('CONFIRMATION', 'confirmation is required, but no lab was named and there is no terminal', {
      remedy: 'trivet lab down --name NAME',
    });
  }
  if (names.length > 0 && !(await confirm(`Delete ${names.length === 1 ? 'the lab' : 'the labs'} ${names.join(', ')}?`))) {
    throw new Failure('CONFIRMATION', 'not confirmed: nothing was deleted');
  }
}

export async function labStatus(output: OutputFormat | undefined): Promise<void> {
  const labs = await readLabs();
  await printResult(output, {
    data: { labs },
    text: () => (labs.length === 0 ? 'no labs\n' : labs.map(labText).join('')),
    names: () => labs.map(({ name }) => name),
  });
}

function labText({ name, state, clusterFile, machines }: LabStatus): string {
  const hosts = machines.map((host) => `  ${host.name}  ${host.address}  ${host.role}  ${host.power}\n`);
  return `${name}: ${state} (${clusterFile})\n${hosts.join('')}`;
}

export async function labSsh(lab: string, host: string, command: readonly string[]): Promise<void> {
  const machine = requireHost(await requireLab(lab), host);
  process.exitCode = await runInLabInteractively(lab, labSshCommand(lab, machine, command));
}

export async function labExec(lab: string, command: readonly string[]): Promise<void> {
  await requireLab(lab);
  process.exitCode = await runInLabInteractively(lab, command);
}

export async function labPower(lab: string, machine: string, to: 'on' | 'off'): Promise<void> {
  const change = to === 'off' ? powerOff : powerOn;
  const changed = await interruptible((signal) => change({ lab, machine, emit: printProgress, signal }));
  // Cancels an undo that a drill may have armed.
  if (to === 'on') await cancelUndo(lab, machine);
  process.stdout.write(`${machine}: ${changed ? to : `${to} already`}\n`);
}

const printProgress: Emit = (event) => {
  if (event.kind === 'warning') process.stderr.write(`warning: ${event.message}\n`);
  if (event.kind !== 'progress') return;
  const usual = event.usualSeconds === undefined ? '' : ` (usually ${event.usualSeconds} s)`;
  process.stderr.write(`${event.task}: ${event.message}${usual}\n`);
};

/** Ctrl-C stops the work where the next run can continue. */
function interruptible<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  return stoppable(work, new Failure('INTERRUPTED', 'stopped', { remedy: 'Run the same command again, or trivet lab down' }));
}
