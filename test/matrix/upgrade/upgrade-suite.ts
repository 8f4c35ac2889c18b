/** What the tests of upgrades have in common: the lab with its clients, and what must hold afterwards. */

import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Lab } from '../../../src/lab/lab-file.ts';
import { containerRuntime } from '../../../src/versions/container-runtime.ts';
import { versionsToBuild } from '../../../src/versions/versions.ts';
import { expectNothingToChange, healthyStatus, outputOf } from '../../lab/on-lab.ts';
import { endLabAfterAll, keptLab } from '../../lab/parts/end-lab.ts';
import { fill, harmingNothing } from '../../lab/parts/in-use.ts';
import { lostWrites, type Noticed, type SteadyClients } from '../../lab/parts/steady-clients.ts';
import { createOlderCluster, fileOf, kubectl, startUpgradeClients, type UpgradeLab } from './upgrade-lab.ts';

export interface UpgradeSuite {
  readonly name: string;
  readonly file: string;
  /** Prints and returns what the clients have noticed of the work. */
  readonly probed: (what: string, work: () => Promise<unknown>) => Promise<Noticed>;
  /** Fails if a request has failed during the work, or if it has harmed what is not trivet's. */
  readonly unnoticed: (what: string, work: () => Promise<unknown>) => Promise<void>;
  /** Every component runs with this minor, and no node is cordoned. */
  readonly expectMinor: (minor: string) => Promise<void>;
  /** Registers the last tests. */
  readonly testOutcome: () => void;
}

/** Registers the hooks. */
export function upgradeSuite(wanted: UpgradeLab): UpgradeSuite {
  const { name, minors } = wanted;
  const file = fileOf(wanted);
  // A lab that was kept has that of the last run.
  const namespace = `clients-${Date.now()}`;
  let lab: Lab;
  let clients: SteadyClients | undefined;

  beforeAll(async () => {
    lab = (await keptLab(name)) ?? (await createOlderCluster(wanted));
    await fill(name);
    clients = await startUpgradeClients(lab, wanted, namespace);
  }, 90 * 60_000);
  endLabAfterAll(name, file);
  afterAll(() => clients?.stop());

  const probed: UpgradeSuite['probed'] = async (what, work) => {
    await clients?.during(what, work).finally(() => console.log(JSON.stringify(clients?.noticed.at(-1), null, 1)));
    const noticed = clients?.noticed.at(-1);
    if (noticed === undefined) throw new Error('no clients');
    for (const { requests } of Object.values(noticed.requests)) expect(requests).toBeGreaterThan(noticed.seconds);
    return noticed;
  };
  return {
    name,
    file,
    probed,
    async unnoticed(what, work) {
      await harmingNothing(name, async () => expect.soft((await probed(what, work)).failures).toEqual([]));
    },
    expectMinor: (minor) => expectMinor(wanted, minor),
    testOutcome() {
      test('no acknowledged write is lost', async () => {
        const acknowledged = (await clients?.stop()) ?? [];
        console.log(`${acknowledged.length} acknowledged writes`);
        expect(acknowledged.length).toBeGreaterThan(100);
        expect(await lostWrites(lab, 'm1', acknowledged, namespace)).toEqual([]);
      });
      test('every component has the new version, and nothing is left of the upgrade', async () => {
        await expectMinor(wanted, minors.at(-1) ?? '');
        await healthyStatus(file);
        await expectNothingToChange(file);
      });
    },
  };
}

async function expectMinor(wanted: UpgradeLab, minor: string): Promise<void> {
  const { kubernetes, etcd, coredns } = versionsToBuild(minor);
  const distinct = async (command: string) => [...new Set((await outputOf(wanted.name, 'm1', command)).split(/\s+/))].toSorted();
  const ofNodes = (path: string) => distinct(`${kubectl} get nodes -l kubernetes.io/os -o 'jsonpath={.items[*].${path}}'`);
  expect(await ofNodes('status.nodeInfo.kubeletVersion')).toEqual([kubernetes]);
  expect(await ofNodes('status.nodeInfo.containerRuntimeVersion')).toEqual([`containerd://${containerRuntime.containerd}`]);
  expect(await ofNodes('spec.unschedulable')).toEqual(['']);
  const components = ['apiserver', 'controller-manager', 'proxy', 'scheduler'].map((component) => `kube-${component}:${kubernetes}`);
  const images = `${kubectl} -n kube-system get pods -l 'component!=etcd' -o 'jsonpath={.items[*].spec.containers[*].image}'`;
  // Former pods may still be ending.
  await expect
    .poll(async () => (await distinct(images)).map((image) => image.replace(/.*\//, '')), { timeout: 90_000, interval: 2000 })
    .toEqual([`coredns:${coredns}`, ...components]);
  for (let number = 1; number <= wanted.masters; number += 1) {
    const running = `bash -c 'exec -a etcd "$(dirname "$(grep -lsx etcd /proc/[0-9]*/comm)")/exe" --version'`;
    expect(await outputOf(wanted.name, `m${number}`, running)).toContain(`etcd Version: ${etcd}\n`);
  }
  expect(await readFile(fileOf(wanted), 'utf8')).toContain(`version: ${kubernetes}`);
}
