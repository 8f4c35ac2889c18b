/**
 * Hosts repair etcd, the kubelet and containerd without a person, and shut down in order: about 75 minutes. TRIVET_FAULTS_ONLY=N runs N
 * damages, and TRIVET_SEED repeats a run.
 */

import { expect, test } from 'vitest';
import { repairsSchema } from '../../bench/parts/second-year-results.ts';
import { powerOn } from '../../src/lab/power.ts';
import { emit, expectNothingToChange, healthyStatus, onHost, outputOf, trivet, until } from '../lab/on-lab.ts';
import { apply, dataLab, file, hosts, kubectl, lab, postgresImage, run, set } from '../lab/parts/data-lab.ts';
import { drillFlags, expectDrill } from '../lab/parts/expect-drill.ts';
import { storedFigures } from '../lab/parts/measured-lab.ts';
import { withoutFailure } from '../lab/parts/without-failure.ts';
import { seededRandom } from '../parts/seeded-random.ts';

dataLab();
const figures = storedFigures(lab, repairsSchema, 'repairs');
const seed = Number(process.env.TRIVET_SEED ?? Math.floor(Math.random() * 1e6));
const random = seededRandom(seed);
const pick = <T>(all: readonly T[]) => all[Math.floor(random() * all.length)] as T;
const control = ['m1', 'm2', 'm3'];
const pki = '/etc/kubernetes/pki/etcd';
const etcdctl = `etcdctl --cacert ${pki}/ca.crt --cert ${pki}/server.crt --key ${pki}/server.key --command-timeout 5s`;
const signal = (name: string) => `pkill -${name} -f '^(/\\S+/)?etcd '`;
const [db, wal] = ['/var/lib/etcd/member/snap/db', '"$(ls /var/lib/etcd/member/wal/*.wal | tail -n 1)"'];
const overwrite = (source: string, path: string, page: number, pages: number) =>
  `dd if=/dev/${source} of=${path} bs=4096 seek=${page} count=${pages} conv=notrunc`;

const damages: Readonly<Record<string, () => string>> = {
  'zeroed pages': () => overwrite('zero', db, 2 + Math.floor(random() * 50), 600),
  'random pages': () => overwrite('urandom', db, 2 + Math.floor(random() * 50), 600),
  'no header': () => overwrite('zero', db, 0, 2),
  'a cut database': () => `truncate -s ${16_384 + Math.floor(random() * 100_000)} ${db}`,
  'a garbled log': () => overwrite('urandom', wal, 0, 1 + Math.floor(random() * 3)),
  'no log': () => 'rm -r /var/lib/etcd/member/wal',
  'no data': () => 'rm -r /var/lib/etcd/member',
};

const damage = (host: string, how: string) =>
  outputOf(lab, host, `${signal('STOP')}; ${how} 2> /dev/null || exit; ${signal('KILL')}; true`);
const otherThan = (host: string) => control.find((one) => one !== host) ?? '';
const lineOf = async (host: string) =>
  (await outputOf(lab, otherThan(host), `${etcdctl} member list`)).split('\n').find((line) => line.includes(`192.0.2.1${host[1]}:2380`)) ??
  '';
const status = async () => (await trivet(['status', '-f', file], { env: { TRIVET_TEST_QUIET: '1' } })).stdout;
const allServe = async () =>
  (await Promise.all(control.map((host) => onHost(lab, host, 'curl -skf -m 3 https://127.0.0.1:6443/readyz')))).every(
    ({ code }) => code === 0,
  );
/** As if its repairs were more than a day old. */
const forget = (host: string) => outputOf(lab, host, 'rm -f /var/lib/trivet/repairs');

/** Returns the seconds until it answers as a voter with another id. */
async function healed(host: string, former: string, since: number): Promise<number> {
  const votes = async () => {
    const line = await lineOf(host);
    return !line.startsWith(former) && line.endsWith('false') && (await onHost(lab, host, `${etcdctl} get health`)).code === 0;
  };
  await expect.poll(votes, { timeout: 300_000, interval: 1000 }).toBe(true);
  const seconds = (Date.now() - since) / 1000;
  await until('all apiservers serve', 120, allServe, 1000);
  const revision = `$(${etcdctl} get health -w fields | sed -n 's/^"Revision" : //p')`;
  const hashes = await outputOf(lab, host, `r=${revision}; sleep 1; ${etcdctl} endpoint hashkv --cluster --rev $r | cut -d , -f 2`);
  expect([hashes.split('\n').length, new Set(hashes.split('\n').map((one) => one.trim())).size]).toEqual([3, 1]);
  return seconds;
}

async function damaged(host: string, how: string) {
  await forget(host);
  const former = (await lineOf(host)).replace(/,.*/, '');
  await damage(host, how);
  const since = Date.now();
  return () => healed(host, former, since);
}

