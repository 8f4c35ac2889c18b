/** Phase: a worker that was removed after the backup stays removed, although the restore has brought its node back. */

import { parse } from 'yaml';
import { masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { fieldsOf, recordsOf } from '../../model/json.ts';
import type { Phase } from '../../model/phase.ts';
import { clusterSecret } from '../cluster-file/cluster-file.ts';
import { keptSpec } from '../cluster-file/former-file.ts';
import { type Api, list, nodeNamed } from '../drain/cluster-objects.ts';
import { barStep } from '../fencing/worker-fencing.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { deleteNodeStep } from '../nodes/leaving-nodes.ts';
import { operationPath } from '../records/operation-record.ts';
import { recordFiles } from '../records/unfinished.ts';

/** The Secret has the cluster file of the backup, and the host that of the last run, until clusterFile replaces both. */
export const removedWorkers: Phase = {
  name: 'removed-workers',
  summary: 'after a restore: delete the nodes of workers that were removed since the backup',
  usualSeconds: 1,
  hosts: masters,
  adopted: true,
  plan: async ({ cluster, host, read }) => {
    if (!(await read(host, recordFiles)).has(operationPath({ kind: 'restored' })) || host !== (await completedMaster(cluster, read)))
      return [];
    const [restored, kept] = await Promise.all([hostsInSecret({ master: host, read }), read(host, keptSpec)]);
    const last = kept?.hosts ?? [];
    const listed = [...last, ...cluster.hosts, ...(cluster.leaving ?? []).map((one) => one.host)].map(({ name }) => name);
    const removed = last.length === 0 ? [] : restored.filter((name) => !listed.includes(name));
    const nodes = await Promise.all(removed.map((name) => nodeNamed({ master: host, read }, name)));
    return removed.flatMap((name, index) => (nodes[index] === undefined ? [] : steps(host, name)));
  },
};

const steps = (master: Host, name: string) => [barStep(master, name), deleteNodeStep(master, name, { isDead: true, record: '' })];

const hostNames = (file: string) => recordsOf(fieldsOf(fieldsOf(parse(file)).spec).hosts).map(({ name }) => String(name));

async function hostsInSecret(api: Api): Promise<readonly string[]> {
  const path = `/api/v1/namespaces/kube-system/secrets?fieldSelector=metadata.name%3D${clusterSecret}`;
  const [secret] = await list<{ readonly data?: Readonly<Record<string, string>> }>(api, path);
  return hostNames(Buffer.from(secret?.data?.['cluster.yaml'] ?? '', 'base64').toString());
}
