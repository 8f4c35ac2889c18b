/** The named add-ons on a lab without a registry, through the life of a cluster that is in use: about 35 minutes. Stores its figures for bench/. */

import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { addonsSchema } from '../../bench/parts/addons-result.ts';
import { saveResult } from '../../bench/parts/results.ts';
import { surroundings } from '../../bench/parts/surroundings.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { enterLab, runInLab } from '../../src/lab/run-in-lab.ts';
import { withoutAddon } from '../../src/spec/edit-addons.ts';
import { defaultKubernetesVersion } from '../../src/versions/versions.ts';
import { commandClock, emit, expectNothingToChange, healthyStatus, onHost, outputOf, trivet, trivetOk, until } from '../lab/on-lab.ts';
import { addonLab, jobsOf } from '../lab/parts/addon-lab.ts';
import { addonSuite } from '../lab/parts/addon-suite.ts';
import { endLabAfterAll, keptLab } from '../lab/parts/end-lab.ts';
import { fill, harmingNothing, type Losses } from '../lab/parts/in-use.ts';
import { drillAnnouncer, expectBalanced, metallb, onMasters } from '../lab/parts/load-balancer.ts';
import { olderPatch, twoPatches } from '../lab/parts/two-patches.ts';

const name = 'addons';
const { file, set, run, kubectl, bundle, refusal, query, expectTargets } = addonLab(name);
const hosts = ['m1', 'm2', 'm3', 'w1'];
const named = ['metrics-server', 'monitoring', 'local-path', 'metallb'];
const patiently = { timeout: 240_000, interval: 2000 };
const figures: Record<string, unknown> = {};
const step = (what: string, work: () => Promise<void>, losses?: Losses) =>
  test(what, async () => void (await harmingNothing(name, work, losses)));
const curl = async (...args: string[]) => (await runInLab(name, ['curl', '-sk', '--noproxy', '*', '-m', '3', ...args])).stdout;
const addonStates = async () =>
  (await healthyStatus(file)).addons.flatMap(({ state, inFile }: { state: string; inFile: boolean }) => (inFile ? state : []));
const expectReady = () => expect.poll(addonStates, patiently).toEqual(named.map(() => 'ready'));
const expectTop = () => expect.poll(async () => (await kubectl('top nodes')).match(/^\w+(?= +\d+m)/gm), patiently).toEqual(hosts);

/** The last state of each alert at the receiver. */
const received = new Map<string, string>();
const firing = () => [...received].flatMap(([alert, state]) => (state === 'firing' ? [alert] : [])).sort();

beforeAll(async () => {
  if ((await keptLab(name)) === undefined) {
    await labDown(name, { emit });
    await labUp({ name, shape: { masters: 3, workers: 1, etcd: 0, lb: 0 }, bundle: await twoPatches(), emit });
    set('kubernetes.version', olderPatch);
    const receivers = [{ webhook: 'http://192.0.2.1:9999/t0ken' }];
    set('addons', ['metrics-server', { name: 'monitoring', receivers }, 'local-path', metallb]);
    expect(await refusal('up', '--dry-run')).toContain('--addon metallb');
    await bundle('--helm');
  }
  const server = `http.createServer(async (request, response) => { console.log((await request.toArray()).join('').trim()); response.end(); }).listen(9999)`;
  const [program = '', ...args] = enterLab(name, ['timeout', '--foreground', '7200', process.execPath, '-e', server]);
  const receiver = spawn(program, args);
  createInterface(receiver.stdout).on('line', (line) => {
    for (const { labels, status } of JSON.parse(line).alerts)
      received.set(`${labels.alertname} ${labels.host ?? labels.member ?? ''}`.trim(), status);
  });
  return () => receiver.kill();
}, 90 * 60_000);
endLabAfterAll(name, file);
afterAll(async () => {
  console.log(figures);
  const { data } = addonsSchema.safeParse({ ...figures, on: await surroundings() });
  if (data !== undefined) await saveResult('addons', data);
});

async function idleSeconds(): Promise<number[]> {
  const times = [];
  for (let round = 0; round < 5; round++) {
    const start = commandClock();
    expect(await run('up')).toContain('nothing to change');
    times.push((commandClock() - start) / 1000);
  }
  return times;
}

