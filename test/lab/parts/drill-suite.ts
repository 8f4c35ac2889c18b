/** Runs drills on an existing cluster, also refused ones, and kills their operator. */

import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import { drillTable } from '../../../src/drill/faults/network-rules.ts';
import { drillsDirectory } from '../../../src/drill/faults/shell-parts.ts';
import { readKubeconfig } from '../../../src/kubernetes/kubeconfig.ts';
import type { Lab } from '../../../src/lab/lab-file.ts';
import { stateDirectory } from '../../../src/local/directories.ts';
import { healthyStatus, onHost, outputOf, trivet, trivetOk, until } from '../on-lab.ts';
import { type Found, searchHost, statusWith } from './drill-credentials.ts';
import { drillRows } from './drill-rows.ts';
import { drillFlags, expectDrill } from './expect-drill.ts';
import { watchDashboard } from './watch-dashboard.ts';

export interface DrillSuite {
  /** Registers a test. */
  readonly step: (what: string, work: () => Promise<void>) => void;
  /** Available once the tests run. */
  readonly cluster: () => { readonly lab: Lab; readonly file: string };
}

const recordings = join(stateDirectory(), 'recordings');

/** Registers the tests. The cluster is healthy before the first and after the last. */
export function drillSuite({ step, cluster }: DrillSuite): void {
  const lab = () => cluster().lab.name;
  const file = () => cluster().file;
  // Clients run outside the cluster and on the worker only, to spare the cores.
  const run = (...args: readonly string[]) => trivet(['drill', 'run', '-f', file(), '--clients-on', 'w1', ...drillFlags, ...args]);
  const passes = async (...args: readonly string[]) =>
    void (await expectDrill(async () => {
      await healthyStatus(file());
      return (await run(...args)).stdout;
    }));

  step('drill vip-drift, and the dashboard shows the move', async () => {
    const seen = await watchDashboard(file(), () => passes('vip-drift', '--hold', '10'));
    expect(seen.complaints).toEqual([]);
    expect(new Set(seen.holders).size).toBeGreaterThan(1);
    expect(seen.drillShown).toBe(true);
  });

  step('refuses drills that cannot run, with the reason', async () => {
    expect(await refusal(file(), 'clock-moved')).toContain('container');
    expect(await refusal(file(), 'two-masters-down')).toContain('--allow-downtime');
    await outputOf(lab(), 'w1', 'systemctl stop kubelet');
    try {
      expect(await refusal(file(), 'vip-drift')).toMatch(/not healthy[\s\S]*w1/);
    } finally {
      await outputOf(lab(), 'w1', 'systemctl start kubelet');
    }
    await healthyStatus(file());
  });

  step('clients on hosts have no admin key, only a token with minimal rights that expires with the drill', async () => {
    const access = readKubeconfig(await trivetOk('kubeconfig', '--shared', '-o', '-', '-f', file()));
    const secret = access.key.reveal().split('\n')[1] ?? '';
    expect(secret.length).toBeGreaterThan(40);
    let found: Found | undefined;
    const drill = passes('kubelet-frozen', '--hold', '40');
    // Fails if the drill ends before an agent was found.
    await Promise.race([
      drill.then(() => Promise.reject(new Error('the drill ended before its agent was found'))),
      until('the agent on w1 has its token', 120, async () => {
        found = await searchHost(lab(), 'w1', secret);
        return (found?.tokens.length ?? 0) > 0;
      }),
    ]);
    expect(found?.secretIn).toEqual([]);
    const [token = ''] = found?.tokens ?? [];
    const answer = (path: string) => statusWith(lab(), token, path);
    const gets = (path: string, status: number) => until(`${path} gets ${status}`, 5, async () => (await answer(path)) === status);
    await gets('/livez', 200);
    for (const path of ['/api/v1/nodes', '/api/v1/secrets', '/api/v1/namespaces/kube-system/configmaps', '/api/v1/namespaces'])
      await gets(path, 403);
    await drill;
    // Apiservers cache an accepted token for 10 s.
    await until('the token is refused', 30, async () => (await answer('/api/v1/nodes')) === 401);
  });

  step('refuses the second of two drills at once', async () => {
    await healthyStatus(file());
    const runs = await Promise.all([1, 2].map(() => run('kubelet-killed')));
    const [other, ...more] = runs.filter(({ stdout }) => drillRows(stdout).some(({ result }) => result !== 'refused'));
    const refused = runs.find((run) => run !== other);
    expect(more, runs.map(({ stderr }) => stderr).join('\n---\n')).toEqual([]);
    expect(refused).toMatchObject({ code: 3, stderr: expect.stringMatching(/lock|at work|another drill|not healthy/) });
    await expectDrill(async () => other?.stdout ?? '', 1);
  });

  step('drill machine-isolated', () => passes('machine-isolated', '--hold', '10'));
  step('drill apiserver-frozen', () => passes('apiserver-frozen', '--hold', '10'));
  step('if the operator is killed, the host undoes the fault in time, and refuses new drills before that', async () => {
    const { recording, limitSeconds, victim } = await killOperator(file());
    const message = await refusal(file(), 'apiserver-frozen');
    expect(message).toMatch(new RegExp(`machine-isolated[^\\n]* on ${victim}[^\\n]* in \\d+ s`));
    await until(`${victim} has undone the fault`, limitSeconds / 2, async () => (await leftOfFaults(lab(), victim)) === '', 1000);
    await healthyStatus(file());
    const report = await trivet(['drill', 'report', recording, '-o', 'json']);
    // The recording is incomplete, so the result is inconclusive or a failure.
    expect([1, 3], report.stderr).toContain(report.code);
  });

  step('drill machine-power-off', () => passes('machine-power-off', '--hold', '10'));
  // Clients wait for a host to boot, so only the recovery has a budget.
  step('drill two-masters-down', () => passes('two-masters-down', '--allow-downtime', '--hold', '8'));

  step('the drills leave nothing on the hosts', async () => {
    await healthyStatus(file());
    for (const { name } of cluster().lab.machines) expect(await leftOfFaults(lab(), name), name).toBe('');
    const kubectl = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
    // The namespace of the interrupted drill stays until the next drill, or the user, deletes it.
    await outputOf(lab(), 'm1', `${kubectl} get namespaces -o name | grep /trivet-drill | xargs -r ${kubectl} delete --wait=false`);
  });
}

