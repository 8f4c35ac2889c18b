/** Takes a lab down after the tests of a file; if one has failed, first prints what the hosts and trivet status show. */

import { mkdir, writeFile } from 'node:fs/promises';
import { availableParallelism, loadavg } from 'node:os';
import { join } from 'node:path';
import { afterAll, type TestContext } from 'vitest';
import { labDown } from '../../../src/lab/lab-down.ts';
import { type Lab, requireLab } from '../../../src/lab/lab-file.ts';
import { stateDirectory } from '../../../src/local/directories.ts';
import { emit, trivet } from '../on-lab.ts';
import { hostDiagnostics } from './host-state.ts';

/** CI keeps only a part of the output. */
const most = { lines: 150, charactersInLine: 240 };

const keeps = process.env.TRIVET_KEEP_LAB !== undefined;

type Task = Pick<TestContext['task'], 'result'> & { readonly tasks?: readonly Task[] };

/** Registers the hook. `status`: the cluster file, or what prints the status. */
export function endLabAfterAll(lab: string, status: string | (() => Promise<string>)): void {
  // biome-ignore lint/correctness/noEmptyPattern: vitest demands a pattern, and passes the suite after it.
  afterAll(async ({}, suite) => {
    if (hasFailed(suite)) await explain(lab, typeof status === 'string' ? () => statusOf(status) : status);
    if (!keeps) await labDown(lab, { emit });
  });
}

/** With TRIVET_KEEP_LAB=1, the lab that an earlier run has left: `vitest -t` then repeats one test without creating the cluster again. */
export async function keptLab(lab: string): Promise<Lab | undefined> {
  return keeps ? requireLab(lab).catch(() => undefined) : undefined;
}

function hasFailed({ result, tasks = [] }: Task): boolean {
  return result?.state === 'fail' || tasks.some(hasFailed);
}

/** Never rejects: the error of the test counts. The launcher prints the end of the newest logs last, so the status is at the end. */
async function explain(lab: string, statusText: () => Promise<string>): Promise<void> {
  try {
    const hosts = await requireLab(lab).then(({ machines }) => hostDiagnostics({ name: lab, machines }, 18));
    const load = `load average ${loadavg()
      .map((each) => each.toFixed(1))
      .join(' ')} on ${availableParallelism()} cores`;
    const status = `trivet status:\n${await statusText()}`;
    const cut = (text: string, lines: number) =>
      text
        .split('\n')
        .slice(-lines)
        .map((line) => line.slice(0, most.charactersInLine));
    const end = cut(`${load}\n${status}`.trimEnd(), 45);
    const text = [`--- ${lab} after the failure`, ...cut(hosts, most.lines - end.length - 1), ...end].join('\n');
    console.log(text);
    const logs = join(stateDirectory(), 'logs');
    await mkdir(logs, { recursive: true });
    // Not by the name of the lab: tests read the logs of its cluster.
    await writeFile(join(logs, `after-failure-${lab}.log`), `${text}\n`);
  } catch (error) {
    console.log(`${lab} cannot be examined: ${String(error)}`);
  }
}

async function statusOf(file: string): Promise<string> {
  let timer: NodeJS.Timeout | undefined;
  const { stdout, stderr } = await trivet(['status', '-f', file], {
    env: { TRIVET_TEST_QUIET: '1' },
    started: (pid) => {
      timer = setTimeout(() => process.kill(pid, 'SIGKILL'), 90_000);
    },
  }).finally(() => clearTimeout(timer));
  return stdout + stderr;
}
