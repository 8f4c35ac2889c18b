/** Every command that leaves something on a host must have an undo: otherwise reset would not remove it. */

import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { fakeBundle } from '../../../test/fake-host/fake-bundle.ts';
import { fakeCluster } from '../../../test/fake-host/fake-cluster.ts';
import { kubernetesMachine } from '../../../test/fake-host/kubernetes-answers.ts';
import { bind, rehearse, specOf } from '../../../test/fake-host/rehearsal.ts';
import { up } from '../up/stages.ts';

const leavesNothing: readonly (readonly [pattern: RegExp, why: string])[] = [
  [/^machine\/(modules|sysctl)$/, 'kernel modules and sysctls remain until the next boot: other programs may use them'],
  [/^file-modes\/set$/, 'changes files that go with kubeadm'],
  [/^etcd-founded\/manifest$/, 'changes a file that goes with kubeadm'],
  [/^recent-backup\/take$/, 'backups outlast the cluster'],
  [/^packages\/install$/, 'the receipt records the packages'],
  [/^endpoint\/care-runs$/, 'only prints a version'],
  [/^endpoint\/balancer-servers$/, 'changes a running load balancer'],
  [/^(etcd-access\/note|fencing\/joined)$/, 'a marker in /var/lib/trivet'],
  [/^join-(masters|workers)\//, 'the first step of a join undoes all of it'],
  [
    /^(addons|finish|list-limit|replaceable-pods|publish-settings|pod-network\/apply)\b/,
    'changes objects in the cluster, which are deleted with it',
  ],
];

test.each(['vip-haproxy', 'etcd-machines', 'etcd-own', 'external-pair-lvs', 'local-care', 'user-cni'])('examples/%s.yaml', async (name) => {
  const directory = await mkdtemp(join(tmpdir(), 'trivet-undo-recorded-'));
  try {
    const text = await readFile(join(import.meta.dirname, `../../../examples/${name}.yaml`), 'utf8');
    const cluster = bind(specOf(text, name), await fakeBundle(directory));
    const fake = fakeCluster();
    if (cluster.etcdOptions.kind === 'foreign') fake.userEtcd = { keys: 0 };
    const machines = cluster.hosts.map((host) => kubernetesMachine({ cluster: fake, host }));
    const { result, error } = await rehearse(up, cluster, machines, { mode: 'plan' });
    expect(error).toBeUndefined();
    const withoutUndo = (result?.planned ?? []).filter(({ action, undo }) => action.kind === 'command' && undo === undefined);
    expect(withoutUndo.map(({ id }) => id).filter((id) => !leavesNothing.some(([pattern]) => pattern.test(id)))).toEqual([]);
    const joins = (result?.planned ?? []).filter(({ id, undo }) => /^join-|^first-master/.test(id) && undo !== undefined);
    expect(new Set(joins.map(({ host }) => host)).size).toBe(
      cluster.hosts.filter(({ roles }) => /master|worker/.test(roles.join())).length,
    );
  } finally {
    await rm(directory, { recursive: true });
  }
});
