import { closeSync, mkdirSync, mkdtempSync, openSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { runLocal } from '../local/run-local.ts';
import type { Problem } from '../model/check.ts';
import type { ReadFact } from '../model/fact.ts';
import { crashProblems } from './crashes.ts';
import { examinedCluster } from './doctor/examined.ts';
import { causesFirst } from './unfinished.ts';

const root = mkdtempSync(join(tmpdir(), 'trivet-crashes-'));
afterAll(() => rmSync(root, { recursive: true }));

const read: ReadFact = async (_, { argv, parse }) => parse(await runLocal(argv));
const damaged = 'panic: assertion failed: Page expected to be: 4, but self identifies as 0';

function host() {
  const podLogsDir = mkdtempSync(join(root, 'pods-'));
  const { kubernetes } = examinedCluster;
  const cluster = { ...examinedCluster, kubernetes: { ...kubernetes, kubeadm: { ...kubernetes.kubeadm, kubelet: { podLogsDir } } } };
  return {
    log(name: string, lines: readonly string[], { uid = 'a1', run = 3, ageSeconds = 10 } = {}) {
      const path = join(podLogsDir, `kube-system_${name}-m1_${uid}/${name}/${run}.log`);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, lines.map((line) => `2027-01-01T00:00:00.0Z stderr F ${line}\n`).join(''));
      utimesSync(path, 0, Date.now() / 1000 - ageSeconds);
      return path;
    },
    found: (healthy = 2) =>
      crashProblems(
        { cluster, hosts: cluster.hosts.slice(0, 1), read },
        Array.from({ length: healthy }, () => Object({ healthy: true })),
      ),
  };
}

test.for([
  ['etcd', [damaged, 'goroutine 1 [running]:'], 2, /^etcd keeps crashing: panic: assertion failed: Page .* 0; .*trivet replace m1$/],
  ['etcd', [damaged], 1, /trivet restore --dry-run$/],
  ['etcd', ['{"level":"fatal","msg":"failed to read WAL","error":"walpb: crc mismatch"}'], 2, /WAL: walpb: crc mismatch; .*replace/],
  ['etcd', ['{"level":"fatal","msg":"failed to save WAL","error":"no space left on device"}'], 2, /; free space/],
  ['etcd', ['{"level":"fatal","msg":"discovery failed","error":"bind: address already in use"}'], 2, /in use; on that host: tail/],
  ['etcd', ['{"level":"fatal","msg":"failed to open WAL","error":"too many open files"}'], 2, /files; on that host: tail/],
  ['kube-apiserver', ['Error: unknown flag: --gone'], 2, /: Error: unknown flag: --gone; /],
  ['kube-scheduler', ['E0101 00:00:00.0 1 run.go:72] "command failed" err="no such file"'], 2, /crashing: no such file; /],
] as const)('crashProblems: quotes %s after %j, with %d healthy members', async ([name, lines, healthy, expected]) => {
  const { log, found } = host();
  const collector = openSync(log(name, lines), 'r');
  onTestFinished(() => closeSync(collector));
  expect((await found(healthy)).map(({ message, remedy }) => `${message}; ${remedy}`)).toEqual([expect.stringMatching(expected)]);
});

test('crashProblems: leaves out what runs, has ended in order, is corrected, or is long ago', async () => {
  const { log, found } = host();
  const running = openSync(log('kube-apiserver', ['Error: of a request']), 'a');
  log('kube-scheduler', ['I0101 00:00:00.0 1 server.go:1] Requested to terminate, exiting']);
  log('etcd', [damaged], { ageSeconds: 60 });
  log('etcd', ['starting'], { uid: 'b2', run: 0 });
  log('kube-proxy', ['Error: old'], { ageSeconds: 600 });
  expect(await found().finally(() => closeSync(running))).toEqual([]);
});

test('causesFirst: a crashing etcd replaces its symptoms on that host only', async () => {
  const { log, found } = host();
  log('etcd', [damaged]);
  log('kube-apiserver', ['F0101 00:00:00.0 1 instance.go:1] Error creating leases']);
  const symptom = (check: string, message: string, on?: string): Problem => ({
    severity: 'error',
    check,
    message,
    remedy: '',
    host: on ?? '',
  });
  const other = symptom('apiservers', 'the apiserver is not ready', 'm2');
  const symptoms = [
    other,
    { ...other, host: 'm1' },
    symptom('nodes', 'the node is NotReady', 'm1'),
    symptom('etcd', 'etcd member m1 does not answer'),
  ];
  expect(causesFirst([...symptoms, ...(await found())])).toEqual([
    expect.objectContaining({ message: `etcd keeps crashing: ${damaged}` }),
    other,
  ]);
});
