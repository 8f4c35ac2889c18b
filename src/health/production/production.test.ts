import { expect, test } from 'vitest';
import { fakePod, listAnswer, resourceOf } from '../../../test/fake-host/fake-apiserver.ts';
import { runLocal } from '../../local/run-local.ts';
import { runChecks } from '../../model/check.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { examinedCluster } from '../doctor/examined.ts';
import { productionChecks } from './production.ts';

const day = 86_400_000;
type Objects = Readonly<Record<string, readonly object[]>>;

async function found(check: string, objects: Objects = {}, { cluster = examinedCluster, days = 0 } = {}) {
  const read: ReadFact = async (_, { argv: [, , , , path = ''], parse }) =>
    parse({ code: 0, stdout: listAnswer(path.replace(/\?fieldSelector=type.*/, ''), objects[resourceOf(path)] ?? []), stderr: '' });
  const input = { cluster, hosts: cluster.hosts, read, now: () => Date.now() + days * day };
  const checks = productionChecks.filter(({ name }) => name === check);
  return (await runChecks(checks, input)).map(({ message }) => message);
}

test('an API that does not answer passes no check', async () => {
  const read: ReadFact = async (_, { parse }) => parse({ code: 0, stdout: '', stderr: '' });
  await expect(runChecks(productionChecks, { cluster: examinedCluster, hosts: examinedCluster.hosts, read })).rejects.toThrow(/apiserver/);
});

test('copies must leave the hosts, and be rehearsed every 90 days', async () => {
  const cluster: Cluster = { ...examinedCluster, backup: { ...examinedCluster.backup, copies: { directory: '/mnt', certificate: '' } } };
  const namespaces = [{ metadata: { name: 'kube-system', annotations: { 'trivet.dev/rehearsed-at': new Date().toISOString() } } }];
  expect([await found('off-site'), await found('off-site', {}, { cluster })]).toEqual([[expect.stringContaining('no backup leaves')], []]);
  expect(await found('rehearsal', {}, { cluster })).toEqual(['no restore from a copy was rehearsed']);
  expect(await found('rehearsal', { namespaces }, { cluster, days: 89 })).toEqual([]);
  expect(await found('rehearsal', { namespaces }, { cluster, days: 100 })).toEqual([expect.stringContaining('100 days old')]);
});

test('an Alertmanager without receivers alerts nobody', async () => {
  const routed = (receiver: object) => ({
    secrets: [{ metadata: { name: 'alertmanager' }, data: { 'alertmanager.yaml': btoa(JSON.stringify({ receivers: [receiver] })) } }],
  });
  expect(await found('alert-receivers', routed({ name: 'all' }))).toEqual(['nobody gets alerts']);
  expect(await found('alert-receivers', routed({ name: 'all', webhook_configs: [{}] }))).toEqual([]);
});

test('replicas count only on different nodes, and an exempt namespace not at all', async () => {
  const pods = [fakePod('web-1', 'w1'), fakePod('web-2', 'w2'), fakePod('cart-1', 'w1'), fakePod('cart-2', 'w1'), fakePod('mail-1', 'w1')];
  expect(await found('single-replicas', { pods })).toEqual([
    expect.stringMatching(/: ReplicaSet shop\/cart \(all 2 pods\), \S+ shop\/mail$/),
  ]);
  const namespaces = [{ metadata: { name: 'shop', labels: { 'trivet.dev/production': 'false' } } }];
  expect(await found('single-replicas', { pods, namespaces })).toEqual([]);
});

test('the certificate of an Ingress is missing, damaged, ends soon, or has expired', async () => {
  const request = 'req -x509 -newkey ed25519 -nodes -keyout /dev/null -subj /CN=shop -days 365';
  const { stdout: pem } = await runLocal(['openssl', ...request.split(' ')]);
  const metadata = { name: 'web', namespace: 'shop' };
  const judged = (days: number, ...texts: string[]) => {
    const secrets = texts.map((text) => ({ metadata, data: { 'tls.crt': btoa(text) } }));
    return found('ingress-certificates', { secrets, ingresses: [{ metadata, spec: { tls: [{ secretName: 'web' }, {}] } }] }, { days });
  };
  const all = await Promise.all([judged(0), judged(0, 'text'), judged(300, pem), judged(340, pem), judged(400, pem)]);
  expect(all.map((one) => /shop\/web (\D*\w)\b/.exec(one.join())?.[1])).toEqual([
    'is missing',
    'cannot be read',
    undefined,
    'ends on',
    'expired on',
  ]);
});
