/**
 * A whole cluster on one emulated machine with Debian's own kernel: a real kubelet on cgroup v2, and kube-proxy with IPVS. It computes about
 * twenty times slower than a host, and an idle control plane would take both cores. So its clocks run slower too, trivet runs inside it, and no
 * time is judged here.
 */

import { readFileSync, rmSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { careExecutable } from '../../src/bundle/care-executable.ts';
import { priorityProgram } from '../../src/components/priority/priority.ts';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { emit, testBundle, until } from '../lab/on-lab.ts';
import { addonLab } from '../lab/parts/addon-lab.ts';
import { drillRow } from '../lab/parts/drill-rows.ts';
import { drillFlags } from '../lab/parts/expect-drill.ts';
import { hello, object } from '../lab/parts/outcome-lab.ts';
import { largeScratch } from '../lab/parts/own-releases.ts';
import { virtualMachine, vmHost } from '../lab/parts/virtual-machine.ts';

const name = 'kubelet-v2';
const scratch = largeScratch();
const { file, set, write } = addonLab(name);
const slower = 6;
let vm: Awaited<ReturnType<typeof virtualMachine>>;
const kubectl = (args: string) => vm.run(`kubectl --kubeconfig /etc/kubernetes/admin.conf ${args}`);
const trivet = (args: string) => vm.run(`./trivet ${args} -f cluster.yaml`);
const apply = (item: object) => kubectl(`apply --server-side -f - << 'END'\n${JSON.stringify(item)}\nEND`);

beforeAll(async () => {
  const bundle = await testBundle();
  await labDown(name, { emit });
  await labUp({ name, shape: { masters: 1, workers: 0, etcd: 0, lb: 0 }, bundle, emit });
  set('hosts', [{ name: vmHost.name, address: vmHost.address, roles: ['master', 'worker'] }]);
  set('kubernetes.kubeadm.kubeProxyConfiguration.mode', 'ipvs');
  set('bundle', '/root/bundle');
  set('ssh', { user: 'root', keyFile: '/root/key' });
  const inside = write('inside.yaml', readFileSync(file, 'utf8').replace(/^ +(lab|ignorePreflightErrors):.*\n/gm, ''));
  const files = { '/root/trivet': (await careExecutable()).path, '/root/bundle': bundle, '/root/key': labDirectories(name).key };
  vm = await virtualMachine(name, scratch, { ...files, '/root/cluster.yaml': inside }, { cores: 2, slower });
  await vm.powerOn();
  await vm.run(`ssh-keyscan ${vmHost.address} > .ssh/known_hosts`);
  await trivet('up -y');
}, 40 * 60_000);

afterAll(async () => {
  await vm?.powerOff();
  rmSync(scratch, { recursive: true });
  await labDown(name, { emit });
});

test('with IPVS, a policy that admits egress to a pod admits it through its Service, and to nothing else', async () => {
  const hosted = (app: string) => [
    object('v1', 'Pod', app, { metadata: { name: app, labels: { app } }, spec: { containers: [hello] } }),
    object('v1', 'Service', app, { spec: { selector: { app }, ports: [{ port: 8080 }] } }),
  ];
  const only = (app: string) => ({ podSelector: { matchLabels: { app } } });
  await apply({ apiVersion: 'v1', kind: 'List', items: ['client', 'open', 'closed'].flatMap(hosted) });
  await kubectl('wait pods --all --for=condition=Ready --timeout 5m');
  const pid = await vm.run("crictl inspectp -o go-template --template '{{.info.pid}}' $(crictl pods --name '^client$' -q)");
  const addresses = (await kubectl("get services open closed -o 'jsonpath={..clusterIP}'")).split(' ');
  const answers = () =>
    vm.run(`for to in ${addresses.join(' ')}; do nsenter -t ${pid} -n curl -so /dev/null -m 5 -w '%{http_code} ' $to:8080; done; true`);
  await until('both Services answer', slower * 60, async () => (await answers()) === '200 200');
  expect(await vm.run('cat /proc/net/ip_vs')).toContain(':1F90');
  const spec = { ...only('client'), policyTypes: ['Egress'], egress: [{ to: [only('open')] }] };
  await apply(object('networking.k8s.io/v1', 'NetworkPolicy', 'client', { spec }));
  await until('the policy is enforced', slower * 60, async () => (await answers()).endsWith('000'));
  expect(await answers()).toBe('200 000');
});

/** The processes of the node and of its control plane. */
const processes = () => vm.run("pgrep -lx 'kubelet|containerd|etcd|kube-apiserver|kube-controller|kube-scheduler'");

test.for(['pods-take-cpu', 'pods-take-memory', 'pods-take-disk', 'api-flooded'])('%s loses no write and restarts nothing', async (load) => {
  await until('the cluster is healthy', slower * 120, async () => (await trivet('status')) !== '');
  const before = await processes();
  const row = drillRow(await vm.run(`./trivet drill run ${load} --half-rate -f cluster.yaml ${drillFlags.join(' ')} || true`));
  console.log(JSON.stringify(row));
  expect(row).toMatchObject({ writesLost: 0 });
  expect(row.writesAcknowledged).toBeGreaterThan(0);
  expect(await processes()).toBe(before);
});

test("the control plane still has its weights, and etcd's pages their protection", async () => {
  expect(await vm.run(`stat -fc %T /sys/fs/cgroup; ${priorityProgram} check; ionice -p $(pgrep -x etcd)`)).toBe(
    'cgroup2fs\nrealtime: prio 4',
  );
  const kept = 'cd /sys/fs/cgroup$(cut -d : -f 3 /proc/$(pgrep -x etcd)/cgroup)/.. && cat memory.min ../memory.min ../../memory.min';
  // The kubelet resets that of the class once a minute, for a second.
  await until('all three groups are protected', slower * 10, async () => !(await vm.run(kept)).split('\n').includes('0'));
});
