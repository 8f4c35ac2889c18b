/**
 * trivet care against the loss of a backend (power off, killed, frozen) and against false alarms, and what it costs its clients. Runs on
 * lab machines without Kubernetes, whose control-plane nodes have a stand-in for an apiserver. Also measures lvscare if it is on PATH.
 */

import { parseArgs } from 'node:util';
import { type CareDaemon, startDaemon } from './parts/care-daemon.ts';
import { falseAlarms } from './parts/care-false-alarms.ts';
import { careGuard, startLvscare } from './parts/care-guards.ts';
import { type CareLab, careNode, careVip, httpsPort, openCareLab } from './parts/care-lab.ts';
import { careLatency } from './parts/care-latency.ts';
import { type CareFault, type CareResult, careFaults, careSchema, careParts as parts, withParts } from './parts/care-result.ts';
import { careStreams } from './parts/care-streams.ts';
import { careTable } from './parts/care-table.ts';
import { careTrial, type Guard } from './parts/care-trial.ts';
import { interruptible } from './parts/interruptible.ts';
import { onMachine } from './parts/on-machine.ts';
import { loadResult, resultsDirectory, saveResult } from './parts/results.ts';
import { surroundings } from './parts/surroundings.ts';

const { values } = parseArgs({
  options: {
    name: { type: 'string', default: 'bench-care' },
    /** For each fault and data plane. */
    trials: { type: 'string', default: '10' },
    /** Duration of the false alarm test, with nft. */
    'loss-minutes': { type: 'string', default: '10' },
    /** For throughput and latency. */
    rounds: { type: 'string', default: '3' },
    requests: { type: 'string', default: '3000' },
    /** Parts to run: faults, alarms, streams, latency, lvscare. Keeps the others of an earlier result. */
    only: { type: 'string', multiple: true, default: [] },
    /** Keep process priorities unchanged, to try it on a busy computer. */
    idle: { type: 'boolean', default: false },
    results: { type: 'string', default: resultsDirectory },
    'limit-minutes': { type: 'string', default: '90' },
  },
});

interface Run {
  readonly care: CareLab;
  readonly signal: AbortSignal;
  readonly result: CareResult;
}

const unknown = values.only.filter((word) => !parts.some((part) => part === word));
if (unknown.length > 0) throw new Error(`unknown part ${unknown.join(', ')}; parts are ${parts.join(', ')}`);
const wanted = (part: (typeof parts)[number]) => values.only.length === 0 || values.only.includes(part);

await interruptible(Number(values['limit-minutes']), async (signal) => {
  const result: CareResult = { on: await surroundings(), trials: [], failures: [], falseAlarms: [], throughput: [], latency: [] };
  const care = await openCareLab({ name: values.name, packages: ['haproxy', 'ipvsadm'], idle: values.idle, signal });
  try {
    await measure({ care, signal, result });
    await save(result);
    console.log(careTable(result));
  } finally {
    await care.close();
  }
});

async function measure(run: Run): Promise<void> {
  const { care, signal, result } = run;
  const rounds = Number(values.rounds);
  for (const dataplane of ['nft', 'proxy'] as const) await withCare(run, dataplane);
  if (wanted('streams')) Object.assign(result, await careStreams(care, { rounds, connections: [1, 4], signal }));
  if (wanted('latency')) result.latency = await careLatency(care, { rounds, requests: Number(values.requests), signal });
  if (wanted('lvscare')) await withLvscare(run);
}

async function withCare(run: Run, dataplane: 'nft' | 'proxy'): Promise<void> {
  if (!wanted('faults') && !wanted('alarms')) return;
  const { care, signal, result } = run;
  const daemon: CareDaemon = await startDaemon(care, { dataplane });
  const guard = careGuard(dataplane, daemon);
  try {
    await guard.allUp();
    if (wanted('faults')) for (const fault of careFaults) await trials(run, guard, fault, Number(values.trials));
    if (wanted('alarms') && dataplane === 'nft') {
      await guard.allUp();
      result.falseAlarms.push(await falseAlarms(care, daemon, { guard: dataplane, minutes: Number(values['loss-minutes']), signal }));
    }
    await save(result);
  } finally {
    await daemon.stop();
    await onMachine(care.lab, careNode, `trivet care --clean --vs ${careVip}:${httpsPort}`);
  }
}

async function withLvscare(run: Run): Promise<void> {
  const lvscare = await startLvscare(run.care);
  if (typeof lvscare === 'string') {
    run.result.lvscare = lvscare;
    return;
  }
  try {
    for (const fault of careFaults) await trials(run, lvscare, fault, Math.min(3, Number(values.trials)));
  } finally {
    await lvscare.stop();
  }
}

/** Keeps all trials. One without figures counts as failed. */
async function trials({ care, signal, result }: Run, guard: Guard, fault: CareFault, count: number): Promise<void> {
  for (let trial = 1; trial <= count; trial++) {
    try {
      const done = await careTrial({ care, guard, fault, trial, signal });
      result.trials.push(done);
      console.error(
        `${guard.kind}, ${fault} ${trial} (${done.victim}): waited ${text(done.longestWaitMs)}, DOWN ${text(done.downMs)}, out of the table ${text(done.outOfTableMs)}, last trouble ${text(done.lastTroubleMs)}, ${done.cut} of ${done.held} cut within ${text(done.slowestCutMs)}; ${done.failed} of ${done.attempts} failed; own delay ${text(done.ownDelayMs)}`,
      );
    } catch (error) {
      signal.throwIfAborted();
      const why = error instanceof Error ? error.message : String(error);
      result.failures.push(`${guard.kind}, ${fault} ${trial}: ${why}`);
      console.error(result.failures.at(-1));
    }
    await save(result);
  }
}

function text(ms: number | undefined): string {
  return ms === undefined ? '–' : `${ms.toFixed(0)} ms`;
}

/** Merges parts into an earlier result, with the environment in which they were measured. */
async function save(result: CareResult): Promise<void> {
  const earlier = values.only.length === 0 ? undefined : careSchema.safeParse(await loadResult('care', values.results)).data;
  await saveResult('care', earlier === undefined ? result : withParts(earlier, result, parts.filter(wanted)), values.results);
}
