/** Which hosts get the files and hooks of the cluster file, on fake hosts. */

import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { beforeJoin, ownFiles } from '../../../src/components/hooks/hooks.ts';
import { chosenHosts } from '../../../src/model/chosen-hosts.ts';
import { forHost } from '../../../src/model/host-extras.ts';
import { decideReplace } from '../../../src/operations/members/decide-replace.ts';
import { decideUp } from '../../../src/operations/up/decide.ts';
import { sampleResult } from '../../../src/spec/sample-file.ts';
import { defaultKubernetesVersion } from '../../../src/versions/versions.ts';
import { carryOut, largeBundle, largeCluster } from '../../fake-host/large-cluster.ts';

test.each(['worker', 'workers', 'masters', 'control-plane', 'm2', '192.0.2.21'])('hosts: [%s] selects what trivet exec does', (word) => {
  const result = sampleResult({ spec: `files: [{ path: /a, source: a, hosts: [${word}] }]` });
  if (result.kind !== 'ok') return expect.unreachable();
  const { spec, warnings } = result;
  expect([spec.hosts.filter((host) => forHost(spec.files, host).length > 0), warnings]).toEqual([chosenHosts(spec, [word]), []]);
});

test.each(['joins-first', 'leaves-first'])('a host gets the files and hooks of the one that it replaces: %s', async (order) => {
  const living = largeCluster([await largeBundle(await mkdtemp(join(tmpdir(), 'trivet-files-')), defaultKubernetesVersion)]);
  const site = living.site(5);
  await carryOut(site, await decideUp(site, { drainSeconds: 60 }));
  if (order === 'leaves-first') living.powerOff('worker-4');
  const files = [{ path: '/etc/storage.conf', source: '/storage.conf', mode: '0600', hosts: ['worker-4'], sha256: '0', bytes: 1 }];
  const hooks = { beforeJoin: [{ run: 'mount /data', hosts: ['worker-4'] }] };
  const given = { ...site.cluster, files, hooks, extras: { files, proxyLogin: undefined, proxyCa: undefined } };
  const request = { old: 'worker-4', by: `worker-9=${living.site(9).cluster.hosts.at(-1)?.address}`, drainSeconds: 60 };
  const { cluster, outcome } = await decideReplace({ ...site, cluster: given }, request);
  expect(outcome.order).toBe(order);
  const wanted = order === 'joins-first' ? ['worker-4', 'worker-9'] : ['worker-9'];
  for (const phase of [ownFiles, beforeJoin]) expect(phase.hosts(cluster).map(({ name }) => name)).toEqual(wanted);
});
