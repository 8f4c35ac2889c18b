/** Under default settings, a cluster always has a recent backup, and no command loses backups, logs or volumes unasked. About 12 minutes. */

import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { healthyStatus, outputOf, trivet, trivetOk } from '../../lab/on-lab.ts';
import { defaultsLab } from '../../lab/parts/defaults-lab.ts';
import { fill } from '../../lab/parts/in-use.ts';
import { hello, object, pods } from '../../lab/parts/outcome-lab.ts';

const { name, file, run, set, write, refusal, kubectl, given } = defaultsLab();
const directory = '/var/lib/trivet-backup';
const on = (host: string, command: string) => outputOf(name, host, command);
const onMasters = (command: string) => Promise.all(['m1', 'm2', 'm3'].map((host) => on(host, command)));
const digests = `sha256sum ${directory}/snapshots/* 2> /dev/null || true`;

/** Returns a function that writes the cluster file as it is now. It also runs when the test ends. */
function keepFile(): () => void {
  const text = readFileSync(file, 'utf8');
  const restore = () => writeFileSync(file, text);
  onTestFinished(restore);
  return restore;
}

test('an overdue backup and stopped timers are errors, and up repairs both', async () => {
  await onMasters(`systemctl stop trivet-backup.timer; touch -c -d '8 hours ago' ${directory}/snapshots/*`);
  const reports = [await trivet(['status', '-f', file]), await trivet(['doctor', '-f', file])];
  await run('up');
  for (const { code, stdout } of reports) {
    expect(code).not.toBe(0);
    expect(stdout).toMatch(/trivet-backup.timer is not running[\s\S]*the newest backup is \d+ hours old/);
  }
  await healthyStatus(file);
  expect(await trivetOk('backup', 'list', '-f', file)).toContain('no recent backup');
});

test('without a backup and with no room for one, status fails and up changes nothing', async () => {
  onTestFinished(async () => void (await onMasters(`! mountpoint -q ${directory} || umount ${directory}`)));
  await onMasters(`mkdir -p ${directory}; mount -t tmpfs -o size=20m,mode=700 small ${directory}`);
  expect(await trivet(['status', '-f', file])).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('there is no backup of this cluster'),
  });
  expect(await refusal('up')).toMatch(/nothing was changed[\s\S]*has room for a backup[\s\S]*mount another disk/);
});

test('a file that lacks the copies or a login is refused, and none ends them', async () => {
  const restore = keepFile();
  const host = 'registry.example.org';
  const files = `/etc/containerd/certs.d/${host}`;
  const certificate = await on('m1', 'cat /etc/kubernetes/pki/ca.crt');
  set('backup', { copies: { directory: '/mnt/copies', certificate } });
  set('registries', [{ host, login: { username: 'ana', password: { file: write('registry-password', 'invented\n') } } }]);
  await run('up');
  restore();
  set('backup', {});
  set('registries', [{ host }]);
  const refused = await refusal('up').catch(String);
  const kept = await on('w1', `cat ${files}/hosts.toml`);
  set('backup', { copies: 'none' });
  set('registries', [{ host, login: 'none' }]);
  await run('up');
  expect(refused).toMatch(/copies: none[\s\S]*login: none/);
  expect(kept).toContain('Authorization');
  expect(await on('w1', `cat ${files}/hosts.toml`)).not.toContain('Authorization');
  expect(await on('m1', 'grep ^copy_to= /usr/local/lib/trivet/backup')).toBe("copy_to=''");
  restore();
  await run('up');
});

test('remove needs a flag for the only copy of a volume', async () => {
  expect(await refusal('remove', 'w1')).toMatch(/PersistentVolume[\s\S]*--discard-volumes/);
  expect(JSON.parse(await run('remove', 'w1', '--dry-run', '-o', 'json')).warnings[0]).toContain('this will be refused');
  expect(await kubectl("get node w1 -o 'jsonpath={.spec.unschedulable}'")).toBe('');
});

