/** Phase: keeps the cluster file in the cluster, so that every computer with SSH access finds it. */

import { createHash } from 'node:crypto';
import { hasOwnRecords, masters, reachableHosts } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import type { Phase } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { apiCurl } from '../kubeadm/api-curl.ts';
import { founder } from '../kubeadm/first-master.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { kubectl } from '../kubeadm/kubectl.ts';
import { shellFunctions } from '../shell-program.ts';
import { fileStep } from '../steps.ts';

/** In kube-system. The file is in its key cluster.yaml. */
export const clusterSecret = 'trivet-cluster';

/** The same on each control-plane node, for when no apiserver answers. */
export const clusterFilePath = '/var/lib/trivet/cluster.yaml';

const digestKey = 'trivet.dev/sha256';

export const clusterFile: Phase = {
  name: 'cluster-file',
  summary: 'keep the cluster file, without credentials, in the cluster',
  usualSeconds: 1,
  hosts: masters,
  adopted: true,
  plan: async ({ cluster, host, read }) => {
    const { keptFile } = cluster;
    if (keptFile === undefined) return [];
    // An adopted cluster keeps the file as soon as trivet has joined a control-plane node, or keeps its endpoint or add-ons.
    const control = reachableHosts(cluster, masters(cluster));
    const keeps = await Promise.all(
      control.map(async (one) => hasOwnRecords(cluster, one) || cluster.addons !== undefined || (await read(one, isKept))),
    );
    const own = { ...cluster, hosts: control.filter((_, index) => keeps[index]) };
    if (!own.hosts.includes(host)) return [];
    const first = (await completedMaster(own, read)) ?? (await founder(own, read));
    const file = fileStep(host, 'cluster-file/file', clusterFilePath, keptFile, { mode: 0o600 });
    // The files come last: they tell the next run what this one has not finished.
    return host === first ? [secretStep(keptFile, host.name, host.internalAddress), file] : [file];
  },
};

const isKept: Fact<boolean> = {
  name: 'has-cluster-file',
  lasting: true,
  argv: ['test', '-e', clusterFilePath],
  parse: ({ code }) => code === 0,
};

function secretStep(text: string, host: string, address: string): Step {
  const digest = createHash('sha256').update(text).digest('hex');
  const secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: clusterSecret, namespace: 'kube-system', annotations: { [digestKey]: digest } },
    data: { 'cluster.yaml': Buffer.from(text).toString('base64') },
  };
  const apply = `${kubectl} apply --server-side --force-conflicts --field-manager=trivet -f -`;
  return {
    id: 'cluster-file/secret',
    host,
    title: `keep the cluster file in the Secret ${clusterSecret}`,
    bookkeeping: true,
    action: {
      kind: 'command',
      // Several tries: etcd may be changing its members.
      argv: [
        'sh',
        '-c',
        `${shellFunctions('deadline.sh')}secret=$(cat); store() { printf %s "$secret" | ${apply}; }; retry 30 1 store`,
        'cluster-file',
      ],
      stdin: JSON.stringify(secret),
      check: [
        'sh',
        '-c',
        `${apiCurl} "https://$1:6443/api/v1/namespaces/kube-system/secrets/${clusterSecret}" | grep -qF '"${digestKey}":"${digest}"'`,
        'cluster-file',
        address,
      ],
      timeoutSeconds: 90,
      // Each control-plane node has the file too.
      optional: true,
      hint: 'kubectl -n kube-system get secrets shows whether the API answers',
    },
  };
}
