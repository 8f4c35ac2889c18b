/** A cluster of an earlier release, in use, becomes strict, changes its key and its CA, and is restored. About 45 minutes. */

import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { beforeAll, expect, test } from 'vitest';
import { etcdctl } from '../../bench/parts/cluster-state.ts';
import { securitySchema } from '../../bench/parts/security-result.ts';
import { apiCurl } from '../../src/components/kubeadm/api-curl.ts';
import type { ProbeEvent } from '../../src/drill/probes/probe-event.ts';
import { requireLab } from '../../src/lab/lab-file.ts';
import { powerOff } from '../../src/lab/power.ts';
import { emit, expectNothingToChange, healthyStatus, onHost, outputOf, until } from '../lab/on-lab.ts';
import { drillFlags, expectDrill } from '../lab/parts/expect-drill.ts';
import { fill, harmingNothing } from '../lab/parts/in-use.ts';
import { killInPhase } from '../lab/parts/kill-often.ts';
import { measuredLab } from '../lab/parts/measured-lab.ts';
import { object } from '../lab/parts/outcome-lab.ts';
import { reinstall } from '../lab/parts/returning-host.ts';
import { issuer, securityLab } from '../lab/parts/security-lab.ts';

const [name, release] = ['security', '4464cec2'];
const { file, directory, set, run, ask, write, kubectl, refusal, given, follow, onAll, kubectlWith, ...lab } = securityLab(name);
const figures = measuredLab(name, securitySchema, {}, name, () => lab.upWithRelease(release));
let provider: Awaited<ReturnType<typeof lab.startProvider>>;
beforeAll(async () => {
  provider = await lab.startProvider();
});

const noted = (what: string) => readFileSync(join(directory, what), 'utf8');
const secrets = async () => JSON.parse((await ask('secrets', 'status', '-o', 'json')).stdout);
const rawValue = () => outputOf(name, 'm2', `${etcdctl} get /registry/secrets/legacy/password -w fields`);
const as = (person: string, ...args: string[]) => kubectlWith('--kubeconfig', join(directory, person), ...args);
const forbidden = { code: 1, stderr: expect.stringContaining('Forbidden') };

/** From each apiserver. Without the cluster file, which changes, and the tokens of joins, which expire. */
async function allSecrets() {
  const get = `get secrets -A --field-selector metadata.namespace!=kube-system -o 'jsonpath={range .items[*]}{.metadata.name} {.data}{end}'`;
  const found = await Promise.all([11, 12, 13].map((last) => kubectl(`--server https://192.0.2.${last}:6443 ${get}`)));
  expect([new Set(found).size, found[0]]).toEqual([1, expect.stringContaining(btoa('only-for-the-lab'))]);
  return found.join();
}

/** From another node. */
async function reachesLegacy() {
  const address = await kubectl("-n legacy get pod old -o 'jsonpath={.status.podIP}'");
  return (await onHost(name, 'm2', `curl -sf -m 3 http://${address}:8080/`)).code === 0;
}

test('an update changes no setting, and says what is open', async () => {
  await fill(name);
  await follow(`kubectl create namespace legacy; kubectl -n legacy wait --for=create sa/default
kubectl -n legacy create secret generic password --from-literal value=only-for-the-lab; kubectl -n legacy run old --image trivet.dev/hello:v1
echo '${JSON.stringify(object('networking.k8s.io/v1', 'NetworkPolicy', 'closed', { spec: { podSelector: {} } }))}' | kubectl -n legacy apply -f -
kubectl -n legacy wait pod old --for condition=Ready`);
  write('plain-backup', JSON.parse(await lab.runRelease(release, 'backup', 'now', '-o', 'json')).name);
  write('secrets', await allSecrets());
  const manifests = () => onAll('cat /etc/kubernetes/manifests/* /var/lib/kubelet/config.yaml');
  const before = await manifests();
  for (const args of [['up', '-y'], ['status'], ['doctor']])
    expect(JSON.stringify(await ask(...args))).toContain('nothing enforces the NetworkPolicies legacy/closed');
  expect([await manifests(), (await secrets()).state, await reachesLegacy()]).toEqual([before, 'plain', true]);
  expect(await rawValue()).toContain('only-for-the-lab');
  expect(await ask('doctor', '--security')).toMatchObject({ code: 4, stdout: expect.stringContaining('CIS 1.2.5') });
});

