/** Runs the backup program with fake etcd tools; tar, gzip and openssl are real. */

import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { runSync } from '../../../test/fake-host/lasting-shell.ts';
import { smallCluster } from '../../../test/fake-host/small-operation.ts';
import { withDecrypted } from '../../cli/backup/decrypted-copy.ts';
import type { BackupOptions } from '../../model/cluster-spec.ts';
import { backupProgram } from './backup-program.ts';
import { describeBackup, readBackup } from './read-backup.ts';
import { backupState } from './recent-backup.ts';
import { storedBackups } from './stored-backups.ts';

let root = '';
const at = (path: string) => join(root, path);
const put = (path: string, text: string, mode = 0o600) => {
  mkdirSync(dirname(at(path)), { recursive: true });
  writeFileSync(at(path), text);
  chmodSync(at(path), mode);
};

const manifest = `spec:
  containers:
  - command:
    - --encryption-provider-config=/etc/enc/config.yaml
    image: registry.k8s.io/kube-apiserver:v1.34.4
    volumeMounts:
    - mountPath: /etc/enc
  volumes:
  - hostPath:
      path: /etc/ssl/certs
  - hostPath:
      path: ROOT/srv/enc
`;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'trivet-backup-'));
  for (const name of ['ca.crt', 'ca.key', 'sa.key', 'etcd/ca.key']) put(`etc/kubernetes/pki/${name}`, `${name}\n`);
  put('etc/kubernetes/manifests/kube-apiserver.yaml', manifest.replace('ROOT', root));
  put('srv/enc/config.yaml', 'the encryption keys\n');
  put('revision', '100');
  put('alarms', '');
  put('free', '50000000000');
  const programs = {
    etcdctl: `case "$*" in
  *'endpoint status'*) echo '[{"Status":{"header":{"member_id":5,"revision":'$(cat ${at('revision')})'},"dbSize":20480,"leader":5,"errors":["'"$(cat ${at('alarms')})"'"]}}]' ;;
  *'snapshot save '*) for file; do :; done; echo "etcd at $(cat ${at('revision')})" > "$file" ;;
  *'alarm list') cat ${at('alarms')} ;;
  *'alarm disarm') touch ${at('disarmed')} ;;
  *' get / '*) ! grep -q CORRUPT ${at('alarms')} || [ -e ${at('disarmed')} ] && printf '"Revision" : %s\\n"Count" : 12\\n' $(cat ${at('revision')}) ;;
  *) exit 64 ;;
esac`,
    etcdutl: 'mkdir -p "$5/member/snap" && cp "$3" "$5/member/snap/db"',
    etcd: 'echo "etcd Version: 3.6.5"',
    unshare: ': > client:0; exec /bin/sleep 60',
    sleep: 'exec /bin/sleep 0.002',
    curl: 'exit 56',
    // A disk of 100 GB, on which each backup takes 100 MB.
    df: `case $1 in *size) echo 100000000000 ;; *) echo $(($(cat ${at('free')}) - $(ls ${directory()}/snapshots | wc -l) * 100000000)) ;; esac`,
    du: 'shift 3; for file; do [ ! -f "$file" ] || bytes=$((bytes + 100000000)); done; echo $((bytes))',
  };
  for (const [name, text] of Object.entries(programs)) put(`bin/${name}`, `#!/bin/sh\n${text}\n`, 0o755);
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

function run(args: readonly string[], options: Partial<BackupOptions> = {}) {
  const cluster = { ...smallCluster(), backup: { everyHours: 6, keep: 3, keepDays: 30, copies: undefined, ...options } };
  const [host] = cluster.hosts;
  if (host === undefined) throw new Error('no host');
  const program = backupProgram(cluster, host)
    .replaceAll(/(?<![\w.}])\/(etc\/kubernetes|var\/lib)/g, `${root}/$1`)
    .replace('none:/ ', `none:${root} `);
  const env = { PATH: `${at('bin')}:/usr/sbin:/usr/bin:/bin`, proc: at('proc'), pods: at('pods') };
  return runSync('sh', ['-c', program, 'backup', ...args], { env });
}

