/** Under default settings, a slow process costs no connection, a dead node no work, and a lost disk no cluster. About 6 minutes. */

import { expect, test } from 'vitest';
import { powerOff, powerOn } from '../../../src/lab/power.ts';
import { emit, healthyStatus, onHost, outputOf, printedByTrivet, trivet, until } from '../../lab/on-lab.ts';
import { defaultsLab } from '../../lab/parts/defaults-lab.ts';
import { drillFlags, expectDrill } from '../../lab/parts/expect-drill.ts';
import { hello, job, object, pods } from '../../lab/parts/outcome-lab.ts';
import { pauseApiserver } from '../../lab/parts/pause-apiserver.ts';

const { name, file, run, kubectl, given } = defaultsLab();
const mark = 'cluster-autoscaler.kubernetes.io/safe-to-evict';
const unreachable = { key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoExecute' };
const secondsOf = (what: string) =>
  kubectl(`get ${what} -o 'jsonpath={..spec.tolerations[?(@.key=="${unreachable.key}")].tolerationSeconds}'`);

test.for([1.5, 4])('an apiserver that pauses for %s s keeps its connections', (seconds) => pauseApiserver(name, 'm2', seconds));

test('only the pods of Deployments leave a dead node early, unless they are marked', async () => {
  await given(
    object('apps/v1', 'Deployment', 'web', { spec: pods('web') }),
    object('apps/v1', 'Deployment', 'own', { spec: pods('own', { tolerations: [{ ...unreachable, tolerationSeconds: 300 }] }) }),
    object('v1', 'Pod', 'bare', { spec: { containers: [hello] } }),
    job('work', 'sleep 600'),
  );
  const all = () => Promise.all(['pods -l app=web', 'pods -l app=own', 'pod bare', 'pods -l app=work'].map(secondsOf));
  await until('all pods exist', 10, async () => !(await all()).includes(''));
  expect(await all()).toEqual(['15', '300', '338', '338']);
  await kubectl(`annotate pods -l app=web ${mark}=false`);
  expect(await secondsOf('pods -l app=web')).toBe('338');
});

test('up gives a pod from before the policy its time back', async () => {
  await kubectl('delete mutatingadmissionpolicybinding trivet-node-failover');
  await given(object('v1', 'Pod', 'older', { spec: { containers: [hello], tolerations: [{ ...unreachable, tolerationSeconds: 15 }] } }));
  await run('up');
  expect(await secondsOf('pod older')).toBe('338');
  await kubectl('get mutatingadmissionpolicybinding trivet-node-failover');
});

test("worker-power-off names the pods at risk and leaves them alive, while a Deployment's pod moves", async () => {
  await given(object('apps/v1', 'Deployment', 'moves', { spec: pods('moves') }));
  await kubectl('rollout status deployment/moves --timeout 100s');
  const nodeOf = () => kubectl("get pods -l app=moves -o 'jsonpath={..nodeName}'");
  const uids = () => kubectl("-n shop get pods -l '!app' -o 'jsonpath={.items[*].metadata.uid} {..deletionTimestamp}'");
  const before = await uids();
  expect([await nodeOf(), before.split(' ').length]).toEqual(['w1', 2]);
  await expectDrill(async () => (await trivet(['drill', 'run', 'worker-power-off', '--hold', '45', '-f', file, ...drillFlags])).stdout);
  expect(printedByTrivet.at(-1)).toMatch(/at risk .*shop\/debug-w1.*shop\/report-/);
  expect(await uids()).toBe(before);
  expect(await nodeOf()).toMatch(/m\d/);
  await healthyStatus(file);
});

test('the first node founds no empty cluster when it loses its data in a power cut, and boots first', async () => {
  const masters = ['m1', 'm2', 'm3'];
  const switchAll = (power: typeof powerOn | typeof powerOff, hosts: string[]) =>
    Promise.all(hosts.map((machine) => power({ lab: name, machine, emit })));
  await outputOf(name, 'm1', 'systemctl stop kubelet; pkill -KILL -x etcd; rm -r /var/lib/etcd/member');
  await switchAll(powerOff, masters);
  try {
    await switchAll(powerOn, ['m1']);
    const refused = "grep -qs 'cannot fetch cluster info' /var/log/pods/kube-system_etcd-m1_*/etcd/*.log";
    await until('etcd has refused to start', 30, async () => (await onHost(name, 'm1', refused)).code === 0);
    expect((await onHost(name, 'm1', 'test -e /var/lib/etcd/member/wal')).code).toBe(1);
  } finally {
    await switchAll(powerOn, ['m2', 'm3']);
  }
  await until('the others serve', 60, async () => (await onHost(name, 'm2', 'curl -skf https://192.0.2.12:6443/readyz')).code === 0);
  expect((await trivet(['status', '-f', file])).code).toBe(1);
  await run('up');
  await healthyStatus(file);
  await kubectl('-n shop get deployment web');
});
