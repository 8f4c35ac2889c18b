/** The gate between two hosts of a rolling stage: health checks that must pass before the next host is changed. */

import type { Check, Problem } from '../model/check.ts';
import { reachableHosts } from '../model/cluster.ts';
import type { ReadFact } from '../model/fact.ts';
import { Failure } from '../model/failure.ts';
import type { Host } from '../model/host.ts';
import type { RollingStage } from '../model/operation.ts';
import type { Watch } from '../model/phase.ts';
import { batchingFactReader, factReader } from './fact-reader.ts';
import type { Run } from './run.ts';

const everyMs = 1000;

/**
 * Waits until no check reports an error; throws WAIT_EXPIRED with the problems after the deadline. `next`: the host to change next, which
 * is not checked because the change may repair it. undefined: all hosts are done. `until`: what the run waits for, in its progress.
 */
export async function passGate(
  run: Run,
  { gate, gateSeconds }: Pick<RollingStage, 'gate' | 'gateSeconds'>,
  next: Host | undefined,
  until = `until ${next === undefined ? 'the next stage' : next.name} can be changed`,
): Promise<void> {
  const start = run.clock.now();
  let reported = '';
  for (;;) {
    const began = run.clock.now();
    // One reader for each round: checks share facts.
    const read = factReader(run);
    const problems = (await Promise.all(gate.map((check) => problemsOf(run, check, next, read)))).flat();
    run.signal.throwIfAborted();
    const [first] = problems;
    if (first === undefined) return;
    if (run.clock.now() - start >= gateSeconds * 1000) {
      throw new Failure(
        'WAIT_EXPIRED',
        `the cluster did not become healthy within ${gateSeconds} s; ${next?.name ?? 'the next stage'} was not started`,
        {
          findings: problems.map((problem) => `${problem.check}: ${line(problem)}. Remedy: ${problem.remedy}`),
          remedy: 'fix the problems above, then run the same command again: it continues from here',
          ...(first.host === undefined ? {} : { host: first.host }),
        },
      );
    }
    if (reported !== line(first))
      run.emit({ kind: 'progress', task: 'gate', message: `waiting ${until}: ${line(first)}`, usualSeconds: 10 });
    reported = line(first);
    // On a busy computer the checks themselves would delay the recovery.
    await run.clock.sleep(Math.max(everyMs, run.clock.now() - began), run.signal);
  }
}

/** Waits until the change of `host` has proved harmless. Throws STEP_FAILED for a lasting problem, and for any after the deadline. */
export async function passWatch(run: Run, { check, steadySeconds, seconds = 300, precedes }: Watch, host: Host): Promise<void> {
  const start = run.clock.now();
  let since = start;
  let reported = '';
  for (;;) {
    const problems = await problemsOf(run, check, undefined, factReader(run));
    const first = problems.find(({ lasting }) => lasting) ?? problems[0];
    if (first === undefined && run.clock.now() - since >= steadySeconds * 1000) return;
    if (first !== undefined) {
      since = run.clock.now();
      if (first.lasting || since - start >= seconds * 1000) {
        const message = precedes
          ? `${host.name} stays in service, because ${first.message}`
          : `after the change of ${host.name}, ${first.message}`;
        throw new Failure('STEP_FAILED', `${message}; no further host was started`, {
          findings: problems.filter((problem) => problem !== first).map(line),
          remedy: first.remedy,
          host: host.name,
        });
      }
      if (reported !== first.message)
        run.emit({ kind: 'progress', task: 'gate', message: `waiting for ${host.name}, at most ${seconds} s: ${first.message}` });
      reported = first.message;
    }
    await run.clock.sleep(2 * everyMs, run.signal);
  }
}

/** A load balancer may hold back an apiserver for a minute that restarted several times. */
const settlingSeconds = 90;

/** Waits until no check reports an error. Returns the problems that are left after the deadline: the work is done in any case. */
export async function settle(run: Run, gate: readonly Check[], once: readonly Check[] = []): Promise<Failure | undefined> {
  const failing = await passGate(run, { gate, gateSeconds: settlingSeconds }, undefined, 'for a healthy cluster').then(
    () => [],
    (error: unknown) => (run.signal.aborted || !(error instanceof Failure) ? Promise.reject(error) : gate),
  );
  const read = factReader(run);
  const problems = (await Promise.all([...failing, ...once].map((check) => problemsOf(run, check, undefined, read)))).flat();
  const first = problems.find(({ lasting }) => lasting) ?? problems[0];
  const findings = problems.filter((problem) => problem !== first).map(line);
  const remedy = `${first?.remedy}; then: trivet status`;
  return (
    first &&
    new Failure(failing.length > 0 ? 'WAIT_EXPIRED' : 'STEP_FAILED', `all changes are made, but ${line(first)}`, { findings, remedy })
  );
}

/** Never throws: whoever waits for the check afterwards reports why. */
export function passesNow(run: Run, check: Check): Promise<boolean> {
  return problemsOf(run, check, undefined, batchingFactReader(run)).then(
    (problems) => problems.length === 0,
    () => false,
  );
}

/** Returns a failed read as a problem: facts about a component fail while it restarts. */
async function problemsOf(run: Run, check: Check, next: Host | undefined, read: ReadFact): Promise<readonly Problem[]> {
  const { cluster } = run;
  try {
    const hosts = reachableHosts(cluster, cluster.hosts).filter((host) => host !== next);
    const found = await check.run({ cluster, hosts, read });
    return found.filter((problem) => problem.severity === 'error');
  } catch (error) {
    if (!(error instanceof Failure) || run.signal.aborted) throw error;
    const { message, remedy = 'run trivet status for details', host } = error;
    return [{ severity: 'error', check: check.name, message, remedy, ...(host === undefined ? {} : { host }) }];
  }
}

function line({ host, message }: Problem): string {
  return host === undefined ? message : `${host}: ${message}`;
}