const directory = () => at('var/lib/trivet-backup');
const names = () => readdirSync(join(directory(), 'snapshots')).map((name) => name.replace('.tar.gz', ''));
const fileOf = (name: string) => join(directory(), 'snapshots', `${name}.tar.gz`);
const stamp = (day: number) => `202612${String(day).padStart(2, '0')}T000000Z-m1`;

describe('backup take', () => {
  test("has the snapshot's revision and keys, although leases have expired in the scratch etcd", () => {
    put('bin/unshare', `#!/bin/sh\necho '{"msg":"kvstore restored","current-rev":97}'; : > client:0; exec /bin/sleep 60\n`, 0o755);
    const atRevision = `*' --rev 97 '*) printf '"Revision" : 100\\n"Count" : 15\\n' ;;`;
    put('bin/etcdctl', runSync('cat', [at('bin/etcdctl')]).stdout.replace(' in\n', ` in\n${atRevision}\n`), 0o755);
    expect(run(['take', stamp(1), 'timer']).stdout).toBe(`${stamp(1)}: revision 97, 15 keys\n`);
  });

  test('packs the snapshot, the keys and the encryption configuration, readable by root only', async () => {
    expect(run(['take', stamp(1), 'before removing m3'])).toMatchObject({
      status: 0,
      stdout: `${stamp(1)}: revision 100, 12 keys\n`,
      stderr: '',
    });
    const file = fileOf(stamp(1));
    expect(statSync(file).mode & 0o777).toBe(0o600);
    expect(readdirSync(directory()).toSorted()).toEqual(['lock', 'snapshots']);
    const { manifest: described } = await readBackup(file);
    expect(described).toMatchObject({
      name: stamp(1),
      cluster: 'test',
      host: 'm1',
      reason: 'before removing m3',
      revision: 100,
      keys: 12,
      kubernetesVersion: 'v1.34.4',
    });
    const list = runSync('sh', ['-c', `tar -xzOf ${file} files.tar | tar -t; tar -xzOf ${file} encryption etcd.db`]).stdout;
    const own = (path: string) => `${root.slice(1)}/${path}`;
    expect(list.split('\n')).toEqual([
      ...['ca.crt', 'ca.key', 'sa.key', 'etcd/ca.key'].map((name) => own(`etc/kubernetes/pki/${name}`)),
      own('srv/enc/config.yaml'),
      `${root}/srv/enc/config.yaml`,
      'etcd at 100',
      '',
    ]);
  });

  test.each([
    ['indented lists, as after an upgrade', (text: string) => stringify(parse(text))],
    [
      'quotes and four spaces',
      (text: string) => stringify(parse(text), { indent: 4, defaultStringType: 'QUOTE_DOUBLE', defaultKeyType: 'PLAIN', lineWidth: 0 }),
    ],
    ['flow style', (text: string) => stringify(parse(text), { collectionStyle: 'flow' })],
    ['single quotes', (text: string) => stringify(parse(text), { defaultStringType: 'QUOTE_SINGLE', lineWidth: 0 })],
    ['JSON on one line', (text: string) => JSON.stringify(parse(text))],
    ['indented JSON', (text: string) => JSON.stringify(parse(text), undefined, 2)],
    ['the value of the flag as an item', (text: string) => text.replace('config=', 'config\n    - ')],
    ['comments and CRLF', (text: string) => text.replace(/(enc|yaml)\n/g, '$1 # ours\r\n')],
  ])('finds the encryption configuration in a manifest with %s', async (_, rewrite) => {
    put('etc/kubernetes/manifests/kube-apiserver.yaml', rewrite(manifest.replace('ROOT', root)));
    expect(run(['take', stamp(1), 'timer'])).toMatchObject({ status: 0, stderr: '' });
    const backup = await readBackup(fileOf(stamp(1)));
    expect([backup.encryption?.reveal(), backup.manifest.kubernetesVersion]).toEqual(['the encryption keys\n', 'v1.34.4']);
  });

  test.each(['keys[1]', 'keys, old', '{site}-keys'])('finds it in a directory named %s', async (name) => {
    put(`srv/${name}/config.yaml`, 'other keys');
    const text = manifest.replace('ROOT/srv/enc', at(`srv/${name}`)).replaceAll('/etc/enc', `/etc/${name}`);
    put('etc/kubernetes/manifests/kube-apiserver.yaml', text);
    expect(run(['take', stamp(1), 'timer'])).toMatchObject({ status: 0, stderr: '' });
    expect((await readBackup(fileOf(stamp(1)))).encryption?.reveal()).toBe('other keys');
  });

  test('keeps a number of backups, and the newest one however old it is', () => {
    for (const day of [1, 2, 3, 4]) expect(run(['take', stamp(day), 'timer']).status).toBe(0);
    expect(names()).toEqual([2, 3, 4].map(stamp));
    for (const name of names()) utimesSync(fileOf(name), 0, 0);
    run(['take', stamp(5), 'timer']);
    expect(names()).toEqual([stamp(5)]);
    utimesSync(fileOf(stamp(5)), 0, 0);
    run(['take', stamp(6), 'timer'], { keep: 1 });
    expect(names()).toEqual([stamp(6)]);
  });

  test('with a wrong clock, deletes neither the backup that it has just made, nor all others at once', () => {
    const made = (day: number) => put(`var/lib/trivet-backup/snapshots/${stamp(day)}.tar.gz`, 'a backup');
    for (const day of [2, 3, 4]) made(day);
    // The clock is behind.
    run(['take', stamp(1), 'timer']);
    expect(names()).toEqual([1, 3, 4].map(stamp));
    for (const day of [5, 6, 7]) made(day);
    // The clock is a year ahead.
    for (const name of names()) utimesSync(fileOf(name), 0, 0);
    run(['take', stamp(8), 'timer'], { keep: 9 });
    expect(names()).toEqual([4, 5, 6, 7, 8].map(stamp));
  });

  test('refuses to replace good backups with those of an etcd that has lost its data', () => {
    run(['take', stamp(1), 'timer']);
    put('revision', '7');
    const { status, stderr } = run(['take', stamp(2), 'timer']);
    expect([status, stderr]).toEqual([
      1,
      `etcd has lost data: it is at revision 7, and was at 100 in the backup ${stamp(1)}. Run trivet restore\n`,
    ]);
    expect(names()).toEqual([stamp(1)]);
    // A new cluster on the same hosts begins with a small revision.
    put('etc/kubernetes/pki/ca.crt', 'another CA\n');
    expect(run(['take', stamp(3), 'timer']).status).toBe(0);
  });

  test('deletes the backups of removed hosts by age alone', () => {
    const inherited = [1, 2].map((day) => stamp(day).replace('m1', 'm9'));
    for (const name of inherited) run(['take', name, 'timer']);
    utimesSync(fileOf(inherited[0] ?? ''), 0, 0);
    run(['take', stamp(3), 'timer'], { keep: 1 });
    expect(names()).toEqual([inherited[1], stamp(3)]);
  });

  test('never deletes the backups of a former cluster on this host, by number, by age or for space', () => {
    for (const day of [1, 2]) run(['take', stamp(day), 'timer']);
    for (const name of names()) utimesSync(fileOf(name), 0, 0);
    put('etc/kubernetes/pki/ca.crt', 'another CA\n');
    for (const day of [3, 4]) expect(run(['take', stamp(day), 'timer'], { keep: 1 }).status).toBe(0);
    put('free', '900000000');
    expect(run(['take', stamp(5), 'timer'], { keep: 1 }).stderr).toContain('no space left');
    expect(names()).toEqual([1, 2, 4].map(stamp));
  });

  test('fails without the encryption configuration, as Secrets would be unreadable', () => {
    rmSync(at('srv/enc/config.yaml'));
    expect(run(['take', stamp(1), 'timer'])).toMatchObject({
      status: 1,
      stderr: expect.stringContaining('/etc/enc/config.yaml was not found on m1'),
    });
    expect(names()).toEqual([]);
  });

  test('removes what a killed run has left', () => {
    put('var/lib/trivet-backup/work.abc/content/etcd.db', 'half');
    run(['take', stamp(1), 'timer']);
    expect(readdirSync(directory()).toSorted()).toEqual(['lock', 'snapshots']);
  });
});

