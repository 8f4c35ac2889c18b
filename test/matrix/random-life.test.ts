/**
 * Three lives at random, each on a new lab: commands, faults, interruptions and the work of users on a filled cluster with default settings, and
 * the invariants after each step. A life takes about an hour; `-t 'life 1'` runs one.
 *
 *   TRIVET_SEED=7               replays that life; default: a new one
 *   TRIVET_LIFE_STEPS_ONLY=100  another length than 40
 *   TRIVET_LIFE_ONLY='A; B'     only these steps, as a failure prints them; with TRIVET_KEEP_LAB=1, on the lab that is there
 *   TRIVET_LIFE_FROM_ONLY=12    with TRIVET_KEEP_LAB=1, resumes at this step; what earlier steps have forbidden is no longer checked
 */

import { expect, test } from 'vitest';
import { labDown } from '../../src/lab/lab-down.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { emit, expectNothingToChange, healthyStatus, printedByTrivet, trivet } from '../lab/on-lab.ts';
import { addonLab } from '../lab/parts/addon-lab.ts';
import { endLabAfterAll, keptLab } from '../lab/parts/end-lab.ts';
import { fill } from '../lab/parts/in-use.ts';
import { checkInvariants, observe } from '../lab/parts/invariants.ts';
import { runKilledAfter } from '../lab/parts/kill-often.ts';
import { type LifeStep, planLife, stepOfText, stepText } from '../lab/parts/life/plan-life.ts';
import { lifeSteps } from '../lab/parts/life/steps.ts';
import { spawnTrivet } from '../lab/parts/spawn-trivet.ts';
import { twoPatches } from '../lab/parts/two-patches.ts';
import { expectingLosses } from '../lab/parts/under-invariants.ts';

const name = 'randomlife';
const { TRIVET_SEED: givenSeed, TRIVET_LIFE_ONLY: chosen, TRIVET_LIFE_FROM_ONLY: from } = process.env;
const length = Number(process.env.TRIVET_LIFE_STEPS_ONLY ?? 40);
const { file, run } = addonLab(name);
const doings = lifeSteps(name);

endLabAfterAll(name, file);

test.for([1, 2, 3])('life %i keeps the invariants', { timeout: (length + 9) * 10 * 60_000 }, async (_, { task }) => {
  const seed = Number(givenSeed ?? Date.now() % 1_000_000);
  const life = chosen?.split(';').map(stepOfText) ?? planLife(seed, length);
  task.meta.seed = seed;
  if ((chosen ?? from) === undefined || (await keptLab(name)) === undefined) await newCluster();
  for (const [index, step] of life.entries()) {
    if (index + 1 < Number(from ?? 1)) continue;
    console.log(`TRIVET_SEED=${seed}, step ${index + 1}: ${stepText(step)}`);
    await live(step, index).catch((cause: unknown) => {
      const steps = life.slice(0, index + 1).map((one, at) => `${at + 1}. ${stepText(one)}`);
      throw new Error(`TRIVET_SEED=${seed} failed at step ${index + 1}: ${String(cause)}\n${steps.join('\n')}`, { cause });
    });
  }
});

async function newCluster(): Promise<void> {
  await labDown(name, { emit });
  await labUp({ name, shape: { masters: 3, workers: 2, etcd: 0, lb: 0 }, bundle: await twoPatches(), emit });
  await run('up');
  await fill(name);
}

async function live(step: LifeStep, index: number): Promise<void> {
  const { host, absent } = step;
  const doing = doings[step.name] ?? expect.fail(`no step ${step.name}`);
  const [before, start] = [await observe(name), printedByTrivet.length];
  const losses = doing.losses?.(host) ?? {};
  const args = await expectingLosses(name, losses, async () => doing.run(host, index));
  const failed = args ? await expectingLosses(name, losses, () => command(args, step, index)) : false;
  const dead = [...(losses.dead ?? []), ...(absent === undefined ? [] : [absent])];
  const printed = printedByTrivet.slice(start).join('\n');
  const { violations, accepted } = await checkInvariants(name, before, {
    ...losses,
    dead,
    printed,
    failed: failed || step.name === 'maintenance start',
  });
  expect(violations, violations.join('; ')).toEqual([]);
  const isComplete = !/^(power off|maintenance start)$/.test(step.name) && (absent === undefined || absent === host);
  if (!isComplete) return;
  await healthyStatus(file);
  if (args?.[0] === 'up') await expectNothingToChange(file);
  if (accepted.length > 0 || failed || step.name === 'join') await fill(name);
}

/** Returns whether it has failed, which it may while another host is missing, or has left. */
async function command(args: readonly string[], { host, absent, interruption }: LifeStep, index: number): Promise<boolean> {
  const start = printedByTrivet.length;
  if (absent !== undefined && absent !== host) return !(await attempt(args));
  if (interruption !== undefined) {
    const { killed, complete, last } = await runKilledAfter(name, [...args, '-f', file], { events: interruption.events, delayMs: 100 });
    console.log(killed ? `killed at ${last}` : 'it ended before the kill');
    const other = await doings[interruption.other]?.run('', index);
    if (other) await attempt(other);
    if (complete) return false;
  }
  // The invariants follow for the whole step. 4: doctor has only warnings.
  const { code, stderr } = await spawnTrivet([...args, '-f', file, '-y']);
  // The killed run, or the command after it, has done all of the work.
  if (interruption !== undefined && stderr.includes('has no add-on')) return expectNothingToChange(file).then(() => false);
  // The backup is from before the removal of a node with a volume.
  if (args[0] === 'restore' && code === 1 && /all changes are made, but the pod shop\/db-\d cannot run/.test(stderr)) return true;
  expect(args[0] === 'doctor' ? [0, 4] : [0], stderr).toContain(code);
  // A restore asks for it if hosts have to join again.
  if (args[0] === 'restore' && printedByTrivet.some((text, at) => at >= start && text.includes('run trivet up'))) await run('up');
  return false;
}

/** It may be refused, but may not fail halfway. */
async function attempt(args: readonly string[]): Promise<boolean> {
  const { code, stderr } = await trivet([...args, '-f', file, '-y']);
  expect(stderr).not.toMatch(/INTERNAL|STEP_FAILED/);
  return code === 0;
}
