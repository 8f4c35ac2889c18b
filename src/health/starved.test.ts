/** Runs the program on a directory that looks like the /proc and the cgroups of a node. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../test/fake-host/rehearsal.ts';
import { runProgram } from '../../test/fake-host/run-program.ts';
import { takers } from './starved.ts';

const cluster = bind(specOf(clusterFile({ masters: 1, workers: 0 })), undefined);
const fact = takers(cluster, cluster.hosts[0] ?? expect.fail());
const [user, etcd] = ['cccccccc-cccc-cccc-cccc-cccccccccccc', 'a'.repeat(32)];
const groupOf = (uid: string) => `kubepods.slice/kubepods-burstable.slice/kubepods-burstable-pod${uid.replaceAll('-', '_')}.slice`;
const pressure = (share: number) => `some avg10=${share}.00 avg60=0.00 avg300=0.00 total=1`;

/** `files`: each with its text, or its texts before and after half a second. */
function run(files: Record<string, string | [string, string]>, requests = '') {
  const root = mkdtempSync(join(tmpdir(), 'trivet-starved-'));
  const all = {
    'proc/pressure/cpu': pressure(3),
    'proc/pressure/io': pressure(3),
    'proc/meminfo': 'MemTotal: 4000000 kB\nMemAvailable: 2000000 kB',
    'proc/uptime': ['100.00 0', '100.50 0'],
    [`logs/shop_web-1_${user}/log`]: '',
    [`logs/kube-system_etcd-m1_${etcd}/log`]: '',
    ...files,
  };
  const later = Object.entries(all).flatMap(([path, text]) => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), `${typeof text === 'string' ? text : text[0]}\n`);
    return typeof text === 'string' ? [] : [`echo '${text[1]}' > ${join(root, path)}`];
  });
  const program = `proc=${root}/proc cgroups=${root}\n${fact.argv[2]?.replace('/var/log/pods', `${root}/logs`)}`;
  const { stdout, calls } = runProgram(program, [], { sleep: later.join('\n'), curl: `printf '${requests}'` });
  rmSync(root, { recursive: true });
  return { calls, messages: fact.parse({ code: 0, stdout, stderr: '' }).map(({ message }) => message) };
}

describe.for([1, 2])('starved with cgroup v%i', (version) => {
  const v2 = version === 2 ? { 'cgroup.controllers': 'cpu' } : {};
  const spins = (group: string, cores: number): Record<string, [string, string]> =>
    version === 2
      ? { [`${group}/cpu.stat`]: ['usage_usec 7', `usage_usec ${7 + cores * 5e5}`] }
      : { [`cpuacct/${group}/cpuacct.usage`]: ['7', String(7 + cores * 5e8)] };
  const busy = { ...v2, 'proc/pressure/cpu': pressure(90), ...spins('.', 4) };

  test('measures nothing on a host that lacks nothing', () => {
    expect(run({ ...v2, ...spins(groupOf(user), 3) })).toEqual({ calls: [], messages: [] });
  });

  test('names the pod or the service that takes the CPU time, but not the control plane', () => {
    expect(run({ ...busy, ...spins(groupOf(user), 3) }).messages).toEqual(['lacks CPU time: the pod shop/web-1 takes 75 % of it']);
    expect(run({ ...busy, ...spins('system.slice/make.service', 3) }).messages).toEqual(['lacks CPU time: make.service takes 75 % of it']);
    expect(run({ ...busy, ...spins(groupOf(etcd), 3), ...spins(groupOf(user), 1) }).messages).toEqual([]);
  });

  test('names a pod that gets little beside the control plane only if it never rests', () => {
    const thread = (later: string) => ({
      ...busy,
      ...spins(groupOf(etcd), 3.6),
      ...spins(groupOf(user), 0.2),
      'proc/7/task/8/cgroup': `0::/${groupOf(user)}/cri.scope`,
      'proc/7/task/8/stat': ['8 (sh) R 1', `8 (sh) ${later} 1`] satisfies [string, string],
    });
    expect([run(thread('R')).messages, run(thread('S')).messages]).toEqual([['lacks CPU time: the pod shop/web-1 takes 5 % of it'], []]);
  });

  test.for([
    [groupOf(user), 'the pod shop/web-1'],
    ['system.slice/rsync.service', 'rsync.service'],
  ] as const)('names what writes: %s', ([group, name]) => {
    const [before, after] = [2 ** 40, 2 ** 40 + 25 * 2 ** 20];
    const ofProcess = (pid: number) => ({
      [`proc/${pid}/cgroup`]: `7:blkio:/\n1:name=systemd:/${group}/${pid}.scope`,
      [`proc/${pid}/io`]: [`wchar: 1\nwrite_bytes: ${before}`, `wchar: ${after}\nwrite_bytes: ${after}`] satisfies [string, string],
    });
    const counters: Parameters<typeof run>[0] =
      version === 2
        ? { [`${group}/io.stat`]: [`254:0 rbytes=0 wbytes=${2 * before} rios=9`, `254:0 rbytes=0 wbytes=${2 * after} rios=9`] }
        : { ...ofProcess(7), ...ofProcess(8), [`blkio/${group}/blkio.throttle.io_service_bytes_recursive`]: 'Total 0' };
    expect(run({ ...v2, 'proc/pressure/io': pressure(80), ...counters }).messages).toEqual([
      `lacks disk bandwidth: ${name} takes 100 MiB/s`,
    ]);
  });

  test('names the pod that takes the memory, unless that is only cache', () => {
    const [top, limit, used, inactive] =
      version === 2
        ? ['.', 'memory.max', 'memory.current', 'inactive_file']
        : ['memory', 'memory.limit_in_bytes', 'memory.usage_in_bytes', 'total_inactive_file'];
    const files = (cache: number) => ({
      ...v2,
      [`${top}/kubepods.slice/${limit}`]: String(2 ** 30),
      [`${top}/kubepods.slice/${used}`]: String(2 ** 30),
      [`${top}/kubepods.slice/memory.stat`]: `rss 1\n${inactive} ${cache}`,
      [`${top}/${groupOf(user)}/${used}`]: String(2 ** 29),
    });
    expect([run(files(0)).messages, run(files(2 ** 29)).messages]).toEqual([['lacks memory: the pod shop/web-1 takes 512 MiB'], []]);
  });

  test('names a client with many lists open, but not those of Kubernetes', () => {
    const rows = (name: string, verb: string) => `workload-low, ${name}, ${verb},\\n`.repeat(9);
    const requests = `PriorityLevelName, UserName, Verb,\\n${rows('ci', 'list')}${rows('web', 'get')}${rows('system:kube-controller-manager', 'list')}`;
    expect(run(busy, requests).messages).toEqual(['its apiserver is flooded: ci has 9 list requests open']);
  });
});
