/** Runs the real curl against a server that stands for the apiserver. */

import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { fakeHost } from '../../../test/fake-host/fake-machine.ts';
import { sharingCommands } from '../../engine/share-commands.ts';
import { apiList } from './api-list.ts';

const pages = { a: { metadata: {}, items: [1] }, b: { metadata: {}, items: [2] }, long: { metadata: { continue: 'c' }, items: [3] } };

/** A list that is read by its own command has the item `own`. */
async function read(paths: readonly string[], isDown = false) {
  const server = createServer(({ url = '', socket }, response) => {
    const name = url.replaceAll(/^\/|\?.*/g, '');
    const page = Object.entries(pages).find(([key]) => key === name)?.[1];
    if (name === 'broken') socket.end('HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\n{"metadata":{},"items":[');
    else response.writeHead(page ? 200 : 429).end(`${JSON.stringify(page ?? { metadata: {} })}\n`);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  if (isDown) server.close();
  else onTestFinished(() => void server.close());
  const commands: string[] = [];
  const reader = sharingCommands(async (_, { argv: [, , script = '', ...words], parse }) => {
    commands.push(String(words[0]));
    const plain = script.replace('https://kubernetes:6443', `http://127.0.0.1:${port}`).replace(/--cacert .*?\n\)"/s, '');
    const stdout =
      words[0] === 'short-lists'
        ? await new Promise<string>((resolve) => execFile('sh', ['-c', plain, ...words], (_error, text) => resolve(text)))
        : '{"items":["own"]}\n==list listed\n';
    return parse({ code: 0, stdout, stderr: '' });
  });
  const lists = await Promise.all(paths.map((path) => reader(fakeHost('m1'), apiList(`/${path}`, '127.0.0.1'))));
  return { commands, lists: lists.map((list) => (list.kind === 'listed' ? list.items.join() : list.kind)) };
}

test('shortLists: lists that are requested together take one command', async () => {
  expect(await read(['a', 'b', 'a'])).toEqual({ commands: ['short-lists'], lists: ['1', '2', '1'] });
});

test('shortLists: a list that is long, throttled, cut off or never begun is read by its own command', async () => {
  expect((await read(['a', 'long', 'throttled', 'broken', 'b'])).lists).toEqual(['1', 'own', 'own', 'own', 'own']);
});

test('shortLists: an apiserver that accepts no request is not asked again', async () => {
  expect(await read(['a', 'b'], true)).toEqual({ commands: ['short-lists'], lists: ['silent', 'silent'] });
});
