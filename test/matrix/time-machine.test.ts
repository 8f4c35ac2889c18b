/** Copies in MinIO, the archive and the past, on a cluster that is in use and encrypts its Secrets. Needs `minio` in PATH. About 40 minutes. */

import type { ChildProcess } from 'node:child_process';
import { randomBytes, randomInt } from 'node:crypto';
import { existsSync, mkdtempSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { beforeAll, expect, test } from 'vitest';
import { etcdctl } from '../../bench/parts/cluster-state.ts';
import { timeMachineSchema } from '../../bench/parts/time-machine-result.ts';
import type { EtcdClient } from '../../src/archive/etcd-client.ts';
import { encode } from '../../src/archive/protobuf.ts';
import { requireLab } from '../../src/lab/lab-file.ts';
import { pullCable } from '../../src/lab/network.ts';
import { powerOff, powerOn } from '../../src/lab/power.ts';
import { runInLab } from '../../src/lab/run-in-lab.ts';
import { packageRoot } from '../../src/local/package-root.ts';
import { runLocal } from '../../src/local/run-local.ts';
import { defaultKubernetesVersion } from '../../src/versions/versions.ts';
import { emit, expectNothingToChange, healthyStatus, outputOf, trivet, trivetOk, until } from '../lab/on-lab.ts';
import { archiveLab, contentOf, expectHashes, type Hash, hashAt, startWriter, storageUrl } from '../lab/parts/archive-lab.ts';
import { fill, harmingNothing } from '../lab/parts/in-use.ts';
import { measuredLab } from '../lab/parts/measured-lab.ts';
import { object, outcomeLab } from '../lab/parts/outcome-lab.ts';
import { archivedNow, archiveOnWorker, bringNamespaceBack, timed } from '../lab/parts/past-suite.ts';
import { reinstall } from '../lab/parts/returning-host.ts';
import { startSteadyClients } from '../lab/parts/steady-clients.ts';
import { olderPatch, twoPatches } from '../lab/parts/two-patches.ts';

const name = 'time-machine';
const masters = ['m1', 'm2', 'm3'];
const { file, set, run, kubectl, refusal, given, follow } = outcomeLab(name);
const policy = '/etc/kubernetes/audit.yaml';
const figures = measuredLab(name, timeMachineSchema, {
  'kubernetes.version': olderPatch,
  'kubernetes.files': [{ path: policy, source: join(packageRoot(), 'src/components/kubeadm/security/audit.yaml') }],
  'kubernetes.kubeadm.clusterConfiguration.apiServer.extraArgs': [{ name: 'audit-policy-file', value: policy }],
});
const { startMinio, storedRevision, etcdWithoutWatch, reachEtcd, withArchive } = archiveLab(name);
const key = join(dirname(file), 'backup.key');
let minio: ChildProcess;
let etcd: EtcdClient;

beforeAll(async () => {
  expect((await runLocal(['minio', '--version'])).code).toBe(0);
  minio = startMinio();
  etcd = await reachEtcd();
  return etcd.close;
});

const onAll = (command: string) => Promise.all(masters.map((host) => outputOf(name, host, command)));
const status = async () => (await trivet(['status', '-f', file])).stdout;
const settled = () =>
  until('status has no warning about backups', 60, async () => !/not copied|archive|no host records|last backup/.test(await status()));
const periods = async () => JSON.parse(await trivetOk('backup', 'list', '-f', file, '-o', 'json')).archive.length;
const reconnected = () => until('etcd answers', 30, async () => (await etcd.revision()) > 0);
const compact = async () => etcd.call('KV/Compact', encode({ 1: await etcd.revision(), 2: 1 }), 60);

async function recorder() {
  let found: string[] = [];
  await until('one host records', 20, async () => {
    const states = await onAll('head -n 1 /run/trivet-recorder/status');
    found = masters.filter((_, index) => states[index] === 'recording');
    return found.length === 1;
  });
  return found.join();
}

/** The longest time in which an acknowledged write was not in the storage. */
async function lagDuring(work: () => Promise<unknown>) {
  const { acknowledged, stop } = startWriter(etcd, 20, true);
  let most = 0;
  const timer = setInterval(() => {
    const stored = storedRevision();
    most = Math.max(most, Date.now() - (acknowledged.find(({ revision }) => revision > stored)?.at ?? Date.now()));
  }, 100);
  await work().finally(() => [stop(), clearInterval(timer)]);
  expect(acknowledged.length).toBeGreaterThan(100);
  return most / 1000;
}

/** Asks etcd for the hashes of random revisions meanwhile, and rebuilds them from the storage afterwards. */
async function hashed(work: () => Promise<unknown>) {
  await archivedNow(file);
  const hashes: Hash[] = [];
  const ask = async () => {
    const found = await hashAt(etcd, (await etcd.revision()) - randomInt(10));
    if (found.revision > (hashes.at(-1)?.revision ?? 0)) hashes.push(found);
  };
  const timer = setInterval(() => ask().catch(() => undefined), 3000);
  await work().finally(() => clearInterval(timer));
  await archivedNow(file);
  expect(hashes.length).toBeGreaterThan(2);
  await withArchive((archive) => expectHashes(archive, hashes));
  figures.hashes = Number(figures.hashes ?? 0) + hashes.length;
}

test('up starts the copies and the archive, and no node gets the private key', async () => {
  await fill(name);
  if (!existsSync(key)) await trivetOk('backup', 'key', key);
  set('backup', { archive: true, copies: { url: storageUrl, credentialsFile: 'storage.env', sealFile: 'backup.seal' } });
  await harmingNothing(name, () => run('up'));
  await archivedNow(file);
  await settled();
  await expectNothingToChange(file);
  const secrets =
    "grep -rlsE 'AGE-SECRET-KEY-1[A-Z0-9]{50}|only[/]for.the-lab' /etc /var/lib/trivet /var/log /proc/[0-9]*/cmdline /proc/[0-9]*/environ";
  expect(await outputOf(name, await recorder(), `${secrets} | xargs stat -c '%a %n'`)).toBe('600 /var/lib/trivet/recorder/settings.json');
  expect(await trivetOk('backup', 'verify', '--backup-key', key, '-f', file)).toMatch(/-archive: .* has all \d+ objects/);
});

test('what the recorder costs', async () => {
  const script = `main=$(systemctl show -p MainPID --value trivet-recorder); all="$main $(cat /proc/$main/task/*/children)"
ticks() { for p in $all; do cat /proc/$p/stat; done | awk '{ n += $14 + $15 } END { print n }'; }
before=$(ticks); sleep 125; echo $(($(ticks) - before))
for field in Pss Pss_Anon; do for p in $all; do grep ^$field: /proc/$p/smaps_rollup; done | awk '{ n += $2 } END { print n }'; done`;
  const [ticks = 0, all = 0, own = 0] = (await outputOf(name, await recorder(), script)).split('\n').map(Number);
  figures.idle = { percent: ticks / 125, megabytes: all * 0.001024, own: own * 0.001024 };
  expect(Math.min(ticks, own)).toBeGreaterThan(0);
});

test('changes that etcd has compacted before they were recorded are a gap, which a new backup closes', async () => {
  await onAll('systemctl stop trivet-recorder');
  const [before, missed] = [await periods(), await delay(3000).then(() => new Date().toISOString())];
  expect(await status()).toContain('no host records');
  await compact();
  await onAll('systemctl start trivet-recorder');
  await archivedNow(file);
  await settled();
  expect((await onAll('journalctl -u trivet-recorder --since -3min')).join()).toContain('the archive has a gap');
  expect(await periods()).toBe(before + 1);
  expect(await refusal('restore', '--at', missed, '--discard-changes')).toContain('is outside the archive');
  for (const host of masters) await outputOf(name, host, `${etcdctl} defrag`);
  await trivetOk('backup', 'now', '--to', storageUrl, '-f', file);
});

test('a deleted namespace comes back while clients use the rest', async () => {
  const clients = await startSteadyClients(
    await requireLab(name),
    { scheme: 'vip-on-masters' },
    { namespace: `clients-${Date.now()}`, pace: { everyMs: 500, othersEveryMs: 500 } },
  );
  await harmingNothing(name, () => clients.during('', async () => void Object.assign(figures, await bringNamespaceBack(name)))).finally(
    clients.stop,
  );
  expect(clients.noticed[0]?.failures).toEqual([]);
});

test("a new Helm release gets none of the old one's history, and a volume that still exists is not given up", async () => {
  const namespace = `anew-${Date.now()}`;
  const release = (version: number, text: string) =>
    object('v1', 'Secret', '', {
      metadata: { namespace, name: `sh.helm.release.v1.db.v${version}`, labels: { owner: 'helm', name: 'db' } },
      stringData: { release: text },
    });
  const disk = { accessModes: ['ReadWriteOnce'], storageClassName: namespace };
  const volume = { ...disk, capacity: { storage: '1Mi' }, hostPath: { path: '/run/anew' }, persistentVolumeReclaimPolicy: 'Delete' };
  await given(
    object('v1', 'Namespace', namespace),
    object('v1', 'PersistentVolume', namespace, { spec: volume }),
    object('v1', 'PersistentVolumeClaim', '', {
      metadata: { namespace, name: 'data' },
      spec: { ...disk, resources: { requests: volume.capacity } },
    }),
    release(1, 'first'),
    release(2, 'second'),
  );
  const bound = () =>
    kubectl(`-n ${namespace} wait pvc data '--for=jsonpath={.status.phase}=Bound' -o 'jsonpath={.spec.volumeName}' --timeout=60s`);
  await bound();
  const restore = ['past', 'restore', '-n', namespace, '--at', await archivedNow(file)];
  await kubectl(`-n ${namespace} delete pvc,secrets --all`);
  await given(release(1, 'anew'));
  await follow(/still exists. To get them back, first: (kubectl.*')/.exec(await refusal(...restore))?.[1]);
  await run(...restore);
  expect([await bound(), await kubectl(`-n ${namespace} get secrets -o name`)]).toEqual([namespace, 'secret/sh.helm.release.v1.db.v1']);
});

test('a recorder that holds the lease while its watch is silent is reported', async () => {
  const settings = '/var/lib/trivet/recorder/settings.json';
  await onAll('systemctl stop trivet-recorder');
  const edit = `s|"endpoints": *\\[[^]]*|"endpoints":["${etcdWithoutWatch(etcd)}"|`;
  await outputOf(name, 'm1', `sed -zi.true '${edit}' ${settings} && systemctl start trivet-recorder`);
  try {
    await until('status reports it', 60, async () => (await status()).includes('the storage still lacks it'));
    expect(await outputOf(name, 'm1', 'head -n 1 /run/trivet-recorder/status')).not.toBe('recording');
  } finally {
    await onAll(`mv ${settings}.true ${settings}; systemctl restart trivet-recorder`);
  }
  await settled();
});

test('hashes are equal after kills of the recorder, the leader of etcd and the recorder’s host, and across a compaction', () =>
  hashed(async () => {
    figures.lag = await lagDuring(() => delay(30_000));
    await lagDuring(async () => {
      await outputOf(name, await recorder(), 'systemctl kill -s KILL trivet-recorder');
      await archivedNow(file);
      await compact();
      await onAll('! curl -s 127.0.0.1:2381/metrics | grep -qx "etcd_server_is_leader 1" || pkill -KILL -x etcd');
      await healthyStatus(file);
    });
    const host = { lab: name, machine: await recorder(), emit };
    figures.lagAfterDeath = await lagDuring(() => powerOff(host).then(() => archivedNow(file)));
    await powerOn(host);
    await healthyStatus(file);
  }));

test('a storage that hangs, and then is down, harms nothing and leaves no gap', () =>
  hashed(() =>
    lagDuring(async () => {
      minio.kill('SIGSTOP');
      await delay(15_000);
      minio.kill('SIGKILL');
      await compact();
      const made = JSON.parse(await trivetOk('backup', 'now', '-f', file, '-o', 'json'));
      await until('status reports it', 30, async () => /^(?=.*not copied)(?=.*not archived).*refused/s.test(await status()));
      await healthyStatus(file);
      expect(await refusal('restore')).toContain('--without-storage');
      minio = startMinio();
      await settled();
      expect(await trivetOk('backup', 'list', '-f', file)).toMatch(new RegExp(`${made.name}.*the storage`));
    }),
  ));

test("an upgrade refuses the user's own kube-proxy if that is too old", async () => {
  const patch = (type: string, image: string) =>
    kubectl(
      `-n kube-system patch ds kube-proxy -p 'spec: {updateStrategy: {type: ${type}}, template: {spec: {containers: [{name: kube-proxy, image: "${image}"}]}}}'`,
    );
  const image = await kubectl("-n kube-system get ds kube-proxy -o 'jsonpath={..image}'");
  await patch('OnDelete', 'example.org/kube-proxy:v1.30.0');
  expect(await refusal('upgrade', defaultKubernetesVersion, '--dry-run').finally(() => patch('RollingUpdate', image))).toContain(
    'which is too old',
  );
});

test('hashes are equal across an upgrade', () => hashed(() => lagDuring(() => run('upgrade', defaultKubernetesVersion))));

test('after a change of the key, the past is read, restore --at goes back to it, and the archive continues after it', async () => {
  const mark = (value: string) => kubectl(`annotate --overwrite namespace default moment=${value}`);
  await mark('before');
  const at = await archivedNow(file);
  await mark('after');
  await run('secrets', 'rotate');
  const greeting = ['-n', 'shop', 'get', 'secret', 'web', '-o', 'jsonpath={..greeting}'];
  for (const moment of [at, await archivedNow(file)])
    expect(await trivetOk('past', '--at', moment, '-f', file, '--', 'kubectl', ...greeting)).toBe(btoa('hello'));
  expect(await refusal('restore', '--at', at)).toContain('--discard-changes');
  await run('restore', '--at', at, '--discard-changes');
  await healthyStatus(file);
  expect(await kubectl("get namespace default -o 'jsonpath={..moment}'")).toBe('before');
  expect(await kubectl(greeting.join(' '))).toBe(btoa('hello'));
  await hashed(() => lagDuring(() => delay(15_000)));
});

test('all control-plane nodes are destroyed under a writer, and a new computer restores the cluster from the storage', () =>
  harmingNothing(
    name,
    async () => {
      await archivedNow(file);
      const { acknowledged, stop } = startWriter(etcd, 50, false, 1e9);
      await delay(10_000);
      await Promise.all(masters.map((machine) => pullCable(name, machine))).finally(stop);
      for (const machine of masters) await reinstall(await requireLab(name), machine);
      const cwd = mkdtempSync(join(dirname(file), 'computer-'));
      const flags = ['--credentials', '../storage.env', '--backup-key', key, '--pkg', await twoPatches(), '-y'];
      const { code, stderr } = await runInLab(name, [join(packageRoot(), 'trivet'), 'restore', storageUrl, ...flags], {
        cwd,
        env: { XDG_STATE_HOME: cwd },
        onLine: console.log,
      });
      expect(code, stderr).toBe(0);
      await healthyStatus(file);
      await reconnected();
      const present = await contentOf(etcd, '/writer/');
      const lost = acknowledged.sort((one, other) => one.revision - other.revision).filter((one) => !present.has(one.key));
      expect(lost).toEqual(acknowledged.slice(acknowledged.length - lost.length));
      expect(lost.length).toBeLessThan(acknowledged.length / 2);
      figures.destroyed = {
        acknowledged: acknowledged.length,
        lost: lost.length,
        seconds: ((lost.at(-1)?.at ?? 0) - (lost[0]?.at ?? 0)) / 1000,
      };
      await archivedNow(file);
    },
    { dead: masters, removed: masters, reinstalled: masters },
  ));

test('100 MB and the changes of an hour are restored, beside a plain restore', async () => {
  for (let part = 0; part < 100; part++)
    await etcd.call(
      'KV/Put',
      encode({
        1: Buffer.from(`/large/${part}`),
        2: Buffer.from(
          randomBytes(125_000)
            .toString('hex')
            .replace(/.{250}/g, '$&$&$&$&'),
        ),
      }),
      30,
    );
  const { name: backup } = JSON.parse(await trivetOk('backup', 'now', '-f', file, '-o', 'json'));
  // Five in a second.
  const { acknowledged, stop } = startWriter(etcd, 500);
  await until('18,000 writes', 60, async () => acknowledged.length >= 18_000).finally(stop);
  await archivedNow(file);
  const content = await contentOf(etcd, '/writer/');
  const restore = async (...args: string[]) => {
    await onAll('systemctl stop kubelet trivet-recorder; pkill -KILL -x etcd; pkill -KILL -x kube-apiserver; rm -rf /var/lib/etcd/member');
    return timed(() => run('restore', ...args));
  };
  const own = await restore();
  await reconnected();
  expect(await contentOf(etcd, '/writer/')).toEqual(content);
  await healthyStatus(file);
  figures.restore = { own, peer: await restore(backup, '--without-storage') };
  await healthyStatus(file);
});

test('the archive moves to the SFTP server of OpenSSH, and is pruned there', async () => {
  await archiveOnWorker(name);
  set('backup.keep', 1);
  await run('up');
  const at = await archivedNow(file);
  const past = (time: string) => trivet(['past', '--at', time, '-f', file, '--', 'kubectl', 'get', 'namespaces']);
  const stored = async () => (await outputOf(name, 'w1', 'ls /srv/copies/backups')).split('\n');
  const former = await stored();
  await outputOf(name, 'w1', 'touch /srv/copies/backups/of-the-user');
  await until('the former copies are pruned', 4, async () => {
    // A start joins a backup that is under way.
    await onAll('systemctl start trivet-backup');
    await delay(10_000);
    return !(await stored()).some((one) => former.includes(one)) && /outside the archive/.test((await past(at)).stderr);
  });
  expect(await stored()).toContain('of-the-user');
  expect((await past(await archivedNow(file))).stdout).toContain('shop');
});

test('an account that may write but not delete is reported at once', async () => {
  const sshd = (script: string) => outputOf(name, 'w1', `${script} /etc/ssh/sshd_config.d/00-rights.conf && systemctl reload ssh`);
  await sshd("echo 'Subsystem sftp internal-sftp -P remove' >");
  await onAll('systemctl restart trivet-recorder');
  await until('status reports it', 20, async () => (await status()).includes('but not delete there')).finally(() => sshd('rm'));
});

test('with copies: none, the nodes forget the credentials; reset leaves nothing', async () => {
  set('backup', { copies: 'none' });
  await run('up');
  expect(await onAll('ls /var/lib/trivet/recorder /run/trivet-recorder 2> /dev/null || true')).toEqual(['', '', '']);
  await run('reset');
  expect(await onAll('ls /usr/local/lib/trivet /opt/trivet 2> /dev/null || true')).toEqual(['', '', '']);
});
