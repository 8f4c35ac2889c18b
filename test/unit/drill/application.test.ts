import { describe, expect, it } from 'vitest';
import { clusterDns } from '../../../src/drill/application/cluster-dns.ts';
import type { Application } from '../../../src/drill/application/exercise.ts';
import { installApplication } from '../../../src/drill/application/install-application.ts';
import type { ClusterStatus } from '../../../src/health/cluster-status.ts';
import { type SimulatedCluster, type SimulatedPod, simulatedCluster } from './simulated-cluster.ts';

const never = new AbortController().signal;

/** Uses the simulated cluster's clock, which advances by 50 ms per request, so that a busy host has no effect. */
function limits({ asked }: SimulatedCluster) {
  return { limitSeconds: 2, pauseMs: 1, nowMs: () => asked.length * 50 };
}

/** For busy hosts. */
const loaded = { timeout: 300_000 };
const namespace = 'trivet-drill-app-d1';
const status: ClusterStatus = {
  cluster: 'test',
  scheme: 'local-care',
  healthy: true,
  problems: [],
  endpoint: { address: '192.0.2.1', port: 6443, keptBy: 'every-node', holders: [], answers: [], asked: 0 },
  machines: [],
  etcd: { topology: 'stacked', members: [], voters: 3, healthy: 3, quorum: 2, spare: 1 },
  leaders: [],
};

function install(cluster: SimulatedCluster, signal = never): Promise<Application> {
  return installApplication({ client: cluster.client, status, id: 'd1', signal }, limits(cluster));
}

function other(changes: Partial<SimulatedPod> & Pick<SimulatedPod, 'name' | 'node'>): SimulatedPod {
  return { namespace: 'kube-system', uid: changes.name, image: 'x:1', owner: 'ReplicaSet', going: false, ready: true, ...changes };
}

const of = (cluster: SimulatedCluster) => cluster.pods.filter((pod) => pod.namespace === namespace && !pod.going);
const cordonedNodes = (cluster: SimulatedCluster) => cluster.nodes.filter(({ unschedulable }) => unschedulable).map(({ name }) => name);

