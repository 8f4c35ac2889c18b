/** Undoes receipts of the first format, taken from a real cluster. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { fakeCluster } from '../../../test/fake-host/fake-cluster.ts';
import { kubernetesMachine } from '../../../test/fake-host/kubernetes-answers.ts';
import { bind, clusterFile, rehearse, specOf, visible } from '../../../test/fake-host/rehearsal.ts';
import { inSandbox } from '../../../test/fake-host/sandbox.ts';
import { everyVariant } from '../../../test/parts/every-point.ts';
import { hostReceipt, keyOf } from '../../engine/receipt.ts';
import { undoSteps } from '../../engine/undo.ts';
import { withOldUndo } from './old-receipts.ts';
import { reset } from './stages.ts';

const cluster = bind(specOf(clusterFile({ masters: 3, workers: 1 })), undefined);

const textOf = (host: string) => readFileSync(join(import.meta.dirname, `testdata/first-format-${host}.ndjson`), 'utf8');

function receiptOf(host: string) {
  return hostReceipt.parse({ code: 0, stdout: `rehearsal\n${textOf(host)}`, stderr: '' });
}

test.each(['m1', 'm2', 'w1'])('withOldUndo: %s', (host) => {
  const { entries } = receiptOf(host);
  expect(entries.length).toBeGreaterThan(20);
  const steps = undoSteps({ host, phase: 'undo', entries: withOldUndo(entries, cluster) });
  expect(new Set(steps.map(({ id }) => id)).size).toBe(steps.length);
  expect(steps.map(({ title }) => title)).toMatchSnapshot();
});

test('withOldUndo: does not change entries in the current format', () => {
  const entries = receiptOf('m1').entries.map((entry) => ({ ...entry, at: '2026-01-01T00:00:00.000Z' }));
  expect(withOldUndo(entries, cluster)).toBe(entries);
});

test('withOldUndo: adds the component, by which a former endpoint is removed', () => {
  const entries = withOldUndo(receiptOf('m1').entries, cluster).filter(({ component }) => component === 'endpoint');
  expect(entries.map(keyOf)).toEqual([
    'file /etc/trivet/vrrp.nft',
    'file /etc/systemd/system/trivet-vrrp-filter.service',
    'command after-trivet-vrrp-filter.service',
    'service trivet-vrrp-filter.service',
    'file /usr/local/lib/trivet/vip-watch',
    'file /etc/systemd/system/trivet-vip-watch.service',
    'command after-trivet-vip-watch.service',
    'service trivet-vip-watch.service',
    'file /etc/keepalived/keepalived.conf',
    'file /etc/systemd/system/keepalived.service.d/10-trivet.conf',
    'command after-keepalived.service',
    'service keepalived.service',
  ]);
});

test.each([
  ['of the first format', readFileSync(join(import.meta.dirname, 'testdata/first-format-w1.ndjson'), 'utf8')],
  ['with components', `${JSON.stringify({ kind: 'file', path: '/run/trivet/join.yaml', component: 'join-workers', at: '2026-01-01' })}\n`],
])('reset: refuses a host that trivet has joined and the cluster file calls adopted, by a receipt %s', async (_, receipt) => {
  const hosts = cluster.hosts.filter(({ name }) => name === 'w1').map((host) => ({ ...host, adopted: true as const }));
  const machines = hosts.map((host) => kubernetesMachine({ cluster: fakeCluster(), host }));
  machines[0]?.put('/var/lib/trivet/cluster', { content: 'rehearsal\n' });
  machines[0]?.put('/var/lib/trivet/receipt.ndjson', { content: receipt });
  expect((await rehearse(reset, { ...cluster, hosts }, machines)).error).toMatchObject({ code: 'UNSAFE_REMOVAL', host: 'w1' });
});

test.each(everyVariant(['m1', 'm2', 'w1']))('reset: %s with such a receipt is as clean as before', async (name) => {
  const hosts = cluster.hosts.filter((host) => host.name === name);
  const [host] = hosts;
  if (host === undefined) throw new Error('no host');
  const machine = kubernetesMachine({ cluster: fakeCluster(), host, answers: [inSandbox] });
  const before = visible(machine);
  for (const entry of receiptOf(name).entries) {
    if (entry.kind === 'packages') for (const each of entry.names) machine.packages.add(each);
    if (entry.kind === 'block') {
      const content = `${machine.files.get(entry.path)?.content}# BEGIN trivet ${entry.name}\n# END trivet ${entry.name}\n`;
      machine.put(entry.path, { content });
    }
    if (entry.kind === 'link') machine.put(entry.path, { target: entry.target, mode: 0o777 });
    if (entry.kind === 'file' || entry.kind === 'upload') machine.put(entry.path, { content: 'trivet’s\n' });
    if ('original' in entry && entry.original !== undefined) machine.put(entry.original, { content: 'the owner’s\n' });
    if (entry.kind === 'service') Object.assign(machine.units.get(entry.unit) ?? {}, { enabled: true, active: true });
  }
  // What kubeadm, the kubelet and containerd leave: old receipts do not name it.
  for (const path of [
    '/etc/kubernetes/pki/ca.crt',
    '/var/lib/kubelet/config.yaml',
    '/var/lib/containerd/io.containerd.metadata.v1.bolt/meta.db',
    '/var/log/pods/default_a_1/a/0.log',
  ])
    machine.put(path, {});
  machine.put('/var/lib/trivet/cluster', { content: 'rehearsal\n' });
  machine.put('/var/lib/trivet/receipt.ndjson', { content: textOf(name) });
  const { error } = await rehearse(reset, { ...cluster, hosts }, [machine]);
  expect(error).toBeUndefined();
  expect(visible(machine)).toEqual(before);
  expect([...machine.files.keys()].filter((path) => path.includes('trivet'))).toEqual([]);
});
