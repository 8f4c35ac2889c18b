import { expect, test } from 'vitest';
import { fakeDrill } from '../../../test/fake-drill/fake-drill.ts';
import { readBack } from '../run/writes.ts';
import { sendWrite } from './write-probe.ts';

test('sendWrite: concurrent writes share objects, and readBack finds each of them', async () => {
  const objects = new Map<string, Record<string, string>>();
  const send: Parameters<typeof sendWrite>[0] = async ({ method, path, body = '' }) => {
    const { metadata, data } = JSON.parse(body);
    const name = metadata?.name ?? path.split('/').at(-1);
    const status = method === 'POST' ? (objects.has(name) ? 409 : 201) : objects.has(name) ? 200 : 404;
    if (status < 300) objects.set(name, { ...objects.get(name), ...data });
    return { ok: status < 300, status, body: '', sent: true };
  };
  const target = { namespace: 'n', run: 'r', writesPerObject: 3 };
  const numbers = [0, 1, 2, 3, 4];
  await Promise.all(numbers.map((number) => sendWrite(send, target, number)));
  expect([...objects.keys()]).toEqual(['probe-r-0', 'probe-r-1']);
  const { tools, context } = fakeDrill();
  const client = { ...tools.client(context.access), list: async () => [...objects.values()].map((data) => ({ data })) };
  expect(await readBack(client, { ...target, from: 'outside', first: 0 }, () => 0)).toMatchObject({
    writes: numbers.map((number) => [number, 0]),
  });
});
