import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../test/fake-host/rehearsal.ts';
import type { Cluster } from '../model/cluster.ts';
import { keepingHosts } from '../operations/members/decide-remove.ts';
import { withoutHosts } from '../spec/edit-hosts.ts';
import { portableClusterFile } from '../spec/portable-cluster-file.ts';
import { kubectlNote } from './remaining-hosts.ts';

const text = clusterFile({ masters: 3, workers: 1 });
const cluster = bind(specOf(text), undefined);
const without = (name: string) => cluster.hosts.filter((host) => host.name !== name);

test('keepingHosts: the kept file is the one that the next up makes from the edited file', () => {
  const edited = specOf(withoutHosts(text, ['w1']) ?? '');
  expect(keepingHosts(cluster, without('w1')).keptFile).toBe(portableClusterFile(edited));
});

test('kubectlNote: only if clients may have used the address of the host that has left', () => {
  const local: Cluster = {
    ...cluster,
    scheme: { ...cluster.scheme, nodeLocal: true, address: { kind: 'every-node', default: '127.0.0.1', fixed: true } },
  };
  const note = (from: Cluster, name: string, hosts = without(name)) => {
    const leaving = from.hosts.filter((host) => host.name === name).map((host) => ({ host, state: 'serving', drainSeconds: 0 }) as const);
    return kubectlNote({ ...from, hosts, leaving });
  };
  expect(note(local, 'm1')).toEqual(['where kubectl uses 192.0.2.11, run trivet kubeconfig']);
  expect([note(local, 'w1'), note(local, 'm1', [...local.hosts]), note(cluster, 'm1')]).toEqual([[], [], []]);
});