test('stop runs preStop hooks before the stop signal', async () => {
  const out = '/srv/hooks';
  onTestFinished(async () => void (await on('w1', `rm -rf ${out}`)));
  // The image has no shell, so it borrows its host's.
  const folders = { usr: '/usr', lib: '/lib', lib64: '/lib64', out };
  const volumeMounts = Object.entries(folders).map(([name, mountPath]) => ({ name, mountPath, readOnly: name !== 'out' }));
  const volumes = Object.entries(folders).map(([name, path]) => ({ name, hostPath: { path, type: 'DirectoryOrCreate' } }));
  const container = (name: string, preStop: object) => {
    const server = `use IO::Socket::INET; sub note { open my $f, '>>', '${out}/${name}'; print $f @_ } $SIG{TERM} = sub { note "signal\\n"; exit };
      $s = IO::Socket::INET->new(LocalPort => ${name === 'http' ? 8080 : 8081}, Listen => 1); while ($c = $s->accept) { note scalar <$c>; close $c }`;
    return {
      ...hello,
      name,
      command: ['/usr/bin/perl', '-e', server],
      securityContext: { runAsUser: 0 },
      volumeMounts,
      lifecycle: { preStop },
    };
  };
  const containers = [
    container('exec', { exec: { command: ['/usr/bin/sh', '-c', `echo "$0" >> ${out}/exec`, "--it's $x"] } }),
    { ...container('http', { httpGet: { port: 'web', path: '/quit' } }), ports: [{ name: 'web', containerPort: 8080 }] },
  ];
  await given(object('apps/v1', 'Deployment', 'hooks', { spec: pods('hooks', { nodeName: 'w1', containers, volumes }) }));
  await kubectl('rollout status deployment hooks --timeout=90s');
  await run('stop');
  const noted = await on('w1', `cat ${out}/exec ${out}/http | tr -d '\\r'`);
  await run('start');
  expect(noted.split('\n')).toEqual(["--it's $x", 'signal', 'GET /quit HTTP/1.1', 'signal']);
  await healthyStatus(file);
}, 900_000);

test('remove moves the backups and the audit log to a node that stays, and leaves no key', async () => {
  const restore = keepFile();
  await on('m3', 'systemctl start trivet-backup');
  const before = (await on('m3', digests)).split('\n');
  const event = await on('m3', 'tail -n 1 /var/log/trivet-audit/audit.log');
  await run('remove', 'm3');
  const staying = async (command: string) => (await Promise.all(['m1', 'm2'].map((host) => on(host, command)))).join('\n').split('\n');
  const moved = [await staying(digests), await staying('cat /var/log/trivet-audit/removed/m3/*.log 2> /dev/null || true')];
  const keys = "grep -rlsIE 'PRIVATE KEY-----|client-key-data' /etc /var/lib /var/log /run /root /tmp --exclude='ssh_host_*' -D skip";
  const left = await on('m3', `ls -d ${directory} /var/log/trivet-audit 2> /dev/null; ${keys}; true`);
  restore();
  await run('up');
  expect(moved).toEqual([expect.arrayContaining(before), expect.arrayContaining([event])]);
  expect(left).toBe('');
  await healthyStatus(file);
}, 900_000);

test('reset begins with a backup, also of a broken cluster; the next cluster ends with its own, and keeps the former ones', async () => {
  const restore = keepFile();
  await kubectl('create configmap last-words');
  expect(await run('reset', '--dry-run')).toContain('make the backup');
  await onMasters('systemctl stop kubelet; crictl ps -q --name "^etcd$" | xargs -r crictl stop');
  const markRestored = () => onMasters(`mkdir -p ${directory}; echo 20261218T165003Z > ${directory}/restored`);
  await markRestored();
  await run('reset');
  expect((await onMasters(`ls ${directory}`)).join()).not.toContain('restore');
  // As an earlier release leaves it.
  await markRestored();
  const former = (await onMasters(digests)).join('\n').split('\n').filter(Boolean);
  const found = `for file in ${directory}/snapshots/*; do tar -xzOf $file etcd.db | grep -qa /configmaps/default/last-words && echo $file; done; true`;
  const withLastWords = (await onMasters(found)).join('');
  expect(withLastWords).not.toBe('');
  await run('up');
  await healthyStatus(file);
  const secrets = JSON.parse(await trivetOk('secrets', 'status', '-f', file, '-o', 'json'));
  expect([secrets.state, JSON.stringify(secrets.stored)]).toEqual(['encrypted', expect.not.stringContaining('identity')]);
  set('backup', { keep: 1 });
  await trivetOk('backup', 'now', '-f', file, '--to', join(dirname(file), 'backups')).finally(restore);
  expect((await onMasters(digests)).join('\n').split('\n')).toEqual(expect.arrayContaining(former));
  await fill(name);
}, 1_800_000);