test('up creates the cluster with its add-ons, and kubectl top answers', async () => {
  const { log } = JSON.parse(await run('up', '-o', 'json'));
  const events = readFileSync(log, 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const end = (phase?: string) => (Date.parse(events.findLast((event) => event.phase === phase).at) - Date.parse(events[0].at)) / 1000;
  Object.assign(figures, { cluster: end('finish'), ready: end('install-addons') - end('finish') });
  expect(await addonStates()).toEqual(named.map(() => 'ready'));
  await expectTop();
  expect(`${readFileSync(log)}${await outputOf(name, 'm1', 'cat /var/lib/trivet/cluster.yaml')}`).not.toContain('t0ken');
});

test('both servers scrape everything, and the network gets no metrics without a certificate', async () => {
  for (const host of ['w1', 'm3']) await expectTargets(host, jobsOf(3, 4));
  const rules = ['rules.yaml', 'grafana.json'].map((path) => readFileSync(`src/addons/monitoring/${path}`, 'utf8')).join();
  const known = (await query('w1', 'group by (__name__) ({host="m1"})')).map(({ metric }) => metric.__name__);
  expect(rules.match(/\b(etcd|trivet|node|pod|apiserver|leader)_\w+/g)?.filter((metric) => !known.includes(metric))).toEqual([]);
  expect(await curl('https://192.0.2.13:19443/metrics/trivet')).toContain('No required SSL certificate');
  for (const port of [2381, 19090, 19093, 19094, 19100]) expect(await curl(`http://192.0.2.13:${port}/metrics`)).toBe('');
  expect(JSON.parse(await outputOf(name, 'w1', 'curl -s 127.0.0.1:19093/api/v2/status')).cluster.peers).toHaveLength(2);
  await expect.poll(async () => (await trivet(['doctor', '-f', file])).stdout, patiently).not.toMatch(/add-on|alert|trivet-metrics/);
});

test('a kubelet gets no certificate for the address of another host', async () => {
  const ask = (title: string, address: string) => `request=$(openssl req -new -newkey rsa:2048 -nodes -keyout /dev/null -config /dev/null \
-subj /O=system:nodes/CN=system:node:w1 -addext subjectAltName=DNS:w1,IP:${address} | base64 -w0)
kubectl --kubeconfig /etc/kubernetes/kubelet.conf create --validate=false -f - <<< "kind: CertificateSigningRequest
apiVersion: certificates.k8s.io/v1
metadata: { name: ${title} }
spec: { request: $request, signerName: kubernetes.io/kubelet-serving, usages: [digital signature, server auth] }"`;
  await outputOf(name, 'w1', `${ask('a-foreign', '192.0.2.11')} && ${ask('b-own', '192.0.2.21')}`);
  await expect.poll(() => kubectl('get csr b-own'), patiently).toContain('Issued');
  expect(await kubectl('get csr a-foreign')).toContain('Pending');
  await kubectl('delete csr a-foreign b-own');
});

const starts = () => kubectl('exec keeper-0 -- busybox cat /data/starts');

test('a claim is bound, and its data survive the pod', async () => {
  await kubectl(`apply -f - <<< 'apiVersion: apps/v1
kind: StatefulSet
metadata: { name: keeper }
spec:
  selector: { matchLabels: { app: keeper } }
  volumeClaimTemplates: [{ metadata: { name: data }, spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } } }]
  template:
    metadata: { labels: { app: keeper } }
    spec: { ${onMasters}, nodeSelector: { kubernetes.io/hostname: m2 }, containers: [{ name: a, image: "busybox:1.37.0",
      volumeMounts: [{ name: data, mountPath: /data }], command: [sh, -c, "echo start >> /data/starts; exec busybox sleep 86400"] }] }'`);
  await expect.poll(starts, patiently).toContain('start');
  const before = await starts();
  await kubectl('delete pod keeper-0');
  await expect.poll(starts, patiently).toBe(`${before}\nstart`);
});

test('a healthy cluster fires no alert, and has nothing to change', async () => {
  await expectNothingToChange(file);
  expect(received).toEqual(new Map());
});

test('a LoadBalancer address answers, and a drill measures its gap', async () => {
  await expectBalanced(name);
  const megabytes = async (programs: string) => {
    const command = `grep -lsE '^(${programs})' /proc/[0-9]*/comm | sed s/comm/status/ | xargs -r awk '/^VmRSS/ { sum += $2 } END { print sum }'`;
    return (await Promise.all(hosts.map((host) => outputOf(name, host, command)))).reduce(
      (sum, text) => sum + (Number(text) * 1024) / 1e6,
      0,
    );
  };
  Object.assign(figures, {
    memory: await megabytes('prometheus|alertmanager|node-exporter|nginx'),
    apiservers: await megabytes('kube-apiserver'),
  });
  await drillAnnouncer(name, 'm2', (gap) => Object.assign(figures, { gap }));
});

test('the power-off of a control-plane node with a Prometheus fires alerts, which resolve', async () => {
  // The drill fires alerts too.
  await expectReady();
  await expect.poll(firing, patiently).toEqual([]);
  const since = (start: number) => () => (commandClock() - start) / 1000;
  const seconds = since(commandClock());
  await trivetOk('lab', 'power', 'off', 'm3', '--name', name);
  try {
    [figures.alert, figures.notReady] = await Promise.all([
      until('four alerts', 60, async () => firing().length >= 4).then(seconds),
      until('m3 is NotReady', 60, async () => (await kubectl('get node m3')).includes('NotReady'), 2000).then(seconds),
    ]);
    expect(firing()).toEqual(['ApiserverDown m3', 'EtcdMemberDown m3', 'NoFailureTolerated', 'NodeDown m3']);
    expect((await trivet(['status', '-f', file])).stdout).toContain('alert NoFailureTolerated');
  } finally {
    await trivetOk('lab', 'power', 'on', 'm3', '--name', name);
  }
  await expect.poll(firing, patiently).toEqual([]);
  await expectReady();
});

test('a missing line removes nothing, and --again restores a deleted object', async () => {
  const text = readFileSync(file, 'utf8');
  writeFileSync(
    file,
    named.reduce((edited, addon) => withoutAddon(edited, addon) ?? '', text),
  );
  const { stdout, stderr } = await trivet(['plan', '-f', file]).finally(() => writeFileSync(file, text));
  expect([stdout, stderr]).toEqual([expect.stringMatching(/nothing to/i), expect.stringContaining('trivet addon remove metallb')]);
  await kubectl('-n local-path-storage delete deployment local-path-provisioner');
  expect(await trivetOk('addon', 'list', '-f', file)).toContain('local-path-provisioner is missing');
  await run('addon', 'add', 'local-path', '--again');
  await expectReady();
});

// Only now: two cores do not carry these applications, the add-ons and the clients of a drill.
test('the add-ons stay ready among the applications of others', async () => {
  await fill(name);
  await expectReady();
});

step('after an upgrade, a node that joins again gets the images, its certificate and Prometheus', async () => {
  await run('upgrade', defaultKubernetesVersion);
  await run('replace', 'w1');
  await expectReady();
  await expectTop();
  await expectTargets('w1', jobsOf(3, 4));
  for (const host of ['m1', 'w1'])
    expect(await outputOf(name, host, `ctr -n k8s.io images ls -q 'labels."io.cri-containerd.pinned"==pinned'`)).toContain(
      'metallb/speaker',
    );
  await expectNothingToChange(file);
});

test('an idle up with add-ons changes nothing', async () => {
  figures.idleWith = await idleSeconds();
});

step(
  'their removal keeps the volume of the user, and leaves nothing on the hosts',
  async () => {
    const { destroys } = JSON.parse(await run('addon', 'remove', ...named, '--delete-data', '-o', 'json'));
    expect(destroys).toContain('the external address of Service default/front');
    expect(await starts()).toContain('start\nstart');
    expect(await kubectl('get crd,apiservices,clusterroles,cm,ds,deploy -A -o name')).not.toMatch(
      /metallb|prometheus|local-path|metrics-server|trivet-addon/,
    );
    const left = 'ls -d /etc/trivet/{metrics,monitoring} /var/lib/trivet-monitoring';
    for (const host of hosts) expect((await onHost(name, host, left)).stdout).toBe('');
    await healthyStatus(file);
  },
  { deleted: ['kube-system/metrics-server'] },
);

test('an idle up without add-ons changes nothing', async () => {
  figures.idleWithout = await idleSeconds();
});

addonSuite(name, step);