/** Runs a drill that must be refused, and returns its messages. */
async function refusal(file: string, drill: string): Promise<string> {
  const run = await trivet(['drill', 'run', drill, '-f', file, '-y', '-o', 'json'], { env: { TRIVET_TEST_QUIET: '1' } });
  expect(run.code, run.stderr).toBe(3);
  const messages =
    run.stderr +
    drillRows(run.stdout)
      .map(({ reasons }) => reasons.join('\n'))
      .join('\n');
  console.log(`${drill}: ${messages.trim().split('\n').slice(-6).join('\n')}`);
  return messages;
}

interface KilledOperator {
  /** The incomplete recording of the interrupted drill. */
  readonly recording: string;
  readonly victim: string;
  readonly limitSeconds: number;
}

/** Starts a drill, and kills the operator's process while the fault is active. */
async function killOperator(file: string): Promise<KilledOperator> {
  const before = new Set(await readdir(recordings).catch(() => []));
  let pid = 0;
  let ended: string | undefined;
  const run = trivet(['drill', 'run', 'machine-isolated', '-f', file, '-y', '--hold', '5', '--clients-on', 'w1'], {
    started: (started) => {
      pid = started;
    },
  }).then((result) => {
    ended = result.stderr;
    return result;
  });
  let recording = '';
  let text = '';
  await until(
    'the fault is injected',
    180,
    async () => {
      if (ended !== undefined) throw new Error(`it ended by itself: ${ended}`);
      const name = (await readdir(recordings).catch(() => [])).find((one) => one.includes('machine-isolated') && !before.has(one));
      recording = join(recordings, name ?? '');
      text = name === undefined ? '' : await readFile(recording, 'utf8').catch(() => '');
      return text.includes('"injected"');
    },
    50,
  );
  process.kill(pid, 'SIGKILL');
  const { code, stderr } = await run;
  expect(code, stderr).toBe(137);
  const line = text.split('\n').find((one) => one.includes('"injected"')) ?? '';
  const victim = /"host":"(?<name>[^"]+)"/.exec(line)?.groups?.name ?? '';
  const limitSeconds = Number(/after (?<seconds>\d+) s at the latest/.exec(stderr)?.groups?.seconds ?? Number.NaN);
  return { recording, victim, limitSeconds };
}

async function leftOfFaults(lab: string, machine: string): Promise<string> {
  const command = `ls -d ${drillsDirectory}/* 2> /dev/null; nft list tables 2> /dev/null | grep ${drillTable}; systemctl list-units --no-legend 'trivet-drill*.timer'; true`;
  return (await onHost(lab, machine, command, 60)).stdout.trim();
}