describe('alarms', () => {
  test.each(['NOSPACE', 'CORRUPT'])('%s does not stop a backup, which records it', async (alarm) => {
    put('alarms', `memberID:6 alarm:${alarm}`);
    expect(run(['take', stamp(1), 'timer'])).toMatchObject({ status: 0, stderr: '' });
    expect(await describeBackup(fileOf(stamp(1)))).toMatchObject({ alarms: alarm, keys: 12 });
  });

  test('no backup is made from the member that is corrupt', () => {
    put('alarms', 'memberID:5 alarm:CORRUPT');
    expect(run(['take', stamp(1), 'timer'])).toMatchObject({ status: 1, stderr: expect.stringContaining('are corrupt') });
  });
});

describe('space', () => {
  /** Three backups, and `megabytes` free beside them. */
  function fill(megabytes: number, expired: readonly number[]) {
    for (const day of [1, 2, 3]) put(`var/lib/trivet-backup/snapshots/${stamp(day)}.tar.gz`, 'a backup');
    for (const day of expired) utimesSync(fileOf(stamp(day)), 0, 0);
    put('free', String((megabytes + 300) * 1e6));
  }

  test('expired backups are deleted first', () => {
    fill(505, [1, 2, 3]);
    expect(run(['check'], { keep: 9 })).toMatchObject({ status: 0, stdout: 'member 100 20480 5\n' });
    expect(names()).toEqual([1, 2, 3].map(stamp));
    expect(run(['take', stamp(4), 'timer'], { keep: 9 })).toMatchObject({ status: 0, stderr: '' });
    expect(names()).toContain(stamp(4));
  });

  test.each([
    ['the newest', [1, 2, 3], [3]],
    ['those that have not expired', [1], [2, 3]],
  ])('never %s', (_, expired, left) => {
    fill(100, expired);
    for (const args of [['check'], ['take', stamp(4), 'timer']]) {
      expect(run(args, { keep: 9 })).toMatchObject({ status: 1, stderr: expect.stringContaining('no space left on device') });
    }
    expect(names()).toEqual(left.map(stamp));
  });

  test.each([
    ['', 15_500, 15_800],
    ['evictionHard:\n  imagefs.available: 5%\n  nodefs.available: "2Gi"\nevictionMinimumReclaim:\n  nodefs.available: 50Gi\n', 5500, 5800],
    ['evictionSoft:\n  nodefs.available: 20Gi\nevictionSoftGracePeriod:\n  nodefs.available: 90s\n', 22_000, 22_300],
  ])('the thresholds of the kubelet stay free: %j', (config, few, enough) => {
    put('var/lib/kubelet/config.yaml', config);
    mkdirSync(at('var/lib/containerd'));
    fill(few, []);
    expect(run(['check'], { keep: 9 }).stderr).toContain('must stay free for etcd and the kubelet');
    fill(enough, []);
    expect(run(['check'], { keep: 9 }).status).toBe(0);
  });
});

