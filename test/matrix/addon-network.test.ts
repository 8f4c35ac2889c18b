/** A chart as the pod network, an image from an archive, and monitoring of hosts that are no nodes: about 7 minutes. */

import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { variantFile } from '../../bench/parts/variant.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { runLocal } from '../../src/local/run-local.ts';
import { emit, expectNothingToChange, healthyStatus, onHost, outputOf, testBundle, trivetOk } from '../lab/on-lab.ts';
import { addonLab, charts, jobsOf } from '../lab/parts/addon-lab.ts';
import { endLabAfterAll, keptLab } from '../lab/parts/end-lab.ts';

const name = 'addon-network';
const { file, set, run, write, kubectl, bundle, expectTargets } = addonLab(name);
const patiently = { timeout: 180_000, interval: 3000 };

beforeAll(async () => {
  if (await keptLab(name)) return;
  const plain = await testBundle();
  await labDown(name, { emit });
  await labUp({ name, shape: { masters: 1, workers: 0, etcd: 1, lb: 2 }, bundle: plain, vip: true, emit });
  writeFileSync(file, variantFile(readFileSync(file, 'utf8'), { scheme: 'external-pair', proxy: 'haproxy', etcd: 'own machines' }));
  const archive = join(dirname(file), 'shop.tar');
  await runLocal([
    'skopeo',
    'copy',
    `docker-archive:${plain}/images/hello.tar:trivet.dev/hello:v2`,
    `docker-archive:${archive}:example.invalid/shop:1`,
  ]);
  await runLocal(['gzip', archive]);
  const pod =
    '{ apiVersion: v1, kind: Pod, metadata: { name: shop }, spec: { nodeName: m1, containers: [{ name: a, image: "example.invalid/shop:1" }] } }';
  const network = { name: 'stand-in', chart: join(charts, 'network'), namespace: 'kube-system', values: { subnet: '10.244.0.0/24' } };
  set('addons', [network, 'monitoring', { name: 'shop', manifests: [write('shop.yaml', pod)] }]);
  set('network.cni', { addon: 'stand-in' });
  set('programs', 'host');
  // The stand-in runs the busybox of local-path.
  await bundle('--image', `${archive}.gz`, '--addon', 'local-path,metrics-server');
}, 90 * 60_000);
endLabAfterAll(name, file);

test('the chart makes the node Ready, and a pod from the archive answers through it', async () => {
  await run('up');
  expect(await outputOf(name, 'm1', 'ls /etc/cni/net.d')).toBe('10-stand-in.conflist');
  expect(await kubectl('get --raw /api/v1/namespaces/default/pods/shop:8080/proxy/')).toBe('hello v2 from shop');
  await expectNothingToChange(file);
});

test('metrics-server can be added to the running cluster', async () => {
  await run('addon', 'add', 'metrics-server');
  await expect.poll(() => kubectl('top nodes'), patiently).toMatch(/m1 +\d+m/);
});

test('monitoring covers etcd and the load balancers, and reports a second holder', async () => {
  await expectTargets('m1', { ...jobsOf(1, 1), trivet: 4 });
  const other = (await healthyStatus(file)).endpoint.holders[0] === 'l1' ? 'l2' : 'l1';
  await outputOf(name, other, 'ip link add second type bridge && ip address add 192.0.2.100/32 dev second');
  await expect.poll(() => outputOf(name, 'm1', 'curl -s 127.0.0.1:19093/api/v2/alerts'), patiently).toContain('EndpointHeldByTwo');
  await outputOf(name, other, 'ip link delete second');
  await healthyStatus(file);
});

test('backup and support name the add-ons, and reset removes their files', async () => {
  expect(await trivetOk('backup', 'now', '-f', file, '--to', dirname(file))).toContain('not the contents of volumes');
  expect(await trivetOk('support', '-f', file, '-o', join(dirname(file), `${Date.now()}.tar.gz`))).toContain('addons.txt');
  await run('reset');
  for (const host of ['m1', 'e1', 'l1'])
    expect((await onHost(name, host, 'ls -d /etc/trivet /opt/trivet /var/lib/trivet-monitoring')).stdout).toBe('');
});
