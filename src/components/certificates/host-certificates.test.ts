/** Parses the output of a control-plane node with certificates for 30 minutes, without systemd and kubelet. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openssl } from '../../../test/care/throwaway-pki.ts';
import { caCertificate } from '../../../test/fake-host/fake-cluster.ts';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import type { ReadFact } from '../../model/fact.ts';
import { expiredCertificates } from './expired-certificates.ts';
import { hostCertificates } from './host-certificates.ts';
import { certificateProblems } from './judge-certificates.ts';

const cluster = bind(specOf(clusterFile({ masters: 1, workers: 1 })), undefined);
const [master, worker] = cluster.hosts;
const output = readFileSync(join(import.meta.dirname, 'testdata/control-plane-node.txt'), 'utf8');
const parse = (host: typeof master, stdout: string) =>
  hostCertificates(cluster, host ?? expect.fail()).parse({ code: 0, stdout, stderr: '' });

test('hostCertificates: reads every certificate, and the one that the apiserver presents', () => {
  const { now, certificates, withoutKey } = parse(master, output);
  expect(certificates.map(({ name, from, until }) => `${name}: ${Math.round((until - from) / 60_000)} min`)).toEqual([
    ...['apiserver', 'apiserver-kubelet-client', 'front-proxy-client'].map((name) => `${name}: 35 min`),
    ...['apiserver-etcd-client', 'etcd/server', 'etcd/peer', 'etcd/healthcheck-client'].map((name) => `${name}: 35 min`),
    ...['admin.conf', 'super-admin.conf', 'controller-manager.conf', 'scheduler.conf', 'apiserver, as presented'].map(
      (name) => `${name}: 35 min`,
    ),
    ...['ca', 'front-proxy-ca', 'etcd/ca'].map((name) => `${name}: 5256005 min`),
  ]);
  const [apiserver, presented] = ['apiserver', 'apiserver, as presented'].map((name) => certificates.find((each) => each.name === name));
  expect(presented?.sha256).toBe(apiserver?.sha256);
  expect((apiserver?.until ?? 0) - now).toBeLessThan(30 * 60_000);
  expect(withoutKey).toEqual([]);
});

test("hostCertificates: reads the apiserver's loopback certificate, whose end a restart repairs", () => {
  const seen = parse(master, output.replace('==section served', '==section loopback'));
  const certificates = seen.certificates.filter(({ name }) => name === 'apiserver-loopback-client');
  expect(certificateProblems('m1', { ...seen, certificates, now: seen.now + 3_600_000, timers: [] })).toMatchObject([
    {
      severity: 'error',
      message: expect.stringMatching(/expired .*loopback-client$/),
      remedy: 'trivet certs renew restarts the apiserver',
    },
  ]);
});

test('hostCertificates: names a CA whose key is missing; a host without certificates has none', () => {
  expect(parse(master, output.replace(/^.*\/ca\.key$/m, '')).withoutKey).toEqual(['/etc/kubernetes/pki/ca.crt']);
  expect(parse(worker, '').certificates).toEqual([]);
});

test('hostCertificates: names the files that a complete control-plane node lacks', () => {
  const keys = ['apiserver', 'apiserver-kubelet-client', 'front-proxy-client', 'apiserver-etcd-client', 'sa']
    .concat(['etcd/server', 'etcd/peer', 'etcd/healthcheck-client'])
    .map((name) => `/etc/kubernetes/pki/${name}.key`);
  const listed = output.replace('==section keys\n', `==section keys\n/etc/kubernetes/pki/sa.pub\n${keys.join('\n')}\n`);
  const complete = `${listed}\n==section joined\n/var/lib/trivet/completed\n`;
  const missing = (stdout: string) => parse(master, stdout).missing;
  expect(missing(complete)).toEqual([]);
  const without = complete
    .replace(/^.*\/sa\.key$/m, '')
    .replace(/^.*\/admin\.conf:.*$/m, '')
    .replace('/pki/front-proxy-client.crt <==', '/pki/x <==');
  expect(missing(without)).toEqual([
    '/etc/kubernetes/pki/sa.key',
    '/etc/kubernetes/pki/front-proxy-client.crt',
    '/etc/kubernetes/admin.conf',
  ]);
  // While it joins, or was set up by hand.
  expect(missing(output)).toEqual([]);
  expect(parse(worker, '\n==section joined\n/var/lib/trivet/completed\n').missing).toEqual([]);
});

test('hostCertificates: the state of the timers and the result of their services, in whatever order systemd prints them', () => {
  const [timer] = parse(master, '').timers;
  expect(timer).toEqual({ unit: expect.any(String), state: '', lastResult: '' });
  const service = `Result=exit-code\nId=${timer?.unit}.service\nActiveState=inactive`;
  const shown = `Id=${timer?.unit}.timer\nActiveState=active\nResult=success`;
  for (const text of [`${shown}\n\n${service}`, `${service}\n\n${shown}`]) {
    expect(parse(master, `\n==section units\n${text}\n`).timers[0]).toEqual({
      unit: timer?.unit,
      state: 'active',
      lastResult: 'exit-code',
    });
  }
});

test('hostCertificates: a node that has joined needs a client certificate; the one in kubelet.conf comes first', () => {
  const joined = '\n==section joined\n/var/lib/trivet/completed\n';
  const kubelets = (stdout: string) => parse(worker, stdout).certificates.map(({ name, until }) => [name, until]);
  expect(kubelets(joined)).toEqual([['kubelet client', 0]]);
  const byHand = '/etc/kubernetes/kubelet.conf:    client-certificate: /var/lib/kubelet/pki/kubelet-client-current.pem';
  expect(kubelets(`\n==section kubeconfigs\n${byHand}\n`)).toEqual([['kubelet client', 0]]);
  const joining = '\n==section joining\ntls-bootstrap-token-user\n';
  expect(kubelets(`${joining}\n==section kubeconfigs\n${byHand}\n`)).toEqual([]);
  const inline = `/etc/kubernetes/kubelet.conf:    client-certificate-data: ${Buffer.from(caCertificate).toString('base64')}`;
  expect(kubelets(`${joined}\n==section kubeconfigs\n${inline}\n\n==section client\ndamaged\n`)).toEqual([
    ['kubelet client', Date.parse('2126-10-28T08:05:48Z')],
  ]);
});

test('hostCertificates: a serving certificate in kubelet.crt counts only if the kubelet signed it', () => {
  const directory = mkdtempSync(join(tmpdir(), 'trivet-serving-'));
  const names = (issuer: string, more = '') => {
    const argv = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 1 -subj /CN=${issuer} -keyout ${directory}/key -out ${directory}/crt`;
    openssl(argv);
    const file = `==> /var/lib/kubelet/pki/kubelet.crt <==\n${readFileSync(join(directory, 'crt'), 'utf8')}`;
    return parse(worker, `${more}\n==section files\n${file}`).certificates.map(({ name, renewedBy }) => `${name} ${renewedBy}`);
  };
  try {
    expect([names('w1-ca@1797614401'), names('company')]).toEqual([['kubelet server restart'], []]);
    expect(names('w1-ca@1797614401', `\n==section server\n${caCertificate}`)).toEqual(['kubelet server kubelet']);
  } finally {
    rmSync(directory, { recursive: true });
  }
});

test('expiredCertificates: a kubelet without a certificate is an error only where the node has joined', async () => {
  const problems = (more: string) =>
    expiredCertificates.run({
      cluster,
      hosts: cluster.hosts.filter(({ name }) => name === worker?.name),
      read: async (_, fact) => {
        const kubeconfig = '/etc/kubernetes/kubelet.conf:    client-certificate: /var/lib/kubelet/pki/kubelet-client-current.pem';
        return fact.parse({ code: 0, stdout: `==section now\n1\n\n==section kubeconfigs\n${kubeconfig}\n${more}`, stderr: '' });
      },
    });
  expect(await problems('')).toEqual([]);
  expect(await problems('\n==section joined\n/var/lib/trivet/completed\n')).toMatchObject([{ severity: 'error', host: 'w1' }]);
});

test('expiredCertificates: an error for what has expired, and nothing before', async () => {
  const at = (seconds: number): ReadFact => {
    const stdout = output.replace(
      /(==section now\n)(\d+)/,
      (_, heading: string, now: string) => `${heading}${Number(now) + seconds * 1000}`,
    );
    return async (_, fact) => fact.parse({ code: 0, stdout, stderr: '' });
  };
  expect(await expiredCertificates.run({ cluster, hosts: cluster.hosts, read: at(1500) })).toEqual([]);
  expect(await expiredCertificates.run({ cluster, hosts: cluster.hosts, read: at(1800) })).toMatchObject([
    {
      severity: 'error',
      host: 'm1',
      message: expect.stringMatching(/^certificates expired on 2026-12-18 .*: apiserver, /),
      remedy: 'trivet certs renew',
    },
  ]);
});

test("hostCertificates: an apiserver's certificate without the endpoint's address is an error, which does not stop up", async () => {
  const moved = { ...cluster, endpoint: { ...cluster.endpoint, address: '192.0.2.177' } };
  const result = { code: 0, stdout: output, stderr: '' };
  expect(certificateProblems('m1', hostCertificates(moved, master ?? expect.fail()).parse(result))[0]).toMatchObject({
    severity: 'error',
    message: expect.stringMatching(/not valid for .*192\.0\.2\.177/),
    remedy: 'trivet up',
  });
  const read: ReadFact = async (_, fact) => fact.parse(result);
  expect(await expiredCertificates.run({ cluster: moved, hosts: moved.hosts.slice(0, 1), read })).toEqual([]);
});