test('backup take: never runs another program whose process is named etcd', () => {
  rmSync(at('bin/etcd'));
  put('proc/77/comm', 'etcd\n');
  put('proc/77/exe', `#!/bin/sh\ntouch ${at('ran')}; echo 'etcd Version: 3.6.5'\n`, 0o755);
  put('bin/pgrep', `#!/bin/sh\necho ..${at('proc/77')}\n`, 0o755);
  expect(run(['take', stamp(1), 'timer'])).toMatchObject({ status: 1, stderr: expect.stringContaining('there is no program etcd') });
  expect(existsSync(at('ran'))).toBe(false);
});

describe('copies', () => {
  function keyPair(): string {
    const argv = `req -x509 -newkey rsa:2048 -nodes -keyout ${at('own.key')} -out ${at('own.pem')} -days 1 -subj /CN=backup`;
    expect(runSync('openssl', argv.split(' ')).status).toBe(0);
    return readFileSync(at('own.pem'), 'utf8');
  }

  test('on the same disk are refused: an NFS directory that is not mounted looks like that', () => {
    mkdirSync(at('mnt'));
    const { status, stderr } = run(['take', stamp(1), 'timer'], { copies: { directory: at('mnt'), certificate: keyPair() } });
    expect([status, stderr]).toEqual([1, expect.stringContaining('is on the same disk. Is it mounted on m1?')]);
    expect(names()).toEqual([stamp(1)]);
  });

  const otherDisk = ['/dev/shm', '/var/tmp'].find((path) => existsSync(path) && statSync(path).dev !== statSync(tmpdir()).dev);
  test.skipIf(otherDisk === undefined)('are readable only with the private key', async () => {
    const elsewhere = mkdtempSync(`${otherDisk}/trivet-copies-`);
    try {
      expect(run(['take', stamp(1), 'timer'], { copies: { directory: elsewhere, certificate: keyPair() } }).stderr).toBe('');
      expect(readdirSync(join(elsewhere, 'test'))).toEqual([`.${stamp(1)}.id`, `${stamp(1)}.tar.gz.cms`]);
      const open = (backupKey: string) =>
        withDecrypted(`${elsewhere}/test/${stamp(1)}.tar.gz.cms`, { backupKey }, (path = '') => readBackup(path));
      expect((await open(at('own.key'))).sha256).toBe((await readBackup(fileOf(stamp(1)))).sha256);
      await expect(open(at('none.key'))).rejects.toThrow('does not open it');
      // The next cluster of that name, on a host that was reinstalled.
      rmSync(fileOf(stamp(1)));
      put('etc/kubernetes/pki/ca.crt', 'another CA\n');
      const copies = { directory: elsewhere, certificate: readFileSync(at('own.pem'), 'utf8') };
      for (const day of [2, 3]) run(['take', stamp(day), 'timer'], { keep: 1, copies });
      const left = [1, 3].flatMap((day) => [`.${stamp(day)}.id`, `${stamp(day)}.tar.gz.cms`]);
      expect(readdirSync(join(elsewhere, 'test'))).toEqual(left.toSorted());
    } finally {
      rmSync(elsewhere, { recursive: true });
    }
  });
});