describe('installApplication', loaded, () => {
  it('waits until two replicas serve, and returns their addresses; remove leaves nothing, and is idempotent', async () => {
    const cluster = simulatedCluster({ masters: 3, workers: 2 });
    const application = await install(cluster);
    expect(application).toMatchObject({ nodePort: 31000, clusterIp: '10.96.0.77' });
    expect(of(cluster).map(({ ready, node }) => [ready, node])).toEqual([
      [true, 'w1'],
      [true, 'w2'],
    ]);
    await application.remove();
    await application.remove();
    expect([...cluster.namespaces.keys()]).toEqual([]);
    expect(of(cluster)).toEqual([]);
  });

  it('remove waits for the pods, but not for an aggregated API that is down', async () => {
    const cluster = simulatedCluster({ masters: 3, workers: 2 });
    const application = await install(cluster);
    Object.assign(cluster.faults, { namespaceStays: true, obstacle: 'NamespaceDeletionDiscoveryFailure' });
    await application.remove();
    expect(of(cluster)).toEqual([]);
  });

  it('refuses if the image is missing on a node, unless the kubelet lists only the largest images', async () => {
    const cluster = simulatedCluster({ masters: 3, workers: 2 });
    const [worker1, worker2] = cluster.nodes.slice(3);
    if (worker1 === undefined || worker2 === undefined) throw new Error('workers');
    worker1.images = ['trivet.dev/hello:v1'];
    worker2.images = Array.from({ length: 50 }, (_, index) => `large:${index}`);
    await expect(install(cluster)).rejects.toMatchObject({
      code: 'DRILL_EXERCISE',
      findings: ['w1 lacks trivet.dev/hello:v2'],
      remedy: expect.stringContaining('images import'),
    });
    expect(cluster.asked.filter((line) => !line.startsWith('GET'))).toEqual([]);
  });

  it('refuses if no node can run it', async () => {
    const cluster = simulatedCluster({ masters: 1, workers: 1 });
    for (const node of cluster.nodes) node.ready = false;
    await expect(install(cluster)).rejects.toMatchObject({ findings: ['m1: not Ready', 'w1: not Ready'] });
  });

  it('leaves nothing behind if it does not become ready, and reports the state of its pods', async () => {
    const cluster = simulatedCluster({ masters: 3, workers: 1 });
    cluster.faults.brokenImage = 'trivet.dev/hello:v1';
    await expect(install(cluster)).rejects.toMatchObject({
      code: 'DRILL_EXERCISE',
      message: expect.stringMatching(/2 replicas of v1 are ready: 0 of 2 .*on w1 \(Pending, ErrImagePull, not found\)/),
    });
    expect([...cluster.namespaces.keys()]).toEqual([]);
  });

  it('removes leftovers of killed drills, including their cordons, but not those of users', async () => {
    const cluster = simulatedCluster({ masters: 3, workers: 3 });
    const [worker1, worker2] = cluster.nodes.slice(3);
    if (worker1 === undefined || worker2 === undefined) throw new Error('workers');
    Object.assign(worker1, { unschedulable: true, cordonedBy: 'd0' });
    worker2.unschedulable = true;
    cluster.namespaces.set('trivet-drill-app-d0', { labels: { 'trivet.dev/drill-application': 'd0' }, going: false });
    cluster.namespaces.set('default', { labels: {}, going: false });
    await install(cluster);
    expect(cordonedNodes(cluster)).toEqual(['w2']);
    expect([...cluster.namespaces.keys()]).toEqual(['default', namespace]);
  });

  it('retries after temporary errors, and stops after permanent ones', async () => {
    const cluster = simulatedCluster({ masters: 3, workers: 1 });
    cluster.faults.instead = { match: /./, times: 5, answer: 'unreachable' };
    await install(cluster);
    cluster.faults.instead = { match: /deployments/, times: 2, answer: { status: 503, body: { message: 'etcd leader changed' } } };
    const application = await install(cluster);
    cluster.faults.instead = { match: /deployments/, times: 99, answer: { status: 403, body: { message: 'forbidden' } } };
    await expect(application.exercise('scale', never)).rejects.toMatchObject({
      message: expect.stringContaining('403: forbidden'),
      remedy: expect.stringContaining('cluster-admin'),
    });
    expect(cluster.faults.instead.times).toBe(98);
  });

  it('cleans up when it is stopped', async () => {
    const cluster = simulatedCluster({ masters: 3, workers: 1 });
    cluster.faults.brokenImage = 'trivet.dev/hello:v1';
    await expect(install(cluster, AbortSignal.abort())).rejects.toMatchObject({ code: 'INTERRUPTED' });
    const stop = new AbortController();
    const request: typeof cluster.client.request = (asked) => {
      if (asked.path.includes('/deployments/')) setImmediate(() => stop.abort());
      return cluster.client.request(asked);
    };
    await expect(install({ ...cluster, client: { ...cluster.client, request } }, stop.signal)).rejects.toMatchObject({
      code: 'INTERRUPTED',
    });
    expect([...cluster.namespaces.keys()]).toEqual([]);
  });
});

describe('scale', loaded, () => {
  it('scales to six replicas and back to two', async () => {
    const cluster = simulatedCluster({ masters: 3, workers: 2 });
    const application = await install(cluster);
    expect(await application.exercise('scale', never)).toMatch(/^scaled from 2 to 6 replicas in \d+\.\d s, and back to 2 in \d+\.\d s$/);
    expect(of(cluster)).toHaveLength(2);
  });

  it('reports the actual state after its own limit, or that of the exercise', async () => {
    const cluster = simulatedCluster({ masters: 3, workers: 1 });
    const application = await install(cluster);
    cluster.faults.brokenImage = 'trivet.dev/hello:v1';
    await expect(application.exercise('scale', never)).rejects.toMatchObject({
      code: 'DRILL_EXERCISE',
      message: expect.stringMatching(/6 replicas of v1 are ready: 2 of 6 replicas of v1 are ready, 6 exist/),
    });
    await expect(application.exercise('scale', AbortSignal.timeout(20))).rejects.toMatchObject({ code: 'DRILL_EXERCISE' });
    await application.remove();
    expect(cluster.namespaces.size).toBe(0);
  });
});

