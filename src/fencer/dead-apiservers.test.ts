import { expect, test } from 'vitest';
import { cutDeadApiservers } from './dead-apiservers.ts';

const at = (ip: string, port: number) => ({ ip, port, family: 4 }) as const;
const flows = ['192.0.2.11', '192.0.2.12'].map((ip, n) => ({
  client: at(`10.244.3.${n}`, 40_000),
  backend: at(ip, 6443),
  established: true,
}));
const settings = { node: 'w1', masters: ['m1', 'm2'], witnesses: [], addresses: { m1: '192.0.2.11', m2: '192.0.2.12' } };

test.each([
  [7000, false, ['10.244.3.1']],
  [5000, false, []],
  [7000, true, []],
])('cutDeadApiservers: after %i ms without an answer, and a kernel that answers: %s', async (ms, answers, closed) => {
  const ended: string[] = [];
  await cutDeadApiservers({
    ...{ settings, log: () => undefined, kernelAnswers: async () => answers },
    unansweredMs: (address) => (address === '192.0.2.12' ? ms : 0),
    cutter: {
      flows: async () => flows,
      endClients: async (some) => void ended.push(...some.map(({ client }) => client.ip)),
      forget: async () => undefined,
    },
  });
  expect(ended).toEqual(closed);
});
