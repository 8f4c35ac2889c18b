/** Runs the restore program with fake systemctl, ctr and etcdutl. */

import { chmodSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { runSync } from '../../../test/fake-host/lasting-shell.ts';
import { smallCluster } from '../../../test/fake-host/small-operation.ts';
import { restoreArgv, type StaticMembers } from './restore-program.ts';

const id = '20261218T170000Z';
const revision = 1000;
const backup = {
  ...{ path: 'backup.tar.gz', sha256: '', bytes: 1, files: [] },
  manifest: {
    ...{ formatVersion: 1 as const, name: '20261218T165003Z-m1', cluster: 'test', host: 'm1', at: '2026-12-18T16:50:03Z' },
    ...{ reason: 'timer', revision, keys: 800, bytes: 20_480, caSha256: 'ca', kubernetesVersion: 'v1.34.4' },
  },
};
let root = '';
const at = (path: string) => join(root, path);
const put = (path: string, text: string, mode = 0o600) => {
  mkdirSync(dirname(at(path)), { recursive: true });
  writeFileSync(at(path), text);
  chmodSync(at(path), mode);
};
const read = (path: string) => readFileSync(at(path), 'utf8');

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'trivet-restore-'));
  put('var/lib/etcd/member/snap/db', 'old data');
  put('enc.yaml', 'the present keys\n', 0o640);
  put('log', '');
  put('content/etcd.db', 'a snapshot');
  put('content/encryption', `${at('enc.yaml')}\n`);
  put('was/enc.yaml', 'the earlier keys\n');
  const tar = `tar -cf content/files.tar --transform 's,^was,${root.slice(1)},' was/enc.yaml && tar -czf backup.tar.gz -C content etcd.db encryption files.tar`;
  expect(runSync('sh', ['-c', tar], { cwd: root }).status).toBe(0);
  const programs = {
    systemctl: `echo "$*" >> ${at('log')}`,
    ctr: `case "$*" in
  *'tasks ls') cat ${at('tasks')} 2> /dev/null || true ;;
  *'containers ls -q '*container.name*==etcd,*pod.name*==etcd-m1) echo aaa ;;
  *'containers ls -q '*) ;;
  *'tasks kill -s SIGKILL aaa') echo killed >> ${at('log')}; rm ${at('tasks')} ;;
  *'images mount etcd:3 '*) cp -a ${at('image')}/. "$6" ;;
  *'images unmount --rm '*) rm -rf "$6/usr" ;;
  *) exit 64 ;;
esac`,
    etcdutl: `echo "$*" | sed 's,${root},,g' >> ${at('log')}
while [ "$1" != --data-dir ]; do shift; done
mkdir -p "$2/member/snap"; echo restored > "$2/member/snap/db"`,
    chown: 'exit 0',
    flock: 'exit 0',
    nft: `[ "$1" = -f ] && echo refuse >> ${at('log')}; [ "$1" = delete ] && echo accept >> ${at('log')}; true`,
    curl: `[ -e ${at('asked')} ] || { touch ${at('asked')}; exit 28; }; echo answers >> ${at('log')}`,
  };
  for (const [name, text] of Object.entries(programs)) put(`bin/${name}`, `#!/bin/sh\n${text}\n`, 0o755);
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const run = (...args: readonly string[]) => runWith(new Map(), ...args);

function runWith(staticMembers: StaticMembers, ...args: readonly string[]) {
  const cluster = smallCluster();
  const [host] = cluster.hosts;
  if (host === undefined) throw new Error('no host');
  const [, , program = ''] = restoreArgv(cluster, host, { id, members: cluster.hosts, backup, staticMembers });
  const env = { PATH: `${at('bin')}:/usr/bin:/bin` };
  return runSync('sh', ['-c', program.replaceAll(/(?<![\w.}])\/var\/lib/g, at('var/lib')), 'restore', ...args], {
    env,
  });
}

test('prepare restores beside the present data, for all members with a new identity and a larger revision', () => {
  expect(run('prepare', at('backup.tar.gz'))).toMatchObject({ status: 0, stderr: '' });
  expect(read('log')).toBe(
    `snapshot restore /var/lib/trivet-backup/restore/content/etcd.db --data-dir /var/lib/etcd/trivet-restore --name m1 --initial-advertise-peer-urls https://192.0.2.11:2380 --initial-cluster m1=https://192.0.2.11:2380 --initial-cluster-token ${id} --bump-revision ${Date.parse('2026-12-18T17:00:00Z') - revision} --mark-compacted\n`,
  );
  expect(read('var/lib/etcd/member/snap/db')).toBe('old data');
  expect(read('var/lib/trivet-backup/restore/prepared')).toBe(`${id}\n`);
});

test('stop kills only the control plane’s own containers', () => {
  put('tasks', 'TASK PID STATUS\naaa 7 RUNNING\nbbb 8 RUNNING\n');
  mkdirSync(at('var/lib/trivet-backup/restore'), { recursive: true });
  expect(run('stop')).toMatchObject({ status: 0, stderr: '' });
  expect(read('log')).toBe('stop trivet-fence.service\nstop kubelet.service\nkilled\n');
});

test('switch keeps the present data and encryption keys, and starts with those of the backup', () => {
  run('prepare', at('backup.tar.gz'));
  expect(run('switch')).toMatchObject({ status: 0, stderr: '' });
  expect(read('var/lib/etcd/member/snap/db')).toBe('restored\n');
  expect(read(`var/lib/etcd/before-${id}/member/snap/db`)).toBe('old data');
  expect([read('enc.yaml'), read(`enc.yaml.before-${id}`)]).toEqual(['the earlier keys\n', 'the present keys\n']);
  expect(read('log')).toMatch(/stop kubelet.service\nrefuse\nstart kubelet.service\nanswers\naccept\n$/);
  expect(read('var/lib/trivet-backup/restored')).toBe(`${id}\n`);
});

