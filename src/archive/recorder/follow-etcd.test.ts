import { once } from 'node:events';
import { setImmediate as settled } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { EtcdClient } from '../etcd-client.ts';
import { bytesField, encode, integerField } from '../protobuf.ts';
import { changesOfSegment } from '../segment.ts';
import { archiveJob } from './archive-job.ts';
import { followEtcd } from './follow-etcd.ts';
import type { RecorderContext } from './settings.ts';

function following() {
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const { readable, writable } = new TransformStream<Uint8Array>();
  const writer = writable.getWriter();
  const etcd = { revision: async () => 9, stream: () => readable.values() } as unknown as EtcdClient;
  const { queue, cut } = followEtcd({ etcd, report: () => undefined }, 1, stop.signal);
  /** Returns the keys that are ready for the storage afterwards. */
  return async (events: Record<string, number>, isFragment = false) => {
    const encoded = Object.entries(events).map(([key, revision]) => encode({ 2: encode({ 1: Buffer.from(key), 3: revision }) }));
    await writer.write(encode({ 7: Number(isFragment), 11: encoded }));
    await settled();
    cut();
    return queue.splice(0).flatMap(({ parts }) => changesOfSegment(Buffer.concat(parts)).map(({ key }) => key));
  };
}

test('a revision that spans fragments is stored in one piece', async () => {
  const send = following();
  expect([await send({ a: 2, b: 3 }, true), await send({ c: 3 }, true), await send({ d: 3, e: 4 })]).toEqual([
    ['a'],
    [],
    ['b', 'c', 'd', 'e'],
  ]);
});

test('heartbeats wait for the next change of anything else', async () => {
  const [send, lease] = [following(), '/registry/leases/kube-system/a'];
  expect([await send({ [lease]: 2 }), await send({ [lease]: 3 }), await send({ a: 4 })]).toEqual([[lease], [], [lease, 'a']]);
});

test('after etcd was behind the archive, its revisions never continue the stored ones', async () => {
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const [revisions, asked] = [[5, 120], Promise.withResolvers<Uint8Array[]>()];
  const etcd = { revision: async () => revisions.shift(), stream: (_: string, requests: Uint8Array[]) => asked.resolve(requests) ?? [] };
  followEtcd({ etcd: etcd as unknown as EtcdClient, report: () => undefined }, 100, stop.signal);
  expect((await asked.promise).map((request) => integerField(bytesField(request, 1), 3))).toEqual([121n]);
});

test('a recorder whose watch is silent never says "recording", and gives up', async () => {
  const real = performance.now.bind(performance);
  let ahead = 0;
  onTestFinished(vi.spyOn(performance, 'now').mockImplementation(() => real() + ahead).mockRestore);
  const states: string[] = [];
  const context = {
    etcd: {
      call: async () => encode({ 3: -1 }),
      revision: async () => 9,
      stream: async function* (_: string, __: unknown, signal: AbortSignal) {
        yield await once(signal, 'abort').then(() => encode({}));
      },
    },
    of: {},
    withStore: (work: (store: object) => unknown) => work({ list: async () => [] }),
    report: (subject: string, text: string) => {
      if (subject === 'state' && states.push(text)) ahead += 60_000;
    },
  };
  await expect(archiveJob(context as unknown as RecorderContext)()).rejects.toThrow('the storage still lacks it');
  expect(new Set(states)).toEqual(new Set(['waiting']));
});
