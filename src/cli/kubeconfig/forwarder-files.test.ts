import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { runLocal } from '../../local/run-local.ts';
import { adminKubeconfig } from '../../operations/kubeconfig/admin-kubeconfig.ts';
import { freeContextName, mergeKubeconfig } from '../../operations/kubeconfig/merge-kubeconfig.ts';
import { forwarderDirectory, forwarderSettings, updateForwarders, withForwarder } from './forwarder-files.ts';

const adminConf = `clusters: [{name: a, cluster: {server: "https://a", certificate-authority-data: Y2E=}}]
users: [{name: a, user: {client-certificate-data: Y2VydAo=, client-key-data: a2V5}}]
contexts: [{name: a, context: {cluster: a, user: a}}]
current-context: a`;
const spec = (masters: number, subnet = '192.0.2.') =>
  specOf(clusterFile({ masters, workers: 0, name: 'demo' }).replaceAll('192.0.2.', subnet));
const servers = [1, 2, 3].map((index) => ({ node: `m${index}`, url: `https://192.0.2.1${index}:6443` }));
const direct = (context: string) => adminKubeconfig({ adminConf, context, serverName: 'kubernetes', servers, current: 0 });
const add = () => withForwarder(direct('demo'), { cluster: spec(3), adminConf, path: '/config', name: 'demo' });
const directory = () => forwarderDirectory('/config', 'demo', undefined);

beforeEach(() => {
  vi.stubEnv('XDG_STATE_HOME', mkdtempSync(join(tmpdir(), "trivet-ana's state-")));
  return vi.unstubAllEnvs;
});

test('withForwarder: its plugin prints the credentials, and in a copied kubeconfig the way out; a taken port is left', async () => {
  const { command, args } = Object((await add()).users.at(-1)?.user).exec;
  const port = (await forwarderSettings(directory()))?.port;
  const server = createServer((socket) => socket.destroy()).listen(port, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { status } = JSON.parse((await runLocal([command, ...args])).stdout);
  expect(status).toMatchObject({ clientCertificateData: 'cert\n', clientKeyData: 'key' });
  expect(Date.parse(status.expirationTimestamp)).toBeGreaterThan(Date.now());
  expect((await add()).clusters.at(-1)?.cluster.server).not.toContain(`:${port}`);
  rmSync(directory(), { recursive: true });
  expect(await runLocal([command, ...args])).toMatchObject({ code: 1, stderr: expect.stringContaining('use-context demo@m1') });
});

test('updateForwarders follows the members, but not a copy of the cluster on other hosts', async () => {
  await add();
  await updateForwarders(spec(5));
  await updateForwarders(spec(3, '198.51.100.'));
  expect((await forwarderSettings(directory()))?.servers).toEqual([1, 2, 3, 4, 5].map((index) => `192.0.2.1${index}:6443`));
});

test("the forwarder's context replaces only its own", async () => {
  expect(freeContextName(mergeKubeconfig('', await add()), 'demo', direct)).toBe('demo');
  const theirs = mergeKubeconfig('contexts: [{name: demo, context: {cluster: demo@m1, user: ana}}]', direct('demo'));
  expect(freeContextName(theirs, 'demo', direct)).toBe('demo-2');
});
