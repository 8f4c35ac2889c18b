import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { bind, specOf } from '../../../test/fake-host/rehearsal.ts';
import type { ClusterStatus } from '../../health/cluster-status.ts';
import type { Cluster } from '../../model/cluster.ts';
import { drillNamed, drills, victimNamed } from './drills.ts';
import type { DrillView } from './view.ts';

interface Given {
  readonly holders?: readonly string[];
  readonly leader?: string;
  readonly down?: readonly string[];
  readonly leads?: string;
}

/** The status of a healthy cluster, except for `down`. */
function view(example: string, { holders = [], leader, down = [], leads }: Given = {}): DrillView {
  const text = readFileSync(join(import.meta.dirname, '../../../examples', example), 'utf8');
  return {
    cluster: bind(specOf(text, example), undefined),
    status: statusOf(bind(specOf(text, example), undefined), {
      holders,
      down,
      ...(leader !== undefined && { leader }),
      ...(leads !== undefined && { leads }),
    }),
  };
}

function statusOf(cluster: Cluster, { holders = [], leader, down = [], leads }: Given): ClusterStatus {
  const role = cluster.etcd.name === 'stacked' ? 'master' : 'etcd';
  const hosts = cluster.etcd.name === 'foreign' ? [] : cluster.hosts.filter((host) => host.roles.includes(role));
  const members = hosts.map(({ name }) => ({
    name,
    clientUrl: '',
    learner: false,
    healthy: !down.includes(name),
    leader: name === leader,
  }));
  const healthy = members.filter((member) => member.healthy).length;
  const quorum = Math.floor(members.length / 2) + 1;
  return {
    cluster: cluster.name,
    scheme: cluster.scheme.variant,
    healthy: true,
    problems: [],
    endpoint: { address: cluster.endpoint.address, port: 6443, keptBy: 'one-machine', holders, answers: [], asked: 0 },
    machines: cluster.hosts.map(({ name, roles, address }) => ({
      name,
      roles,
      address,
      node: 'Ready',
      containerd: 'active',
      kubelet: 'active',
      apiserver: roles.includes('master') ? 200 : undefined,
      balancer: undefined,
      backends: undefined,
      unreachable: down.includes(name) ? 'no route to host' : undefined,
    })),
    etcd: { topology: cluster.etcd.name, members, voters: members.length, healthy, quorum, spare: Math.max(0, healthy - quorum) },
    leaders: (['kube-controller-manager', 'kube-scheduler'] as const).map((of) => ({
      of,
      holder: leads,
      since: undefined,
      renewedSecondsAgo: 1,
      current: true,
      transitions: 0,
    })),
  };
}

function chosen(name: string, given: DrillView): string {
  const choice = drillNamed(name)?.choose(given);
  if (choice === undefined) return 'no such drill';
  return 'notApplicable' in choice ? `not here: ${choice.notApplicable}` : choice.victims.map((host) => host.name).join(' ');
}

const three = 'three-masters-vip.yaml';

