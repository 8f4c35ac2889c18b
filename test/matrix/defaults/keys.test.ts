/** Keys, personal access and waits, with default settings. About 12 minutes. */

import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { apiCurl } from '../../../src/components/kubeadm/api-curl.ts';
import { keysPath } from '../../../src/components/kubeadm/security/key-file.ts';
import { packageRoot } from '../../../src/local/package-root.ts';
import { healthyStatus, outputOf, trivet, until } from '../../lab/on-lab.ts';
import { defaultsLab } from '../../lab/parts/defaults-lab.ts';
import { fill } from '../../lab/parts/in-use.ts';
import { hello } from '../../lab/parts/outcome-lab.ts';

const { name, file, run, kubectl, given, refusal } = defaultsLab();
const directory = mkdtempSync(join(tmpdir(), 'trivet-access-'));
afterAll(() => rmSync(directory, { recursive: true }));

const pki = '/etc/kubernetes/pki/etcd';
const etcdctl = `etcdctl --cacert=${pki}/ca.crt --cert=${pki}/server.crt --key=${pki}/server.key`;
const enforce = 'pod-security.kubernetes.io/enforce';
const ask = (...args: string[]) => trivet([...args, '-f', file]);
const onAll = (script: string) => Promise.all(['m1', 'm2', 'm3'].map((host) => outputOf(name, host, script)));
const secrets = async () => JSON.parse((await ask('secrets', 'status', '-o', 'json')).stdout);
const as = (person: string, ...args: string[]) =>
  trivet(['lab', 'exec', '--name', name, '--', 'kubectl', '--kubeconfig', join(directory, person), ...args]);
const adding = (person: string, ...args: string[]) => ['access', 'add', person, ...args, '--to', join(directory, person)];
const add = async (person: string, ...args: string[]) => JSON.parse(await run(...adding(person, ...args), '-o', 'json'));
const namespace = (called: string, labels = {}) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: called, labels } });
const levelOf = async (called: string) => JSON.parse(await kubectl(`get namespace ${called} -o json`)).metadata.labels[enforce];
const forbidden = { code: 1, stderr: expect.stringContaining('Forbidden') };
const withHostPath = { containers: [hello], volumes: [{ name: 'host', hostPath: { path: '/tmp' } }] };

function binding(called: string, users: readonly string[], where?: string) {
  const apiGroup = 'rbac.authorization.k8s.io';
  return {
    apiVersion: `${apiGroup}/v1`,
    kind: where ? 'RoleBinding' : 'ClusterRoleBinding',
    metadata: { name: called, namespace: where },
    roleRef: { apiGroup, kind: 'ClusterRole', name: 'view' },
    subjects: users.map((user) => ({ apiGroup, kind: 'User', name: user })),
  };
}

test('access: a role that creates pods is confined, and no level is lowered', async () => {
  await given(namespace('open'), namespace('tight', { [enforce]: 'restricted' }), namespace('agents'));
  await kubectl('-n agents wait --for=create serviceaccount/default');
  await given(
    ...['one', 'two'].map((pod) => ({ apiVersion: 'v1', kind: 'Pod', metadata: { name: pod, namespace: 'agents' }, spec: withHostPath })),
  );
  expect(await ask(...adding('ana', '--role', 'edit', '-n', 'open'))).toMatchObject({ code: 0 });
  const create = (spec: object) => as('ana', 'run', 'a', '--image=none', '--dry-run=server', `--overrides=${JSON.stringify({ spec })}`);
  expect([await create({}), await create(withHostPath)]).toMatchObject([
    { code: 0 },
    { stderr: expect.stringContaining('is forbidden: violates PodSecurity "baseline') },
  ]);
  await add('bo', '--role', 'admin', '-n', 'tight');
  expect(await levelOf('tight')).toBe('restricted');
  expect(await refusal(...adding('cy', '--role', 'edit'))).toContain('needs -n');
  expect(await refusal(...adding('cy', '--role', 'edit', '-n', 'kube-system'))).toContain('cannot be confined');
  const asked = await ask(...adding('cy', '--role', 'edit', '-n', 'agents'));
  expect([asked.code === 0, await levelOf('agents')]).toEqual([false, undefined]);
  expect(asked.stderr).toMatch(/one,\s+two\s+\(hostPath\s+volumes\)/);
  await add('cy', '--role', 'edit', '-n', 'agents');
  expect(await levelOf('agents')).toBe('baseline');

  // As an earlier release has left them.
  await kubectl(`label namespace open agents ${enforce}-`);
  const { code, stderr } = await ask('up', '-y');
  expect([code, await levelOf('open'), await levelOf('agents')]).toEqual([0, 'baseline', undefined]);
  expect(stderr).toMatch(/cy can take over the nodes.*one, two/);
  for (const person of ['ana', 'bo', 'cy']) await run('access', 'revoke', person);
});

