/** Every operator has a certificate of their own, and all four keys are replaced under clients: about 40 minutes. */

import { copyFileSync, mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { rotationSchema } from '../../bench/parts/second-year-results.ts';
import { readKubeconfig } from '../../src/kubernetes/kubeconfig.ts';
import { powerOff, powerOn } from '../../src/lab/power.ts';
import { trivetCommand } from '../../src/local/trivet-command.ts';
import { emit, expectNothingToChange, healthyStatus, onHost, outputOf, trivet, trivetOk } from '../lab/on-lab.ts';
import {
  allInstances,
  apply,
  dataLab,
  file,
  installDatabase,
  kubectl,
  lab,
  refusal,
  run,
  set,
  underClient,
} from '../lab/parts/data-lab.ts';
import { runKilledAfter } from '../lab/parts/kill-often.ts';
import { storedFigures } from '../lab/parts/measured-lab.ts';
import { spawnTrivet } from '../lab/parts/spawn-trivet.ts';
import { withoutFailure } from '../lab/parts/without-failure.ts';

dataLab();
const figures = storedFigures(lab, rotationSchema, 'rotation');
const directory = mkdtempSync(join(tmpdir(), 'rotation-'));
process.env.KUBECONFIG = join(directory, 'config');
const long = { timeout: 40 * 60_000 };
const pki = '/etc/kubernetes/pki';
const keys = () =>
  outputOf(lab, 'm2', `cd ${pki}; sha256sum ca.crt ca.key etcd/ca.crt etcd/ca.key front-proxy-ca.crt front-proxy-ca.key sa.key sa.pub`);
const ask = (host: string, flags: string, url = 'https://127.0.0.1:6443/api/v1/nodes') =>
  outputOf(lab, host, `curl -sk -o /dev/null -w '%{http_code}' ${flags} ${url}; true`);

/** The status for the certificate of a kubeconfig on this computer. */
async function statusFor(path: string): Promise<string> {
  const text = readFileSync(path, 'utf8');
  const { cert, key } = readKubeconfig(
    text.replace(/^current-context: .*/m, `current-context: ${lab}@m1`).replace(/ {2}- name: \S+-forwarded\n(.|\n)*?(?=\n\S)/, ''),
  );
  await outputOf(lab, 'm1', `cat > /root/person.pem <<'END'\n${cert}${key.reveal()}END`);
  return ask('m1', '--cert /root/person.pem');
}

test('trivet kubeconfig gives each operator a certificate that is listed, named and revocable', async () => {
  const as = (name: string, ...args: string[]) => trivet(['kubeconfig', '-f', file, ...args], { env: { TRIVET_USER: name } });
  const [first, second] = [join(directory, 'first'), join(directory, 'second')];
  for (const path of [first, second]) expect((await as('ana', '-o', path)).code).toBe(0);
  expect([await statusFor(first), await statusFor(second)]).toEqual(['200', '200']);
  expect((await trivet(['access', 'list', '-f', file])).stdout.match(/ana$/gm)).toHaveLength(1);
  await run('access', 'revoke', 'ana');
  expect([await statusFor(first), await statusFor(second)]).toEqual(['403', '403']);
  expect((await as('bo')).code).toBe(0);
  expect(await statusFor(join(directory, 'config'))).toBe('200');
});

test('an imported kubeconfig of access add survives the loss of a node', async () => {
  const [given, env] = [join(directory, 'given'), { KUBECONFIG: join(directory, 'imported') }];
  await trivetOk('access', 'add', 'cy', '--role', 'view', '-n', 'kube-public', '--to', given, '-f', file);
  const inLab = (...args: string[]) => trivet(['lab', 'exec', '--name', lab, '--', ...args], { env });
  expect((await inLab(...trivetCommand(['kubeconfig', '--import', given]))).code).toBe(0);
  await powerOff({ lab, machine: 'm1', emit });
  const read = () => inLab('kubectl', '--kubeconfig', env.KUBECONFIG, 'get', 'configmaps', '--request-timeout', '3s');
  await expect.poll(async () => (await read()).stdout, { timeout: 15_000 }).toContain('cluster-info');
  await powerOn({ lab, machine: 'm1', emit });
  await healthyStatus(file);
});

test("trivet's own access returns after its binding is deleted", async () => {
  await kubectl('delete clusterrolebinding kubeadm:cluster-admins --wait=false');
  const { stdout } = await trivet(['status', '-f', file]);
  expect(stdout).toMatch(/answer 403 to trivet.*doctor --fix/s);
  await trivet(['doctor', '--fix', '-y', '-f', file]);
  await healthyStatus(file);
});

test('a control-plane node without the key of the CA is named before the first change', async () => {
  await outputOf(lab, 'm3', `mv ${pki}/front-proxy-ca.key /root`);
  const said = await refusal('certs', 'rotate').finally(() => outputOf(lab, 'm3', `mv /root/front-proxy-ca.key ${pki}`));
  expect(said).toMatch(/m3: the key of \S+front-proxy-ca.crt is kept elsewhere/);
});

test('it stops for the pods of the database, and goes back with no failed request', long, async () => {
  await installDatabase();
  const before = await keys();
  await underClient(() =>
    withoutFailure(lab, [], async () => {
      expect(await refusal('certs', 'rotate')).toMatch(/still trusted.*db\/pg/s);
      expect(await refusal('up')).toContain('the replacement of the CAs is unfinished');
      await run('certs', 'rotate', '--rollback');
    }),
  );
  expect(await keys()).toBe(before);
  expect(await statusFor(join(directory, 'config'))).toBe('200');
  await healthyStatus(file);
});

let backup = '';

async function expectOldKeysRefused(): Promise<void> {
  for (const host of ['m1', 'm2', 'm3']) {
    const flags = [
      '--cert /root/old/admin.pem',
      '-H @/root/old/token',
      `--cert /root/old/front-proxy-client.crt --key /root/old/front-proxy-client.key -H 'X-Remote-User: a'`,
    ];
    expect(await Promise.all(flags.map((one) => ask(host, one)))).toEqual(['401', '401', '401']);
    const member = '--cert /root/old/etcd/healthcheck-client.crt --key /root/old/etcd/healthcheck-client.key';
    expect(await ask(host, member, 'https://127.0.0.1:2379/health')).toBe('000');
  }
  // The controller manager authenticates its clients as aggregated APIs do.
  await expect.poll(() => ask('m1', '--cert /root/old/admin.pem', 'https://127.0.0.1:10257/metrics'), { timeout: 60_000 }).toBe('401');
  const trusted = await kubectl("-n kube-system get configmap extension-apiserver-authentication -o 'jsonpath={.data}'");
  expect(trusted.match(/BEGIN CERTIFICATE/g)).toHaveLength(2);
  expect(trusted).toContain((await outputOf(lab, 'm1', `tail -n 2 ${pki}/front-proxy-ca.crt`)).split('\n')[0]);
  const token = await kubectl("get secret legacy -o 'jsonpath={.data.token}'");
  expect(await ask('m1', `-H 'Authorization: Bearer ${atob(token)}'`)).toBe('403');
  expect([await statusFor(join(directory, 'former')), await statusFor(join(directory, 'config'))]).toEqual(['401', '200']);
}

test('killed at each stage, it replaces all keys with no failed request', long, async () => {
  await installDatabase();
  const annotations = { 'kubernetes.io/service-account.name': 'default' };
  await apply({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'legacy', annotations }, type: 'kubernetes.io/service-account-token' });
  const token = await kubectl('create token default --duration 24h');
  for (const host of ['m1', 'm2', 'm3'])
    await outputOf(
      lab,
      host,
      `rm -rf /root/old; cp -rL ${pki} /root/old; cp /run/trivet/admin.pem /root/old; echo 'Authorization: Bearer ${token}' > /root/old/token`,
    );
  await trivetOk('kubeconfig', '-f', file);
  copyFileSync(join(directory, 'config'), join(directory, 'former'));
  backup = JSON.parse(await trivetOk('backup', 'now', '--to', directory, '-o', 'json', '-f', file)).path;
  const before = (await keys()).split('\n');
  const args = ['certs', 'rotate', '--restart-pods'];
  await underClient(() =>
    withoutFailure(lab, [], async () => {
      for (const phase of ['copy-keys', 'trust-both', 'sign-new', 'sign-new-kubelets', 'restart-pods', 'drop-old', 'forget-keys'])
        expect(await runKilledAfter(lab, [...args, '-f', file], { phase, events: 1, delayMs: 100 }), phase).toMatchObject({ killed: true });
      await run(...args);
    }),
  );
  expect((await keys()).split('\n').filter((line) => before.includes(line))).toEqual([]);
  await expectOldKeysRefused();
  await allInstances();
  await healthyStatus(file);
  await expectNothingToChange(file);
});

