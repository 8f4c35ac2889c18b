/** Tests the operator lock with simulated hosts. */

import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Clock } from '../../../src/engine/clock.ts';
import { lockHosts } from '../../../src/engine/lock.ts';
import type { Connection, Held } from '../../../src/model/connection.ts';
import { Failure } from '../../../src/model/failure.ts';
import { majority } from '../../../src/model/quorum.ts';
import { connectTo, fakeHost, fakeMachine } from '../../fake-host/fake-machine.ts';

const owner = (operator: string) => JSON.stringify({ operator, pid: 7, since: '2026-01-01T00:00:00Z' });

/** `first`: the output of the lock script for each attempt; the last one is repeated. */
function lockable(name: string, log: string[], ...first: readonly string[]) {
  const ended = Promise.withResolvers<number>();
  let tries = 0;
  const machine: Connection = {
    ...fakeMachine({ host: { name } }),
    hold: async (): Promise<Held> => {
      const firstLine = first[Math.min(tries, first.length - 1)] ?? '';
      tries += 1;
      log.push(`${name} ${firstLine.slice(0, 6)}`);
      return { firstLine, ended: ended.promise, release: async () => void log.push(`${name} released`) };
    },
  };
  return { machine, end: () => ended.resolve(0) };
}

function input(machines: readonly Connection[]) {
  let now = 0;
  const clock: Clock = {
    now: () => now,
    sleep: async (milliseconds) => {
      now += milliseconds;
    },
  };
  return {
    hosts: machines.map((machine) => fakeHost(machine.host.name)),
    connect: connectTo(...machines),
    operator: 'alice@laptop',
    signal: new AbortController().signal,
    clock,
  };
}

describe('lockHosts', () => {
  test('locks hosts in the order of their names, and releases all of them', async () => {
    const log: string[] = [];
    const lock = await lockHosts(input([lockable('m2', log, 'held').machine, lockable('m1', log, 'held').machine]));
    await lock.release();
    expect(log).toEqual(['m1 held', 'm2 held', 'm1 released', 'm2 released']);
  });

  test('reports the holder, its start time and the host to a second operator, and releases the locks taken before', async () => {
    const log: string[] = [];
    const machines = [lockable('m1', log, 'held').machine, lockable('m2', log, `locked ${owner('bob@desk')}`).machine];
    await expect(lockHosts(input(machines))).rejects.toMatchObject({
      code: 'LOCKED',
      host: 'm2',
      message: 'bob@desk (process 7, since 2026-01-01T00:00:00Z) is working on this cluster; the lock is on m2',
      remedy: expect.stringContaining('within 60 s'),
    });
    expect(log).toEqual(['m1 held', 'm2 locked', 'm2 released', 'm1 released']);
  });

  test('waits for an earlier run of the same operator that was just killed, with a timeout', async () => {
    const own = `locked ${owner('alice@laptop')}`;
    await (await lockHosts(input([lockable('m1', [], own, own, 'held').machine]))).release();
    await expect(lockHosts(input([lockable('m1', [], own).machine]))).rejects.toMatchObject({ code: 'LOCKED' });
  });

  test('waits for a minute if that run is dead, because a busy host notices late, and briefly if it is at work', async () => {
    const own = `locked ${owner('alice@laptop')}`;
    const lateBySeconds = (seconds: number) => lockable('m1', [], ...Array(seconds * 2).fill(own), 'held').machine;
    await (await lockHosts({ ...input([lateBySeconds(60)]), runs: () => false })).release();
    await expect(lockHosts({ ...input([lateBySeconds(20)]), runs: () => true })).rejects.toMatchObject({ code: 'LOCKED' });
  });

  test('lost: resolves when fewer than a majority are still locked', async () => {
    const machines = ['m1', 'm2', 'm3'].map((name) => lockable(name, [], 'held'));
    const lock = await lockHosts(input(machines.map(({ machine }) => machine)));
    let lost: Failure | undefined;
    void lock.lost.then((failure) => {
      lost = failure;
    });
    machines[0]?.end();
    await new Promise(setImmediate);
    expect(lost).toBeUndefined();
    machines[2]?.end();
    expect(await lock.lost).toMatchObject({ code: 'CONNECTION_LOST', host: 'm3' });
  });

  test('skips one unreachable control-plane node of three; fails and names both if two are unreachable', async () => {
    const log: string[] = [];
    const [m1, m3] = [lockable('m1', log, 'held').machine, lockable('m3', log, 'held').machine];
    await (await lockHosts(input([m1, off('m2'), m3]))).release();
    expect(log).toEqual(['m1 held', 'm3 held', 'm1 released', 'm3 released']);
    await expect(lockHosts(input([m1, off('m2'), off('m3')]))).rejects.toMatchObject({
      code: 'CONNECTION_TIMEOUT',
      message: '1 of 3 control-plane nodes can be reached; the operator lock needs 2',
      findings: ['m2 is off', 'm3 is off'],
    });
    expect(log.slice(-1)).toEqual(['m1 released']);
  });

  test('two operators never both get the lock, whichever hosts they reach', async () => {
    const scenario = fc
      .integer({ min: 1, max: 7 })
      .chain((size) => fc.tuple(fc.constant(size), fc.subarray(range(size)), fc.subarray(range(size))));
    const property = fc.asyncProperty(scenario, async ([size, ...reached]) => {
      const taken = new Set<string>();
      const attempts = reached.map((mine, operator) =>
        lockHosts({
          ...input(range(size).map((index) => (mine.includes(index) ? shared(`m${index}`, taken) : off(`m${index}`)))),
          operator: `operator ${operator}`,
        }),
      );
      const results = await Promise.allSettled(attempts);
      expect(results.filter(({ status }) => status === 'fulfilled').length).toBeLessThanOrEqual(1);
      if (reached[0].length >= majority(size) && reached[1].length === 0) expect(results[0]?.status).toBe('fulfilled');
    });
    await fc.assert(property);
  });
});

