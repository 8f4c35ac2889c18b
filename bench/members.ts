/**
 * Measures how long new hosts take to join: in place of the dead founder, as one worker, and as ten at once; beside the documented commands
 * of kubeadm, typed by join-by-hand.sh. These come last, because trivet does not know the hosts that they join.
 */

import { readFile } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { LabHost } from '../src/lab/lab-plan.ts';
import { powerOff } from '../src/lab/power.ts';
import { withNewHosts, withoutHosts, withReplacedHost } from '../src/spec/edit-hosts.ts';
import { labWithCluster, quiet, removeLab } from './parts/bench-lab.ts';
import { runByHand } from './parts/by-hand.ts';
import { writeJoining } from './parts/by-hand-folder.ts';
import { etcdctl, untilHealthy } from './parts/cluster-state.ts';
import { attempt, interruptible } from './parts/interruptible.ts';
import { type Members, membersTable } from './parts/members-result.ts';
import { onMachine } from './parts/on-machine.ts';
import { resultsDirectory, saveResult } from './parts/results.ts';
import { surroundings } from './parts/surroundings.ts';
import { type TimedRun, trivetSucceeds } from './parts/timed-run.ts';

const { values } = parseArgs({
  options: {
    /** A lab of `operations.ts --spares --keep` can be used once. */
    name: { type: 'string', default: 'bench-members' },
    bundle: { type: 'string' },
    /** Number of workers to join at once, at most 10. */
    workers: { type: 'string', default: '10' },
    keep: { type: 'boolean', default: false },
    results: { type: 'string', default: resultsDirectory },
    'limit-minutes': { type: 'string', default: '30' },
  },
});
/** After a power-off and before the next command: the VIP has moved, and etcd has a leader. */
const restSeconds = 10;
/** Stays in the cluster. */
const survivor = 'm3';

await interruptible(Number(values['limit-minutes']), async (signal) => {
  const benchLab = await labWithCluster({ name: values.name, bundle: values.bundle, withSpares: true }, signal);
  const { lab, clusterFile, spares } = benchLab;
  try {
    const [forTrivet, forScript] = spares.filter(({ role }) => role === 'master');
    const [worker, workerByHand, ...others] = spares.filter(({ role }) => role !== 'master');
    const workers = others.slice(0, Number(values.workers));
    if (forTrivet === undefined || forScript === undefined || worker === undefined || workerByHand === undefined)
      throw new Error(`the lab ${lab.name} has no spare hosts`);
    await untilHealthy(clusterFile, 3, { deadlineSeconds: 120, settleSeconds: restSeconds, signal });

    const result: Members = { on: await surroundings(), replacement: {}, worker: {}, workers: { count: workers.length } };
    const measure = async (what: string, hosts: readonly LabHost[], join: () => Promise<TimedRun>) => {
      const seconds = await attempt(what, signal, async () => {
        const run = await join();
        const ended = performance.now();
        await onMachine(lab, survivor, untilServing(hosts));
        return run.seconds + (performance.now() - ended) / 1000;
      });
      if (seconds !== undefined) console.error(`  ${seconds.toFixed(1)} s`);
      return seconds;
    };
    const save = () => saveResult('members', result, values.results);
    const trivet = (...args: readonly string[]) => trivetSucceeds([...args, '-f', clusterFile, '-y'], signal);
    const off = async (...names: readonly string[]) => {
      for (const machine of names) await powerOff({ lab: lab.name, machine, emit: quiet, signal });
      await delay(restSeconds * 1000, undefined, { signal });
    };
    const named = (hosts: readonly LabHost[]) => hosts.map(({ name, address }) => `${name}=${address}`).join(',');

    await off('m1');
    await onMachine(
      lab,
      survivor,
      'kubectl --kubeconfig /etc/kubernetes/admin.conf wait node/m1 --for=condition=Ready=Unknown --timeout=120s',
    );
    result.replacement.trivet = await measure('trivet replace', [forTrivet], () => trivet('replace', 'm1', named([forTrivet])));
    await save();
    result.worker.trivet = await measure('trivet join, one worker', [worker], () => trivet('join', '--node', named([worker])));
    await save();
    const all = `trivet join, ${workers.length} workers`;
    result.workers.trivet = await measure(all, workers, () => trivet('join', '--node', named(workers)));
    await save();

    // Idle kubelets would slow the script down.
    const joined = [worker, ...workers].map(({ name }) => name);
    await off(...joined);
    const text = edited(withoutHosts(await readFile(clusterFile, 'utf8'), joined));
    const byHand = (clusterText: string, { name }: LabHost, ...dead: readonly string[]) =>
      runByHand('join-by-hand.sh', lab.name, {
        write: (folder) => writeJoining(folder, lab.name, clusterText, name, signal),
        args: [name, survivor, ...dead],
        signal,
      });
    const withWorker = edited(withNewHosts(text, [{ ...workerByHand, role: 'worker' }]));
    result.worker.byHand = await measure('kubeadm join, one worker', [workerByHand], () => byHand(withWorker, workerByHand));
    await save();
    // With the founder still among the members, etcd would lose its quorum.
    if (result.replacement.trivet === undefined) throw new Error('m1 was not replaced, so m2 must stay');
    await off('m2');
    const withMaster = edited(withReplacedHost(text, 'm2', forScript));
    result.replacement.byHand = await measure('kubeadm join --control-plane', [forScript], () => byHand(withMaster, forScript, 'm2'));
    await save();
    console.log(membersTable(result));
  } finally {
    await removeLab(benchLab, values.keep);
  }
});

function edited(clusterText: string | undefined): string {
  if (clusterText === undefined) throw new Error('the cluster file of the lab cannot be edited');
  return clusterText;
}

/** A command that waits until the nodes are Ready and, with a new control-plane node, its apiserver and all members of etcd are healthy. */
function untilServing(hosts: readonly LabHost[]): string {
  const nodes = hosts.map(({ name }) => `node/${name}`).join(' ');
  const masters = hosts.filter(({ role }) => role === 'master');
  return [
    `kubectl --kubeconfig /etc/kubernetes/admin.conf wait --for=condition=Ready --timeout=50s ${nodes}`,
    ...masters.map(({ address }) => `until curl -skf -o /dev/null https://${address}:6443/readyz; do sleep 0.2; done`),
    ...(masters.length === 0 ? [] : [`until ${etcdctl} endpoint health --cluster; do sleep 0.2; done`]),
  ].join(' && ');
}
