/** Counts handshakes with a backend that limits anonymous clients as apiservers do (feature gate UnauthenticatedHTTP2DOSMitigation). */

import { renameSync, writeFileSync } from 'node:fs';
import { createSecureServer, type Http2SecureServer } from 'node:http2';
import { join } from 'node:path';
import { TLSSocket } from 'node:tls';
import { afterAll, afterEach, expect, it } from 'vitest';
import { type Pem, throwawayPki } from '../../../test/care/throwaway-pki.ts';
import type { Address } from '../address.ts';
import { defaultPace, type HealthCheck } from '../settings.ts';
import { openIdentity } from './identity.ts';
import { openOwnClock } from './own-clock.ts';
import { openProber, type Prober } from './prober.ts';
import { openTrust } from './trust.ts';

const pki = throwawayPki();
const serverPem = pki.server(['IP:127.0.0.1']);
const clock = openOwnClock();
const kubeconfig = join(pki.directory, 'kubelet.conf');
const day = 86_400_000;
/** Generous, because the computer may be busy; no test here measures time. */
const pace = { ...defaultPace, timeoutMs: 5000, checkTimeoutMs: 5000 };
const check: HealthCheck = {
  kind: 'https',
  method: 'GET',
  path: '/readyz',
  headers: {},
  body: undefined,
  statuses: [200],
  caFile: pki.caFile,
  skipVerify: false,
  serverName: undefined,
};

const probers: Prober[] = [];
const servers: Http2SecureServer[] = [];
afterEach(() => {
  for (const prober of probers.splice(0)) prober.close();
  for (const server of servers.splice(0)) server.close();
});
afterAll(() => {
  pki.remove();
});

interface Apiserver {
  readonly address: Address;
  /** The common name that each TLS handshake presented; undefined: anonymous. */
  readonly handshakes: (string | undefined)[];
}

