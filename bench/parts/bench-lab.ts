/** Creates the labs of benchmarks: three control-plane nodes and a worker, on minimal hosts. */

import { readFile, writeFile } from 'node:fs/promises';
import { defaultBundlePath } from '../../src/bundle/bundle-paths.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import { type Lab, readLabFile } from '../../src/lab/lab-file.ts';
import { type LabHost, type LabShape, planHosts } from '../../src/lab/lab-plan.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import type { Emit } from '../../src/model/event.ts';
import { withoutHosts } from '../../src/spec/edit-hosts.ts';
import { trivetSucceeds } from './timed-run.ts';
import { withSettings } from './with-settings.ts';

const shape = { masters: 3, workers: 1, etcd: 0, lb: 0 };

/** With 14 hosts to join later. A lab has at most nine workers, but its other hosts are the same. */
const shapeWithSpares = { masters: 5, workers: 9, etcd: 4, lb: 0 };

export interface BenchLab {
  readonly lab: Lab;
  readonly clusterFile: string;
  /** Whether this benchmark created the lab, and removes it at the end. */
  readonly made: boolean;
}

export interface LabChoice {
  readonly name: string;
  /** Default: the bundle of `trivet bundle create`. */
  readonly bundle?: string | undefined;
}

export const quiet: Emit = () => undefined;

/** Creates a new lab, and removes an earlier one with this name. */
export async function freshLab(
  { name, bundle, vip = true }: LabChoice & { readonly vip?: boolean },
  signal: AbortSignal,
): Promise<BenchLab> {
  await labDown(name, { emit: quiet, signal });
  return { ...(await labUp({ name, shape, bundle: bundle ?? defaultBundlePath(), vip, emit: quiet, signal })), made: true };
}

/**
 * Creates a cluster on the lab with this name, or on a new one. `spares`: the running hosts that are not in the cluster; a new lab has them if
 * `withSpares` is set. `lab` does not contain them.
 */
export async function labWithCluster(
  { name, bundle, withSpares = false }: LabChoice & { readonly withSpares?: boolean },
  signal: AbortSignal,
): Promise<BenchLab & { readonly spares: readonly LabHost[] }> {
  const earlier = await readLabFile(name);
  console.error(earlier === undefined ? `creating the lab ${name}` : `using the lab ${name}`);
  const { lab, clusterFile } = await labUp({
    vip: true,
    name,
    shape: earlier === undefined ? (withSpares ? shapeWithSpares : shape) : shapeOf(earlier),
    bundle: bundle ?? earlier?.bundle ?? defaultBundlePath(),
    emit: quiet,
    signal,
  });
  const text = await readFile(clusterFile, 'utf8');
  const first = earlier === undefined ? onlyFirstHosts(text, lab) : text;
  if (first !== text) await writeFile(clusterFile, first);
  console.error('trivet up (usually 90 s on new hosts)');
  await trivetSucceeds(['up', '-f', clusterFile, '-y'], signal).catch(async (error: unknown) => {
    if (earlier === undefined) await labDown(name, { emit: quiet });
    throw error;
  });
  const isIn = (host: LabHost) => first.includes(`name: ${host.name},`);
  const members = { ...lab, machines: lab.machines.filter(isIn) };
  return { lab: members, clusterFile, made: earlier === undefined, spares: lab.machines.filter((host) => !isIn(host)) };
}

/** Sets kubeadm's certificateValidityPeriod, such as 30m0s, in the cluster file of a lab. */
export function withValidity(clusterText: string, validity: string): string {
  return withSettings(clusterText, `kubeadm: {clusterConfiguration: {certificateValidityPeriod: ${validity}}}`);
}

function shapeOf({ machines }: Lab): LabShape {
  const count = (role: LabHost['role']) => machines.filter((host) => host.role === role).length;
  return { masters: count('master'), workers: count('worker'), etcd: count('etcd'), lb: count('lb') };
}

/** Leaves m1, m2, m3 and w1 in the cluster file. */
function onlyFirstHosts(text: string, { machines }: Lab): string {
  const first = planHosts(shape).map(({ name }) => name);
  const others = machines.map(({ name }) => name).filter((name) => !first.includes(name));
  const edited = withoutHosts(text, others);
  if (edited === undefined) throw new Error('the cluster file of the lab cannot be edited');
  return edited;
}

export async function removeLab({ lab, made }: BenchLab, keep: boolean): Promise<void> {
  if (made && !keep) await labDown(lab.name, { emit: quiet });
}
