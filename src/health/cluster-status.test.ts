/** clusterStatus: what counts as healthy under each scheme; statusText: its output. */

import { describe, expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../test/fake-host/rehearsal.ts';
import { statusText } from '../cli/status-text.ts';
import type { BalancerHealth } from '../components/balancer/balancer-health.ts';
import type { Cluster } from '../model/cluster.ts';
import { type ClusterFacts, hasBalancer } from './cluster-facts.ts';
import { clusterJudges } from './cluster-judges.ts';
import { clusterStatus } from './cluster-status.ts';
import type { HostHealth } from './host-health.ts';

const file = clusterFile({ masters: 3, workers: 1 });
const vip = bind(specOf(file), undefined);
const lbs = ['lb1', 'lb2'].map((name, index) => `    - { name: ${name}, address: 192.0.2.${31 + index}, roles: [lb] }\n`).join('');
const pair = bind(specOf(`${file}${lbs}`.replace('spec:\n', 'spec:\n  scheme: external-pair\n')), undefined);
const external = bind(specOf(file.replace('spec:\n', 'spec:\n  scheme: external\n')), undefined);
const local = bind(
  specOf(file.replace('spec:\n', 'spec:\n  scheme: local-proxy\n').replace('  controlPlaneEndpoint: { address: 192.0.2.100 }\n', '')),
  undefined,
);
const care = bind(
  specOf(file.replace('spec:\n', 'spec:\n  scheme: local-care\n').replace('  controlPlaneEndpoint: { address: 192.0.2.100 }\n', '')),
  undefined,
);

const restored = { unit: 'active', missing: [] };
const healthyHost: HostHealth = {
  containerd: 'active',
  kubelet: 'active',
  keepalived: 'active',
  apiserver: 200,
  holdsVip: false,
  endpoint: 200,
  kernel: restored,
};
const member = (name: string, more = {}) => ({
  id: 'a1',
  name,
  clientUrl: '',
  peerUrl: '',
  learner: false,
  healthy: true,
  leader: name === 'm2',
  version: '3.6.5',
  dbBytes: 5e6,
  dbBytesInUse: 4e6,
  quotaBytes: 0,
  errors: [],
  ...more,
});
const backend = (name: string, state = 'UP') => ({ name, state, sinceSeconds: 60, lastCheck: 'L7OK/200' });
const balancer = (more: Partial<BalancerHealth> = {}): BalancerHealth => ({
  unit: 'active',
  backends: ['m1', 'm2', 'm3'].map((name) => backend(name)),
  ...more,
});

/** A healthy cluster; `hosts` overrides the health of single hosts. */
function gathered(
  hosts: Readonly<Record<string, Partial<HostHealth> | string>> = {},
  more: Partial<ClusterFacts> = {},
  cluster: Cluster = vip,
): ClusterFacts {
  const holder = cluster.scheme.vipHosts(cluster)[0]?.name;
  const health = (name: string) => {
    const different = hosts[name];
    return typeof different === 'string' ? different : { ...healthyHost, holdsVip: name === holder, ...different };
  };
  return {
    hosts: new Map(cluster.hosts.map(({ name }) => [name, health(name)])),
    nodes: ['m1', 'm2', 'm3', 'w1'].map((name) => ({
      name,
      internalAddress: undefined,
      podCidr: undefined,
      annotations: {},
      ready: true,
      labels: {},
      taints: [],
      kubeletVersion: 'v1.34.4',
      runtimeVersion: 'containerd://1.7.24',
      cordoned: false,
      pressures: [],
    })),
    members: ['m1', 'm2', 'm3'].map((name) => member(name)),
    leaders: [],
    balancers: new Map(cluster.hosts.filter((host) => hasBalancer(cluster, host)).map(({ name }) => [name, balancer()])),
    ...more,
  };
}

describe('clusterStatus', () => {
  test.each([
    ['vip-on-masters', vip],
    ['external-pair', pair],
    ['external', external],
    ['local-proxy', local],
    ['local-care', care],
  ])('%s: a complete cluster is healthy, and one member may fail', (_, cluster) => {
    const status = clusterStatus(cluster, gathered({}, {}, cluster));
    expect(status).toMatchObject({ healthy: true, problems: [], endpoint: { asked: 4 } });
    expect(status.etcd).toMatchObject({ voters: 3, healthy: 3, quorum: 2, spare: 1 });
  });

  test('an unreachable host, an apiserver that does not serve, a missing node: each is reported once', () => {
    const facts = gathered({ m2: 'no route to host', m3: { apiserver: 0 } });
    const status = clusterStatus(vip, { ...facts, nodes: facts.nodes.filter((node) => node.name !== 'w1') });
    expect(status.problems).toEqual([
      'm2: unreachable: no route to host',
      'w1: not a node of the cluster',
      'm3: the apiserver is not ready (no answer)',
    ]);
  });

  test('the remedy for a NotReady node depends on whether its host is reachable', () => {
    const facts = gathered({ m2: 'no route to host' });
    const nodes = facts.nodes.map((node) => ({ ...node, ready: !['m2', 'w1'].includes(node.name) }));
    const { findings } = clusterStatus(vip, { ...facts, nodes });
    expect(findings?.filter(({ check }) => check === 'nodes').map(({ remedy }) => remedy)).toEqual([
      'make m2 reachable first',
      'kubectl describe node w1',
    ]);
  });

  test('if no apiserver answers, the nodes are not reported missing one by one', () => {
    const silent = { apiserver: 0, endpoint: 0 };
    const { problems, machines } = clusterStatus(
      vip,
      gathered({ m1: silent, m2: silent, m3: silent, w1: { endpoint: 0 } }, { nodes: [], members: [] }),
    );
    expect(machines.map(({ node }) => node)).toEqual(['unknown', 'unknown', 'unknown', 'unknown']);
    expect(problems).toContain('no apiserver lists the nodes');
    expect(problems).toContain('etcd: no member answers (3 expected)');
    expect(problems.filter((line) => line.includes('not a node'))).toEqual([]);
  });

  test('hosts that lack CPU time are named where they may explain errors', () => {
    const cpu = { load: 50, processors: 2, waiting: 95 };
    const warnings = (apiserver: number) =>
      clusterStatus(vip, gathered({ m1: { cpu, apiserver } })).findings?.flatMap(({ severity, message }) =>
        severity === 'warning' ? [message] : [],
      );
    expect(warnings(0)).toEqual(['m1 lacks CPU time (load 50 on 2 processors): this may explain the errors']);
    expect(warnings(200)).toEqual([]);
  });

  test('a controller manager that is not running is a warning: another one is the leader', () => {
    const controllers = { 'kube-controller-manager': false, 'kube-scheduler': true };
    const status = clusterStatus(vip, gathered({ m2: { controllers }, w1: { controllers } }));
    expect(status).toMatchObject({ healthy: true, findings: [{ host: 'm2', message: 'kube-controller-manager is not running' }] });
  });

  test('state missing from the kernel is an error that names it, and so is a stopped kernel-state', () => {
    const missing = ['pod-network:table ip trivet-pods', 'kube-proxy:table ip kube-proxy'];
    const status = clusterStatus(
      vip,
      gathered({ w1: { kernel: { unit: 'active', missing } }, m1: { kernel: { unit: 'failed', missing: [] } } }),
    );
    expect(status.healthy).toBe(false);
    expect(status.problems).toEqual([
      'm1: trivet-kernel-state.service is not running (failed)',
      'w1: missing in the kernel: table ip trivet-pods, table ip kube-proxy (pod-network, kube-proxy)',
    ]);
  });

  test('a cluster built by an older trivet is healthy, with a warning that suggests up', () => {
    const old = { kernel: { unit: 'absent', missing: [] } };
    const status = clusterStatus(vip, gathered({ m1: old }));
    expect(status).toMatchObject({ healthy: true, findings: [{ severity: 'warning', host: 'm1', remedy: 'trivet up installs it' }] });
    const hosts = vip.hosts.map((host) => ({ ...host, adopted: true as const }));
    expect(clusterStatus({ ...vip, hosts }, gathered({ w1: old })).findings).toEqual([]);
  });

  test('an apiserver that serves a younger cluster than the others is an error', () => {
    const [real, empty] = [{ servesSince: '2026-01-01T00:00:00Z' }, { servesSince: '2027-01-01T00:00:00Z' }];
    expect(clusterStatus(vip, gathered({ m1: real, m2: real })).healthy).toBe(true);
    expect(clusterStatus(vip, gathered({ m1: empty, m2: real, m3: real })).findings).toMatchObject([{ check: 'same-data', host: 'm1' }]);
  });

  test('a holder that was not to be checked is not missed: the gate before it leaves it out', () => {
    const seen = gathered();
    const others = new Map([...seen.hosts].filter(([name]) => name !== 'm1'));
    expect(clusterStatus(vip, { ...seen, hosts: others }).problems).toEqual([]);
  });

  test('two holders of the virtual IP are a lasting problem, for which up fails', () => {
    const seen = { ...gathered({ m2: { holdsVip: true } }), cluster: vip };
    expect(clusterJudges['virtual-ip']?.(seen)).toMatchObject([{ lasting: true }]);
  });

  test('two holders of the virtual IP, none, and a dead keepalived are errors', () => {
    expect(clusterStatus(vip, gathered({ m2: { holdsVip: true } })).problems).toEqual(['m1 and m2 all hold the virtual IP 192.0.2.100']);
    expect(clusterStatus(vip, gathered({ m1: { holdsVip: false, keepalived: 'failed' } })).problems).toEqual([
      'no host holds the virtual IP 192.0.2.100',
      'm1: keepalived is not running (failed)',
    ]);
  });

  test('an endpoint that a node cannot reach is an error under every scheme', () => {
    for (const cluster of [vip, pair, external, local]) {
      const status = clusterStatus(cluster, gathered({ w1: { endpoint: 0 } }, {}, cluster));
      expect(status.problems).toEqual([`w1: no answer from the endpoint ${cluster.endpoint.address}:6443`]);
    }
  });

  test('lb hosts are not nodes: no node or kubelet is expected, but keepalived must run', () => {
    const bare = { containerd: '', kubelet: 'inactive', apiserver: 0, endpoint: 0 };
    const status = clusterStatus(pair, gathered({ lb1: { ...bare, holdsVip: true }, lb2: { ...bare, keepalived: 'inactive' } }, {}, pair));
    expect(status.machines.find(({ name }) => name === 'lb2')).toMatchObject({ node: undefined, kubelet: '', apiserver: undefined });
    expect(status.problems).toEqual(['lb2: keepalived is not running (inactive)']);
  });

  test('balancers: not running, missing backend, wrong backend state; a dead apiserver is reported once', () => {
    const balancers = new Map([
      ['m1', balancer({ unit: 'failed', backends: undefined })],
      ['m2', balancer({ backends: [backend('m1'), backend('m2'), backend('m9')] })],
      ['m3', balancer({ backends: [backend('m1', 'DOWN'), backend('m2'), backend('m3')] })],
      ['w1', balancer({ unit: 'active', backends: undefined })],
    ]);
    expect(clusterStatus(local, gathered({}, { balancers }, local)).problems).toEqual([
      'm1: the load balancer is not running (failed)',
      'm2: the load balancer does not know m3',
      'm2: the load balancer still has m9, not a control-plane node in the cluster file',
      'm3: the load balancer considers m1 down, but the apiserver there serves',
    ]);
    const settling = (sinceSeconds: number, others: string) => {
      const views = [{ ...backend('m1', 'DOWN'), sinceSeconds }, backend('m2', others), backend('m3', others)];
      const { findings = [] } = clusterStatus(local, gathered({}, { balancers: new Map([['m1', balancer({ backends: views })]]) }, local));
      return findings.map((problem) => problem.settling);
    };
    expect([settling(59, 'UP'), settling(60, 'UP'), settling(59, 'DOWN')]).toEqual([[true], [false], [false]]);
    const down = new Map([['m1', balancer({ backends: [backend('m1'), backend('m2', 'DOWN'), backend('m3')] })]]);
    expect(clusterStatus(local, gathered({ m2: 'no route to host' }, { balancers: down }, local)).problems).toEqual([
      'm2: unreachable: no route to host',
    ]);
  });

  test('etcd: an unhealthy member, a learner, a missing member; learners have no vote', () => {
    const members = [member('m1', { healthy: false }), member('m2', { learner: true })];
    const status = clusterStatus(vip, gathered({}, { members }));
    expect(status.problems).toEqual([
      'etcd member m1 does not answer',
      'etcd member m2 is still a learner',
      'm3 is a control-plane node without an etcd member',
    ]);
    expect(status.etcd).toMatchObject({ voters: 1, healthy: 0, quorum: 1, spare: 0 });
    expect(clusterStatus(vip, gathered({}, { members: [] })).etcd).toMatchObject({ voters: 0, quorum: 0, spare: 0 });
  });

  test('a controller manager without a leader is an error', () => {
    const lease = {
      of: 'kube-controller-manager',
      holder: 'm1',
      since: undefined,
      renewedSecondsAgo: 40,
      current: false,
      transitions: 1,
    } as const;
    expect(clusterStatus(vip, gathered({}, { leaders: [lease] })).problems).toEqual([
      'no kube-controller-manager is the leader: its lease has expired',
    ]);
  });
});

describe('statusText', () => {
  const lease = (of: 'kube-controller-manager' | 'kube-scheduler', holder: string) => ({
    of,
    holder,
    since: undefined,
    renewedSecondsAgo: 1,
    current: true,
    transitions: 0,
  });
  const leaders = [lease('kube-controller-manager', 'm3'), lease('kube-scheduler', 'm1')];

  test('vip-on-masters: VIP holder, leaders and problems', () => {
    const facts = gathered({ m2: 'no route to host', w1: { apiserver: 0 } }, { leaders });
    expect(
      statusText(clusterStatus(vip, facts)),
    ).toBe(`HOST  ROLES   ADDRESS     NODE   KUBELET      CONTAINERD  APISERVER  ETCD    ENDPOINT
m1    master  192.0.2.11  Ready  active       active      ready      member  virtual IP
m2    master  192.0.2.12  Ready  unreachable  -           -          leader
m3    master  192.0.2.13  Ready  active       active      ready      member
w1    worker  192.0.2.21  Ready  active       active      -          -

endpoint  https://192.0.2.100:6443 (vip-on-masters/none), on m1; reached by 3 of 3 nodes
etcd      stacked: 3 of 3 voting members healthy, quorum 2; tolerates 1 more failure
leaders   controller-manager m3, scheduler m1
rehearsal is unhealthy:
  m2: unreachable: no route to host
    check its power, its network and the login: ssh root@192.0.2.12; if it is gone for good: trivet replace m2 ADDRESS, or trivet remove m2
`);
  });

  test('external-pair: load balancer hosts', () => {
    const balancers = new Map([
      ['lb1', balancer()],
      ['lb2', balancer({ backends: [backend('m1'), backend('m2', 'DOWN'), backend('m3')] })],
    ]);
    const text = statusText(clusterStatus(pair, gathered({ m2: { apiserver: 500 } }, { balancers }, pair)));
    expect(text).toContain('m2    master  192.0.2.12  Ready  active   active      500        -          leader\n');
    expect(text).toContain('lb1   lb      192.0.2.31  -      -        -           -          3 of 3 up  -       virtual IP\n');
    expect(text).toContain('lb2   lb      192.0.2.32  -      -        -           -          2 of 3 up  -\n');
    expect(text).toContain('(external-pair/haproxy), on lb1; reached by 4 of 4 nodes\n');
  });

  test('an endpoint without a VIP holder', () => {
    expect(statusText(clusterStatus(local, gathered({}, {}, local)))).toContain(
      'endpoint  https://127.0.0.1:6443 on each node (local-proxy/haproxy), load balancer running on 4 of 4; reached by 4 of 4 nodes\n',
    );
    expect(statusText(clusterStatus(care, gathered({}, {}, care)))).toContain(
      'endpoint  https://10.103.97.2:6443 on each node (local-care/nft), load balancer running on 4 of 4; reached by 4 of 4 nodes\n',
    );
    expect(statusText(clusterStatus(external, gathered({}, {}, external)))).toContain(
      'endpoint  https://192.0.2.100:6443, your own load balancer; reached by 4 of 4 nodes\n',
    );
  });
});
