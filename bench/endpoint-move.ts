/**
 * Moves the endpoint of a cluster that kubeadm created with one control-plane node to a virtual IP, while clients use it: by `trivet endpoint
 * move`, and by the procedure of guide A, typed by endpoint-move-by-hand.sh, on an equal cluster.
 */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { defaultBundlePath } from '../src/bundle/bundle-paths.ts';
import { labDirectories } from '../src/lab/lab-directories.ts';
import { labDown } from '../src/lab/lab-down.ts';
import type { Lab } from '../src/lab/lab-file.ts';
import { requireHost } from '../src/lab/lab-file.ts';
import { labNetwork } from '../src/lab/lab-plan.ts';
import { labUp } from '../src/lab/lab-up.ts';
import { adoptWithTrivet, createWithKubeadm, forgetHostKeys } from '../test/lab/parts/cluster-without-trivet.ts';
import { addressOn, adminOn, kubeletOn, podOn, startNamedClients } from '../test/lab/parts/named-clients.ts';
import { startSteadyClients } from '../test/lab/parts/steady-clients.ts';
import { quiet } from './parts/bench-lab.ts';
import { type EndpointMoveResult, endpointMoveTable, type MeasuredMove } from './parts/endpoint-move-result.ts';
import { runGuideProcedure } from './parts/guide-procedure.ts';
import { attempt, interruptible } from './parts/interruptible.ts';
import { resultsDirectory, saveResult } from './parts/results.ts';
import { surroundings } from './parts/surroundings.ts';
import { type TimedRun, trivetSucceeds } from './parts/timed-run.ts';

const { values } = parseArgs({
  options: {
    name: { type: 'string', default: 'bench-move' },
    bundle: { type: 'string' },
    /** kubeadm's controlPlaneEndpoint, or none. */
    endpoint: { type: 'string', default: '192.0.2.11:6443' },
    results: { type: 'string', default: resultsDirectory },
    'limit-minutes': { type: 'string', default: '40' },
  },
});
const { name, bundle = defaultBundlePath() } = values;
const workers = ['w1', 'w2'];
/** Clients that are left behind fail after the end, too. */
const restSeconds = 15;

await interruptible(Number(values['limit-minutes']), async (signal) => {
  const result: EndpointMoveResult = { on: await surroundings() };
  for (const way of ['byHand', 'trivet'] as const) {
    result[way] = await attempt(way === 'trivet' ? 'trivet endpoint move' : 'the procedure of guide A', signal, async () => {
      try {
        return await measured(way, signal);
      } finally {
        await labDown(name, { emit: quiet });
      }
    });
    await saveResult('endpoint-move', result, values.results);
  }
  console.log(endpointMoveTable(result));
});

async function measured(way: 'byHand' | 'trivet', signal: AbortSignal): Promise<MeasuredMove> {
  await labDown(name, { emit: quiet, signal });
  const shape = { masters: 1, workers: workers.length, etcd: 0, lb: 0 };
  const { lab, clusterFile } = await labUp({ name, shape, bundle, vip: true, emit: quiet, signal });
  const controlPlaneEndpoint = values.endpoint === 'none' ? undefined : values.endpoint;
  await createWithKubeadm({ lab: name, bundle, workers, controlPlaneEndpoint });
  const move = way === 'trivet' ? await prepareTrivet(lab, signal) : () => runGuideProcedure({ lab: name, clusterFile, bundle, signal });
  const own = requireHost(lab, 'm1').address;
  const steady = await startSteadyClients(
    lab,
    { scheme: 'vip-on-masters', proxy: 'none' },
    {
      endpoints: [own, labNetwork.vip].map((address) => ({ address, port: 6443 })),
      // In every certificate of kubeadm.
      serverName: 'kubernetes',
      application: 'workers',
    },
  );
  const named = await startNamedClients(lab, [
    ...workers.flatMap((host) => [kubeletOn(host), podOn(host)]),
    adminOn('m1'),
    addressOn('w2', own),
  ]);
  try {
    await named.take();
    let seconds = 0;
    await steady.during(way, async () => {
      ({ seconds } = await move());
      await delay(restSeconds * 1000, undefined, { signal });
    });
    const [noticed] = steady.noticed;
    if (noticed === undefined) throw new Error('nothing was measured');
    const seen = Object.entries(await named.take());
    const sum = (kind: string) => {
      const of = seen.flatMap(([client, one]) => (client.startsWith(`${kind}-`) ? [one] : []));
      return {
        requests: of.reduce((total, { requests }) => total + requests, 0),
        failed: of.reduce((total, { failed }) => total + failed.length, 0),
      };
    };
    return {
      seconds,
      withoutApiMs: noticed.gapMs.writes,
      clients: {
        'with the old address': sum('address'),
        'by admin.conf': sum('admin'),
        kubelets: sum('kubelet'),
        'pods, through the Service': sum('pod'),
        'users of an application': noticed.requests.application,
      },
    };
  } finally {
    await Promise.allSettled([steady.stop(), named.stop()]);
  }
}

/** Adopts the cluster first, which changes nothing on it. */
async function prepareTrivet(lab: Lab, signal: AbortSignal): Promise<() => Promise<TimedRun>> {
  const file = join(labDirectories(name).directory, 'adopted.yaml');
  await rm(file, { force: true });
  await forgetHostKeys(lab);
  const { code, stderr } = await adoptWithTrivet(name, file);
  if (code !== 0) throw new Error(stderr);
  return () => trivetSucceeds(['endpoint', 'move', '--to', 'vip-on-masters', '--vip', labNetwork.vip, '-f', file, '-y'], signal);
}
