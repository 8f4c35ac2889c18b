import { expect, test } from 'vitest';
import { bind, clusterFile as fileOf, specOf } from '../../../test/fake-host/rehearsal.ts';
import type { ReadFact } from '../../model/fact.ts';
import { completedMarker } from '../../model/receipt.ts';
import { clusterFile } from './cluster-file.ts';
import { keptSpec } from './former-file.ts';

const cluster = bind(specOf(fileOf({ masters: 3, workers: 1 })), undefined);
const read: ReadFact = async (_, fact) => fact.parse({ code: 0, stdout: completedMarker, stderr: '' });

test('clusterFile: every control-plane node has the file, and the cluster one Secret', async () => {
  const steps = await Promise.all(
    clusterFile.hosts(cluster).map((host) => clusterFile.plan({ cluster: { ...cluster, keptFile: 'kind: Cluster\n' }, host, read })),
  );
  expect(steps.flat().map(({ host, id }) => `${host} ${id}`)).toEqual([
    'm1 cluster-file/secret',
    'm1 cluster-file/file',
    'm2 cluster-file/file',
    'm3 cluster-file/file',
  ]);
  const secret = steps.flat().find(({ id }) => id === 'cluster-file/secret')?.action;
  if (secret?.kind !== 'command') throw new Error('no command');
  expect(JSON.parse(String(secret.stdin))).toMatchObject({
    kind: 'Secret',
    data: { 'cluster.yaml': Buffer.from('kind: Cluster\n').toString('base64') },
  });
  // The check compares the digest that the Secret carries.
  const [digest = ''] = /[0-9a-f]{64}/.exec(String(secret.stdin)) ?? [];
  expect(secret.check.join(' ')).toContain(digest);
});

test('clusterFile: nothing to do for a run that keeps no file', async () => {
  const [host] = cluster.hosts;
  if (host !== undefined) expect(await clusterFile.plan({ cluster, host, read })).toEqual([]);
});

test('keptSpec: names the line of a damaged copy, and not its text', () => {
  const damaged = { code: 0, stdout: 'spec:\n  name: a\n hook: "s3cr3t', stderr: '' };
  expect(() => keptSpec.parse(damaged, cluster.hosts[0])).toThrow(/cluster.yaml is damaged \(line 3 is not YAML\)$/);
});
