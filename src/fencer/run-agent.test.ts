/** Real agents on a simulated network, API, watchdog and clock. */

import { setImmediate } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { seededRandom } from '../../test/parts/seeded-random.ts';
import type { KubernetesClient } from '../kubernetes/client.ts';
import type { Agent } from './agent.ts';
import { runAgent } from './run-agent.ts';
import type { Armed, Watchdog } from './watchdog.ts';
import { type Witness, witness } from './witness.ts';

const masters = ['m1', 'm2', 'm3'];
const names = [...masters, 'w1', 'w2'];

interface Machine {
  boot: number;
  isOn: boolean;
  isFrozen: boolean;
  isIdle: boolean;
  fedAt: number | undefined;
  armed: Armed | undefined;
  stop: AbortController;
  witness: Witness | undefined;
  objections: Map<string, string | undefined>;
}

function world(mode: 'watchdog' | 'power') {
  let time = 0;
  let timers: { at: number; wake: () => void }[] = [];
  const sleep = (ms: number) => new Promise<void>((wake) => timers.push({ at: time + ms, wake }));
  const state = {
    /** `FROM>TO`. */
    cut: new Set<string>(),
    hasApi: true,
    power: 'works' as 'works' | 'fails' | 'lies',
    lacksWatchdog: '',
    stopped: [] as string[],
    fenced: [] as string[],
    /** Nodes that were fenced while the boot that the fence names was running. */
    violations: [] as string[],
  };
  const machines = new Map<string, Machine>();
  const of = (name: string) => machines.get(name) as Machine;
  const nodes = new Map(names.map((name) => [name, { labels: {} as object, annotations: {} as object, bootID: '', renewTime: 0 }]));
  const reaches = (from: string, to: string) =>
    of(from).isOn && of(to).isOn && (from === to || !(state.cut.has(`${from}>${to}`) || state.cut.has(`${to}>${from}`)));
  const serves = (master: string) => masters.filter((other) => reaches(master, other)).length >= 2;
  const hasApi = (name: string) => state.hasApi && masters.some((master) => reaches(name, master) && serves(master));
  const stopHost = (name: string) => {
    if (of(name).isOn) state.stopped.push(name);
    of(name).isOn = false;
  };

  function api(name: string, guard: () => Promise<void>) {
    const reached = async (path: string) => {
      await guard();
      if (!hasApi(name)) await sleep(2000).then(() => Promise.reject(new Error('no apiserver responds')));
      const target = path.split('/').at(-1) ?? '';
      return { target, node: nodes.get(target) ?? expect.fail(path) };
    };
    const patch = async (path: string, { metadata: { labels, annotations } }: { metadata: { labels?: object; annotations?: object } }) => {
      const { target, node } = await reached(path);
      Object.assign(node.annotations, annotations);
      Object.assign(node.labels, labels);
      if (labels === undefined) return { status: 200 };
      state.fenced.push(target);
      if (of(target).isOn && !of(target).isIdle && node.bootID === `boot-${of(target).boot}`) state.violations.push(`${target} at ${time}`);
      return { status: 200 };
    };
    return {
      get: async (path: string) => {
        const { target, node } = await reached(path);
        const metadata = { name: target, labels: { ...node.labels }, annotations: { ...node.annotations } };
        return { metadata, spec: { renewTime: node.renewTime, leaseDurationSeconds: 8 }, status: { nodeInfo: { bootID: node.bootID } } };
      },
      patch,
      request: ({ path, body }: { path: string; body: never }) => patch(path, body),
      list: async () => [],
    } as unknown as KubernetesClient;
  }

  function startAgent(name: string) {
    const machine = of(name);
    const own = witness(
      () => time,
      (address) => (reaches(name, address) ? Promise.resolve(true) : sleep(1000).then(() => false)),
    );
    Object.assign(machine, { witness: own, stop: new AbortController() });
    const isRunning = () => machine.isOn && machine.witness === own && of(name) === machine;
    const guard = async () => {
      while (isRunning() && machine.isFrozen) await sleep(100);
      if (!isRunning()) await new Promise(() => undefined);
    };
    const withApi: Agent['ownApi'] = (work) => work(api(name, guard));
    const agent: Agent = {
      settings: {
        ...{ node: name, masters, witnesses: names.filter((other) => other !== name) },
        addresses: Object.fromEntries(names.map((one) => [one, one])),
        ...(mode === 'watchdog' && { watchdog: '/dev/watchdog' }),
      },
      ...{ boot: `boot-${machine.boot}`, now: () => time, silentMs: own.silentMs, ownApi: withApi, adminApi: withApi },
      sleep: (ms) => sleep(ms).then(guard),
      call: async (to, request) => {
        const isHeard = of(to).isOn && !of(to).isFrozen && !state.cut.has(`${name}>${to}`);
        const report = isHeard ? await of(to).witness?.serve(request) : undefined;
        if (report === undefined || !of(to).isOn || state.cut.has(`${to}>${name}`))
          return sleep(3000)
            .then(guard)
            .then(() => undefined);
        return guard().then(() => report);
      },
      powerOff: async (victim) => {
        if (state.power === 'works') stopHost(victim);
        return state.power === 'fails' ? 'has failed with exit status 1' : undefined;
      },
      object: (node, why) => void machine.objections.set(node, why?.message),
      log: () => undefined,
    };
    const dog: Watchdog = {
      armed: () => machine.armed,
      seconds: async () => (state.lacksWatchdog === name ? Promise.reject(new Error('/dev/watchdog does not exist')) : 15),
      arm: (armed) => void Object.assign(machine, { armed, fedAt: machine.armed ? machine.fedAt : time }),
      feed: () => void Object.assign(machine, machine.armed && { fedAt: time }),
      disarm: () => void Object.assign(machine, { armed: undefined, fedAt: undefined }),
      isIdle: () => machine.isIdle,
    };
    void runAgent(agent, dog, machine.stop.signal).then(() => {
      if (machine.witness === own) machine.witness = undefined;
    });
  }

  function boot(name: string) {
    const fresh = { isOn: true, isFrozen: false, isIdle: false, fedAt: undefined, armed: undefined, witness: undefined };
    machines.set(name, { ...fresh, boot: (machines.get(name)?.boot ?? 0) + 1, stop: new AbortController(), objections: new Map() });
  }

  async function pass(seconds: number) {
    for (const end = time + seconds * 1000; time < end; time += 100) {
      for (const [name, node] of nodes) {
        const { fedAt, boot: count } = of(name);
        if (fedAt !== undefined && time - fedAt >= 15_000) stopHost(name);
        if (time % 2000 !== 0 || !hasApi(name)) continue;
        if (node.bootID !== `boot-${count}`) node.labels = {};
        Object.assign(node, { renewTime: time, bootID: `boot-${count}` });
      }
      const due = timers.filter(({ at }) => at <= time);
      timers = timers.filter(({ at }) => at > time);
      for (const { wake } of due) wake();
      if (due.length > 0) await setImmediate();
    }
  }

  const isolate = (name: string, how: 'both' | 'deaf' | 'mute') => {
    for (const other of names.filter((one) => one !== name)) {
      if (how !== 'deaf') state.cut.add(`${name}>${other}`);
      if (how !== 'mute') state.cut.add(`${other}>${name}`);
    }
  };
  for (const name of names) boot(name);
  for (const name of names) startAgent(name);
  const powerOn = (name: string) => [boot, startAgent].map((step) => step(name));
  return { state, of, pass, isolate, startAgent, powerOn, why: (name: string, by = 'm1') => of(by).objections.get(name) };
}