describe('rolling-update', loaded, () => {
  it('replaces all replicas and requests each of them; a second update goes back', async () => {
    const cluster = simulatedCluster({ masters: 3, workers: 2 });
    const application = await install(cluster);
    expect(await application.exercise('rolling-update', never)).toMatch(/^updated 2 replicas from v1 to v2, .* each of them answers v2$/);
    expect(of(cluster).map(({ image }) => image)).toEqual(['trivet.dev/hello:v2', 'trivet.dev/hello:v2']);
    expect(cluster.asked.filter((line) => line.includes('/proxy/'))).toHaveLength(2);
    expect(await application.exercise('rolling-update', never)).toContain('from v2 to v1');
  });

  it('fails if the new version does not start, while the old one keeps serving', async () => {
    const cluster = simulatedCluster({ masters: 3, workers: 2 });
    const application = await install(cluster);
    cluster.faults.brokenImage = 'trivet.dev/hello:v2';
    await expect(application.exercise('rolling-update', never)).rejects.toMatchObject({
      message: expect.stringContaining('2 replicas of v2 are ready: 0 of 2 replicas of v2 are ready, 3 exist'),
    });
    expect(of(cluster).filter(({ ready }) => ready)).toHaveLength(2);
  });

  it('fails if a replica answers with the old version', async () => {
    const cluster = simulatedCluster({ masters: 3, workers: 2 });
    const application = await install(cluster);
    cluster.faults.says = 'v1';
    await expect(application.exercise('rolling-update', never)).rejects.toMatchObject({
      message: expect.stringMatching(/answers v2: it answers “hello v1 from hello-\d+”/),
    });
  });
});

describe('self-healing', loaded, () => {
  it('deletes a pod by force and waits for its replacement', async () => {
    const cluster = simulatedCluster({ masters: 3, workers: 2 });
    const application = await install(cluster);
    const before = of(cluster).map(({ uid }) => uid);
    expect(await application.exercise('self-healing', never)).toMatch(
      /^deleted the pod hello-1 on w1 by force; all 2 replicas were ready again after/,
    );
    expect(of(cluster).filter(({ uid }) => before.includes(uid))).toHaveLength(1);
  });

  it('fails without a replacement', async () => {
    const cluster = simulatedCluster({ masters: 3, workers: 2 });
    const application = await install(cluster);
    cluster.faults.brokenImage = 'trivet.dev/hello:v1';
    await expect(application.exercise('self-healing', never)).rejects.toMatchObject({
      message: expect.stringContaining('another replica replaces hello-1: 1 of 2 replicas of v1 are ready'),
    });
  });
});

