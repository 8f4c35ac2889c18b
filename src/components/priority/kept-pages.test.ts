/** Runs priority.sh on a directory that looks like the cgroups of memory and disks of a control-plane node. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { runProgram } from '../../../test/fake-host/run-program.ts';
import { priorityScript } from './priority.ts';

const cluster = bind(specOf(clusterFile({ masters: 3, workers: 0 })), undefined);
const mib = 2 ** 20;
const pods = 'kubepods';
const burstable = `${pods}/burstable`;
const etcdUid = 'a'.repeat(32);
const [etcd, hungry, limited] = [`${burstable}/pod${etcdUid}`, `${pods}/besteffort/pod1-1`, `${burstable}/pod2-2`];
let root = '';

function write(path: string, text: string | number) {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), `${text}\n`);
}
const read = (path: string) => readFileSync(join(root, path), 'utf8').trim();

function run(verb: 'watch' | 'restore', sleep = 'kill $PPID') {
  const program = priorityScript(cluster, cluster.hosts[0] ?? expect.fail(), join(root, 'state'));
  const text = `cgroups=${root} devices=${root}/devices proc=${root}/proc\n${program.replace('/var/log/pods', join(root, 'logs'))}`;
  expect(runProgram(text, [verb], { sleep, ionice: '', findmnt: 'echo 8:0' }).stderr).toBe('');
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'trivet-pages-'));
  for (const directory of ['state', `logs/kube-system_etcd-m1_${etcdUid}`]) mkdirSync(join(root, directory), { recursive: true });
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

test('cgroup v2 protects what the control plane uses and has mapped, along the whole path, until restore', () => {
  write('cgroup.controllers', 'cpu memory');
  const groups = [pods, burstable, etcd, `${etcd}/container`, limited];
  for (const group of groups) write(`${group}/memory.min`, 0);
  write(`${etcd}/memory.stat`, `anon ${100 * mib}\nfile ${900 * mib}\nfile_mapped ${60 * mib}\nanon_thp ${50 * mib}`);
  const kept = () => groups.map((group) => read(`${group}/memory.min`));
  run('watch');
  expect(kept()).toEqual([`${256 * mib}`, `${256 * mib}`, 'max', 'max', '0']);
  run('watch', `cd ${root}; [ ! -e reset ] || { kill $PPID; exit; }; touch reset; echo 0 > ${burstable}/memory.min`);
  expect(read(`${burstable}/memory.min`)).toBe(`${256 * mib}`);
  run('restore');
  expect(kept()).toEqual(groups.map(() => '0'));
});

describe('cgroup v1', () => {
  const none = '9223372036854771712';
  const limit = (group: string) => read(`memory/${group}/memory.limit_in_bytes`);
  const uses = (group: string, size: number) => write(`memory/${group}/memory.stat`, `rss 1\ntotal_rss ${size * mib}\ntotal_shmem 0`);

  beforeEach(() => {
    mkdirSync(join(root, 'cpu', etcd), { recursive: true });
    for (const [group, most, size] of [
      [pods, 2048 * mib, 768],
      [etcd, none, 512],
      [hungry, none, 128],
      [limited, 1024 * mib, 128],
    ] as const) {
      write(`memory/${group}/memory.limit_in_bytes`, most);
      uses(group, size);
    }
  });

  test('lets a pod without a limit grow until 256 MiB are left; the control plane and limits of the user stay as they are', () => {
    run('watch');
    expect([Math.floor(Number(limit(hungry)) / mib), limit(etcd), limit(limited)]).toEqual([128 + 1024, none, `${1024 * mib}`]);
    run('restore');
    expect([limit(hungry), limit(etcd), limit(limited)]).toEqual(['-1', none, `${1024 * mib}`]);
  });

  test('lowers no limit while memory is short, so that a pod which has not grown is not the one to die', () => {
    run('watch');
    const before = limit(hungry);
    uses(limited, 1000);
    run('watch');
    expect(limit(hungry)).toBe(before);
  });

  test('gives a pod no more because it has grown since the total of all pods was taken', () => {
    uses(hungry, 512);
    run('watch');
    expect(Math.floor(Number(limit(hungry)) / mib)).toBe(128 + 1024);
  });

  test('counts Guaranteed pods, which lie beside the classes', () => {
    uses(`${pods}/pod3-3`, 256);
    run('watch');
    expect(Math.floor(Number(limit(hungry)) / mib)).toBe(128 + 768);
  });
});

describe('the writes of pods', () => {
  const fileOf = (pod: string) => `blkio/${pod}/container/blkio.throttle.write_bps_device`;
  const limit = (bytes?: number) => `8:0 ${bytes ?? 0}`;
  /** Of each pod, in a second. */
  let bytes = 0;
  const limits = () => [etcd, hungry, limited].map((pod) => read(fileOf(pod)));

  /** For each second, the time of a flush while the disk writes 400 MB. */
  function watch(...flushMs: number[]) {
    const sum = (count: number) => flushMs.slice(0, count).reduce((total, ms) => total + ms, 0);
    const stat = (second: number) => `0 0 0 0 ${second} 0 ${second * 800_000} 0 0 0 0 0 0 0 0 ${second} ${sum(second)}`;
    write('devices/8:0/stat', stat(0));
    write('seconds', flushMs.map((_, index) => stat(index + 1)).join('\n'));
    const writes = `echo write_bytes: $(((100 - $(wc -l < seconds)) * ${bytes})) > proc/7/io`;
    run('watch', `cd ${root}; [ -s seconds ] || { kill $PPID; exit; }; ${writes}; head -n 1 seconds > devices/8:0/stat; sed -i 1d seconds`);
  }

  beforeEach(() => {
    bytes = 100 * mib;
    write('proc/7/io', 'write_bytes: 0');
    for (const pod of [etcd, hungry, limited]) {
      for (const list of ['tasks', 'cgroup.procs']) write(`cpu/${pod}/container/${list}`, 7);
      write(fileOf(pod), pod === limited ? limit(1000) : '');
    }
  });

  test('are left alone while the disk keeps up', () => {
    watch(5, 40);
    expect(limits()).toEqual(['', '', limit(1000)]);
  });

  test('are left alone while another program congests the disk', () => {
    bytes = mib;
    watch(300, 300, 300);
    expect(limits()).toEqual(['', '', limit(1000)]);
  });

  test('halve while it is congested, but not those of etcd or with a limit of the user, until restore', () => {
    watch(300, 300, 5);
    expect(limits()).toEqual(['', limit(106_004_711), limit(1000)]);
    write(fileOf(hungry), '');
    watch(...Array(8).fill(300));
    expect(limits()).toEqual(['', limit(16_004_711), limit(1000)]);
    run('restore');
    expect(limits()).toEqual(['', limit(), limit(1000)]);
  });

  test('are free again after a calm minute', () => {
    watch(300, ...Array(60).fill(5));
    expect(limits()).toEqual(['', limit(), limit(1000)]);
  });
});
