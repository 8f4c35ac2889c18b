import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { parseMembers } from '../../components/etcd/etcd-members.ts';
import { hostHealth } from '../../health/host-health.ts';
import { chosenHost } from '../../model/chosen-hosts.ts';
import { masters } from '../../model/cluster.ts';
import { needsOf } from './can-spare.ts';
import { inOrder } from './stages.ts';

function seen(count: number, down: readonly string[]) {
  const cluster = bind(specOf(clusterFile({ masters: count, workers: 1 })), undefined);
  const stdout = '\n==section requests\napiserver 200\n\n==section units\nactive\nactive\nactive\n';
  const health = hostHealth('', cluster.endpoint).parse({ code: 0, stdout, stderr: '' });
  const members = parseMembers(JSON.stringify({ members: masters(cluster).map(({ name }, ID) => ({ name, ID })) }));
  const facts = {
    hosts: new Map(cluster.hosts.map(({ name }) => [name, down.includes(name) ? 'off' : health])),
    members: members.map((member) => ({ ...member, healthy: !down.includes(member.name) })),
    ...{ nodes: [], leaders: [], balancers: new Map() },
  };
  return { cluster, facts };
}

test.each([
  [3, [], 'm1', [], []],
  [3, ['m2'], 'm1', [], [false]],
  [3, ['m2'], 'm1', ['m2'], []],
  [3, ['m2'], 'm2', [], []],
  [3, ['m2'], 'w1', [], []],
  [5, ['m2'], 'm1', [], []],
  [5, ['m2', 'm3'], 'm1', [], [false]],
  [1, [], 'm1', [], [true, true, true]],
])('needsOf: of %i members %j are down, %s stops after %j have returned', (count, down, name, returning, byDesign) => {
  const { cluster, facts } = seen(count, down);
  expect(needsOf(cluster, facts, chosenHost(cluster, name), returning).map((need) => need.byDesign)).toEqual(byDesign);
});

test('inOrder: the unfinished host, the workers, the others, and the holder of the VIP', () => {
  const { hosts } = seen(3, []).cluster;
  const plan = {
    hosts,
    undrained: [],
    unfinished: hosts.slice(2, 3),
    holder: hosts[0],
    workers: new Set(hosts.slice(3)),
    drainSeconds: 0,
    returnSeconds: 0,
  };
  expect(inOrder(plan).map((group) => group.map(({ name }) => name))).toEqual([['m3'], ['w1'], ['m2'], ['m1']]);
});