describe('node-drain', loaded, () => {
  it('evicts the pods of a worker, except those that would be lost, and uncordons it', async () => {
    const cluster = simulatedCluster({ masters: 3, workers: 2 });
    const application = await install(cluster);
    const kept = [
      other({ name: 'proxy', node: 'w1', owner: 'DaemonSet' }),
      other({ name: 'bare', node: 'w1', owner: 'none' }),
      other({ name: 'metrics', node: 'w1', emptyDir: true }),
      other({ name: 'bare2', node: 'w2', owner: 'none' }),
      other({ name: 'bare3', node: 'w2', owner: 'none' }),
      other({ name: 'bare4', node: 'w2', owner: 'none' }),
    ];
    cluster.pods.push(...kept, other({ name: 'coredns', node: 'w1' }));
    const words = await application.exercise('node-drain', never);
    expect(words).toMatch(/^drained w1 in .*: 2 pods evicted, .*not evicted, .*: kube-system\/bare, kube-system\/metrics; uncordoned/);
    expect(of(cluster).map(({ node }) => node)).toEqual(['w2', 'w2']);
    expect(cluster.pods.map(({ name }) => name)).not.toContain('coredns');
    expect(cluster.pods).toEqual(expect.arrayContaining(kept));
    expect(cordonedNodes(cluster)).toEqual([]);
  });

  it('evicts a pod that tolerates the cordon only once', async () => {
    const cluster = simulatedCluster({ masters: 3, workers: 1 });
    const request: typeof cluster.client.request = (asked) => {
      const evicted = /pods\/(agent\w*)\/eviction/.exec(asked.path)?.[1];
      if (evicted) cluster.pods.push(other({ name: `${evicted}x`, node: 'w1' }));
      return cluster.client.request(asked);
    };
    const application = await install({ ...cluster, client: { ...cluster.client, request } });
    cluster.pods.push(other({ name: 'agent', node: 'w1' }));
    expect(await application.exercise('node-drain', never)).toContain('3 pods evicted');
    expect(cluster.pods.map(({ name }) => name)).toContain('agentx');
  });

  it('moves the replicas of a single worker to control-plane nodes', async () => {
    const cluster = simulatedCluster({ masters: 3, workers: 1 });
    const application = await install(cluster);
    expect(of(cluster).map(({ node }) => node)).toEqual(['w1', 'w1']);
    await application.exercise('node-drain', never);
    expect(of(cluster).every(({ node }) => node?.startsWith('m'))).toBe(true);
  });

  it('never cordons the last usable node', async () => {
    const cluster = simulatedCluster({ masters: 3, workers: 1 });
    const application = await install(cluster);
    for (const node of cluster.nodes) if (node.master) node.ready = false;
    await expect(application.exercise('node-drain', never)).rejects.toMatchObject({
      message: 'no node can be drained: its pods could not run elsewhere',
      findings: ['m1: not Ready', 'm2: not Ready', 'm3: not Ready', 'w1: may be used'],
    });
    expect(cluster.asked.filter((line) => line.startsWith('PATCH /api/v1/nodes'))).toEqual([]);
  });

  it('reports the disruption budget that blocks it; remove uncordons the node', async () => {
    const cluster = simulatedCluster({ masters: 3, workers: 2 });
    const application = await install(cluster);
    cluster.pods.push(other({ name: 'database', node: 'w1' }));
    cluster.faults.protectedPod = 'database';
    await expect(application.exercise('node-drain', never)).rejects.toMatchObject({
      code: 'DRILL_EXERCISE',
      message: expect.stringContaining('kube-system/database may not be evicted (simulated 429)'),
      remedy: expect.stringContaining('poddisruptionbudgets'),
    });
    expect(cordonedNodes(cluster)).toEqual(['w1']);
    await application.remove();
    expect(cordonedNodes(cluster)).toEqual([]);
    expect(cluster.namespaces.size).toBe(0);
  });

  it('remove continues after a failure, and reports what is left and how to remove it', async () => {
    const cluster = simulatedCluster({ masters: 3, workers: 2 });
    const application = await install(cluster);
    cluster.pods.push(other({ name: 'database', node: 'w1' }));
    cluster.faults.protectedPod = 'database';
    await expect(application.exercise('node-drain', never)).rejects.toThrow();
    cluster.faults.namespaceStays = true;
    await expect(application.remove()).rejects.toMatchObject({
      code: 'DRILL_EXERCISE',
      findings: [expect.stringContaining(`the namespace ${namespace} is deleted: it is still being deleted`)],
      remedy: expect.stringContaining(`kubectl delete namespace ${namespace}`),
    });
    expect(cordonedNodes(cluster)).toEqual([]);
  });

  it('uncordons a node even if the answer to the cordon was lost', async () => {
    const cluster = simulatedCluster({ masters: 3, workers: 2 });
    const application = await install(cluster);
    cluster.faults.instead = { match: /PATCH \/api\/v1\/nodes/, times: 999, answer: 'unreachable' };
    await expect(application.exercise('node-drain', never)).rejects.toMatchObject({
      message: expect.stringContaining('the API cordons w1: no apiserver answers'),
    });
    const [worker] = cluster.nodes.slice(3);
    if (worker === undefined) throw new Error('worker');
    Object.assign(worker, { unschedulable: true, cordonedBy: 'd1' });
    cluster.faults.instead.times = 0;
    await application.remove();
    expect(cordonedNodes(cluster)).toEqual([]);
  });
});

describe('clusterDns', loaded, () => {
  it('returns the address of the Service and a fully qualified name, and refuses without one', async () => {
    const cluster = simulatedCluster({ masters: 1, workers: 1 });
    const answer = { status: 200, body: { spec: { clusterIP: '10.96.0.10' } } };
    cluster.faults.instead = { match: /kube-dns/, times: 1, answer };
    expect(await clusterDns(cluster.client, { domain: 'example.local', signal: never })).toEqual({
      server: '10.96.0.10',
      name: 'kubernetes.default.svc.example.local',
    });
    cluster.faults.instead = { match: /kube-dns/, times: 1, answer: { status: 200, body: { spec: {} } } };
    await expect(clusterDns(cluster.client, { domain: 'x', signal: never })).rejects.toMatchObject({ code: 'DRILL_EXERCISE' });
  });
});
