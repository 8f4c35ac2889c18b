/** A command succeeds only if the user's things work afterwards. On a cluster that is in use: about 45 minutes. */

import { describe, expect, onTestFinished, test } from 'vitest';
import { median } from '../../bench/parts/figures.ts';
import { outcomesSchema } from '../../bench/parts/outcomes-result.ts';
import { readDeletedWith } from '../../src/addons/install/deleted-with.ts';
import type { AddonInput } from '../../src/addons/named-addon.ts';
import { commandClock, healthyStatus, outputOf, trivet } from '../lab/on-lab.ts';
import { addonOutcomes } from '../lab/parts/addon-outcomes.ts';
import { fill } from '../lab/parts/in-use.ts';
import { measuredLab } from '../lab/parts/measured-lab.ts';
import { outcomeLab } from '../lab/parts/outcome-lab.ts';
import { pastOutcomes } from '../lab/parts/past-outcomes.ts';
import { workloadOutcomes } from '../lab/parts/workload-outcomes.ts';

const name = process.env.TRIVET_LAB_NAME ?? 'outcomes';
const figures = measuredLab(name, outcomesSchema, { nodeFailover: 'fast' }, 'outcomes');
const { file, run, given, kubectl } = outcomeLab(name);

test('doctor names an aggregated API that is down, and a node with another MTU', async () => {
  await fill(name);
  const doctor = async () => (await trivet(['doctor', '-f', file, '-o', 'json'])).stdout;
  const before = await doctor();
  expect(before).toMatch(/the API v1beta1.custom.metrics.k8s.io is unavailable \(\w+/);
  expect(before).not.toMatch(/an MTU of|small packets/);
  await outputOf(name, 'w1', 'ip link set eth0 mtu 1300');
  onTestFinished(async () => void (await outputOf(name, 'w1', 'ip link set eth0 mtu 1500')));
  expect(await doctor()).toContain('on w1: ip link set eth0 mtu 1500');
});

test('doctor notices a network that drops only large packets of pods', async () => {
  const chain = 'chain large { type filter hook forward priority -10; meta length > 1300 drop; }';
  await outputOf(name, 'w1', `nft 'table ip small { ${chain}; }'`);
  onTestFinished(async () => void (await outputOf(name, 'w1', 'nft delete table ip small')));
  expect(await trivet(['doctor', '-f', file, '-o', 'json'])).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('only small packets'),
  });
});

test('all that goes with a deletion is found among 50,000 objects', async () => {
  const measure = async (count: number) => {
    // Each namespace has a claim, and owns the next one.
    const rows = Array.from({ length: count / 2 }, (_, index) => [
      [
        'v1',
        'Namespace',
        '',
        `n${index}`,
        `n${index}`,
        '',
        '',
        index === 0 ? '' : JSON.stringify([{ kind: 'Namespace', uid: `n${index - 1}` }]),
      ],
      ['v1', 'PersistentVolumeClaim', `n${index}`, 'data', `c${index}`],
    ]);
    const stdout = rows
      .flat()
      .map((row) => row.join('\t'))
      .join('\n');
    const times: number[] = [];
    for (let round = 0; round < 9; round++) {
      const start = commandClock();
      const deletedWith = await readDeletedWith({ master: {}, read: async () => ({ code: 0, stdout }) } as unknown as AddonInput);
      const { length } = deletedWith({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'n0', uid: 'n0' } });
      times.push(commandClock() - start);
      expect(length).toBe(count - 1);
    }
    return median(times);
  };
  figures.deletedWithMs = { large: await measure(50_000), small: await measure(5000) };
});

test('remove names a volume that Kubernetes deletes with its node', async () => {
  const owner = { apiVersion: 'v1', kind: 'Node', name: 'w1', uid: await kubectl("get node w1 -o 'jsonpath={.metadata.uid}'") };
  const spec = { accessModes: ['ReadWriteOnce'], capacity: { storage: '1Mi' }, hostPath: { path: '/run/owned' } };
  await given({ apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'owned', ownerReferences: [owner] }, spec });
  expect(JSON.parse(await run('remove', 'w1', '--dry-run', '-o', 'json')).destroys).toContain('Node w1, with PersistentVolume owned');
});

describe('workloads', () => workloadOutcomes(name, figures));
describe('add-ons', () => addonOutcomes(name));

test('restore finishes although the backup has a dead webhook for Leases', async () => {
  const rules = [{ apiGroups: ['coordination.k8s.io'], apiVersions: ['v1'], operations: ['DELETE'], resources: ['leases'] }];
  const clientConfig = { service: { namespace: 'default', name: 'dead' } };
  await given({
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingWebhookConfiguration',
    metadata: { name: 'dead' },
    webhooks: [{ name: 'dead.example.org', sideEffects: 'None', admissionReviewVersions: ['v1'], clientConfig, rules }],
  });
  const [backup = ''] = /\d{8}T\d{6}Z-m\d/.exec((await trivet(['backup', 'now', '-f', file])).stdout) ?? [];
  expect(await run('restore', backup, '--discard-changes', '--without-storage')).toContain('restored from');
  await healthyStatus(file);
});

// Last: a restore asks again if the recorder makes a backup while it decides.
describe('the past', () => pastOutcomes(name, figures));
