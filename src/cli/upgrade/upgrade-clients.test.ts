import { rmSync } from 'node:fs';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { type FakeOptions, fakeCluster, fakeDrill } from '../../../test/fake-drill/fake-drill.ts';
import { fakeMachine } from '../../../test/fake-host/fake-machine.ts';
import { siteOf } from '../../../test/fake-host/site.ts';
import type { ClientOptions } from '../../drill/monitor/client-watch.ts';
import type { MonitorContext } from '../../drill/monitor/monitor-places.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { Failure } from '../../model/failure.ts';
import { withClients } from './upgrade-clients.ts';
import { withReport } from './upgrade-report.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] }));
afterEach(() => void vi.useRealTimers());

interface Story extends FakeOptions, Partial<ClientOptions> {
  readonly cluster?: Cluster;
  readonly format?: 'text';
}

/** Upgrades by two versions, each of which takes 30 s unless the watch ends it. */
async function upgraded(story: Story) {
  const fake = fakeDrill(story);
  const { context, tools } = fake;
  onTestFinished(() => rmSync(context.recordings, { recursive: true }));
  const machine = fakeMachine();
  machine.put('/etc/kubernetes/pki/ca.crt', { content: 'CA' });
  const session = { ...context, connect: async () => machine, abort: () => undefined, logFile: '/dev/null' };
  const { cluster = fakeCluster } = story;
  const monitorContext: MonitorContext = {
    ...session,
    cluster,
    access: async () => context.access,
    program: async () => context.program,
    tools: {
      ...tools,
      client: (access) => ({ ...tools.client(access), request: async () => ({ status: 200, body: {} }) }),
      // Lets the clients start before time passes.
      clock: { ...tools.clock, pause: (ms, signal) => new Promise(setImmediate).then(() => tools.clock.pause(ms, signal)) },
    },
  };
  const printed: string[] = [];
  const streams = { stdout: { write: (text: string) => printed.push(text) }, stderr: { write: () => undefined } };
  const versions = ['v1.35.0', 'v1.36.0'];
  const code = await withReport(
    story.format ?? 'json',
    async (report) => {
      for (const [index, version] of versions.entries()) {
        const after = { ...cluster, kubernetes: { ...cluster.kubernetes, version } };
        const watch = await withClients(after, { clients: true, ...story }, report, () => monitorContext).watch?.({
          ...siteOf(cluster, session.connect),
          ...session,
          fileWarnings: [],
        });
        const lost: Failure[] = [];
        void watch?.lost.then((failure) => lost.push(failure));
        for (let second = 0; second < 30 && lost.length === 0; second++) {
          vi.advanceTimersByTime(250);
          await tools.clock.pause(1000);
        }
        const [failure] = lost;
        await watch?.release();
        if (failure !== undefined) throw failure;
        const next = versions.slice(index + 1);
        report.completed({ cluster: 'c', version, done: 'upgraded to', next, changed: 2, seconds: 30, log: 'log', notes: [] });
      }
    },
    streams,
  );
  const text = printed.join('');
  return { ...fake, code, text, json: story.format === 'text' ? undefined : JSON.parse(text) };
}

test('withClients: two versions make one document, and leave nothing behind', async () => {
  const { code, json, calls, probes } = await upgraded({ budget: ['writes-failures=0'] });
  const passed = { result: 'pass', failed: 0, lostWrites: 0 };
  expect([code, json]).toMatchObject([
    0,
    { version: 'v1.36.0', changed: 4, runs: [{ version: 'v1.35.0' }, {}], clients: [passed, passed] },
  ]);
  expect(json.clients[0].requests).toBeGreaterThan(100);
  expect(calls.filter((call) => /^(agent|delete)/.test(call))).toEqual(['delete namespace', 'delete namespace']);
  expect(JSON.stringify(probes)).not.toContain('ADMIN');
});

test('withClients: an outage stops the upgrade, and the error has the report', async () => {
  const { code, json } = await upgraded({ diesAfterMs: 5000 });
  expect([code, json]).toMatchObject([1, { code: 'UPGRADE_BUDGET', runs: [], clients: [{ result: 'fail' }] }]);
  expect(json.message).toContain('did not succeed for 10.20 s; the budget is 10.00 s');
  expect(json.next).toMatch(/same command.*--budget [a-z-]+=33s.*--rollback/);
  const { text } = await upgraded({ diesAfterMs: 5000, format: 'text' });
  expect(text).toMatch(/0 lost.*10\.00 s.*missed.*writes from outside.*\d+ of \d+ failed/s);
});

test.each<[string, Story]>([
  ['in a rollback', { rollback: true }],
  ['within larger budgets', { budget: ['writes=40s', 'new-connections=40s'] }],
  ['of the only control-plane node', { cluster: { ...fakeCluster, hosts: fakeCluster.hosts.slice(0, 1) } }],
  ['that began before', { dead: true }],
  ['with --no-clients', { clients: false }],
])('withClients: an outage %s stops nothing', async (_, story) => {
  expect(await upgraded({ diesAfterMs: 5000, ...story })).toMatchObject({ code: 0, json: { version: 'v1.36.0' } });
});

test('withClients: lost writes end the upgrade before the next version', async () => {
  expect((await upgraded({ losesWrites: true })).json).toMatchObject({ code: 'UPGRADE_LOST_WRITES', runs: [{ version: 'v1.35.0' }] });
});

test('withClients: probes a node-local endpoint from a worker, without credentials', async () => {
  const { probes, agents } = await upgraded({ cluster: { ...fakeCluster, endpoint: { ...fakeCluster.endpoint, address: '127.0.0.1' } } });
  const places = Object.fromEntries(probes.map(({ from, api }) => [from, [api.endpoints[0]?.address, api.token]]));
  expect(places).toEqual({ outside: ['192.0.2.11', 'token of outside'], w1: ['127.0.0.1', undefined] });
  expect(agents.size).toBe(0);
});

test('withClients: continues with the clients that start, or with none', async () => {
  const failures = { 'create namespaces': new Error('no quorum') };
  const { json, emitted } = await upgraded({ failures });
  expect(json.clients[0]).toMatchObject({ result: 'pass', lostWrites: null, verdict: { gaps: [{ from: 'w1' }] } });
  expect(emitted).toContainEqual({ kind: 'warning', message: expect.stringContaining('no quorum') });
  expect(await upgraded({ failures: { ...failures, 'agent w1': new Error('noexec') } })).toMatchObject({ code: 0, json: { clients: [] } });
});

test.each(['watch=3s', 'writes@w1=3s', 'writes=soon'])('withClients: refuses --budget %s', async (budget) => {
  expect(await upgraded({ budget: [budget] })).toMatchObject({ code: 2, calls: [] });
});