async function running(mode: Parameters<typeof world>[0]) {
  const made = world(mode);
  await made.pass(10);
  return made;
}

describe.for(['watchdog', 'power'] as const)('runAgent, by %s', (mode) => {
  const seconds = mode === 'power' ? 12 : 23;

  test.for(['w1', 'm1'])('fences %s after a power cut, and only once', async (name) => {
    const { state, of, pass } = await running(mode);
    of(name).isOn = false;
    await pass(seconds);
    expect(state.fenced).toEqual([name]);
    await pass(90);
    expect(state).toMatchObject({ fenced: [name], stopped: [] });
  });

  test.for(['both', 'deaf', 'mute'] as const)('stops a node that is cut off (%s) before it fences it', async (how) => {
    const { state, isolate, pass } = await running(mode);
    isolate('w1', how);
    await pass(seconds + 4);
    expect(state).toMatchObject({ fenced: ['w1'], stopped: ['w1'], violations: [] });
  });

  test('harms nobody without the API, without the control plane, or in an outage of 7 s', async () => {
    const { state, of, isolate, pass } = await running(mode);
    isolate('w1', 'both');
    await pass(7);
    state.cut.clear();
    state.hasApi = false;
    await pass(60);
    for (const name of masters) of(name).isOn = false;
    await pass(60);
    expect(state).toMatchObject({ fenced: [], stopped: [] });
  });

  test('does not fence a node that was shut down in order, even without the API', async () => {
    const { state, of, pass } = await running(mode);
    state.hasApi = false;
    of('w1').isIdle = true;
    of('w1').stop.abort();
    await pass(30);
    of('w1').isOn = false;
    state.hasApi = true;
    await pass(60);
    expect(state).toMatchObject({ fenced: [], stopped: [] });
  });

  test('does not fence a node that boots more slowly than the others after a power cut', async () => {
    const { state, of, pass, powerOn, why } = await running(mode);
    for (const name of names) of(name).isOn = false;
    for (const name of names.slice(0, -1)) powerOn(name);
    await pass(40);
    expect([state.fenced, why('w2')]).toEqual([[], 'not fenced: no agent has heard it since its own start']);
  });

  test('keeps a node running whose agent is told to stop while the API is down', async () => {
    const { state, of, pass } = await running(mode);
    state.hasApi = false;
    of('w1').stop.abort();
    await pass(40);
    state.hasApi = true;
    await pass(40);
    expect([state.stopped, state.fenced, of('w1').armed, of('w1').witness]).toEqual([[], [], undefined, undefined]);
  });

  test('fences a second node after the first one has left its witnesses', async () => {
    const { state, of, pass } = await running(mode);
    for (const name of ['m3', 'w1']) {
      of(name).isOn = false;
      await pass(40);
    }
    expect(state.fenced).toEqual(['m3', 'w1']);
  });

  test.for(Array.from({ length: 12 }, (_, seed) => seed + 1))(
    'never fences a node that runs, in the faults of the seed %i',
    async (seed) => {
      const random = seededRandom(seed * 7919);
      const pick = <T>(all: readonly T[]) => all[Math.floor(random() * all.length)] as T;
      const { state, of, pass, isolate, powerOn, startAgent } = await running(mode);
      const faults = [
        (name: string) => isolate(name, pick(['both', 'deaf', 'mute'] as const)),
        (name: string) => state.cut.add(`${name}>${pick(names)}`),
        (name: string) => Object.assign(of(name), { isFrozen: !of(name).isFrozen }),
        (name: string) => Object.assign(of(name), { isOn: false }),
        (name: string) => of(name).stop.abort(),
        (name: string) => of(name).isOn && startAgent(name),
        () => Object.assign(state, { hasApi: !state.hasApi }),
        () => names.map((name) => of(name).isOn || powerOn(name)),
        () => {
          state.cut.clear();
          state.hasApi = true;
          for (const name of names) powerOn(name);
        },
      ];
      for (let step = 0; step < 40; step++) {
        pick(faults)(pick(names));
        await pass(pick([0.3, 2, 6, 12, 30]));
      }
      expect(state.violations).toEqual([]);
    },
  );
});