test('an earlier backup restores, and brings no key back', long, async () => {
  await kubectl('-n trivet-network-policy delete pods --all');
  await run('restore', backup, '--discard-changes');
  // Those of the backup start again, and must have the present CA.
  await kubectl('-n trivet-network-policy rollout status daemonset/firewall --timeout 200s');
  for (const host of ['m1', 'm2', 'm3'])
    expect(
      (await onHost(lab, host, `find /var/log/pods/trivet-network-policy_* -name '*.log' -mmin -3 | xargs grep -l 'unknown authority'`))
        .stdout,
    ).toBe('');
  await healthyStatus(file);
  await expectOldKeysRefused();
});

test('a worker that was off catches up', long, async () => {
  await powerOff({ lab, machine: 'w1', emit });
  await run('certs', 'rotate', '--restart-pods');
  await powerOn({ lab, machine: 'w1', emit });
  expect((await onHost(lab, 'w1', `cat ${pki}/ca.crt`)).stdout.trim()).not.toBe(await outputOf(lab, 'm1', `cat ${pki}/ca.crt`));
  await run('up');
  await healthyStatus(file);
  await kubectl(
    `-n kube-system logs --tail 1 $(kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system get pods -l k8s-app=kube-proxy --field-selector spec.nodeName=w1 -o name)`,
  );
});

test('its time, beside a rolling restart', long, async () => {
  const timed = async (...args: string[]) => {
    const begun = Date.now();
    const { code, stderr } = await spawnTrivet([...args, '-f', file, '-y']);
    expect(code, stderr).toBe(0);
    const pods = Array.from(stderr.matchAll(/^(\S+) restart-pods: /gm), ([, time]) => Date.parse(`2000-01-01T${time}`));
    return (Date.now() - begun - ((pods.at(-1) ?? 0) - (pods[0] ?? 0))) / 1000;
  };
  figures.rotation = await timed('certs', 'rotate', '--restart-pods');
  for (const part of ['apiServer', 'controllerManager', 'scheduler', 'etcd.local'])
    set(`kubernetes.kubeadm.clusterConfiguration.${part}.extraEnvs`, [{ name: 'RESTARTED', value: `${Date.now()}` }]);
  figures.restart = await timed('up');
});
