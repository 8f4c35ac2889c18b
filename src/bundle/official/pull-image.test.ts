import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { sha256 } from '../hash-file.ts';
import { lacksArchitecture } from './official-image.ts';
import { pullImage } from './pull-image.ts';

const digestOf = (text: string) => ({ digest: `sha256:${sha256(text)}` });
const manifest = JSON.stringify({ config: digestOf('config'), layers: [digestOf('layer')] });
const index = JSON.stringify({ manifests: [{ ...digestOf(manifest), platform: { os: 'linux', architecture: 'arm64' } }] });

async function serve(listener: RequestListener) {
  const server = createServer(listener).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return `127.0.0.1:${Object(server.address()).port}`;
}

/** As Docker Hub: a token for everybody, and blobs on another server, which refuses that token. */
async function pull(architecture: 'amd64' | 'arm64', forged = '') {
  const content = (url = '') => [manifest, 'config', 'layer'].find((text) => url.endsWith(sha256(text))) ?? index;
  const served = (url?: string) => (content(url) === forged ? `${forged} ` : content(url));
  const blobs = await serve(({ url, headers }, response) => response.writeHead(headers.authorization ? 400 : 200).end(served(url)));
  const host = await serve(({ url = '', headers }, response) => {
    if (url === '/token?service=hub&scope=repository%3Aa%2Fb%3Apull') response.end('{"token":"open-sesame"}');
    else if (headers.authorization !== 'Bearer open-sesame')
      response.writeHead(401, { 'WWW-Authenticate': `Bearer realm="http://${headers.host}/token",service="hub"` }).end();
    else if (url.includes('/blobs/')) response.writeHead(307, { location: `http://${blobs}${url}` }).end();
    else response.end(served(url));
  });
  const parts = mkdtempSync(join(tmpdir(), 'trivet-pull-'));
  const [directory, log] = [mkdtempSync(join(parts, 'image-')), join(parts, 'log')];
  await pullImage(
    { parts, log, emit: () => undefined, signal: undefined },
    { place: `${host}/a/b:1`, tls: false, architecture, directory },
  );
  expect(readFileSync(log, 'utf8')).not.toContain('open-sesame');
  return Object.fromEntries(readdirSync(directory).map((name) => [name, readFileSync(join(directory, name), 'utf8')]));
}

test('pullImage writes the manifest and the blobs of one architecture', async () => {
  expect(await pull('arm64')).toEqual({ 'manifest.json': manifest, [sha256('config')]: 'config', [sha256('layer')]: 'layer' });
  expect(await pull('amd64').catch(lacksArchitecture)).toBe(true);
});

test('pullImage refuses what does not match its digest', async () => {
  await expect(pull('arm64', manifest)).rejects.toThrow('another digest');
  await expect(pull('arm64', 'layer')).rejects.toThrow('has the SHA-256');
});