/** `accepts: false`: answers 401 to every client certificate. `status`: its answer to all others. */
async function apiserver({ accepts = true, status = 200 } = {}): Promise<Apiserver> {
  const handshakes: (string | undefined)[] = [];
  const server = createSecureServer({ ...serverPem, ca: pki.ca, requestCert: true, rejectUnauthorized: false, allowHTTP1: true });
  const nameOf = (socket: unknown) => {
    const { CN } = socket instanceof TLSSocket ? (socket.getPeerCertificate().subject ?? {}) : {};
    return typeof CN === 'string' ? CN : undefined;
  };
  server.on('secureConnection', (socket) => handshakes.push(nameOf(socket)));
  server.on('request', (request, response) => {
    const { session } = request.stream ?? {};
    const name = handshakes.at(-1);
    response.writeHead(name === undefined || accepts ? status : 401).end('ok');
    if (session !== undefined && (name === undefined || !accepts)) response.once('finish', () => session.close());
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  servers.push(server);
  const bound = server.address();
  return { address: { ip: '127.0.0.1', family: 4, port: typeof bound === 'object' ? (bound?.port ?? 0) : 0 }, handshakes };
}

function writeKubeconfig({ cert, key }: Pem): void {
  const base64 = (text: string) => Buffer.from(text).toString('base64');
  const user = { 'client-certificate-data': base64(cert), 'client-key-data': base64(key) };
  const context = { name: 'c', context: { cluster: 'c', user: 'u' } };
  const config = { 'current-context': 'c', contexts: [context], clusters: [], users: [{ name: 'u', user }] };
  writeFileSync(`${kubeconfig}.new`, JSON.stringify(config));
  renameSync(`${kubeconfig}.new`, kubeconfig);
}

async function open(address: Address, { now = Date.now, path = kubeconfig, asks = check } = {}) {
  const logged: string[] = [];
  const log = (level: string, message: string) => void logged.push(`${level} ${message}`);
  const identity = await openIdentity({ kubeconfig: path, log, now });
  const prober = openProber(address, asks, pace, { clock, trust: openTrust(check, log), identity });
  probers.push(prober);
  return { prober, logged };
}

/** `held`: whether a session for PINGs stays open after a check. */
async function probeTenTimes(prober: Prober, { held }: { readonly held: boolean }): Promise<void> {
  for (let times = 0; times < 10; times += 1) {
    expect(await prober.probe('check')).toMatchObject({ result: 'ok' });
    // A GOAWAY comes after its answer.
    await expect.poll(() => prober.held, { interval: 1 }).toBe(held);
  }
}

it('openProber: with a client certificate, ten checks need one handshake, and PING works', async () => {
  writeKubeconfig(pki.client('system:node:w1'));
  const { address, handshakes } = await apiserver();
  const { prober, logged } = await open(address);
  await probeTenTimes(prober, { held: true });
  expect(await prober.probe('ping')).toMatchObject({ kind: 'ping', result: 'ok' });
  expect(handshakes).toEqual(['system:node:w1']);
  expect(logged).toEqual([`info checks present the client certificate of ${kubeconfig}`]);
});

it('openProber: without one, ten checks need one handshake for HTTP/2 and one for HTTP/1.1', async () => {
  const { address, handshakes } = await apiserver();
  const { prober, logged } = await open(address, { path: join(pki.directory, 'comes-with-the-join') });
  await probeTenTimes(prober, { held: false });
  expect(handshakes).toEqual([undefined, undefined]);
  expect(logged).toEqual([]);
});

it('openIdentity: the next check presents a new or renewed certificate', async () => {
  const path = join(pki.directory, 'appears.conf');
  let later = 0;
  const { address, handshakes } = await apiserver();
  const { prober } = await open(address, { path, now: () => Date.now() + later });
  await probeTenTimes(prober, { held: false });
  for (const name of ['first', 'renewed']) {
    writeKubeconfig(pki.client(name));
    renameSync(kubeconfig, path);
    later += 60_000;
    await expect.poll(async () => (await prober.probe('check')) && handshakes.at(-1), { timeout: 5000 }).toBe(name);
    await probeTenTimes(prober, { held: true });
  }
  expect(handshakes).toEqual([undefined, undefined, 'first', 'renewed']);
});

it('openIdentity: does not present an expired certificate, and warns once', async () => {
  writeKubeconfig(pki.client('system:node:w1'));
  const { address, handshakes } = await apiserver();
  const { prober, logged } = await open(address, { now: () => Date.now() + 400 * day });
  await probeTenTimes(prober, { held: false });
  expect(handshakes).toEqual([undefined, undefined]);
  expect(logged).toEqual([`warn the client certificate of ${kubeconfig} has expired; checks are anonymous`]);
});

it('openProber: stops presenting a rejected certificate, and the backend counts as ready', async () => {
  writeKubeconfig(pki.client('unknown'));
  const { address, handshakes } = await apiserver({ accepts: false });
  const { prober } = await open(address);
  await probeTenTimes(prober, { held: false });
  expect(handshakes).toEqual(['unknown', undefined, undefined]);
});

it.each([
  ['with a client certificate', kubeconfig, 'draining'],
  ['anonymous', join(pki.directory, 'comes-with-the-join'), 'ok'],
])('openProber: an apiserver that answers 403 may be starting, unless the check is anonymous: %s', async (_, path, result) => {
  writeKubeconfig(pki.client('system:node:w1'));
  const { address } = await apiserver({ status: 403 });
  const { prober } = await open(address, { path, asks: { ...check, statuses: undefined } });
  expect(await prober.probe('check')).toMatchObject({ result });
});

it('openIdentity: reports a key that does not match, without its text, and checks anonymously', async () => {
  const { key } = pki.client('other');
  writeKubeconfig({ cert: pki.client('system:node:w1').cert, key });
  const { address, handshakes } = await apiserver();
  const { prober, logged } = await open(address);
  expect(await prober.probe('check')).toMatchObject({ result: 'ok' });
  expect(handshakes).toEqual([undefined]);
  expect(logged).toEqual([`warn cannot use the client certificate of ${kubeconfig}: its key belongs to another certificate`]);
});
