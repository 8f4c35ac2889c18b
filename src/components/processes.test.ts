import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { addPodProcess, addProcess } from '../../test/fake-host/fake-processes.ts';
import { runSync } from '../../test/fake-host/lasting-shell.ts';
import { shellFunctions } from './shell-program.ts';

let directory = '';
const uuid = '0f1e2d3c-aaaa-bbbb-cccc-0123456789ab';

function run(script: string): string {
  const { stdout, stderr } = runSync('sh', ['-euc', `${shellFunctions('processes.sh')}${script}`], {
    env: { PATH: '/usr/bin:/bin', proc: join(directory, 'proc'), pods: join(directory, 'pods') },
  });
  return `${stdout}${stderr}`.trim();
}

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'trivet-processes-'));
  addProcess(directory, 10, ['etcd'], '/system.slice/etcd.service');
  addProcess(directory, 11, ['kube-apiserver'], `/system.slice/docker-1.scope/kubepods/pod${'b'.repeat(32)}/1`);
  addPodProcess(directory, { pid: 12, name: 'etcd', pod: 'shop_etcd-m1' });
  addPodProcess(directory, { pid: 13, name: 'etcd', pod: 'kube-system_etcd-0', uid: uuid });
  addPodProcess(directory, { pid: 14, name: 'etcd', pod: 'kube-system_etcd-events-m1' });
  addPodProcess(directory, { pid: 20, name: 'kube-apiserver' });
});
afterEach(() => rmSync(directory, { recursive: true }));

test('processes: finds the static pod among programs and pods of the same name', () => {
  addPodProcess(directory, { pid: 21, name: 'etcd' });
  addPodProcess(directory, { pid: 22, name: 'kube-controller-manager' });
  expect(run('processes etcd kube-apiserver kube-controller-manager kube-scheduler')).toBe('21\n20\n22');
});

test('processes: finds nothing while only others have the name', () => {
  expect(run('processes etcd; echo end')).toBe('end');
});

test('processes: finds a pod without a cgroup by its mounts', () => {
  addPodProcess(directory, { pid: 21, name: 'etcd', uid: 'c'.repeat(32) });
  addProcess(directory, 21, ['etcd'], '/k8s.io/1');
  const mount = `9 8 8:1 /var/lib/kubelet/pods/${'c'.repeat(32)}/containers/etcd/5a /dev/termination-log rw - ext4 /dev/sda1 rw\n`;
  writeFileSync(join(directory, 'proc/21/mountinfo'), mount);
  expect(run('processes etcd')).toBe('21');
});

test('processes: finds an add-on only in kube-system', () => {
  addPodProcess(directory, { pid: 30, name: 'kube-proxy', pod: 'kube-system_kube-proxy-x7k2p', uid: uuid.replace('0f', '1f') });
  addPodProcess(directory, { pid: 31, name: 'kube-proxy', pod: 'shop_kube-proxy-x7k2p', uid: uuid.replace('0f', '2f') });
  expect(run('processes kube-proxy')).toBe('30');
});

test('processes: finds the main process of a unit that runs', () => {
  const systemctl = 'systemctl() { case $3 in kubelet.service) echo MainPID=40 ;; *) echo MainPID=0 ;; esac; }';
  expect(run(`${systemctl}; processes trivet-etcd.service kubelet.service`)).toBe('40');
});

test("find_etcdctl: takes programs from the static pod, and never from another's etcd", () => {
  const path = 'command() { false; }; find_etcdctl; echo "$PATH"';
  expect(run(path)).toBe('/usr/bin:/bin');
  addPodProcess(directory, { pid: 21, name: 'etcd' });
  expect(run(path)).toBe(`/usr/bin:/bin:${directory}/proc/21/root/usr/local/bin`);
});
