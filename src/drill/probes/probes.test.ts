import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import {
  createSecureServer,
  type Http2SecureServer,
  type Http2ServerRequest,
  type Http2ServerResponse,
  type SecureServerOptions,
} from 'node:http2';
import { connect, createServer as createTcpServer, type Socket } from 'node:net';
import { getPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer as createTlsServer } from 'node:tls';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { openssl } from '../../../test/care/throwaway-pki.ts';
import { everyVariant } from '../../../test/parts/every-point.ts';
import type { ProbeEvent } from './probe-event.ts';
import type { ProbePlan } from './probe-plan.ts';
import { runProbes } from './run-probes.ts';
import { startProbes } from './start-probes.ts';

const directory = mkdtempSync(join(tmpdir(), 'trivet-probes-'));
const sockets = new Set<Socket>();
let connections = 0;
let server: Http2SecureServer;
let options: SecureServerOptions;
let api: ProbePlan['api'];
let answer: (request: Http2ServerRequest, response: Http2ServerResponse) => void;

/** Of this process, before any probe ran. */
const priority = getPriority();

beforeAll(async () => {
  const key = join(directory, 'key.pem');
  const cert = join(directory, 'cert.pem');
  const argv = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout ${key} -out ${cert} -days 1 -subj /CN=api -addext subjectAltName=DNS:api,DNS:kubernetes,IP:127.0.0.1`;
  openssl(argv);
  const [keyPem, certPem] = [readFileSync(key, 'utf8'), readFileSync(cert, 'utf8')];
  options = { key: keyPem, cert: certPem, allowHTTP1: true };
  server = createSecureServer(options, (request, response) => answer(request, response));
  server.on('connection', (socket: Socket) => {
    connections += 1;
    sockets.add(socket.once('close', () => sockets.delete(socket)));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  api = { endpoints: [{ address: '127.0.0.1', port: portOf(server) }], ca: certPem, token: 'a-token' };
});

afterEach(() => {
  // On busy cores, a request that is still unread would get the answer of the next test.
  for (const socket of sockets) socket.destroy();
  connections = 0;
});

afterAll(() => {
  server.close();
  rmSync(directory, { recursive: true });
});

function portOf(listening: { address(): unknown }): number {
  const address = listening.address();
  return typeof address === 'object' && address !== null && 'port' in address ? Number(address.port) : 0;
}

function plan(changes: Partial<ProbePlan>): ProbePlan {
  const base = { from: 'test', api, everyMs: 20, timeoutMs: 1000, maximumSeconds: 20, namespace: 'default', run: 'r1' };
  return { ...base, probes: ['new connections'], ...changes };
}

/** Runs until this many attempts have ended. */
async function record(changes: Partial<ProbePlan>, attempts: number): Promise<readonly ProbeEvent[]> {
  const enough = new AbortController();
  const events: ProbeEvent[] = [];
  await runProbes(plan(changes), enough.signal, (event) => {
    if (event.probe === 'own delay') return;
    events.push(event);
    if (events.length >= attempts) enough.abort();
  });
  return events;
}

describe('the probes', () => {
  it('new connections: opens a connection for each attempt, and does not wait for pending ones', async () => {
    let requested = 0;
    answer = (_request, response) => {
      requested += 1;
      if (requested > 3) return;
      response.end('ok');
    };
    const events = await record({ timeoutMs: 2000 }, 6);
    expect(connections).toBe(events.length);
    expect(events.filter((event) => event.ok)).toHaveLength(3);
    expect(events.at(4)).toMatchObject({ probe: 'new connections', from: 'test', ok: false, detail: 'no answer within 2000 ms' });
    const starts = events.map((event) => event.startedMs).toSorted((a, b) => a - b);
    // Six starts fit into one timeout only if they do not wait for pending attempts.
    expect((starts[5] ?? 0) - (starts[3] ?? 0)).toBeLessThan(1900);
  });

  it('new connections: finds the endpoint that accepts connections, and keeps using it', async () => {
    answer = (_request, response) => response.end('ok');
    const endpoints = [{ address: '127.0.0.1', port: 1 }, ...api.endpoints];
    const events = await record({ api: { ...api, endpoints } }, 5);
    expect(events.some((event) => event.ok)).toBe(true);
    expect(events.some((event) => event.detail === 'ECONNREFUSED')).toBe(false);
  });

  it('new connections: switches from an endpoint that does not serve to the next one, without skipping any', async () => {
    answer = (_request, response) => response.end('ok');
    const late: Http2ServerResponse[] = [];
    const starting = createSecureServer(options, (_request, response) => {
      late.push(response);
      if (late.length >= 3) for (const one of late) if (!one.writableEnded) one.writeHead(500).end();
    });
    await new Promise<void>((resolve) => starting.listen(0, '127.0.0.1', resolve));
    try {
      const endpoints = [{ address: '127.0.0.1', port: portOf(starting) }, ...api.endpoints, { address: '127.0.0.1', port: 1 }];
      // Slowly, so that few are pending when the third is answered.
      const events = await record({ api: { ...api, endpoints }, everyMs: 200 }, 8);
      expect(late.length).toBeLessThan(6);
      expect(events.filter(({ ok }) => !ok)).toHaveLength(late.length);
      expect(events.at(-1)).toMatchObject({ ok: true });
    } finally {
      starting.close();
    }
  });

  it('new connections: rejects an answer that is not HTTP', async () => {
    const other = createTlsServer(options, (socket) => void socket.once('data', () => socket.end('220 mail\r\n')));
    await new Promise<void>((resolve) => other.listen(0, '127.0.0.1', resolve));
    try {
      const endpoints = [{ address: '127.0.0.1', port: portOf(other) }];
      expect((await record({ api: { ...api, endpoints } }, 1))[0]).toMatchObject({ ok: false, detail: 'not an HTTP answer' });
    } finally {
      other.close();
    }
  });

  it('new connections: verifies the server name in the certificate', async () => {
    answer = (_request, response) => response.end('ok');
    const [event] = await record({ api: { ...api, serverName: 'another.name' } }, 1);
    expect(event).toMatchObject({ ok: false, detail: 'ERR_TLS_CERT_ALTNAME_INVALID' });
  });

  it.each([401, 403])('new connections: %i is a success, as anonymous requests may be disabled', async (status) => {
    answer = (_request, response) => void response.writeHead(status).end();
    expect((await record({}, 1))[0]).toMatchObject({ ok: true });
  });

  it('new connections: an error status is a failure', async () => {
    answer = (_request, response) => void response.writeHead(500).end();
    expect((await record({}, 1))[0]).toMatchObject({ ok: false, detail: 'status 500' });
  });

  it.each(everyVariant(['linearizable reads', 'writes', 'reused connection', 'watch', 'counter', 'kubelet'] as const))(
    '%s: authenticates by its token',
    async (probe) => {
      const requested = new Promise<string | undefined>((resolve) => {
        answer = (request, response) => {
          resolve(request.headers.authorization);
          response.end('{"items":[]}');
        };
      });
      const probes = startProbes(plan({ probes: [probe], direct: api.endpoints, node: 'w1' }));
      expect(await requested).toBe('Bearer a-token');
      await probes.stop();
    },
  );

  it('reused connection: reuses one connection, and reconnects when it breaks', async () => {
    let requested = 0;
    answer = (_request, response) => {
      requested += 1;
      if (requested === 3) for (const socket of sockets) socket.destroy();
      else response.end('ok');
    };
    const events = await record({ probes: ['reused connection'] }, 8);
    expect(connections).toBe(2);
    expect(events.filter((event) => !event.ok).length).toBeGreaterThanOrEqual(1);
    expect(events.at(-1)?.ok).toBe(true);
  });

  it('writes: numbers writes from 0 and records which were acknowledged', async () => {
    const written: { readonly metadata: { readonly name: string } }[] = [];
    answer = (request, response) => {
      let body = '';
      request.on('data', (chunk) => {
        body += chunk;
      });
      request.on('end', () => {
        const object = JSON.parse(body);
        written.push(object);
        const status = [201, 500, 422][written.length - 1] ?? 201;
        response.writeHead(status).end(JSON.stringify({ metadata: { resourceVersion: String(100 + written.length) } }));
      });
    };
    const events = await record({ probes: ['writes'], everyMs: 100 }, 4);
    const byNumber = events.toSorted((a, b) => (a.detail ?? '').localeCompare(b.detail ?? ''));
    expect(byNumber.slice(0, 4)).toMatchObject([
      { ok: true, detail: '#0', revision: 101 },
      { ok: false, detail: '#1 status 500', outcome: 'unknown' },
      { ok: false, detail: '#2 status 422', outcome: 'refused' },
      { ok: true, detail: '#3', revision: 104 },
    ]);
    expect(byNumber[1]).not.toHaveProperty('revision');
    expect(written.find(({ metadata }) => metadata.name === 'probe-r1-0')).toMatchObject({
      kind: 'ConfigMap',
      metadata: { labels: { 'trivet.dev/probe-run': 'r1' } },
    });
  });

  it('writes: refused without a connection, unknown without an answer', async () => {
    const endpoints = [{ address: '127.0.0.1', port: 1 }];
    expect((await record({ probes: ['writes'], api: { ...api, endpoints } }, 1))[0]).toMatchObject({
      ok: false,
      detail: '#0 ECONNREFUSED',
      outcome: 'refused',
    });
    answer = () => {};
    expect((await record({ probes: ['writes'], timeoutMs: 300 }, 1))[0]).toMatchObject({ ok: false, outcome: 'unknown' });
  });

  it('linearizable reads: record the revision of the list', async () => {
    const paths: (string | undefined)[] = [];
    answer = (request, response) => {
      paths.push(request.url);
      response.end('{"kind":"EventList","apiVersion":"v1","metadata":{"resourceVersion":"4711"},"items":[]}');
    };
    expect((await record({ probes: ['linearizable reads'] }, 1))[0]).toMatchObject({ ok: true, revision: 4711 });
    expect(paths[0]).toBe('/api/v1/namespaces/default/events?fieldSelector=metadata.name%3Dtrivet-asks-for-the-revision');
    answer = (_request, response) => response.end('ok');
    expect((await record({ probes: ['linearizable reads'] }, 1))[0]).not.toHaveProperty('revision');
  });

  it('watch: records each change once, the end of its connection, and the changes after it', async () => {
    let opened = 0;
    answer = (_request, response) => {
      opened += 1;
      const sendChange = (counter: number) =>
        response.write(`${JSON.stringify({ type: 'MODIFIED', object: { data: { counter: String(counter) } } })}\n`);
      sendChange(1);
      if (opened > 1) sendChange(2);
      else setTimeout(() => response.stream.session?.destroy(), 100);
    };
    const events = await record({ probes: ['watch'], watches: 1 }, 3);
    expect(events.map(({ ok, detail }) => [ok, detail])).toEqual([
      [true, 'w1 change 127.0.0.1 1'],
      [false, expect.stringMatching(/^w1 cut 127\.0\.0\.1 /)],
      [true, 'w1 change 127.0.0.1 2'],
    ]);
    expect(events[2]?.startedMs).toBeLessThan(events[1]?.endedMs ?? 0);
  });

  it('watch: pings a silent connection, and closes it without an answer', async () => {
    answer = (_request, response) => void response.write('');
    // Stops answering after a while, even pings.
    const cable = createTcpServer((client) => {
      const far = connect(portOf(server), '127.0.0.1');
      for (const socket of [client, far]) socket.on('error', () => undefined);
      client.pipe(far).pipe(client);
      setTimeout(() => client.unpipe(far), 300);
    });
    await new Promise<void>((resolve) => cable.listen(0, '127.0.0.1', resolve));
    const endpoints = [{ address: '127.0.0.1', port: portOf(cable) }];
    const connectionTimeouts = { idleMs: 300, pingMs: 300 };
    const [event] = await record({ probes: ['watch'], watches: 1, connectionTimeouts, timeoutMs: 5000, api: { ...api, endpoints } }, 1);
    cable.close();
    expect(event).toMatchObject({ ok: false, detail: 'w1 cut 127.0.0.1 silent' });
    expect((event?.endedMs ?? 0) - (event?.startedMs ?? 0)).toBeGreaterThan(550);
  });

  /** A kubelet that reports after 300 ms. Returns the methods of the requests. */
  function kubelet(report: (image: string) => object): readonly string[] {
    const methods: string[] = [];
    let images: { image: string; atMs: number }[] = [];
    answer = (request, response) => {
      let body = '';
      request.on('data', (chunk) => {
        body += chunk;
      });
      request.on('end', () => {
        methods.push(request.method);
        if (images.length === 0 && request.method !== 'POST') return void response.writeHead(404).end('{}');
        if (request.method === 'DELETE') images = [];
        for (const image of body.match(/trivet\.invalid[^"]*/) ?? []) images.push({ image, atMs: Date.now() });
        const seen = images.findLast(({ atMs }) => Date.now() - atMs > 300);
        response.end(JSON.stringify({ status: seen && report(seen.image) }));
      });
    };
    return methods;
  }

  it('kubelet: measures the time from a change of one pod to its report', async () => {
    const methods = kubelet((image) => ({ phase: 'Pending', containerStatuses: [{ image }] }));
    const events = await record({ probes: ['kubelet'], direct: api.endpoints, node: 'w1' }, 3);
    expect(new Set(events.map(({ detail }) => detail)).size).toBe(3);
    for (const { ok, startedMs, endedMs } of events) expect([ok, endedMs - startedMs > 290]).toEqual([true, true]);
    expect(methods.filter((method) => method === 'POST' || method === 'DELETE')).toEqual(['POST']);
  });

  it('kubelet: a pod that it rejects is an answer, and is made anew', async () => {
    const methods = kubelet(() => ({ phase: 'Failed' }));
    await record({ probes: ['kubelet'], direct: api.endpoints, node: 'w1' }, 2);
    expect(methods.filter((method) => method === 'POST' || method === 'DELETE').slice(0, 3)).toEqual(['POST', 'DELETE', 'POST']);
  });

  it('counter: creates the watched object, then updates it', async () => {
    let there = false;
    const requested: string[] = [];
    answer = (request, response) => {
      requested.push(request.method);
      if (request.method === 'POST') there = true;
      response.writeHead(there ? 200 : 404).end('{}');
    };
    await record({ probes: ['counter'], direct: api.endpoints }, 3);
    expect(requested).toContain('POST');
    expect(requested.lastIndexOf('PATCH')).toBeGreaterThan(requested.indexOf('POST'));
  });

  it('application: records the version that answered; a refused connection is a failure', async () => {
    const application = createServer((_request, response) => response.end('hello v2 from hello-1\n'));
    await new Promise<void>((resolve) => application.listen(0, '127.0.0.1', resolve));
    const applicationUrl = `http://127.0.0.1:${portOf(application)}/`;
    const [first] = await record({ probes: ['application'], applicationUrl }, 2);
    expect(first).toMatchObject({ probe: 'application', ok: true, detail: 'v2' });
    application.close();
    expect((await record({ probes: ['application'], applicationUrl }, 1))[0]).toMatchObject({ ok: false, detail: 'ECONNREFUSED' });
  });

  it('keep the priority of their process, so that the control plane comes first', async () => {
    answer = (_request, response) => response.end('ok');
    await record({}, 1);
    expect(getPriority()).toBe(priority);
  });

  it('end after their maximum', async () => {
    answer = (_request, response) => response.end('ok');
    const probes = startProbes(plan({ maximumSeconds: 0.5, everyMs: 50 }));
    expect(await probes.ended).toBe(0);
    expect((await probes.stop()).filter((event) => event.ok).length).toBeLessThanOrEqual(10);
  });
});