test.each([
  ['after the old data were moved', () => undefined],
  ['and etcd made new data at a reboot in between', () => put('var/lib/etcd/member/snap/db', 'an empty etcd')],
])('switch continues %s', (_, meanwhile) => {
  run('prepare', at('backup.tar.gz'));
  mkdirSync(at(`var/lib/etcd/before-${id}`));
  renameSync(at('var/lib/etcd/member'), at(`var/lib/etcd/before-${id}/member`));
  meanwhile();
  expect(run('switch')).toMatchObject({ status: 0, stderr: '' });
  expect(read('var/lib/etcd/member/snap/db')).toBe('restored\n');
  expect(read(`var/lib/etcd/before-${id}/member/snap/db`)).toBe('old data');
  expect(readdirSync(at('var/lib/etcd')).toSorted()).toEqual([`before-${id}`, 'member']);
  // Once more, after everything was moved.
  expect(run('switch').status).toBe(0);
  expect(read('var/lib/etcd/member/snap/db')).toBe('restored\n');
});

test('switch killed while it replaced the encryption keys: the next run still keeps the present ones', () => {
  run('prepare', at('backup.tar.gz'));
  // It was copying them, and had emptied the file.
  put(`enc.yaml.before-${id}`, 'the present keys\n');
  put('enc.yaml', '');
  expect(run('switch')).toMatchObject({ status: 0, stderr: '' });
  expect([read('enc.yaml'), read(`enc.yaml.before-${id}`)]).toEqual(['the earlier keys\n', 'the present keys\n']);
});

test('stop and switch fail while containerd does not answer: a running etcd would write to the data that are replaced', () => {
  put('tasks', 'TASK PID STATUS\naaa 7 RUNNING\n');
  run('prepare', at('backup.tar.gz'));
  put('bin/ctr', '#!/bin/sh\necho "ctr: cannot connect to containerd" >&2; exit 1\n', 0o755);
  for (const verb of ['stop', 'switch']) {
    expect(run(verb)).toMatchObject({ status: 1, stderr: expect.stringContaining('cannot connect to containerd') });
  }
  expect(read('var/lib/etcd/member/snap/db')).toBe('old data');
});

test('prepare fails while containerd does not answer, before any host has stopped', () => {
  put('bin/ctr', '#!/bin/sh\nexit 1\n', 0o755);
  expect(run('prepare', at('backup.tar.gz'))).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('containerd does not answer on m1'),
  });
  expect(existsSync(at('var/lib/etcd/trivet-restore'))).toBe(false);
});

test('found killed while it unpacked the keys: the next run completes a file that was written by half', () => {
  put('var/lib/etcd/member/snap/db', '');
  put('enc.yaml', 'the ear');
  run('found', at('backup.tar.gz'));
  expect(read('enc.yaml')).toBe('the earlier keys\n');
});

test('a damaged backup changes nothing', () => {
  put('backup.tar.gz', 'half');
  const { status, stderr } = run('prepare', at('backup.tar.gz'));
  expect([status, stderr]).toEqual([1, expect.stringContaining('is damaged')]);
  expect(existsSync(at('var/lib/etcd/trivet-restore'))).toBe(false);
});

const adopted = new Map([['m1', { name: 'one', peerUrl: 'https://10.0.0.1:2390', data: '/var/lib/own', owner: '0:0', image: 'etcd:3' }]]);

test('an adopted member is restored as its manifest says, with the etcdutl of its image', () => {
  put('image/usr/local/bin/etcdutl', read('bin/etcdutl'), 0o755);
  rmSync(at('bin/etcdutl'));
  expect(runWith(adopted, 'prepare', at('backup.tar.gz'))).toMatchObject({ status: 0, stderr: '' });
  expect(read('log')).toContain(
    '--name one --initial-advertise-peer-urls https://10.0.0.1:2390 --initial-cluster one=https://10.0.0.1:2390 ',
  );
  expect(existsSync(at('var/lib/trivet-backup/restore/image'))).toBe(false);
  put('tasks', 'aaa 7 RUNNING\n');
  expect(runWith(adopted, 'switch').status).toBe(0);
  expect(read('log')).toContain('killed');
  expect([read('var/lib/own/member/snap/db'), read('var/lib/etcd/member/snap/db')]).toEqual(['restored\n', 'old data']);
});

test('prepare uses the host’s etcdutl if the image has none, and fails without both', () => {
  expect(runWith(adopted, 'prepare', at('backup.tar.gz')).status).toBe(0);
  rmSync(at('bin/etcdutl'));
  const stderr = expect.stringContaining('etcdutl was not found on m1, nor in the image etcd:3');
  expect(runWith(adopted, 'prepare', at('backup.tar.gz'))).toMatchObject({ status: 1, stderr });
});

test('switch leaves the data alone while an etcd has locked them', () => {
  run('prepare', at('backup.tar.gz'));
  put('bin/flock', '#!/bin/sh\nexit 1\n', 0o755);
  expect(run('switch')).toMatchObject({ status: 1, stderr: expect.stringContaining('an etcd that trivet cannot stop') });
  expect(read('var/lib/etcd/member/snap/db')).toBe('old data');
});