const range = (size: number) => Array.from({ length: size }, (_, index) => index);

function off(name: string): Connection {
  const machine = fakeMachine({ host: { name } });
  return { ...machine, hold: () => Promise.reject(new Failure('CONNECTION_TIMEOUT', `${name} is off`, { host: name })) };
}

/** A host whose lock only one operator can hold at a time. */
function shared(name: string, taken: Set<string>): Connection {
  const hold = async (): Promise<Held> => {
    const free = !taken.has(name);
    taken.add(name);
    const release = async () => {
      if (free) taken.delete(name);
    };
    return { firstLine: free ? 'held' : `locked ${owner('somebody@else')}`, ended: new Promise(() => undefined), release };
  };
  return { ...fakeMachine({ host: { name } }), hold };
}

describe('lockHosts, while hosts reboot', () => {
  /** The first lock ends at once; `then` answers the next attempt. */
  async function afterReboot(then: string) {
    const log: string[] = [];
    const [first, second] = [lockable('m1', log, 'held'), lockable('m1', log, then)];
    const machine: Connection = { ...first.machine, hold: (argv) => (log.length === 0 ? first : second).machine.hold(argv) };
    const lock = await lockHosts({ ...input([machine]), reboots: true });
    first.end();
    const lost = await Promise.race([lock.lost.then(({ code }) => code), new Promise(setImmediate).then(() => undefined)]);
    await lock.release();
    return { lost, log };
  }

  test('locks a host again when it returns', async () => {
    expect(await afterReboot('held')).toEqual({ lost: undefined, log: ['m1 held', 'm1 held', 'm1 released', 'm1 released'] });
  });

  test('is lost to an operator who came first', async () => {
    expect(await afterReboot(`locked ${owner('bob@desk')}`)).toMatchObject({ lost: 'LOCKED' });
  });
});
