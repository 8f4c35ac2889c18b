import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, chownSync, mkdtempSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { basename, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { trivetCommand } from '../../local/trivet-command.ts';
import { isListening } from './forwarder-files.ts';

const soon = { timeout: 60_000 };

async function echoServer() {
  const server = createServer((socket) => socket.on('error', () => undefined).pipe(socket)).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return { server, port: Number(Object(server.address()).port) };
}

async function forwarder(prepare: (directory: string) => void = () => undefined) {
  // Not below TMPDIR, which another user may be unable to enter.
  const directory = mkdtempSync('/tmp/trivet-forwarder-');
  const [backend, { server, port }] = [await echoServer(), await echoServer()];
  await once(server.close(), 'close');
  const kubeconfig = join(directory, 'config');
  const serve = (...ports: readonly number[]) => {
    const servers = ports.map((one) => `127.0.0.1:${one}`);
    writeFileSync(join(directory, 'settings.json'), JSON.stringify({ cluster: 'a', port, serverName: 'kubernetes', servers, kubeconfig }));
  };
  serve(backend.port);
  writeFileSync(kubeconfig, basename(directory));
  prepare(directory);
  const [program = '', ...args] = trivetCommand(['kubectl-forwarder', directory, '--serve']);
  const child = spawn(program, args, { stdio: 'inherit' });
  onTestFinished(() => {
    child.kill();
    rmSync(directory, { recursive: true });
  });
  await vi.waitFor(() => expect(statSync(join(directory, 'used')).uid).toBe(statSync(directory).uid), soon);
  return { directory, port, backend, kubeconfig, serve, child };
}

async function echo(socket: Socket, text: string): Promise<string> {
  socket.write(text);
  return String((await once(socket, 'data'))[0]);
}

test.runIf(process.getuid?.() === 0)("started by root, the forwarder is the user's, and replaces files that root has left", async () => {
  const { directory, port, child } = await forwarder((path) => {
    for (const name of ['pid', 'used']) writeFileSync(join(path, name), '1', { mode: 0o644 });
    for (const name of ['settings.json', 'config']) chmodSync(join(path, name), 0o644);
    chownSync(path, 65_534, 65_534);
  });
  expect([statSync(join(directory, 'pid')).uid, readFileSync(join(directory, 'pid'), 'utf8')]).toEqual([65_534, String(child.pid)]);
  expect(await isListening(port)).toBe(true);
});

test('an idle forwarder serves clients that do not run the plugin, without probes, until its context is gone', async () => {
  const { directory, port, backend, kubeconfig, child } = await forwarder();
  utimesSync(join(directory, 'used'), 0, 0);
  let connections = 0;
  backend.server.on('connection', () => (connections += 1));
  await vi.waitFor(async () => {
    connections = 0;
    await delay(2500);
    expect(connections).toBe(0);
  }, soon);
  const client = connect(port, '127.0.0.1');
  expect(await echo(client, 'token')).toBe('token');
  client.destroy();
  writeFileSync(kubeconfig, '');
  expect(await once(child, 'exit')).toEqual([0, null]);
});

test('a session outlasts a change of the members', async () => {
  const { port, backend, serve } = await forwarder();
  const client = connect(port, '127.0.0.1');
  onTestFinished(() => void client.destroy());
  expect(await echo(client, 'before')).toBe('before');
  const joined = await echoServer();
  serve(backend.port, joined.port);
  await once(joined.server, 'connection');
  expect(client.readyState).toBe('open');
  expect(await echo(client, 'after')).toBe('after');
});