test('storedBackups: lists backups with their descriptions, and damaged ones without', () => {
  run(['take', stamp(1), 'timer']);
  put(`var/lib/trivet-backup/snapshots/${stamp(2)}.tar.gz`, 'half a file');
  const script = storedBackups.argv[2]?.replaceAll('/var/lib', at('var/lib')) ?? '';
  const { stdout } = runSync('sh', ['-c', script]);
  expect(storedBackups.parse({ code: 0, stdout, stderr: '' })).toEqual([
    { name: stamp(1), fileBytes: statSync(fileOf(stamp(1))).size, manifest: expect.objectContaining({ revision: 100 }) },
    { name: stamp(2), fileBytes: 11, manifest: undefined },
  ]);
});

test('backupState: the age of the newest backup that is intact, of this cluster, and not from the future', () => {
  const script = backupState.argv[2]?.replaceAll(/\/(etc\/kubernetes|var\/lib)/g, `${root}/$1`) ?? '';
  const state = () => backupState.parse({ code: 0, stdout: runSync('sh', ['-c', script]).stdout, stderr: '' });
  expect(state()).toMatchObject({ isInstalled: true, ageSeconds: undefined });
  run(['now', 'test']);
  expect(state().ageSeconds).toBeLessThan(60);
  for (const name of names()) utimesSync(fileOf(name), 0, Date.now() / 1000 - 7200);
  put(`var/lib/trivet-backup/snapshots/${stamp(2)}.tar.gz`, 'half a file');
  put('bin/date', '#!/bin/sh\necho 2099-01-01T00:00:00Z\n', 0o755);
  run(['take', stamp(3), 'timer']);
  utimesSync(fileOf(stamp(3)), 0, new Date('2099-01-01'));
  expect(Math.round((state().ageSeconds ?? 0) / 3600)).toBe(2);
  put('etc/kubernetes/pki/ca.crt', 'another CA\n');
  expect(state().ageSeconds).toBeUndefined();
});

test('readBackup: refuses a truncated file', async () => {
  run(['take', stamp(1), 'timer']);
  const whole = readFileSync(fileOf(stamp(1)));
  writeFileSync(at('half.tar.gz'), whole.subarray(0, whole.length - 20));
  expect(await describeBackup(at('half.tar.gz'))).toMatchObject({ name: stamp(1) });
  expect(await describeBackup(at('revision'))).toBeUndefined();
  await expect(readBackup(at('half.tar.gz'))).rejects.toMatchObject({ code: 'BACKUP', message: expect.stringContaining('is damaged') });
});