test('access: revoke reaches every binding, and one that is absent', async () => {
  await given(namespace('team'));
  const [dee, eli] = [await add('dee', '--role', 'view', '-n', 'team'), await add('eli', '--role', 'view', '-n', 'team')];
  await given(binding("dee's own", [dee.user]), binding('shared', [dee.user, 'fay'], 'team'));
  await kubectl(`-n team delete rolebinding trivet-access-${eli.id}`);
  expect(await as('dee', 'get', 'pods', '-A')).toMatchObject({ code: 0 });
  for (const person of ['dee', 'eli']) await run('access', 'revoke', person);
  expect(await as('dee', 'get', 'pods')).toMatchObject(forbidden);
  expect(await kubectl("-n team get rolebindings -o 'jsonpath={.items[*].subjects[*].name}'")).toBe('fay');
  for (const list of await onAll('cat /var/lib/trivet-backup/revoked-access'))
    expect(list.split('\n')).toEqual(expect.arrayContaining([dee.id, eli.id]));
});

test('flags: doctor reads a manifest in which they are quoted', async () => {
  const manifest = '/etc/kubernetes/manifests/kube-apiserver.yaml';
  const replace = (script: string) =>
    outputOf(name, 'm2', `umask 077; ${script} > /etc/kubernetes/edited && mv /etc/kubernetes/edited ${manifest}`);
  onTestFinished(async () => void (await replace(`sed 's/- "\\(--.*\\)"$/- \\1/' ${manifest}`)));
  await replace(`sed 's/- \\(--.*\\)$/- "\\1"/' ${manifest}`);
  const { stdout } = await ask('doctor', '-o', 'json');
  expect(stdout).toContain('"findings"');
  expect(stdout).not.toMatch(/"check": ?"(static-pods|secrets)"/);
});

test('rotation: it counts, holds up no backup or restore, and keeps the former key', async () => {
  const [former] = (await secrets()).hosts[0].keys;
  await given(namespace('many'));
  await kubectl('-n default create secret generic kept --from-literal=word=sesame');
  await outputOf(name, 'm1', `${etcdctl} get /registry/secrets/default/kept --print-value-only | head -c -1 > /var/tmp/kept`);
  const gus = await add('gus', '--role', 'view');
  await given(binding('gus', [gus.user]));
  const backup = JSON.parse((await ask('backup', 'now', '-o', 'json')).stdout).name;
  await run('access', 'revoke', 'gus');
  const url = "'https://192.0.2.11:6443/api/v1/namespaces/many/secrets?fieldManager=[1-3000]'";
  await outputOf(
    name,
    'm1',
    `${apiCurl} -f --max-time 60 -Z --parallel-max 30 --json '{"metadata":{"generateName":"many-"}}' ${url} > /dev/null`,
  );

  const rotation = spawn(join(packageRoot(), 'trivet'), ['secrets', 'rotate', '-f', file, '-y'], { stdio: ['ignore', 'ignore', 'pipe'] });
  onTestFinished(() => void rotation.kill('SIGKILL'));
  let printed = '';
  rotation.stderr.on('data', (text) => {
    printed += text;
    process.stderr.write(text);
  });
  await until('the rewrite has begun', 150, async () => printed.includes('are rewritten') || rotation.exitCode !== null);
  expect(printed).toMatch(/m1: 250 of 3\d{3} Secrets are rewritten/);
  expect(await ask('backup', 'now')).toMatchObject({ code: 0 });
  rotation.kill('SIGKILL');
  await once(rotation, 'close');
  expect((await secrets()).stored[former], 'the backup has not waited for the rewrite').toBeGreaterThan(0);

  await run('restore', backup, '--discard-changes');
  expect(await as('gus', 'get', 'pods')).toMatchObject(forbidden);
  if ((await secrets()).state === 'unfinished') await run('secrets', 'rotate');
  expect(await secrets()).toMatchObject({ state: 'encrypted', hosts: Array(3).fill({ keys: [expect.not.stringContaining(former)] }) });
  expect(await onAll(`grep -c '^#.*name: ${former},' ${keysPath}; stat -c '%a %U' ${keysPath}`)).toEqual(
    Array(3).fill(expect.stringMatching(/^1\n600 root/)),
  );
  await healthyStatus(file);
});