describe('drills', () => {
  test('have unique names and a summary; process drills have the fault of their name', () => {
    const names = drills.map((drill) => drill.name);
    expect(new Set(names).size).toBe(names.length);
    for (const { name, group, summary, holdSeconds } of drills) {
      expect(name).toMatch(/^[a-z-]+$/);
      expect(summary.length).toBeGreaterThan(10);
      if (group !== 'repair') expect(holdSeconds).toBeLessThanOrEqual(60);
    }
    expect(drillNamed('nonsense')).toBeUndefined();
  });

  test('include one for every claim that a scheme can make', () => {
    const claims = [
      'machine-power-off',
      'apiserver-killed',
      'apiserver-frozen',
      'kubelet-killed',
      'machine-isolated',
      'balancer-killed',
      'balancer-power-off',
    ];
    expect(drills.flatMap(({ refutes }) => (refutes === undefined ? [] : [refutes])).toSorted()).toEqual(claims.toSorted());
  });

  test.each([
    ['machine-power-off', 'm2'],
    ['other-master-power-off', 'm1'],
    ['machine-isolated', 'm2'],
    ['apiserver-frozen', 'm2'],
    ['keepalived-killed', 'm2'],
    ['vip-drift', 'm2'],
    ['etcd-killed', 'm3'],
    ['etcd-disk-full', 'm3'],
    ['scheduler-killed', 'm1'],
    ['controller-manager-frozen', 'm1'],
    ['two-masters-down', 'm3 m1'],
    ['scale', ''],
    ['rolling-update-while-a-master-is-down', 'm2'],
  ])('VIP on m2, etcd leader m3, leases on m1: %s chooses %s', (name, victims) => {
    expect(chosen(name, view(three, { holders: ['m2'], leader: 'm3', leads: 'm1' }))).toBe(victims);
  });

  test('choose the first control-plane node that serves if none holds a VIP', () => {
    expect(chosen('machine-power-off', view('local-care.yaml', { down: ['m1'] }))).toBe('m2');
    expect(chosen('machine-power-off', view('external-pair-haproxy.yaml', { holders: ['l2'] }))).toBe('m1');
    expect(chosen('balancer-power-off', view('external-pair-haproxy.yaml', { holders: ['l2'] }))).toBe('l2');
    expect(chosen('balancer-killed', view('external-pair-haproxy.yaml', { holders: ['l2'] }))).toBe('l2');
    expect(chosen('balancer-killed', view('local-care.yaml'))).toBe('m1');
  });

  test.each([
    ['balancer-killed', three, /no balancer/],
    ['balancer-killed', 'external-pair-lvs.yaml', /in the kernel/],
    ['balancer-power-off', three, /role lb/],
    ['keepalived-killed', 'local-care.yaml', /no keepalived/],
    ['vip-drift', 'local-proxy-haproxy.yaml', /no VIP that moves/],
    ['vip-drift', 'single-master.yaml', /only|no VIP/],
    ['master-cut-off', 'single-master.yaml', /only one control-plane node/],
    ['two-masters-down', 'single-master.yaml', /only one control-plane node/],
    ['two-masters-down', 'etcd-machines.yaml', /only two control-plane nodes/],
    ['two-etcd-machines-down', three, /no separate hosts/],
    ['etcd-killed', 'etcd-own.yaml', /external/],
    ['etcd-killed', three, /no leader/],
    ['two-masters-down', 'etcd-own.yaml', /external/],
    ['scheduler-killed', three, /no control-plane node leads/],
    ['scale-while-a-master-is-down', 'single-master.yaml', /no second control-plane node/],
  ])('%s does not apply to %s: %s', (name, example, why) => {
    expect(chosen(name, view(example))).toMatch(why);
    expect(chosen(name, view(example))).toMatch(/^not here/);
  });

  test('two-masters-down: chooses enough of five control-plane nodes to break the quorum, counting those already down', () => {
    const all = { holders: ['m1'], leader: 'm4' };
    expect(chosen('two-masters-down', view('five-masters.yaml', all)).split(' ')).toHaveLength(3);
    expect(chosen('two-masters-down', view('five-masters.yaml', { ...all, down: ['m5'] }))).toBe('m4 m2');
  });

  test('exercises with a node down: refuse if etcd would lose its quorum', () => {
    expect(chosen('node-drain-while-a-master-is-down', view(three, { holders: ['m1'], down: ['m3'] }))).toMatch(
      /cannot lose a control-plane node/,
    );
  });

  test('choose only victims to which the fault applies, on every example', () => {
    for (const example of [
      three,
      'vip-haproxy.yaml',
      'external-pair-lvs.yaml',
      'local-care-proxy.yaml',
      'etcd-on-masters.yaml',
      'etcd-machines.yaml',
    ]) {
      const given = view(example, { holders: ['m1'], leader: 'e1', leads: 'm1' });
      for (const { act, choose } of drills) {
        const choice = choose(given);
        if (act.kind !== 'fault' || 'notApplicable' in choice) continue;
        for (const host of choice.victims) expect(act.fault.unfit?.(host, given.cluster)).toBeUndefined();
      }
    }
  });
});

test('victimNamed: accepts hosts to which the fault applies, and gives the reason otherwise', () => {
  const given = view(three);
  expect(victimNamed(given, 'm3')).toMatchObject({ victims: [{ name: 'm3' }] });
  expect(victimNamed(given, 'm9')).toEqual({ notApplicable: expect.stringContaining('unknown host m9; hosts are m1, m2, m3') });
  expect(victimNamed(given, 'w1', drillNamed('apiserver-killed'))).toEqual({ notApplicable: 'w1 is not a control-plane node' });
});

test('docs/reference/drills.md lists every drill; TRIVET_UPDATE_GOLDEN=1 updates it', () => {
  const groups = [...Map.groupBy(drills, ({ group }) => group)].map(([group, own]) => {
    const rows = own.map(({ name, summary, holdSeconds, expects }) => {
      const lasts = holdSeconds === 0 ? 'recovers by itself' : `${group === 'repair' ? 'at most ' : ''}${holdSeconds} s`;
      return `| \`${name}\` | ${summary}${expects === 'no-writes' ? ' (needs `--allow-downtime`)' : ''} | ${lasts} |\n`;
    });
    return `## ${group}\n| drill | does | lasts |\n|---|---|---|\n${rows.join('')}`;
  });
  const text = `# Drills\n\nWhat \`trivet drill list\` shows. Of several control-plane nodes a drill takes the VIP holder, if there is one.\n\n${groups.join('\n')}`;
  const path = join(import.meta.dirname, '../../../docs/reference/drills.md');
  if (process.env.TRIVET_UPDATE_GOLDEN === '1') writeFileSync(path, text);
  expect(readFileSync(path, 'utf8')).toBe(text);
});