test('runAgent: two nodes that reach only each other keep running, and no timer fences them', async () => {
  const { state, isolate, pass, why } = await running('watchdog');
  for (const name of ['w1', 'w2']) isolate(name, 'both');
  for (const link of ['w1>w2', 'w2>w1']) state.cut.delete(link);
  await pass(90);
  expect([state.fenced, state.stopped, why('w1')]).toEqual([[], [], 'not fenced: w2 cannot be asked, and may still reach it']);
});

test('runAgent: a node without a watchdog is not fenced, and both sides report why', async () => {
  const { state, of, pass, why } = world('watchdog');
  state.lacksWatchdog = 'w1';
  await pass(10);
  expect(why('w1', 'w1')).toBe('it cannot be fenced: /dev/watchdog does not exist');
  of('w1').isOn = false;
  await pass(60);
  expect([state.fenced, why('w1')]).toEqual([[], expect.stringContaining('its agent was not armed')]);
});

test('runAgent: a power command that fails fences nothing; nor is a node with a frozen agent switched off', async () => {
  const { state, of, pass, isolate, why } = await running('power');
  of('w2').isFrozen = true;
  await pass(40);
  state.power = 'fails';
  isolate('w1', 'both');
  await pass(60);
  expect(state).toMatchObject({ fenced: [], stopped: [] });
  expect([why('w1'), why('w2')]).toEqual([expect.stringContaining('exit status 1'), expect.stringContaining('it still answers')]);
});

test('runAgent: no node is switched off whose port returns late after the switch has failed', async () => {
  const { state, pass, isolate } = await running('power');
  for (const name of names) isolate(name, 'both');
  await pass(60);
  state.cut.clear();
  isolate('w1', 'both');
  await pass(40);
  state.cut.clear();
  await pass(60);
  expect(state).toMatchObject({ fenced: [], stopped: [] });
});
