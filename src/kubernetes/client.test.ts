import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { openssl } from '../../test/care/throwaway-pki.ts';
import { Secret } from '../model/secret.ts';
import { kubernetesClient } from './client.ts';
import type { KubernetesAccess } from './kubeconfig.ts';

const directory = mkdtempSync(join(tmpdir(), 'trivet-client-'));
let server: Server;
let answer: (request: IncomingMessage, response: ServerResponse) => void;
let access: KubernetesAccess;

beforeAll(async () => {
  const key = join(directory, 'key.pem');
  const cert = join(directory, 'cert.pem');
  const argv = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout ${key} -out ${cert} -days 1 -subj /CN=api -addext subjectAltName=DNS:api.test,IP:127.0.0.1`;
  openssl(argv);
  const [keyPem, certPem] = [readFileSync(key, 'utf8'), readFileSync(cert, 'utf8')];
  server = createServer({ key: keyPem, cert: certPem, ca: certPem, requestCert: true, rejectUnauthorized: true }, (request, response) =>
    answer(request, response),
  );
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  const port = typeof address === 'object' ? address?.port : undefined;
  access = { servers: [`https://127.0.0.1:${port}`], ca: certPem, cert: certPem, key: new Secret(keyPem) };
});

afterAll(() => {
  server.closeAllConnections();
  server.close();
  rmSync(directory, { recursive: true });
});

const clients: { close: () => void }[] = [];
afterEach(() => {
  for (const client of clients.splice(0)) client.close();
});

function open(changes: Partial<KubernetesAccess> = {}) {
  const client = kubernetesClient({ ...access, ...changes });
  clients.push(client);
  return client;
}

function json(response: ServerResponse, status: number, body: unknown): void {
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
}

describe('kubernetesClient', () => {
  it('get: returns the object, and undefined for 404', async () => {
    answer = (request, response) => (request.url === '/api/v1/nodes/m1' ? json(response, 200, { kind: 'Node' }) : json(response, 404, {}));
    const client = open();
    expect(await client.get('/api/v1/nodes/m1')).toEqual({ kind: 'Node' });
    expect(await client.get('/api/v1/nodes/m2')).toBeUndefined();
  });

  it('list: joins the pages', async () => {
    answer = (request, response) =>
      request.url?.includes('continue=a%2Fb')
        ? json(response, 200, { metadata: {}, items: [{ n: 3 }] })
        : json(response, 200, { metadata: { continue: 'a/b' }, items: [{ n: 1 }, { n: 2 }] });
    expect(await open().list('/api/v1/pods')).toEqual([{ n: 1 }, { n: 2 }, { n: 3 }]);
  });

  it('apply: sends a forced server-side apply and returns the result', async () => {
    let seen = '';
    answer = (request, response) => {
      let body = '';
      request.on('data', (chunk) => {
        body += chunk;
      });
      request.on('end', () => {
        seen = `${request.method} ${request.url} ${request.headers['content-type']} ${body}`;
        json(response, 200, { kind: 'ConfigMap' });
      });
    };
    await open().apply('/api/v1/namespaces/default/configmaps/x', { data: { a: 'b' } });
    expect(seen).toBe(
      'PATCH /api/v1/namespaces/default/configmaps/x?fieldManager=trivet&force=true application/apply-patch+yaml {"data":{"a":"b"}}',
    );
  });

  it("throws KUBERNETES with the API's message", async () => {
    answer = (_request, response) => json(response, 403, { kind: 'Status', message: 'pods is forbidden' });
    await expect(open().create('/api/v1/pods', {})).rejects.toMatchObject({
      code: 'KUBERNETES',
      message: 'POST /api/v1/pods failed with status 403: pods is forbidden',
    });
  });

  it('tries the next server if the first refuses connections', async () => {
    answer = (_request, response) => json(response, 200, { ok: true });
    const client = open({ servers: ['https://127.0.0.1:1', ...access.servers] });
    expect(await client.create('/api/v1/x', {})).toEqual({ ok: true });
  });

  it('does not repeat a write that a server received but did not answer', async () => {
    let requests = 0;
    answer = (request) => {
      requests += 1;
      request.socket.destroy();
    };
    const client = open({ servers: [...access.servers, ...access.servers] });
    await expect(client.create('/api/v1/x', {})).rejects.toMatchObject({ code: 'KUBERNETES_UNREACHABLE' });
    expect(requests).toBe(1);
  });

  it('repeats a read and an apply after a broken connection, but only once', async () => {
    let requests = 0;
    answer = (request, response) => (++requests % 2 === 1 ? request.socket.destroy() : json(response, 200, { ok: true }));
    expect([await open().get('/api/v1/x'), await open().apply('/api/v1/x', {})]).toEqual([{ ok: true }, { ok: true }]);
    answer = (request) => void request.socket.destroy(new Error(String(++requests)));
    await expect(open().get('/api/v1/x')).rejects.toMatchObject({ code: 'KUBERNETES_UNREACHABLE' });
    expect(requests).toBe(6);
  });

  it('fails after its timeout, and immediately when aborted', async () => {
    answer = () => undefined;
    const client = open();
    await expect(client.get('/x', { timeoutSeconds: 0.05 })).rejects.toMatchObject({
      code: 'KUBERNETES_UNREACHABLE',
      findings: [expect.stringContaining('no response within 0.05 s')],
    });
    await expect(client.get('/x', { signal: AbortSignal.timeout(20) })).rejects.toMatchObject({ code: 'INTERRUPTED' });
  });

  it('does not let the timeout of a finished request end the next one on its connection', async () => {
    answer = (request, response) => void setTimeout(() => json(response, 200, {}), request.method === 'POST' ? 1200 : 0);
    const client = open();
    await client.get('/x');
    await client.get('/x', { timeoutSeconds: 1 });
    expect(await client.create('/x', {})).toEqual({});
  });

  it('rejects a server certificate without the expected name', async () => {
    answer = (_request, response) => json(response, 200, {});
    expect(await open({ serverName: 'api.test' }).get('/x')).toEqual({});
    await expect(open({ serverName: 'other.test' }).get('/x')).rejects.toMatchObject({ code: 'KUBERNETES_UNREACHABLE' });
  });
});