test('it becomes strict, with OIDC and enforced policies, and no request fails', async () => {
  set('security', 'strict');
  set('oidc', { issuer: `${issuer.slice(0, -1)}4`, clientId: 'kubernetes' });
  expect(await refusal('up')).toContain('does not answer');
  set('oidc', { issuer, clientId: 'kubernetes', certificate: provider.certificate });
  set('addons', ['network-policy']);
  await lab.bundle();
  expect(JSON.stringify(await ask('plan'))).toMatch(/take effect: legacy\/closed.*pods in legacy to be created again: old /);
  figures.strict = await lab.underClients(() => harmingNothing(name, () => run('up')));
  await expectNothingToChange(file);
});

test('the level holds, and the lab and drills work under it', async () => {
  expect(await ask('doctor', '--security')).toMatchObject({ code: 0 });
  expect(await rawValue()).toMatch(/^(?!.*only-for).*k8s:enc:secretbox:v1:key1-/s);
  expect(await allSecrets()).toBe(noted('secrets'));
  expect(await kubectl('-n legacy run new --image trivet.dev/hello:v1 2>&1 || true')).toContain('violates PodSecurity');
  for (const node of ['m1', 'm2', 'm3', 'w1']) expect(await kubectl(`get --raw /api/v1/nodes/${node}/proxy/healthz`)).toBe('ok');
  const audit = (await onAll('grep -F /secrets/password /var/log/trivet-audit/audit.log; true')).join();
  expect(audit).toMatch(/^(?!.*(requestObject|responseObject)).*"verb":"patch"/s);
  expect((await ask('logs', 'm1', 'audit')).stdout).toContain('"auditID"');
  const key = 'sed -n \'s/.*secret: "\\(.*\\)".*/\\1/p\' /etc/kubernetes/pki/secret-keys.yaml';
  const copies = await onAll(`${key} | grep -rlsF -D skip -f - /etc /var/log /var/lib/trivet /run/trivet* | xargs stat -c '%a %n'`);
  expect(new Set(copies)).toEqual(new Set(['600 /etc/kubernetes/pki/secret-keys.yaml']));
  await kubectl('-n shop delete deployment cache');
  await fill(name);
  await expectDrill(async () => (await ask('drill', 'run', 'rolling-update', '--half-rate', ...drillFlags)).stdout);
});

test('policies block and admit, and doctor notices a firewall that does not', async () => {
  expect(await reachesLegacy()).toBe(false);
  const open = (namespace: string) =>
    object('networking.k8s.io/v1', 'NetworkPolicy', '', {
      metadata: { name: 'open', namespace },
      spec: { podSelector: {}, ingress: [{}] },
    });
  await given(open('legacy'));
  await until('the policy admits', 10, reachesLegacy);
  await outputOf(name, 'w1', 'pkill -STOP -x kube-router; sleep 2; iptables -F KUBE-ROUTER-FORWARD');
  const { stdout } = await ask('doctor', '--security').finally(() => outputOf(name, 'w1', 'pkill -CONT -x kube-router'));
  expect(stdout).toContain('w1: a packet that a NetworkPolicy forbids has arrived');
  await until('the rules are back', 40, async () => (await ask('doctor', '--security')).code === 0, 5000);
});

test('a login at the provider gets the rights of its group, and no more', async () => {
  const get = (what: string) =>
    kubectlWith(
      '--kubeconfig=/dev/null',
      '--server=https://192.0.2.100:6443',
      '--insecure-skip-tls-verify',
      '--token',
      provider.token,
      '-n',
      'shop',
      'get',
      what,
    );
  await kubectl('create clusterrolebinding readers --clusterrole view --group oidc:readers || true');
  expect(await get('pods')).toMatchObject({ code: 0 });
  expect((await get('secrets')).stderr).toContain('User "oidc:ana" cannot list');
});

test('personal kubeconfigs have their roles, until they are revoked', async () => {
  const odd = '张 三/O=system:masters"$(id)';
  for (const [to = '', ...args] of [
    ['leaver', odd, '--role', 'edit', '-n', 'legacy', '--for', '8h'],
    ['stayer', 'bo', '--role', 'view'],
  ]) {
    rmSync(join(directory, to), { force: true });
    expect(await ask('access', 'add', ...args, '--to', join(directory, to))).toMatchObject({ code: 0 });
  }
  expect(JSON.parse((await as('leaver', 'auth', 'whoami', '-o', 'json')).stdout).status.userInfo).toMatchObject({
    username: expect.stringContaining(odd),
    groups: ['system:authenticated'],
  });
  expect([
    await as('leaver', 'get', 'secrets'),
    await as('leaver', 'get', 'pods', '-A'),
    await as('stayer', 'get', 'secrets'),
  ]).toMatchObject([{ code: 0 }, forbidden, forbidden]);
  write('first-key-backup', JSON.parse((await ask('backup', 'now', '-o', 'json')).stdout).name);
  await run('access', 'revoke', odd);
  expect(await as('leaver', 'get', 'pods')).toMatchObject(forbidden);
});