async function idleSeconds(repair: boolean): Promise<number> {
  set('repair', repair);
  await run('up');
  const used = 'systemctl show -p CPUUsageNSec --value system.slice kubelet containerd | xargs';
  const each = hosts.map((host) =>
    onHost(lab, host, `sleep 20; set -- $(${used}); sleep 180; set -- "$@" $(${used}); echo $(($4 - $5 - $6 - $1 + $2 + $3))`, 300),
  );
  return (await Promise.all(each)).reduce((sum, { stdout }) => sum + Number(stdout) / 3e9, 0);
}

test('up installs the repairs, which cost little while all is well', async () => {
  figures.idle = { without: await idleSeconds(false), repairing: await idleSeconds(true) };
  await expectNothingToChange(file);
});

test('seeded damages heal, with no failed write, and the hashes agree', { timeout: 100 * 60_000 }, async ({ task }) => {
  task.meta.seed = seed;
  console.log(`TRIVET_SEED=${seed}`);
  const times: number[] = [];
  const kinds = Object.keys(damages);
  while (times.length < Number(process.env.TRIVET_FAULTS_ONLY ?? 50)) {
    const [host, kind] = [pick(control), kinds[times.length % kinds.length] ?? ''];
    const leads = /"Leader" : (\d+)/.exec(await outputOf(lab, host, `${etcdctl} endpoint status -w fields`))?.[1];
    const isLeader = (await lineOf(host)).startsWith(BigInt(leads ?? 0).toString(16));
    const inflict = () => damaged(host, damages[kind]?.() ?? '');
    // etcd fails the writes that are on their way to a leader that dies, so these are judged from the election on.
    const early = isLeader ? await inflict() : undefined;
    if (isLeader) await outputOf(lab, otherThan(host), `until ${etcdctl} get health; do sleep 0.2; done`);
    await withoutFailure(lab, [otherThan(host)], async () => times.push(await (early ?? (await inflict()))()));
    console.log(`${kind} on ${host}${isLeader ? ', the leader' : ''}: ${times.at(-1)} s`);
  }
  figures.votesAgain = times;
  await healthyStatus(file);
  console.log(await status());
  expect(await status()).toMatch(/repaired its member of etcd/);
});

test.for([
  ['its marker', 'test -e /var/lib/etcd/trivet-repairing'],
  ['the files set aside', 'test -e /var/lib/etcd/trivet-joining'],
  ['the start of the learner', 'test -e /var/lib/etcd/trivet-joining -a -e /var/lib/etcd/member/wal'],
  ['the promotion', 'test -e /run/trivet/repair/client:0 -a ! -e /var/lib/etcd/trivet-joining -a -e /var/lib/etcd/trivet-repairing'],
])('a repair that is killed after %s continues', async ([, reached]) => {
  await outputOf(lab, 'm2', 'rm -f /run/trivet/repair/client:0');
  const heals = await damaged('m2', damages['no header']?.() ?? '');
  await outputOf(lab, 'm2', `until ${reached}; do sleep 0.02; done; systemctl kill -s KILL trivet-repair.service`);
  console.log(`${await heals()} s`);
  const aside = '$(sed -n "s/.*files are in \\([^\\"]*\\).*/\\1/p" /var/lib/trivet/repairs)';
  await expect
    .poll(() => outputOf(lab, 'm2', `od -An -N32 -j16 -tx1 ${aside}/snap/db | head -n 1`), { timeout: 90_000 })
    .toMatch(/^[0 ]+$/);
});

test.for(['etcd-damaged', 'etcd-fragmented', 'kubelet-hung', 'containerd-hung', 'machine-shutdown'])(
  'the drill %s passes',
  async (name) => {
    await expectDrill(async () => (await trivet(['drill', 'run', name, '--half-rate', '-f', file, ...drillFlags])).stdout);
  },
);

test('a drill that the host does not repair in time fails, and puts the database back', async () => {
  const former = await lineOf('m2');
  await outputOf(lab, 'm2', 'systemd-run -q --collect -u holder flock /run/trivet/machine.lock sleep 100');
  const { stdout } = await trivet(['drill', 'run', 'etcd-damaged', '--victim', 'm2', '--hold', '20', '-f', file, ...drillFlags]);
  expect(stdout).toContain('m2 has not repaired it');
  await healthyStatus(file);
  expect(await lineOf('m2')).toBe(former);
});

