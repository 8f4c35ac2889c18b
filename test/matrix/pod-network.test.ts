/** The built-in pod network where plain routes do not work: w2 has a /32 address, and later the network drops packets of pods. */

import { readFileSync, writeFileSync } from 'node:fs';
import { beforeAll, expect, test } from 'vitest';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import { requireLab } from '../../src/lab/lab-file.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { filterSources } from '../../src/lab/network.ts';
import { withKey } from '../../src/spec/edit-endpoint.ts';
import { emit, expectNothingToChange, onHost, outputOf, testBundle, trivet, trivetOk, until } from '../lab/on-lab.ts';
import { untilDoctorFindsNothing } from '../lab/parts/doctor-suite.ts';
import { endLabAfterAll, keptLab } from '../lab/parts/end-lab.ts';

const name = 'podnetwork';
const file = labDirectories(name).clusterFile;
const on = (host: string, command: string) => outputOf(name, host, command);
const kubectl = (args: string) => on('m1', `kubectl --kubeconfig /etc/kubernetes/admin.conf ${args}`);
const up = () => trivetOk('up', '-f', file, '-y');
const tunnelsOf = async (host: string) => (await on(host, 'ip route show proto 201')).match(/vxlan/g)?.length;
const findings = async () => JSON.parse((await trivet(['doctor', '-f', file, '-o', 'json'])).stdout).findings;

/** Drops what arrives, as the network before the host would. */
const drop = (host: string, match: string) =>
  on(
    host,
    `nft 'add table ip net; add chain ip net in { type filter hook prerouting priority -400; }; add rule ip net in iif eth0 ${match} drop'`,
  );
const admit = (host: string) => on(host, 'nft delete table ip net');

beforeAll(async () => {
  if ((await keptLab(name)) !== undefined) return;
  await labDown(name, { emit });
  await labUp({
    name,
    shape: { masters: 1, workers: 2, etcd: 0, lb: 0 },
    bundle: await testBundle(),
    packages: ['conntrack', 'curl', 'iproute2', 'ipvsadm', 'kmod', 'nftables'],
    emit,
  });
  await on(
    'w2',
    'ip address add 192.0.2.22/32 dev eth0; ip address delete 192.0.2.22/24 dev eth0; ip route replace default via 192.0.2.1 dev eth0 onlink',
  );
});

endLabAfterAll(name, file);

test("a firewall that drops the tunnel's port is refused before any change", async () => {
  await drop('w2', 'udp dport 8472');
  const refused = up().finally(() => admit('w2'));
  await expect(refused).rejects.toThrow(/1 error; nothing was changed.*a firewall drops UDP port 8472 from m1/s);
});

test('only the node that is no neighbour is reached through the tunnel, and its pods have the smaller MTU', async () => {
  await up();
  expect(await Promise.all(['m1', 'w1', 'w2'].map(tunnelsOf))).toEqual([1, 1, 2]);
  await kubectl(`run hello --image=trivet.dev/hello:v1 --overrides='{"spec":{"nodeName":"w2"}}'`);
  await kubectl('wait --for=condition=Ready pod/hello --timeout=90s');
  const address = await kubectl('get pod hello -o jsonpath={.status.podIP}');
  expect(await on('w1', `curl -sS -m 5 --retry 4 --retry-all-errors http://${address}:8080/`)).toContain('hello v1');
  expect(await on('w2', 'nsenter -n -t $(pgrep -x hello) ip link show eth0')).toContain('mtu 1450');
  await expectNothingToChange(file);
  await untilDoctorFindsNothing(file);
  expect((await onHost(name, 'w2', 'grep -r trivet-probe /var/lib/cni/networks/trivet')).code).toBe(1);
});

test('a tunnel that another program has deleted returns', async () => {
  await on('w2', 'ip link delete vxlan.trivet');
  await until('the tunnel is back', 10, async () => (await tunnelsOf('w2')) === 2);
  await untilDoctorFindsNothing(file);
});

test('doctor names the port if it is closed later', async () => {
  await drop('w2', 'udp dport 8472');
  const found = await findings().finally(() => admit('w2'));
  expect(found).toContainEqual(expect.objectContaining({ check: 'pod-traffic', remedy: expect.stringContaining('UDP port 8472') }));
});

test('doctor says so if it cannot test a node', async () => {
  await on('w1', 'mv /opt/cni/bin/host-local /root');
  const found = await findings().finally(() => on('w1', 'mv /root/host-local /opt/cni/bin'));
  expect(found).toContainEqual(expect.objectContaining({ check: 'pod-traffic', message: expect.stringMatching(/not tested.*host-local/) }));
});

test('where the network drops the packets of pods, up fails and names the setting, which helps', async () => {
  for (const host of (await requireLab(name)).machines) await filterSources(name, host);
  await expect(up()).rejects.toThrow(/its pods do not reach those on .*spec.network.tunnel: always/s);
  writeFileSync(file, withKey(readFileSync(file, 'utf8'), 'network', { tunnel: 'always' }) ?? '');
  await up();
  expect(await Promise.all(['m1', 'w1', 'w2'].map(tunnelsOf))).toEqual([2, 2, 2]);
  await untilDoctorFindsNothing(file);
});

test('a removed node keeps no tunnel, and the others none to it', async () => {
  await trivetOk('remove', 'w2', '-f', file, '-y');
  expect(await on('w2', 'ip link show type vxlan')).toBe('');
  expect(await on('w1', 'bridge fdb show dev vxlan.trivet')).toMatch(/^\S+ dst 192.0.2.11 self permanent$/);
});
