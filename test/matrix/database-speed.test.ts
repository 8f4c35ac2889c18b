/** How long PostgreSQL accepts no write after a power cut, and in a reboot of all hosts, beside Kubernetes' own ways: about 50 minutes. */

import { afterAll, beforeAll, expect, test } from 'vitest';
import { databaseSchema } from '../../bench/parts/data-results.ts';
import { powerOn } from '../../src/lab/power.ts';
import { emit, healthyStatus, until } from '../lab/on-lab.ts';
import {
  allInstances,
  dataLab,
  file,
  hosts,
  installDatabase,
  kubectl,
  lab,
  nodesOf,
  primaryNode,
  run,
  set,
  underClient,
} from '../lab/parts/data-lab.ts';
import { fenceRig, powerCommand } from '../lab/parts/fence-rig.ts';
import { storedFigures } from '../lab/parts/measured-lab.ts';

dataLab();
const figures = storedFigures(lab, databaseSchema, 'database');
const operator = 'app.kubernetes.io/name=cloudnative-pg';
const long = { timeout: 40 * 60_000 };
let rig: Awaited<ReturnType<typeof fenceRig>>;

beforeAll(async () => {
  rig = await fenceRig(lab, hosts);
  await installDatabase();
});
afterAll(() => rig.close());

async function placeOperator(node: string): Promise<void> {
  if ((await nodesOf(operator)).join() === node) return;
  const preference = { matchFields: [{ key: 'metadata.name', operator: 'In', values: [node] }] };
  const affinity = { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }] } };
  const deployment = '-n cnpg-system deployment/cnpg-controller-manager';
  await kubectl(
    `patch ${deployment} -p '${JSON.stringify({ spec: { template: { metadata: { annotations: { placed: `at ${Date.now()}` } }, spec: { affinity } } } })}'`,
  );
  await until(
    `the operator leads on ${node}`,
    60,
    async () => {
      const leader = await kubectl("-n cnpg-system get leases -o 'jsonpath={..holderIdentity}'");
      return (
        (await nodesOf(operator)).join() === node &&
        leader.startsWith(await kubectl(`-n cnpg-system get pods -o 'jsonpath={.items[0].metadata.name}'`))
      );
    },
    2000,
  );
}

async function powerCut(withOperator: boolean): Promise<number> {
  await allInstances();
  const machine = await primaryNode();
  const [now = ''] = await nodesOf(operator);
  await placeOperator(withOperator ? machine : now === machine ? (hosts.findLast((host) => host !== machine) ?? '') : now);
  await healthyStatus(file);
  const gap = await underClient(async (committedSince) => {
    await rig.powerOff(machine);
    const off = Date.now();
    await until('a replica has taken over', 200, async () => committedSince(off));
  });
  await powerOn({ lab, machine, emit });
  await healthyStatus(file);
  return gap;
}

test.for([
  ['defaults', 'standard', 'none', 3],
  ['fenced', 'fast', { powerOff: powerCommand }, 5],
] as const)("the primary's node loses power: %s", long, async ([side, nodeFailover, fencing, runs]) => {
  set('nodeFailover', nodeFailover);
  set('fencing', fencing);
  await run('up');
  const alone = [];
  while (alone.length < runs) alone.push(await powerCut(false));
  figures[side] = { alone, withOperator: await powerCut(true) };
});

test('all hosts reboot, and are drained by hand', long, async () => {
  await allInstances();
  rig.state.stopped.length = 0;
  figures.reboot = await underClient(() => run('reboot'));
  expect(rig.state.stopped, 'a reboot is no failure').toEqual([]);
  figures.drain = await underClient(async () => {
    for (const node of hosts.toReversed()) {
      await allInstances();
      await kubectl(`drain ${node} --ignore-daemonsets --delete-emptydir-data`);
      await kubectl(`uncordon ${node}`);
    }
  });
  set('fencing', 'none');
  await run('up');
});