test('a rotation is refused for a webhook, and continues after a kill at each stage', async () => {
  const before = await secrets();
  const port = (number: number) =>
    kubectl(
      `patch validatingwebhookconfiguration example-policy -p 'webhooks: [{name: secrets.example.com, clientConfig: {service: {port: ${number}}}}]'`,
    );
  await port(444);
  expect(await refusal('secrets', 'rotate').finally(() => port(443))).toContain('secrets.example.com');
  expect((await secrets()).hosts).toEqual(before.hosts);
  figures.killed = await lab.underClients(async () => {
    for (const phase of ['new-key', 'share-key', 'key-backup', 'use-key', 'rewrite-secrets', 'drop-keys']) {
      await killInPhase(name, ['secrets', 'rotate', '-f', file, '-y'], phase, () => 0.5);
      expect(await allSecrets()).toBe(noted('secrets'));
    }
    // The hosts may have completed the last stage by themselves.
    await delay(5000);
    if ((await secrets()).state === 'unfinished') await run('secrets', 'rotate');
  });
  expect((await secrets()).state).toBe('encrypted');
  expect(await rawValue()).not.toContain(before.hosts[0].keys[0]);
});

test('10,000 Secrets get another key beside other writes', async () => {
  const secret = `{"metadata":{"generateName":"many-"},"stringData":{"value":"${'x'.repeat(1000)}"}}`;
  // The webhook, a shell script, does not see this namespace.
  const url = "'https://192.0.2.11:6443/api/v1/namespaces/policy/secrets?fieldManager=[1-2500]'";
  for (const _ of [1, 2, 3, 4])
    await outputOf(name, 'm1', `${apiCurl} -f --max-time 60 -Z --parallel-max 30 --json '${secret}' ${url} > /dev/null`);
  const p99 = (writes: readonly ProbeEvent[]) =>
    writes.map(({ startedMs, endedMs }) => endedMs - startedMs).toSorted((one, other) => one - other)[Math.ceil(writes.length * 0.99) - 1];
  figures.large = await lab.underClients(async ({ writes }) => {
    const first = writes().length;
    await delay(60_000);
    const quiet = writes().slice(first);
    const { stored } = JSON.parse(await run('secrets', 'rotate', '-o', 'json'));
    figures.p99Ms = { quiet: p99(quiet), rotating: p99(writes().slice(first + quiet.length)) };
    expect(Object.values(stored).map((count) => Number(count) > 10_000)).toEqual([true]);
  });
});

test('with a reissued CA, a backup with the first key is restored, and the revoked stay out', async () => {
  const reissued = await outputOf(name, 'm1', 'cd /etc/kubernetes/pki && openssl x509 -in ca.crt -key ca.key -days 5000');
  const add = `cd /etc/kubernetes/pki && { echo '${reissued}'; cat ca.crt; } > both && mv both ca.crt`;
  await onAll(add, ['m1', 'w1']);
  await run('up');
  // A controller manager does not start with two.
  await onAll(`echo '${reissued}' > /etc/kubernetes/pki/ca.crt`);
  const [newest] = (await secrets()).hosts[0].keys;
  expect(await run('restore', noted('first-key-backup'), '--discard-changes')).toMatch(/as in the backup: bo(, bo)*;/);
  await healthyStatus(file);
  expect([await allSecrets(), (await secrets()).hosts[0].keys[0]]).toEqual([noted('secrets'), newest]);
  expect([await as('leaver', 'get', 'pods'), await as('stayer', 'get', 'pods', '-A')]).toMatchObject([forbidden, { code: 0 }]);
});

test('without the add-on, no rule stays', async () => {
  expect(await reachesLegacy()).toBe(false);
  await run('addon', 'remove', 'network-policy');
  expect([await reachesLegacy(), (await secrets()).state]).toEqual([true, 'encrypted']);
});

test('the plain backup of the release is restored; a dead node stops a rotation, and gets the keys when it joins again', async () => {
  await run('restore', noted('plain-backup'), '--discard-changes');
  await healthyStatus(file);
  expect(await allSecrets()).toBe(noted('secrets'));
  await powerOff({ lab: name, machine: 'm3', emit });
  expect(await refusal('secrets', 'rotate')).toContain('trivet remove m3');
  await reinstall(await requireLab(name), 'm3');
  await run('up');
  expect([await allSecrets(), (await secrets()).state]).toEqual([noted('secrets'), 'encrypted']);
  expect(new Set(await onAll('cat /etc/kubernetes/pki/cluster-id')).size).toBe(1);
  expect((await ask('doctor', '--security')).stdout).not.toContain('(CIS');
});
