import { expect, test, vi } from 'vitest';
import { connectTo, fakeMachine } from '../../test/fake-host/fake-machine.ts';
import { siteOf } from '../../test/fake-host/site.ts';
import { phase, smallCluster } from '../../test/fake-host/small-operation.ts';
import { clusterTraces } from '../components/host/cluster-traces.ts';
import { Failure } from '../model/failure.ts';
import { parallel } from '../model/operation.ts';
import { tracesOf } from '../operations/preflight/run-preflight.ts';
import { changeCluster } from './change-cluster.ts';
import type { Session } from './with-cluster.ts';

const record = '/var/lib/trivet/cluster';

/** `up` plans ahead and compares the hosts before its first change; other commands compare them before they plan. */
test.each([true, false])('changeCluster: changes nothing if another operator was faster to the lock; ahead: %s', async (ahead) => {
  const machine = fakeMachine({
    answers: [
      (argv, { files }) =>
        argv.join() === clusterTraces.argv.join() ? { stdout: `\n==section cluster\n${files.get(record)?.content ?? ''}` } : undefined,
    ],
  });
  const cluster = smallCluster([machine.host]);
  const connect = connectTo({
    ...machine,
    // Waits for the other operator, who sets up a cluster meanwhile.
    hold: async () => {
      machine.put(record, { content: 'another-cluster\n' });
      return { firstLine: 'held', ended: new Promise(() => undefined), release: async () => undefined };
    },
  });
  const session: Session = { ...siteOf(cluster, connect), abort: () => undefined, logFile: '/dev/null' };
  const change = phase('change', { file: { kind: 'file', path: '/etc/thing.conf', content: 'ours', mode: 0o644, owner: 'root:root' } });
  const decide = async () => {
    if (machine.files.has(record)) throw new Failure('FOREIGN_CLUSTER', 'm1 belongs to another cluster');
    const operation = { name: 'change', summary: '', needs: 'every-host', stages: [parallel(change)] } as const;
    return { operation, cluster, ahead, traces: await tracesOf(cluster, session), outcome: undefined, destroys: [] };
  };
  const report = () => ({ text: '', json: {} });
  const changed = changeCluster(
    { yes: true },
    { command: 'change', bundle: false, decide, present: () => ({ question: 'Change it?' }), report },
    (_, __, work) => work(session),
  );
  await expect(changed).rejects.toMatchObject({ code: 'FOREIGN_CLUSTER' });
  expect(machine.changes).toEqual([]);
});

test('changeCluster: fails if clients are not served afterwards, but only after the report, which updates the cluster file', async () => {
  const machine = fakeMachine();
  const cluster = smallCluster([machine.host]);
  const hold = async () => ({ firstLine: 'held', ended: new Promise<never>(() => undefined), release: async () => undefined });
  const session: Session = { ...siteOf(cluster, connectTo({ ...machine, hold })), abort: () => undefined, logFile: '/dev/null' };
  const change = phase('change', { file: { kind: 'file', path: '/etc/thing.conf', content: 'ours', mode: 0o644, owner: 'root:root' } });
  const down = { severity: 'error', check: 'apiservers', message: 'it is down', remedy: 'start it' } as const;
  const settled = [{ name: down.check, run: async () => [down] }];
  const operation = { name: 'change', summary: '', needs: 'every-host', stages: [parallel(change)], settled } as const;
  const decide = async () => ({ operation, cluster, outcome: undefined, destroys: [] });
  const report = vi.fn(() => ({ text: '', json: {} }));
  const changed = changeCluster(
    { yes: true },
    { command: 'change', bundle: false, decide, present: () => ({ question: '' }), report },
    (_, __, work) => work(session),
  );
  await expect(changed).rejects.toThrow('all changes are made, but it is down');
  expect(report).toHaveBeenCalledOnce();
});
