/** A cluster that 0.3.0 has made gets the safe defaults with the next `up`, without a failed request. About 11 minutes. */

import { beforeAll, expect, test } from 'vitest';
import { labDown } from '../../../src/lab/lab-down.ts';
import { requireLab } from '../../../src/lab/lab-file.ts';
import { labUp } from '../../../src/lab/lab-up.ts';
import { emit, expectNothingToChange, healthyStatus, testBundle, trivetOk } from '../../lab/on-lab.ts';
import { endLabAfterAll, keptLab } from '../../lab/parts/end-lab.ts';
import { fill, harmingNothing } from '../../lab/parts/in-use.ts';
import { securityLab } from '../../lab/parts/security-lab.ts';
import { lostWrites, startSteadyClients } from '../../lab/parts/steady-clients.ts';

const name = 'fromrelease';
const { file, run, kubectl, onAll, upWithRelease } = securityLab(name);

beforeAll(async () => {
  if ((await keptLab(name)) !== undefined) return;
  await labDown(name, { emit });
  await labUp({ name, shape: { masters: 3, workers: 1, etcd: 0, lb: 0 }, bundle: await testBundle(), emit });
  await upWithRelease('cfe6aa0f');
  await fill(name);
});
endLabAfterAll(name, file);

const state = async () => ({
  mayFound: await onAll('grep -q state=existing /etc/kubernetes/manifests/etcd.yaml && echo no || echo yes'),
  barePod: await kubectl("-n shop get pod debug-w1 -o 'jsonpath={..tolerationSeconds}'"),
  enforcers: await kubectl("get daemonset firewall -n trivet-network-policy --ignore-not-found -o 'jsonpath={..numberReady}'"),
});

test('up brings the safe defaults to a cluster of 0.3.0, and fails no request', async () => {
  expect(await state()).toEqual({ mayFound: ['yes', 'no', 'no'], barePod: '15 15', enforcers: '' });
  // As the changelog asks.
  await trivetOk('bundle', 'create', '-f', file);
  const lab = await requireLab(name);
  const namespace = `clients-${Date.now()}`;
  const clients = await startSteadyClients(lab, { scheme: 'local-care' }, { namespace, pace: { everyMs: 250, othersEveryMs: 250 } });
  // The plan names the pods whose tolerations change.
  await harmingNothing(name, () => clients.during('up', () => run('up', '--verbose'))).finally(clients.stop);
  console.log(JSON.stringify(clients.noticed));
  expect(clients.noticed[0]?.failures).toEqual([]);
  expect(await lostWrites(lab, 'm1', clients.acknowledged(), namespace)).toEqual([]);
});

test('afterwards it has them, is healthy, and up has nothing to change', async () => {
  expect(await state()).toEqual({ mayFound: ['no', 'no', 'no'], barePod: '338 338', enforcers: '4' });
  await healthyStatus(file);
  await expectNothingToChange(file);
});