test('with a majority damaged, nothing is touched; one member heals once the other is back', async () => {
  const [stop, start] = ['systemctl stop kubelet', 'systemctl start kubelet'];
  await outputOf(lab, 'm2', `${stop}; ${signal('KILL')}; sleep 1; cp ${db} /root/db; ${overwrite('zero', db, 0, 2)}; ${start}`);
  await forget('m3');
  const former = await outputOf(lab, 'm3', `${etcdctl} endpoint status | cut -d , -f 2 | xargs`);
  await damage('m3', overwrite('zero', db, 0, 2));
  for (const host of ['m2', 'm3'])
    await expect.poll(status, { timeout: 240_000, interval: 5000 }).toMatch(new RegExp(`${host}: cannot repair .*no\\s+quorum`, 's'));
  for (const host of ['m2', 'm3']) expect(await outputOf(lab, host, 'ls /var/lib/etcd')).not.toContain('trivet-repairing');
  await outputOf(lab, 'm2', `${stop}; mv /root/db ${db}; ${start}`);
  await until('etcd has a quorum', 120, async () => (await onHost(lab, 'm1', `${etcdctl} get health`)).code === 0);
  await healed('m3', former, Date.now());
});

test('a hung kubelet and a hung containerd restart, and their containers do not; a fourth time, they stay', async () => {
  const containers = (host: string) => outputOf(lab, host, 'crictl ps -q --name kube-proxy');
  const hang = async (host: string, unit: string) => {
    const [before, main] = [await containers(host), () => outputOf(lab, host, `systemctl show -p MainPID --value ${unit}`)];
    const pid = await main();
    await outputOf(lab, host, `kill -STOP ${pid}`);
    await expect.poll(main, { timeout: 180_000, interval: 2000 }).not.toBe(pid);
    await expect.poll(() => containers(host), { timeout: 60_000 }).toBe(before);
  };
  await Promise.all([forget('w1'), forget('m3')]);
  await Promise.all([hang('w1', 'kubelet'), hang('m3', 'containerd')]);
  await healthyStatus(file);
  expect(await status()).toMatch(/m3: repaired containerd.*w1: repaired the kubelet/s);
  await outputOf(
    lab,
    'w1',
    'cd /var/lib/trivet; line=$(cat repairs); echo "$line" >> repairs; echo "$line" >> repairs; pkill -STOP -x kubelet',
  );
  await expect.poll(status, { timeout: 180_000, interval: 10_000 }).toMatch(/w1: cannot repair the kubelet.*3\s+times/s);
  await outputOf(lab, 'w1', 'pkill -CONT -x kubelet');
  await healthyStatus(file);
});

test('at a shutdown, a container gets its hook and its grace period, and its pod does not fail', async () => {
  const note = (what: string) => `echo ${what} >> /notes/stop`;
  const container = {
    ...{ name: 'slow', image: postgresImage(), volumeMounts: [{ name: 'notes', mountPath: '/notes' }], securityContext: { runAsUser: 0 } },
    command: [
      'bash',
      '-c',
      `for signal in TERM INT; do trap 'sleep 12; ${note('ended')}; exit' $signal; done; while :; do sleep 0.2; done`,
    ],
    lifecycle: { preStop: { exec: { command: ['sh', '-c', note('"<hook>"')] } } },
  };
  const volumes = [{ name: 'notes', hostPath: { path: '/var/notes', type: 'DirectoryOrCreate' } }];
  await kubectl('delete pod slow --ignore-not-found --grace-period 1');
  await outputOf(lab, 'w1', 'rm -f /var/notes/stop');
  await apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'slow' }, spec: { nodeName: 'w1', containers: [container], volumes } });
  await kubectl('wait --for condition=Ready pod/slow --timeout 120s');
  await onHost(lab, 'w1', 'systemctl --no-block poweroff');
  await expect.poll(() => powerOn({ lab, machine: 'w1', emit }), { timeout: 700_000, interval: 3000 }).toBe(true);
  await healthyStatus(file);
  expect(await outputOf(lab, 'w1', 'cat /var/notes/stop')).toBe('<hook>\nended');
  await kubectl('wait --for condition=Ready pod/slow --timeout 120s');
  expect(await kubectl('get pods -A --field-selector status.phase=Failed -o name')).toBe('');
  await kubectl('delete pod slow --grace-period 1');
});

test('members are defragmented in turn before they reach their quota, with no failed write', async () => {
  const megabytes = async () => Promise.all(control.map(async (host) => Number(await outputOf(lab, host, `stat -c %s ${db}`)) / 1e6));
  await Promise.all(control.map(forget));
  const fill = `head -c 1400000 /dev/urandom > /run/value; for i in $(seq 1100); do ${etcdctl} --command-timeout 60s put /ballast < /run/value > /dev/null || exit; done`;
  await onHost(lab, 'm1', fill, 900);
  await withoutFailure(lab, [], async () => {
    await outputOf(lab, 'm1', `${etcdctl} del /ballast`);
    // The apiservers compact every five minutes.
    await expect.poll(async () => Math.max(...(await megabytes())), { timeout: 900_000, interval: 5000 }).toBeLessThan(1000);
  });
  await expect.poll(async () => (await status()).match(/defragmented it/g)?.length, { timeout: 60_000 }).toBe(3);
});
