import { expect, test } from 'vitest';
import { judgeWrites } from '../judge/judge-data.ts';
import type { Recording } from '../recording/recording.ts';
import { ownReadBack, startOwnClient } from './own-client.ts';

test('startOwnClient, ownReadBack: an acknowledged write that is not stored is lost; other rows and lines do not count', async () => {
  const client = { writes: "printf '1\\nINSERT 0 1\\n2\\r\\n 3\\n'; echo refused >&2; exit 4", stored: 'echo 1; echo 3; echo 99' };
  const running = startOwnClient(client, () => 5);
  await expect.poll(() => running.failure()?.findings, { timeout: 60_000 }).toEqual(['refused']);
  await expect.poll(() => running.events).toHaveLength(3);
  running.stop();
  const events = [...running.events, { ...(await ownReadBack(client, running.events, 0)), atMs: 9 }];
  const recording = { header: {}, lines: events.map((event, line) => ({ line, event })) } as unknown as Recording;
  expect(judgeWrites(recording)).toMatchObject([{ from: 'your client', acknowledged: 3, lost: [{ number: 2 }], foreign: [] }]);
  await expect(ownReadBack({ ...client, stored: 'echo no table >&2; exit 1' }, [], 0)).rejects.toThrow('has ended with 1: no table');
});
