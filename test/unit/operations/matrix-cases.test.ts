/** Rehearses the clusters of the matrix with an external etcd, which take minutes on real hosts. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { variantFile, variantName, variantShape } from '../../../bench/parts/variant.ts';
import { clusterFile } from '../../../src/lab/cluster-file.ts';
import { planHosts } from '../../../src/lab/lab-plan.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { fakeCluster } from '../../fake-host/fake-cluster.ts';
import { kubernetesMachine } from '../../fake-host/kubernetes-answers.ts';
import { bind, rehearse, specOf } from '../../fake-host/rehearsal.ts';
import { fullMatrix } from '../../lab/parts/matrix-cases.ts';

const external = fullMatrix.filter(({ etcd }) => etcd !== undefined);

test.each(external.map((theCase) => [variantName(theCase), theCase] as const))(
  '%s: up creates the cluster, and then changes nothing',
  async (_, theCase) => {
    const directory = await mkdtemp(join(tmpdir(), 'trivet-matrix-'));
    try {
      const machines = planHosts(variantShape(theCase));
      const file = variantFile(clusterFile({ lab: 'x', machines, keyFile: '/k', knownHosts: '/h', bundle: undefined }), theCase);
      const cluster = bind(specOf(file), await fakeBundle(directory));
      const fake = fakeCluster();
      const hosts = cluster.hosts.map((host) => kubernetesMachine({ cluster: fake, host }));
      expect((await rehearse(up, cluster, hosts)).error).toBeUndefined();
      expect((await rehearse(up, cluster, hosts)).result?.changed).toBe(0);
    } finally {
      await rm(directory, { recursive: true, force: true });
    }
  },
);
