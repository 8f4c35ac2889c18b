import { rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { TLSSocket } from 'node:tls';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { throwawayPki } from '../../../test/care/throwaway-pki.ts';
import { type Address, addressText, parseAddress } from '../address.ts';
import type { DiscoveryStatus } from '../status.ts';
import { type DiscoverInput, discover } from './discover.ts';

const pki = throwawayPki();
const serverPem = pki.server(['IP:127.0.0.1', 'IP:127.0.0.2', 'IP:127.0.0.3', 'IP:::1']);
const clients = [pki.client('system:node:w1'), pki.client('system:node:w1-renewed')];
const kubeconfig = join(pki.directory, 'kubelet.conf');
const current = join(pki.directory, 'kubelet-client-current.pem');

interface FakeApiserver {
  readonly address: Address;
  /** Common names of the client certificates, a request each. */
  readonly askedBy: string[];
  readonly urls: string[];
  answer: (request: IncomingMessage, response: ServerResponse) => void;
  /** Breaks every open connection. */
  readonly drop: () => void;
  readonly stop: () => void;
}

const opened: FakeApiserver[] = [];
const ends: AbortController[] = [];

async function apiserver(ip: string, pem = serverPem, ca = pki.ca): Promise<FakeApiserver> {
  const server: Server = createServer({ ...pem, ca, requestCert: true, rejectUnauthorized: true }, (request, response) => {
    if (request.socket instanceof TLSSocket) made.askedBy.push(String(request.socket.getPeerCertificate().subject.CN));
    made.urls.push(String(request.url));
    made.answer(request, response);
  });
  // Allows the verification of a member without a client certificate, as apiservers do; requests need one.
  server.on('tlsClientError', () => undefined);
  await new Promise<void>((resolve) => server.listen(0, ip, resolve));
  const address = server.address();
  const port = typeof address === 'object' ? (address?.port ?? 0) : 0;
  const parsed = parseAddress(ip.includes(':') ? `[${ip}]:${port}` : `${ip}:${port}`);
  if (parsed === undefined) throw new Error('no address');
  const drop = () => server.closeAllConnections();
  const stop = () => {
    server.closeAllConnections();
    server.close();
  };
  const made: FakeApiserver = {
    address: parsed,
    askedBy: [],
    urls: [],
    answer: (_request, response) => response.writeHead(500).end(),
    drop,
    stop,
  };
  opened.push(made);
  return made;
}

beforeAll(() => {
  writeFileSync(
    kubeconfig,
    `apiVersion: v1
clusters:
- cluster:
    certificate-authority-data: ${Buffer.from(pki.ca).toString('base64')}
    server: https://apiserver.cluster.local:6443
  name: kubernetes
contexts:
- context:
    cluster: kubernetes
    user: system:node:w1
  name: system:node:w1@kubernetes
current-context: system:node:w1@kubernetes
kind: Config
preferences: {}
users:
- name: system:node:w1
  user:
    client-certificate: ${current}
    client-key: ${current}
`,
  );
  renew(0);
});

afterEach(() => {
  for (const end of ends.splice(0)) end.abort();
  for (const one of opened.splice(0)) one.stop();
  renew(0);
});

afterAll(() => pki.remove());

function renew(which: 0 | 1): void {
  const pem = clients[which];
  writeFileSync(current, `${pem?.cert}${pem?.key}`);
}

function slice(port: number, ips: readonly string[], version = '7'): object {
  return {
    kind: 'EndpointSlice',
    apiVersion: 'discovery.k8s.io/v1',
    metadata: { name: 'kubernetes', namespace: 'default', resourceVersion: version },
    addressType: ips.some((ip) => ip.includes(':')) ? 'IPv6' : 'IPv4',
    endpoints: ips.map((ip) => ({ addresses: [ip], conditions: { ready: true } })),
    ports: [{ name: 'https', port, protocol: 'TCP' }],
  };
}

const listOf = (...slices: object[]) => ({
  kind: 'EndpointSliceList',
  apiVersion: 'discovery.k8s.io/v1',
  metadata: { resourceVersion: '7' },
  items: slices,
});
const isWatch = (request: IncomingMessage) => request.url?.includes('watch=true') === true;
const json = (response: ServerResponse, body: object, status = 200) =>
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
const event = (response: ServerResponse, type: string, object: object) => response.write(`${JSON.stringify({ type, object })}\n`);

/** Serves the list and then the watch; the watch stays open unless `watch` ends it. */
function serve(one: FakeApiserver, list: object, watch: (response: ServerResponse) => void = () => undefined): void {
  one.answer = (request, response) => {
    if (!isWatch(request)) return void json(response, list);
    response.writeHead(200, { 'content-type': 'application/json' });
    response.flushHeaders();
    watch(response);
  };
}

/** Longer than a test may take. */
const neverMs = 3_600_000;
const pace = { waitMs: 20, tickMs: 40, answerMs: 300, idleMs: 400, verifyMs: 300, backoffMs: 10, maxBackoffMs: 40, stableMs: 60 };

function start(apiservers: readonly FakeApiserver[], changes: Partial<DiscoverInput> = {}) {
  const end = new AbortController();
  ends.push(end);
  const lines: string[] = [];
  const reports: DiscoveryStatus[] = [];
  const members = discover({
    settings: { kubeconfig, absentMs: 30_000 },
    apiservers: () => apiservers.map(({ address }) => address),
    caFile: pki.caFile,
    signal: end.signal,
    log: (level, message, fields) => void lines.push(`${level} ${message}${fields?.remedy === undefined ? '' : ` → ${fields.remedy}`}`),
    delay: (ms, signal) => delay(ms, undefined, { signal }),
    report: (status) => void reports.push(status),
    random: () => 0.5,
    pace,
    ...changes,
  });
  const next = async () => (await members.next()).value?.map(addressText);
  return { members, next, lines, reports, end };
}

/** Generous, because the computer may be busy. */
const soon = { timeout: 4000, interval: 10 };

/** The next value within the time, or 'nothing'; the generator keeps waiting. */
async function nothingWithin(
  ms: number,
  next: () => Promise<readonly string[] | undefined>,
): Promise<readonly string[] | 'nothing' | undefined> {
  return Promise.race([next(), delay(ms, 'nothing' as const)]);
}

describe('discover', () => {
  it('yields the list, then the changes of the watch, from one apiserver and with a field selector', async () => {
    const [m1, m2] = [await apiserver('127.0.0.1'), await apiserver('127.0.0.2')];
    const { port } = m1.address;
    serve(m1, listOf(slice(port, ['127.0.0.1'])), (response) => {
      event(response, 'BOOKMARK', { kind: 'EndpointSlice', metadata: { resourceVersion: '8' } });
      event(response, 'MODIFIED', slice(port, ['127.0.0.1', '127.0.0.9'], '9'));
      const third = JSON.stringify({ type: 'MODIFIED', object: slice(port, ['127.0.0.9'], '10') });
      response.write(third.slice(0, 50));
      setTimeout(() => response.write(`${third.slice(50)}\n`), 20);
    });
    const known = parseAddress(`127.0.0.9:${port}`);
    const { next, reports } = start([m1, m2], { known: known === undefined ? [] : [known, m1.address] });
    expect(await next()).toEqual([`127.0.0.1:${port}`]);
    // It must be verified again after it left the list, and nothing listens at its address.
    expect(await nothingWithin(150, next)).toBe('nothing');
    expect(m1.urls[0]).toBe(
      '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices?fieldSelector=metadata.name%3Dkubernetes&resourceVersion=0',
    );
    expect(m1.urls[1]).toContain('watch=true&allowWatchBookmarks=true');
    expect(m1.urls[1]).toContain('resourceVersion=7');
    expect(m2.urls).toEqual([]);
    expect(reports.at(-1)).toMatchObject({ kind: 'following', via: `127.0.0.1:${port}`, unverified: [`127.0.0.9:${port}`] });
  });

  it('never accepts a member with another CA, and accepts one that starts later without a new event', async () => {
    const m1 = await apiserver('127.0.0.1');
    const { port } = m1.address;
    serve(m1, listOf(slice(port, ['127.0.0.1', '127.0.0.2', '127.0.0.3'])));
    const { next, lines } = start([m1]);
    expect(await next()).toEqual([`127.0.0.1:${port}`]);
    const foreignPki = throwawayPki();
    const foreign = createServer({ ...foreignPki.server(['IP:127.0.0.2']) });
    await new Promise<void>((resolve) => foreign.listen(port, '127.0.0.2', resolve));
    const late = createServer(serverPem);
    await new Promise<void>((resolve) => late.listen(port, '127.0.0.3', resolve));
    try {
      expect(await next()).toEqual([`127.0.0.1:${port}`, `127.0.0.3:${port}`]);
      expect(await nothingWithin(150, next)).toBe('nothing');
      expect(lines.filter((line) => line.includes(`127.0.0.2:${port} is listed as a control-plane node`))).toHaveLength(1);
    } finally {
      foreign.close();
      late.close();
      foreignPki.remove();
    }
  });

  it('changes to the next apiserver if the first dies during a watch', async () => {
    const [m1, m2] = [await apiserver('127.0.0.1'), await apiserver('127.0.0.2')];
    serve(m1, listOf(slice(m1.address.port, ['127.0.0.1'])), (response) => void setTimeout(() => response.socket?.destroy(), 30));
    serve(m2, listOf(slice(m2.address.port, ['127.0.0.2'])));
    const { next, lines } = start([m1, m2]);
    expect(await next()).toEqual([addressText(m1.address)]);
    expect(await next()).toEqual([addressText(m2.address)]);
    expect(lines.filter((line) => line.startsWith('warn'))).toEqual([
      expect.stringContaining(`discovery: ${addressText(m1.address)} does not answer: aborted; keeping the current members`),
    ]);
  });

  it('leaves a silent apiserver after the idle time', async () => {
    const [m1, m2] = [await apiserver('127.0.0.1'), await apiserver('127.0.0.2')];
    for (const one of [m1, m2]) serve(one, listOf(slice(one.address.port, [one.address.ip])));
    const { next, lines } = start([m1, m2], { pace: { ...pace, idleMs: 1500, answerMs: neverMs } });
    expect(await next()).toEqual([addressText(m1.address)]);
    expect(await next()).toEqual([addressText(m2.address)]);
    expect(lines.some((line) => line.includes('no data for 1500 ms'))).toBe(true);
  });

  it('leaves an unhealthy apiserver without waiting for the idle time', async () => {
    const [m1, m2] = [await apiserver('127.0.0.1'), await apiserver('127.0.0.2')];
    for (const one of [m1, m2]) serve(one, listOf(slice(one.address.port, [one.address.ip])));
    let healthy = m1;
    const { next } = start([], { apiservers: () => [healthy.address], pace: { ...pace, idleMs: neverMs, answerMs: neverMs } });
    expect(await next()).toEqual([addressText(m1.address)]);
    healthy = m2;
    expect(await next()).toEqual([addressText(m2.address)]);
  });

  it('lists again after 410, as an answer or an event, without a warning', async () => {
    const m1 = await apiserver('127.0.0.1');
    const { port } = m1.address;
    let watches = 0;
    m1.answer = (request, response) => {
      if (!isWatch(request)) return void json(response, listOf(slice(port, watches === 0 ? ['127.0.0.1'] : ['127.0.0.2', '127.0.0.1'])));
      watches += 1;
      if (watches === 1) return void setTimeout(() => json(response, { kind: 'Status', code: 410 }, 410), 20);
      response.writeHead(200, { 'content-type': 'application/json' });
      setTimeout(() => event(response, 'ERROR', { kind: 'Status', code: 410 }), 20);
    };
    const other = createServer(serverPem);
    await new Promise<void>((resolve) => other.listen(port, '127.0.0.2', resolve));
    const { next, lines } = start([m1]);
    expect(await next()).toEqual([`127.0.0.1:${port}`]);
    expect(await next()).toEqual([`127.0.0.1:${port}`, `127.0.0.2:${port}`]);
    void next();
    await vi.waitFor(() => expect(watches).toBeGreaterThanOrEqual(3), soon);
    expect(lines.filter((line) => line.startsWith('warn'))).toEqual([]);
    other.close();
  });

  it('uses a renewed certificate for the next connection', async () => {
    const m1 = await apiserver('127.0.0.1');
    serve(m1, listOf(slice(m1.address.port, ['127.0.0.1'])), (response) => void setTimeout(() => response.end(), 30));
    const { next } = start([m1]);
    await next();
    expect(m1.askedBy[0]).toBe('system:node:w1');
    renew(1);
    void next();
    await vi.waitFor(() => expect(m1.askedBy.at(-1)).toBe('system:node:w1-renewed'), soon);
  });

  it('waits for the kubeconfig and the CA without a warning', async () => {
    const m1 = await apiserver('127.0.0.1');
    serve(m1, listOf(slice(m1.address.port, ['127.0.0.1'])));
    const [laterConfig, laterCa] = [join(pki.directory, 'later.conf'), join(pki.directory, 'later.crt')];
    const { next, lines, reports } = start([m1], { settings: { kubeconfig: laterConfig, absentMs: 1 }, caFile: laterCa });
    const first = next();
    const waits = (why: string) => vi.waitFor(() => expect(reports.at(-1)).toEqual({ kind: 'waiting', why, lastSuccess: null }), soon);
    await waits(`${laterConfig} or a file that it refers to does not exist yet`);
    writeFileSync(laterConfig, kubeconfigText(m1));
    await waits(`${laterCa} does not exist yet`);
    writeFileSync(laterCa, pki.ca);
    expect(await first).toEqual([addressText(m1.address)]);
    expect(lines.filter((line) => !line.startsWith('info'))).toEqual([]);
    rmSync(laterConfig);
    rmSync(laterCa);
  });

  it('follows IPv6 apiservers', async () => {
    const m1 = await apiserver('::1');
    serve(m1, listOf(slice(m1.address.port, ['0:0::1'])));
    expect(await start([m1]).next()).toEqual([`[::1]:${m1.address.port}`]);
  });
});

function kubeconfigText(one: FakeApiserver): string {
  return JSON.stringify({
    'current-context': 'x',
    contexts: [{ name: 'x', context: { cluster: 'c', user: 'u' } }],
    clusters: [{ name: 'c', cluster: { server: `https://${addressText(one.address)}`, 'certificate-authority': pki.caFile } }],
    users: [{ name: 'u', user: { 'client-certificate': current, 'client-key': current } }],
  });
}

const answers: [string, (one: FakeApiserver) => FakeApiserver['answer'], string][] = [
  [
    '403',
    () => (_request, response) => void json(response, { kind: 'Status' }, 403),
    'does not allow this node to watch EndpointSlice default/kubernetes (403); keeping the current members → kubectl --namespace default create role trivet:care',
  ],
  ['401', () => (_request, response) => void json(response, { kind: 'Status' }, 401), 'rejected the credentials (401)'],
  [
    'HTML',
    () => (_request, response) => void response.writeHead(200, { 'content-type': 'text/html' }).end('<html>'),
    'does not answer with JSON',
  ],
  [
    'incomplete JSON',
    () => (_request, response) => void response.writeHead(200, { 'content-type': 'application/json' }).end('{"kind":"Endp'),
    'it is not JSON',
  ],
  [
    'another kind',
    () => (_request, response) => void json(response, { kind: 'PodList', metadata: { resourceVersion: '1' }, items: [] }),
    'it is not an EndpointSliceList',
  ],
  [
    'an empty list',
    () => (request, response) =>
      void (isWatch(request) ? response.writeHead(200, { 'content-type': 'application/json' }).flushHeaders() : json(response, listOf())),
    'lists no apiserver',
  ],
  [
    'a slice without endpoints',
    (one) => (request, response) =>
      void (isWatch(request)
        ? response.writeHead(200, { 'content-type': 'application/json' }).flushHeaders()
        : json(response, listOf(slice(one.address.port, [])))),
    'lists no apiserver',
  ],
  [
    'host names for addresses',
    (one) => (_request, response) => void json(response, listOf(slice(one.address.port, ['evil.example']))),
    'one of its addresses is not valid',
  ],
  [
    'an endless answer',
    () => (_request, response) => {
      response.writeHead(200, { 'content-type': 'application/json' });
      for (let part = 0; part < 40; part += 1) response.write('x'.repeat(1 << 15));
    },
    'its answer is longer than 1 MiB',
  ],
  ['500', () => (_request, response) => void json(response, {}, 500), 'answered 500 to the request'],
  ['silence', () => () => undefined, 'no answer within 300 ms'],
];

describe('discover, with invalid answers', () => {
  it.each(answers)('%s: yields nothing, warns once with the next command, and continues', async (_name, answer, warning) => {
    const m1 = await apiserver('127.0.0.1');
    m1.answer = answer(m1);
    const { next, lines, reports } = start([m1], { pace: { ...pace, idleMs: 2000 } });
    const pending = next();
    await vi.waitFor(() => expect(reports.at(-1)).toMatchObject({ kind: 'failing', lastSuccess: null }), soon);
    expect(await Promise.race([pending, delay(150, 'nothing' as const)])).toBe('nothing');
    expect(lines.filter((line) => line.startsWith('warn'))).toEqual([expect.stringContaining(warning)]);
    m1.drop();
    serve(m1, listOf(slice(m1.address.port, ['127.0.0.1'])));
    expect(await pending).toEqual([addressText(m1.address)]);
  });

  it('with a wrong CA no request and no credentials are sent', async () => {
    const m1 = await apiserver('127.0.0.1');
    const other = throwawayPki();
    const { next, lines } = start([m1], { caFile: other.caFile });
    expect(await nothingWithin(200, next)).toBe('nothing');
    await expect.poll(() => lines.length, { timeout: 30_000 }).toBeGreaterThan(0);
    expect(m1.urls).toEqual([]);
    expect(lines).toEqual([
      expect.stringMatching(/^warn discovery: the certificate of .* cannot be verified against the cluster's CA.* → openssl s_client/),
    ]);
    other.remove();
  });

  it('yields nothing if a member leaves or the list becomes empty', async () => {
    const m1 = await apiserver('127.0.0.1');
    const { port } = m1.address;
    serve(m1, listOf(slice(port, ['127.0.0.1'])), (response) => {
      event(response, 'MODIFIED', slice(port, [], '8'));
      event(response, 'DELETED', slice(port, ['127.0.0.1'], '9'));
    });
    const { next, lines } = start([m1]);
    await next();
    expect(await nothingWithin(100, next)).toBe('nothing');
    expect(lines.filter((line) => line.startsWith('warn'))).toEqual([
      expect.stringContaining('lists no apiserver; keeping the current members'),
      expect.stringContaining('was deleted; keeping the current members'),
    ]);
  });

  it('ends at once when its signal is aborted, in any state', async () => {
    const m1 = await apiserver('127.0.0.1');
    m1.answer = () => undefined;
    for (const apiservers of [[m1], []]) {
      const { next, end } = start(apiservers, { pace: { ...pace, waitMs: neverMs, answerMs: neverMs } });
      const pending = next();
      await delay(50);
      end.abort();
      expect(await pending).toBeUndefined();
    }
  });
});
