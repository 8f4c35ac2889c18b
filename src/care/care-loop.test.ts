import { createServer, type Server } from 'node:http';
import type { Socket } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { type Address, addressText } from './address.ts';
import { type CareLoop, type CareLoopInput, startCareLoop } from './care-loop.ts';
import type { Dataplane, Table } from './dataplane/dataplane.ts';
import type { Probe, ProbeKind } from './judge/probe.ts';
import { openOwnClock } from './probe/own-clock.ts';
import { openProber, type Prober } from './probe/prober.ts';
import { openTrust } from './probe/trust.ts';
import type { HealthCheck, HealthPolicy, Pace } from './settings.ts';
import { tableText } from './table-text.ts';

const pace: Pace = { everyMs: 20, checkEveryMs: 60, timeoutMs: 200, checkTimeoutMs: 400, suspectEveryMs: 10, jitter: 0, ownStallMs: 100 };
const policy: HealthPolicy = { fall: 3, rise: 3, flapCount: 50, flapWindowMs: 60_000, holdDownMs: 5000, maxHoldDownMs: 60_000 };
const check: HealthCheck = {
  kind: 'http',
  method: 'GET',
  path: '/',
  recoveryPath: '/readyz',
  headers: {},
  body: undefined,
  statuses: undefined,
  caFile: undefined,
  skipVerify: false,
  serverName: undefined,
};
const quiet = (): void => undefined;

const endings: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of endings.splice(0).reverse()) await end();
});

/** A data plane that records its calls, and can wait for one. */
interface Recorder extends Dataplane {
  readonly calls: string[];
  readonly failures: number[];
  readonly foreign: string[];
  readonly until: (line: string | RegExp) => Promise<void>;
}

function recordingDataplane(): Recorder {
  const calls: string[] = [];
  const failures: number[] = [];
  const foreign: string[] = [];
  let check: () => void = quiet;
  const record = (line: string): void => {
    if (calls.at(-1) !== line) calls.push(line);
    check();
  };
  return {
    kind: 'nft',
    detail: 'in memory',
    calls,
    failures,
    foreign,
    apply: async (table: Table) => {
      await new Promise((resolve) => setImmediate(resolve));
      if (failures.pop() !== undefined) {
        record('failed');
        throw new Error('nft is busy');
      }
      record(tableText(table));
      return foreign.splice(0);
    },
    cut: async (backend) => {
      record(`cut ${addressText(backend)}`);
      return 2;
    },
    connections: async () => new Map(),
    close: async () => undefined,
    until: (wanted) =>
      new Promise((resolve) => {
        check = () => {
          const at = calls.findIndex((line) => (typeof wanted === 'string' ? line === wanted : wanted.test(line)));
          if (at < 0) return;
          calls.splice(0, at);
          check = quiet;
          resolve();
        };
        check();
      }),
  };
}

interface Backend {
  readonly address: Address;
  readonly text: string;
  readonly start: () => Promise<void>;
  readonly kill: () => void;
  status: number;
  /** Status of the path for recovering backends; undefined: the same as `status`. */
  readyz: number | undefined;
}

/** A backend that keeps its port across restarts. */
async function httpBackend(): Promise<Backend> {
  let server: Server | undefined;
  let sockets: Socket[] = [];
  const listen = async (port: number): Promise<number> => {
    server = createServer(({ url }, response) =>
      response.writeHead((url === '/readyz' ? backend.readyz : undefined) ?? backend.status).end('ok'),
    );
    server.on('connection', (socket) => sockets.push(socket));
    await new Promise<void>((resolve) => server?.listen(port, '127.0.0.1', resolve));
    const address = server.address();
    return typeof address === 'object' ? (address?.port ?? 0) : 0;
  };
  const port = await listen(0);
  const address: Address = { ip: '127.0.0.1', family: 4, port };
  const backend: Backend = {
    address,
    text: addressText(address),
    status: 200,
    readyz: undefined,
    start: async () => void (await listen(port)),
    kill: () => {
      server?.close();
      for (const socket of sockets) socket.resetAndDestroy();
      sockets = [];
    },
  };
  endings.push(backend.kill);
  return backend;
}

interface Log {
  readonly message: string;
  readonly fields: Readonly<Record<string, unknown>> | undefined;
}

