/**
 * PostgreSQL under a client that commits numbered rows, through every operation and without a flag: about 45 minutes, and the compilation of
 * the minor before the default one. TRIVET_PATCH_ONLY=1 upgrades by a patch instead.
 */

import { expect, test } from 'vitest';
import { createBundle } from '../../src/bundle/create-bundle.ts';
import { requireLab } from '../../src/lab/lab-file.ts';
import { defaultKubernetesVersion, versionsToBuild } from '../../src/versions/versions.ts';
import { emit, healthyStatus, trivet } from '../lab/on-lab.ts';
import {
  allInstances,
  client,
  dataLab,
  file,
  installDatabase,
  kubectl,
  lab,
  nodesOf,
  primaryNode,
  refusal,
  run,
  set,
  underClient,
} from '../lab/parts/data-lab.ts';
import { drillFlags } from '../lab/parts/expect-drill.ts';
import { reinstall } from '../lab/parts/returning-host.ts';
import { olderPatch, twoPatches } from '../lab/parts/two-patches.ts';

const isPatch = process.env.TRIVET_PATCH_ONLY !== undefined;
const olderMinor = versionsToBuild(`1.${Number(defaultKubernetesVersion.split('.')[1]) - 1}`);

dataLab(async () => {
  set('kubernetes.version', isPatch ? olderPatch : olderMinor.kubernetes);
  if (isPatch) return twoPatches();
  return (await createBundle({ from: 'source', versions: [olderMinor, versionsToBuild(defaultKubernetesVersion)], emit })).directory;
});

const status = async () => (await trivet(['status', '-f', file])).stdout;
const step = (what: string, work: () => Promise<unknown>) =>
  test(what, { timeout: 40 * 60_000 }, async () => {
    await allInstances();
    await underClient(work);
    await allInstances();
    expect(new Set(await nodesOf('cnpg.io/podRole=instance')).size).toBe(3);
  });

test('up installs three instances from spec.addons', installDatabase);

step('all hosts reboot', () => run('reboot'));

step('Kubernetes is upgraded', () => run('upgrade', defaultKubernetesVersion));

step("the primary's node is reinstalled, and replaced", async () => {
  const node = await primaryNode();
  await reinstall(await requireLab(lab), node);
  await expect
    .poll(async () => kubectl("-n db get endpointslices -l kubernetes.io/service-name=client -o 'jsonpath={..nodeName}'", node), {
      timeout: 300_000,
      interval: 3000,
    })
    .toMatch(new RegExp(`^(?!.*${node})\\w`));
  expect(await status()).toMatch(/is unhealthy:\n {2}\w+: they have lost a replica, and serve from other nodes: .*db\/pg/);
  await run('replace', node);
});

step('the cluster stops and starts', async () => {
  await run('stop');
  await run('start');
});

test("a drill judges the client while the primary's node loses power", async () => {
  await allInstances();
  await healthyStatus(file);
  const flags = [
    '--victim',
    await primaryNode(),
    '--hold',
    '60',
    '--half-rate',
    '--client',
    client.writes,
    '--client-stored',
    client.stored,
  ];
  const [drill] = JSON.parse((await trivet(['drill', 'run', 'machine-power-off', ...flags, '-f', file, ...drillFlags])).stdout).drills;
  console.log(JSON.stringify(drill));
  const text = (await trivet(['drill', 'report', drill.recording, '-o', 'json'])).stdout;
  const [{ verdict }] = JSON.parse(text).recordings;
  const own = verdict.writes.find(({ from }: { from: string }) => from === 'your client');
  expect(own).toMatchObject({ lost: [], foreign: [], readBackLine: expect.any(Number) });
  expect(own.acknowledged).toBeGreaterThan(20);
  // The node is off for at least that long, so the operator has failed over.
  expect(verdict.budgets).toContainEqual(expect.objectContaining({ name: 'your-client', kept: 'kept' }));
  expect(JSON.stringify(verdict.reasons)).not.toContain('your client');
});

step('no node leaves the service while a replica is missing', async () => {
  const primary = await primaryNode();
  const [replica = ''] = await nodesOf('cnpg.io/instanceRole=replica');
  const fenced = await kubectl(`-n db get pods --field-selector spec.nodeName=${replica} -o 'jsonpath={.items[0].metadata.name}'`);
  await kubectl(`-n db annotate clusters.postgresql.cnpg.io pg 'cnpg.io/fencedInstances=["${fenced}"]'`);
  await expect.poll(status, { timeout: 180_000, interval: 3000 }).toContain('db/pg is short of replicas (2 of 3 instances are ready)');
  expect(await refusal('reboot', primary, '--workload-timeout', '10')).toMatch(/stays in service, because .*db\/pg\s+is\s+short/s);
  expect(await kubectl('get nodes')).not.toContain('SchedulingDisabled');
  await kubectl('-n db annotate clusters.postgresql.cnpg.io pg cnpg.io/fencedInstances-');
});

step('an operator that is down is named; if its budget stays closed, the cordon ends', async () => {
  const scale = (replicas: number) => kubectl(`-n cnpg-system scale deployment cnpg-controller-manager --replicas ${replicas}`);
  const primary = await primaryNode();
  await scale(0);
  await expect.poll(status, { timeout: 120_000, interval: 3000 }).toContain('the operator of clusters.postgresql.cnpg.io is down');
  const said = await refusal('maintenance', 'start', primary, '--workload-timeout', '0', '--drain-timeout', '20');
  expect(said).toMatch(/operator of Cluster pg has kept the disruption budget db\/pg-primary closed/);
  expect(await kubectl('get nodes')).not.toContain('SchedulingDisabled');
  await scale(1);
});

step('a worker is removed while it works, and its instance is made again elsewhere', async () => {
  await run('remove', 'w1');
});
