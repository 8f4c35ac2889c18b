/** Runs the program on a directory that looks like the cgroups of a node. */

import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, describe, expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { runProgram } from '../../../test/fake-host/run-program.ts';
import { withoutEtcdInProbes } from './liveness.ts';
import { priorityScript, schedulers } from './priority.ts';

const cluster = bind(specOf(clusterFile({ masters: 3, workers: 0 })), undefined);
const uids = { etcd: 'a'.repeat(32), apiserver: 'b'.repeat(32), user: 'cccccccc-cccc-cccc-cccc-cccccccccccc' };
let root = '';
afterEach(() => rmSync(root, { recursive: true, force: true }));

describe.for([
  { version: 2, driver: 'systemd' },
  { version: 1, driver: 'systemd' },
  { version: 1, driver: 'cgroupfs' },
])('priority.sh with cgroup v$version and $driver', ({ version, driver }) => {
  const [cpu, file, usual, most] = version === 2 ? ['.', 'cpu.weight', 100, 10_000] : ['cpu', 'cpu.shares', 1024, 262_144];
  const pods = driver === 'systemd' ? 'kubepods.slice' : 'kubepods';
  const burstable = `${pods}/${driver === 'systemd' ? 'kubepods-burstable.slice' : 'burstable'}`;
  const podOf = (uid: string) =>
    `${burstable}/${driver === 'systemd' ? `kubepods-burstable-pod${uid.replaceAll('-', '_')}.slice` : `pod${uid}`}`;
  const groups = {
    pods,
    burstable,
    etcd: podOf(uids.etcd),
    apiserver: podOf(uids.apiserver),
    user: podOf(uids.user),
    system: 'system.slice',
    kubelet: 'system.slice/kubelet.service',
    other: 'system.slice/postgresql.service',
  };
  type Name = keyof typeof groups;
  const given = { pods: 2 * usual, burstable: usual, etcd: 4, apiserver: 10, user: 40, system: usual, kubelet: usual, other: usual };
  const names = Object.keys(groups) as Name[];
  const path = (name: Name) => join(root, cpu, groups[name], file);
  const usagePath = (name: Name) =>
    version === 2 ? join(root, groups[name], 'cpu.stat') : join(root, 'cpuacct', groups[name], 'cpuacct.usage');
  const weights = () => Object.fromEntries(names.map((name) => [name, Number(readFileSync(path(name), 'utf8'))]));

  function write(at: string, text: string) {
    mkdirSync(dirname(at), { recursive: true });
    writeFileSync(at, `${text}\n`);
  }

  function node() {
    root = mkdtempSync(join(tmpdir(), 'trivet-priority-'));
    if (version === 2) write(join(root, 'cgroup.controllers'), 'cpu');
    for (const name of names) {
      write(path(name), String(given[name]));
      write(usagePath(name), version === 2 ? 'usage_usec 0' : '0');
    }
    write(join(root, cpu, groups.etcd, 'container', version === 2 ? 'cgroup.threads' : 'tasks'), '41\n42');
    // The user's pod has the name of a static one, and an earlier etcd has left its logs.
    for (const pod of [`etcd-m1_${uids.etcd}`, `etcd-m1_${'0'.repeat(32)}`, `kube-apiserver-m1_${uids.apiserver}`, `etcd-m1_${uids.user}`])
      mkdirSync(join(root, 'logs', `kube-system_${pod}`), { recursive: true });
    mkdirSync(join(root, 'state'));
  }

  /** In each second, etcd and the user's pod use these amounts of CPU time. `meanwhile`: a command of others. */
  function run(verb: string, { seconds = 1, etcd = 0, user = 0, meanwhile = '' } = {}) {
    const [host] = cluster.hosts;
    const program = priorityScript(cluster, host ?? expect.fail(), join(root, 'state')).replace('/var/log/pods', join(root, 'logs'));
    const used = { etcd, user, burstable: etcd + user, pods: etcd + user };
    const count = Object.entries(used).map(
      ([name, rate]) => `echo 2> /dev/null ${version === 2 ? 'usage_usec ' : ''}$((now * ${rate})) > ${usagePath(name as Name)}`,
    );
    const sleep = `now=$(cut -d . -f 1 "$clock"); [ "$1" != 1 ] || [ $now -lt ${seconds} ] || { kill $PPID; exit; }\n${count.join('\n')}\n${meanwhile}`;
    const result = runProgram(`cgroups=${root}\n${program}`, [verb], { sleep, ionice: '' });
    expect(result.stderr).toBe('');
    return result;
  }

  test('etcd comes before the apiserver, that before other pods, and the kubelet before other services; restore undoes it', () => {
    node();
    expect(run('check').stdout.trim().split('\n')).toEqual([groups.etcd, groups.apiserver, 'system.slice']);
    const { calls } = run('watch', { seconds: 3 });
    expect(weights()).toEqual({ ...given, etcd: most, apiserver: most / 2, system: 2 * usual, kubelet: 10 * usual });
    expect(calls.filter((call) => call.startsWith('ionice'))).toEqual(['ionice -c 1 -n 4 -p 41 42']);
    expect(run('check').stdout).toBe('');
    expect(run('restore').calls).toEqual(['ionice -c 2 -n 4 -p 41 42']);
    expect(weights()).toEqual(given);
  });

  test('kube-proxy comes first in its class, whose other pods cannot use that weight for long', () => {
    node();
    const idle = burstable.replace('burstable', 'besteffort');
    const files = [idle, podOf(uids.user).replaceAll('burstable', 'besteffort')].map((group) => join(root, cpu, group, file));
    const used = usagePath('burstable').replace('burstable', 'besteffort');
    const read = () => files.map((at) => Number(readFileSync(at, 'utf8')));
    for (const at of [...files, used]) write(at, '2');
    mkdirSync(join(root, 'logs', `kube-system_kube-proxy-abcde_${uids.user}`));
    run('watch', { seconds: 7 });
    expect(read()).toEqual([version === 2 ? 39 : 1024, most]);
    run('watch', { seconds: 7, meanwhile: `echo ${version === 2 ? 'usage_usec $((now * 300000))' : '$((now * 300000000))'} > ${used}` });
    expect(read()).toEqual([2, most]);
    run('restore');
    expect(read()).toEqual([2, 2]);
  });

  test('the class outweighs Guaranteed pods while the control plane is its main user, also after the kubelet has written its weight', () => {
    node();
    run('watch', { seconds: 8, etcd: 100, user: 50, meanwhile: `echo ${usual + 1} > ${path('burstable')}` });
    expect(weights()).toMatchObject({ burstable: 32 * usual, pods: 8 * usual, system: 4 * usual, user: given.user });
    run('restore');
    expect(weights()).toEqual({ ...given, burstable: usual + 1 });
  });

  test('a Burstable pod that spins takes nothing from Guaranteed ones', () => {
    node();
    run('watch', { seconds: 8, etcd: 100 });
    run('watch', { seconds: 3, etcd: 100, user: 900 });
    expect(weights()).toMatchObject({ burstable: given.burstable, pods: given.pods, etcd: most });
  });

  test('the class has the weight of a core at once, after a kubelet that restarts has taken it away', () => {
    node();
    write(path('burstable'), '2');
    run('watch', { seconds: 3, etcd: 1, user: 900 });
    expect(weights().burstable).toBe(version === 2 ? 39 : 1024);
  });

  test('creates no file of a group that has gone, and waits for a kubelet that has not started', () => {
    node();
    run('watch');
    rmSync(join(root, cpu, pods), { recursive: true });
    run('watch', { seconds: 2, meanwhile: '' });
    expect([run('restore').status, existsSync(path('etcd')), Number(readFileSync(path('system'), 'utf8'))]).toEqual([0, false, usual]);
  });
});

test('schedulers: names the disks below a volume that ignore priorities', () => {
  const stdout = 'lvm  dm-0\npart none nvme0n1p2\ndisk none nvme0n1\npart mq-deadline sda1\ndisk mq-deadline sda\n';
  expect(schedulers.parse({ code: 0, stdout, stderr: '' })).toEqual({ hasCpu: true, deafDisks: ['nvme0n1'] });
  expect(schedulers.parse({ code: 0, stdout: 'no-cpu\n', stderr: '' })).toEqual({ hasCpu: false, deafDisks: [] });
});

test('withoutEtcdInProbes: changes the probes of kubeadm, and no path of the user', () => {
  const pod = (liveness: string, startup: string) => ({
    spec: { containers: [{ livenessProbe: { httpGet: { path: liveness, port: 6443 } }, startupProbe: { httpGet: { path: startup } } }] },
  });
  expect(withoutEtcdInProbes(pod('/livez', '/healthz'))).toEqual(pod('/livez?exclude=etcd', '/healthz'));
  expect(withoutEtcdInProbes(pod('/livez?exclude=etcd', '/livez/ping'))).toBeUndefined();
});
