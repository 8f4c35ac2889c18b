/** A cluster of an older version on a lab, and the clients that use it during its upgrade: for these tests and bench/upgrade.ts. */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import { type Variant, variantFile } from '../../../bench/parts/variant.ts';
import { withSettings } from '../../../bench/parts/with-settings.ts';
import { labDirectories } from '../../../src/lab/lab-directories.ts';
import { labDown } from '../../../src/lab/lab-down.ts';
import type { Lab } from '../../../src/lab/lab-file.ts';
import { labUp } from '../../../src/lab/lab-up.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import { versionsToBuild } from '../../../src/versions/versions.ts';
import { emit, trivetOk } from '../../lab/on-lab.ts';
import { type SteadyClients, startSteadyClients } from '../../lab/parts/steady-clients.ts';

export interface UpgradeLab {
  /** Of the lab and its cluster. */
  readonly name: string;
  /** All that the bundle has. The cluster is created with the first one. */
  readonly minors: readonly [string, ...string[]];
  readonly variant: Variant;
  readonly masters: number;
  readonly workers: number;
  /** spec.kubernetes.kubeadm */
  readonly kubeadm?: JsonObject;
}

export const kubectl = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';

export const fileOf = ({ name }: UpgradeLab) => join(labDirectories(name).directory, 'upgraded.yaml');

/** Compiles what is not cached: about eight minutes for each minor. Hosts get containerd from the bundle. */
export async function createOlderCluster(wanted: UpgradeLab): Promise<Lab> {
  const { name, minors, variant, masters, workers, kubeadm } = wanted;
  const bundle = (await trivetOk('bundle', 'create', '--from', 'source', '--containerd', '--kubernetes', minors.join(','))).trim();
  await labDown(name, { emit });
  const { lab, clusterFile } = await labUp({ name, shape: { masters, workers, etcd: 0, lb: 0 }, bundle, vip: true, emit });
  const document = parseDocument(variantFile(await readFile(clusterFile, 'utf8'), variant));
  document.setIn(['spec', 'kubernetes', 'version'], versionsToBuild(minors[0]).kubernetes);
  await writeFile(fileOf(wanted), withSettings(document.toString(), JSON.stringify({ kubeadm })));
  await trivetOk('up', '-f', fileOf(wanted), '-y');
  return lab;
}

/** Those of the API retry once after a second, as client-go does. */
export function startUpgradeClients(lab: Lab, { variant, workers }: UpgradeLab, namespace: string): Promise<SteadyClients> {
  return startSteadyClients(lab, variant, {
    namespace,
    application: workers > 1 ? 'workers' : 'worker-then-masters',
    pace: { everyMs: 250, othersEveryMs: 400, retryAfterMs: 1000 },
    byService: true,
  });
}