test('spare: a key that no value has is retired, and kept for root', async () => {
  const line = `  - secretbox: {keys: [{name: key1-ffffffff, secret: "${randomBytes(32).toString('base64')}"}]}`;
  await onAll(`sed -i /key1-ffffffff/d ${keysPath}; echo '${line}' >> ${keysPath}`);
  await run('secrets', 'rotate');
  expect(await secrets()).toMatchObject({ state: 'encrypted', hosts: Array(3).fill({ keys: [expect.not.stringContaining('ffffffff')] }) });
  const kept = await onAll(`grep -cxF '#${line}' ${keysPath}; stat -c '%a %U' ${keysPath}`);
  expect(kept).toEqual(Array(3).fill(expect.stringMatching(/^1\n600 root/)));
});

test('retired: doctor brings back the key of a value from before the rotation', async () => {
  await outputOf(name, 'm1', `${etcdctl} put /registry/secrets/default/kept < /var/tmp/kept && rm /var/tmp/kept`);
  const { findings } = JSON.parse((await ask('doctor', '-o', 'json')).stdout);
  const { message, remedy } = findings.find(({ check }: { check: string }) => check === 'secrets');
  expect(message).toContain('no apiserver can read 1 Secret');
  await onAll(/node: (.*); a minute/.exec(remedy)?.[1] ?? 'false');
  const word =
    'kubectl --kubeconfig /etc/kubernetes/admin.conf --server=https://$(hostname):6443 -n default get secret kept -o jsonpath={.data.word}';
  await until('every apiserver reads it', 70, async () => (await onAll(word)).every((one) => atob(one) === 'sesame'), 3000);
  await run('secrets', 'rotate');
  await kubectl('-n default delete secret kept');
  expect((await secrets()).state).toBe('encrypted');
});

test('reset: the cluster after a restored one encrypts', async () => {
  await run('restore', JSON.parse((await ask('backup', 'now', '-o', 'json')).stdout).name, '--discard-changes');
  const marker = (await outputOf(name, 'm1', 'cat /var/lib/trivet-backup/restored')).trim();
  await run('reset');
  const left = await onAll('ls /var/lib/trivet-backup');
  // As an earlier release has left it.
  await onAll(`echo ${marker} > /var/lib/trivet-backup/restored`);
  await run('up');
  await fill(name);
  expect(left.join('\n')).not.toContain('restore');
  const { state, stored } = await secrets();
  expect([state, Object.keys(stored)]).toEqual(['encrypted', [expect.stringMatching(/^key1-/)]]);
});

test('keyless: a backup with keys is refused for apiservers that could not read its Secrets', async () => {
  const { path } = JSON.parse((await ask('backup', 'now', '-o', 'json')).stdout);
  const manifest = '/etc/kubernetes/manifests/kube-apiserver.yaml';
  // The stopped kubelet leaves the apiserver as it runs.
  onTestFinished(async () => void (await outputOf(name, 'm3', `mv /root/manifest ${manifest}; systemctl start kubelet`)));
  await outputOf(
    name,
    'm3',
    `systemctl stop kubelet; cp -p ${manifest} /root/manifest; sed -i /--encryption-provider-config/d ${manifest}`,
  );
  expect(await refusal('restore', path, '--discard-changes')).toContain('which the apiservers on m3 could not read');
});

test('plain: status fails for an apiserver that would store plain Secrets', async () => {
  // The apiserver's container does not see this mount, and so goes on encrypting.
  onTestFinished(async () => void (await outputOf(name, 'm3', `umount ${keysPath}; rm /run/plain`)));
  await outputOf(
    name,
    'm3',
    `umask 077; sed '/providers:/a\\  - identity: {}' ${keysPath} > /run/plain && mount --bind /run/plain ${keysPath}`,
  );
  const { code, stdout } = await ask('status');
  expect([code === 0, stdout]).toEqual([false, expect.stringContaining('Secrets are stored as plain text by m3')]);
});
