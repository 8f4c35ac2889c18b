/** Surrounds tests with clients that write all the time, and proves afterwards that no acknowledged write is lost. */

import { afterAll, expect, test } from 'vitest';
import { requireLab } from '../../../src/lab/lab-file.ts';
import { lostWrites, type SteadyClients, startSteadyClients } from './steady-clients.ts';

export function underClients(name: string, registerTests: () => void): void {
  // A lab that was kept has that of the last run.
  const namespace = `clients-${Date.now()}`;
  let clients: SteadyClients | undefined;
  afterAll(() => clients?.stop());

  test('clients are served', async () => {
    const lab = await requireLab(name);
    // They ask the control-plane nodes themselves, as the endpoint may move.
    const endpoints = lab.machines.filter(({ role }) => role === 'master').map(({ address }) => ({ address, port: 6443 }));
    const application = endpoints.length > 1 ? 'masters' : 'worker-then-masters';
    const pace = { everyMs: 1000, othersEveryMs: 400 };
    clients = await startSteadyClients(lab, { scheme: 'vip-on-masters' }, { endpoints, application, namespace, pace, nodePortOf: 'm1' });
  });

  registerTests();

  test('no acknowledged write is lost', async () => {
    const acknowledged = (await clients?.stop()) ?? [];
    expect(acknowledged.length).toBeGreaterThan(100);
    expect(await lostWrites(await requireLab(name), 'm1', acknowledged, namespace)).toEqual([]);
  });
}
