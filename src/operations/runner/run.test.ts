import { expect, test, vi } from 'vitest';
import { connectTo, fakeMachine } from '../../../test/fake-host/fake-machine.ts';
import { siteOf } from '../../../test/fake-host/site.ts';
import { phase, smallCluster } from '../../../test/fake-host/small-operation.ts';
import { clusterTraces } from '../../components/host/cluster-traces.ts';
import { Failure } from '../../model/failure.ts';
import { type Operation, parallel } from '../../model/operation.ts';
import type { Decision } from '../decision.ts';
import { tracesOf } from '../preflight/run-preflight.ts';
import { run } from './run.ts';

const record = '/var/lib/trivet/cluster';
const agreeing = { confirm: async () => true, finished: async () => undefined };

function writing(name: string): Operation {
  const change = phase(name, { file: { kind: 'file', path: `/etc/${name}`, content: 'ours', mode: 0o644, owner: 'root:root' } });
  return { name, summary: '', needs: 'every-host', stages: [parallel(change)] };
}

/** `story`: what has happened to the lock, and what a test adds. */
function oneHost(beforeLock = (_: ReturnType<typeof fakeMachine>): unknown => undefined) {
  const machine = fakeMachine({
    answers: [
      (argv, { files }) =>
        argv.join() === clusterTraces.argv.join() ? { stdout: `\n==section cluster\n${files.get(record)?.content ?? ''}` } : undefined,
    ],
  });
  const story: string[] = [];
  const hold = async () => {
    beforeLock(machine);
    story.push('lock');
    return { firstLine: 'held', ended: new Promise<never>(() => undefined), release: async () => void story.push('release') };
  };
  const cluster = smallCluster([machine.host]);
  const site = siteOf(cluster, connectTo({ ...machine, hold }));
  const decision = (name: string, more: Partial<Decision<string>> = {}) => ({
    operation: writing(name),
    cluster,
    outcome: name,
    destroys: [],
    ...more,
  });
  return { machine, site, story, decision };
}

/** `up` plans ahead and compares the hosts before its first change; other commands compare them before they plan. */
test.each([true, false])('run: changes nothing if another operator was faster to the lock; ahead: %s', async (ahead) => {
  const { machine, site, decision } = oneHost((host) => host.put(record, { content: 'another-cluster\n' }));
  const decide = async () => {
    if (machine.files.has(record)) throw new Failure('FOREIGN_CLUSTER', 'm1 belongs to another cluster');
    return decision('change', { ahead, traces: await tracesOf(site.cluster, site) });
  };
  await expect(run(site, decide, agreeing)).rejects.toMatchObject({ code: 'FOREIGN_CLUSTER' });
  expect(machine.changes).toEqual([]);
});

test('run: fails if clients are not served afterwards, but only after the report, which updates the cluster file', async () => {
  const { site, decision } = oneHost();
  const down = { severity: 'error', check: 'apiservers', message: 'it is down', remedy: 'start it' } as const;
  const operation = { ...writing('change'), settled: [{ name: down.check, run: async () => [down] }] };
  const [finished, next] = [vi.fn(), vi.fn()];
  await expect(run(site, async () => decision('change', { operation, next }), { ...agreeing, finished })).rejects.toThrow(
    'all changes are made, but it is down',
  );
  expect(finished).toHaveBeenCalledOnce();
  expect(next).not.toHaveBeenCalled();
});

test('run: one lock spans all runs, and a later one is agreed only if it destroys nothing new', async () => {
  const { machine, site, story, decision } = oneHost();
  const third = async () => decision('third', { destroys: ['a pod', 'a volume'] });
  const second = async () => decision('second', { destroys: ['a pod'], next: third });
  await run(site, async () => decision('first', { destroys: ['a pod'], next: second }), {
    confirm: async ({ decision: { outcome }, agreed }) => story.push(`${agreed ? 'show' : 'ask'} ${outcome}`) > 0 && outcome !== 'third',
    finished: async ({ outcome }) => void story.push(`ran ${outcome}`),
  });
  expect(story).toEqual(['ask first', 'lock', 'ran first', 'show second', 'ran second', 'ask third', 'release']);
  expect(machine.files.has('/etc/third')).toBe(false);
});

test('run: without a question, the first decision is made under the lock', async () => {
  const { site, story, decision } = oneHost();
  const decide = async () => (story.push('decide') > 0 ? decision('first') : undefined);
  await run(site, decide, { ...agreeing, locksFirst: true });
  expect(story).toEqual(['lock', 'decide', 'release']);
});

test('run: decides again with what the operator has provided', async () => {
  const { site, decision } = oneHost();
  const lacking = new Failure('BUNDLE_MISSING', 'no bundle', { need: { kind: 'bundle', hosts: [] } });
  const decide = async ({ cluster }: typeof site) => (cluster.bundle === '/made' ? decision('first') : Promise.reject(lacking));
  await expect(run(site, (given) => decide({ ...site, ...given }), agreeing)).rejects.toBe(lacking);
  const files = { ...site.files, bind: async ({ bundle }: { bundle: string | undefined }) => ({ ...site.cluster, bundle }) };
  const finished = vi.fn();
  await run({ ...site, files }, (given) => decide({ ...site, ...given }), {
    ...agreeing,
    finished,
    provide: async () => ({ ...site.cluster, bundle: '/made' }),
  });
  expect(finished).toHaveBeenCalledOnce();
});