function start(backends: readonly Address[], changes: Partial<CareLoopInput> = {}): { loop: CareLoop; dataplane: Recorder; log: Log[] } {
  const clock = openOwnClock();
  const dataplane = recordingDataplane();
  const log: Log[] = [];
  const trust = openTrust(check, quiet);
  const loop = startCareLoop({
    settings: { backends, pace, health: policy, preferLocal: true, absentMs: 50 },
    remembered: [],
    dataplane,
    openProber: (address) => openProber(address, check, pace, { clock, trust }),
    isLocal: () => false,
    log: (_, message, fields) => log.push({ message, fields }),
    now: clock.now,
    random: () => 0.5,
    ...changes,
  });
  endings.push(async () => {
    await loop.close();
  });
  return { loop, dataplane, log };
}

const serve = (...targets: readonly string[]): string => ['serve', ...targets].join(' ');

describe('startCareLoop', () => {
  it('removes three backends one by one until connections are refused, and adds them again', async () => {
    const [a, b, c] = [await httpBackend(), await httpBackend(), await httpBackend()];
    const { dataplane, loop } = start([a.address, b.address, c.address]);
    await dataplane.until(serve(`${a.text}=1`, `${b.text}=1`, `${c.text}=1`));
    expect(loop.healthy()).toHaveLength(3);
    a.kill();
    await dataplane.until(serve(`${b.text}=1`, `${c.text}=1`));
    await dataplane.until(`cut ${a.text}`);
    b.kill();
    await dataplane.until(serve(`${c.text}=1`));
    await dataplane.until(`cut ${b.text}`);
    c.kill();
    await dataplane.until('reject');
    expect(loop.healthy()).toEqual([]);
    await b.start();
    await dataplane.until(/^serve .*=1$/);
    await dataplane.until(`cut ${c.text}`);
    await a.start();
    await c.start();
    await dataplane.until(serve(`${a.text}=1`, `${b.text}=1`, `${c.text}=1`));
  });

  it('a backend that answers 500 gets no new connections, and keeps its own', async () => {
    const [a, b] = [await httpBackend(), await httpBackend()];
    const { dataplane } = start([a.address, b.address]);
    await dataplane.until(serve(`${a.text}=1`, `${b.text}=1`));
    a.status = 500;
    await dataplane.until(serve(`${a.text}=0`, `${b.text}=1`));
    a.status = 200;
    await dataplane.until(serve(`${a.text}=1`, `${b.text}=1`));
    expect(dataplane.calls.filter((line) => line.startsWith('cut'))).toEqual([]);
  });

  it('a recovering backend must pass the stricter check while another one serves, but not otherwise', async () => {
    const [a, b] = [await httpBackend(), await httpBackend()];
    const { dataplane } = start([a.address, b.address]);
    await dataplane.until(serve(`${a.text}=1`, `${b.text}=1`));
    a.kill();
    await dataplane.until(serve(`${b.text}=1`));
    a.readyz = 500;
    await a.start();
    await dataplane.until(serve(`${a.text}=0`, `${b.text}=1`));
    a.readyz = 200;
    await dataplane.until(serve(`${a.text}=1`, `${b.text}=1`));
    // Backends that are UP are not affected by the stricter check.
    [a.readyz, b.readyz] = [500, 500];
    b.kill();
    await dataplane.until(serve(`${a.text}=1`));
    a.kill();
    await dataplane.until('reject');
    await b.start();
    await dataplane.until(serve(`${b.text}=1`));
  });

  it('prefers the local backend while it is UP', async () => {
    const [a, b] = [await httpBackend(), await httpBackend()];
    const { dataplane, loop } = start([a.address, b.address], { isLocal: ({ port }) => port === b.address.port });
    await dataplane.until(serve(`${a.text}=0`, `${b.text}=1`));
    expect(loop.healthy()).toEqual([b.address, a.address]);
    b.kill();
    await dataplane.until(serve(`${a.text}=1`));
  });

  it('logs and records each transition with its backend, states, reason and monotonic times', async () => {
    const a = await httpBackend();
    const { dataplane, log, loop } = start([a.address]);
    await dataplane.until(serve(`${a.text}=1`));
    a.kill();
    await dataplane.until('reject');
    const line = log.find(({ fields }) => fields?.to === 'DOWN');
    expect(line).toMatchObject({
      message: expect.stringMatching(/^\S+ (UP|SUSPECT) → DOWN: connection refused$/),
      fields: { backend: a.text, to: 'DOWN', why: 'connection refused', look: { result: 'refused' } },
    });
    expect(loop.changes().map(({ what }) => what)).toEqual(expect.arrayContaining(['added', 'SUSPECT → UP', 'reject']));
  });

  it('retries a failing data plane until the table is applied, and logs the failure once', async () => {
    const a = await httpBackend();
    const { dataplane, log, loop } = start([a.address]);
    dataplane.failures.push(1, 2);
    await dataplane.until('failed');
    await dataplane.until(serve(`${a.text}=1`));
    await Promise.resolve();
    expect(log.filter(({ message }) => message.includes('nft is busy'))).toHaveLength(1);
    expect(loop.keeper()).toMatchObject({ failed: 2, trouble: undefined });
  });

  it('restores the table after another program changed it', async () => {
    const a = await httpBackend();
    const { dataplane, log } = start([a.address], { compareEveryMs: 30 });
    await dataplane.until(serve(`${a.text}=1`));
    dataplane.foreign.push('10.0.0.9:6443 removed');
    const isRestored = () => log.some(({ message }) => message.includes('restored it'));
    while (!isRestored()) await new Promise((resolve) => setTimeout(resolve, 5));
  });

  it('adds discovered members, and removes them if they leave the list and fail; an empty list changes nothing', async () => {
    const [a, b] = [await httpBackend(), await httpBackend()];
    const { dataplane, loop } = start([a.address]);
    await dataplane.until(serve(`${a.text}=1`));
    loop.list([a.address, b.address]);
    await dataplane.until(serve(`${a.text}=1`, `${b.text}=1`));
    loop.list([]);
    loop.list([a.address]);
    expect(loop.pool()).toHaveLength(2);
    b.kill();
    await dataplane.until(`cut ${b.text}`);
    while (loop.pool().length > 1) await new Promise((resolve) => setTimeout(resolve, 20));
    expect(loop.pool().map(({ origin }) => origin)).toEqual(['static']);
  });

  it('a pause of this process does not change any state', async () => {
    const [a, b] = [await httpBackend(), await httpBackend()];
    const { dataplane, loop } = start([a.address, b.address]);
    await dataplane.until(serve(`${a.text}=1`, `${b.text}=1`));
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1000);
    await new Promise((resolve) => setTimeout(resolve, 300));
    expect(dataplane.calls).toEqual([serve(`${a.text}=1`, `${b.text}=1`)]);
    expect(loop.pool().map(({ health }) => health.state)).toEqual(['UP', 'UP']);
  });

  it('the first table waits for a slow backend that has only accepted a connection so far', async () => {
    const addresses = [1, 2].map((port): Address => ({ ip: '10.0.0.1', family: 4, port }));
    const well = wellProber();
    const connected = Promise.withResolvers<void>();
    const probe = async (kind: ProbeKind): Promise<Probe> => {
      if (kind === 'connect') setTimeout(connected.resolve, 20);
      else await connected.promise;
      return well.probe(kind);
    };
    const { dataplane, loop } = start(addresses, { openProber: ({ port }) => (port === 1 ? well : { ...well, held: false, probe }) });
    const both = serve('10.0.0.1:1=1', '10.0.0.1:2=1');
    await dataplane.until(both);
    expect(loop.changes().filter(({ subject }) => subject === 'table')).toMatchObject([{ what: both }]);
  });

  it('probes two hundred backends', async () => {
    const addresses = Array.from({ length: 200 }, (_, index): Address => ({ ip: `10.0.${index >> 8}.${index & 255}`, family: 4, port: 1 }));
    const { dataplane, loop } = start(addresses, { openProber: wellProber });
    await dataplane.until(/^serve( \S+=1){200}$/);
    while (loop.healthy().length < 200) await new Promise((resolve) => setTimeout(resolve, 20));
  });
});

function wellProber(): Prober {
  const clock = openOwnClock();
  const probe = async (kind: ProbeKind): Promise<Probe> => {
    const startedMs = clock.now();
    await new Promise((resolve) => setImmediate(resolve));
    return { kind, result: 'ok', startedMs, endedMs: clock.now(), ownDelayMs: 0, detail: 'well' };
  };
  return { probe, onClosed: quiet, held: true, close: quiet };
}
