/** pod-routes on the real kernel, in namespaces: the nodes 1 and 2 on one subnet, 3 behind a router that knows no pods, and a pod on each. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { podRoutes, podRoutesProgram } from '../../src/components/pod-network/pod-routes.ts';
import { cachedImage } from '../../src/lab/image.ts';
import { toolPath } from '../../src/lab/run-tool.ts';
import { runLocal } from '../../src/local/run-local.ts';
import { emit } from './on-lab.ts';

const directory = mkdtempSync(join(tmpdir(), 'trivet-pod-routes-'));
afterAll(() => rmSync(directory, { recursive: true }));

// This computer may have no nft. The image is that of care-dataplane.test.ts.
let image = '';
beforeAll(async () => {
  image = await cachedImage({ release: 'trixie', packages: ['conntrack', 'curl', 'iproute2', 'ipvsadm', 'kmod', 'nftables'] }, { emit });
  writeFileSync(join(directory, 'nft'), '#!/bin/sh\nexec chroot "$IMAGE" nft "$@"\n', { mode: 0o755 });
});

const addresses = ['198.51.100.11', '198.51.100.12', '203.0.113.13'];
const nodes = addresses.map((via, index) => ({ id: index + 1, via, podCidr: `10.244.${index + 1}.0/24` }));

const network = `mount -t tmpfs none /run; mount --bind /proc "$IMAGE/proc"; mount --bind /dev "$IMAGE/dev"
on() { ip netns exec "$@"; }
echo 1 > /proc/sys/net/ipv4/ip_forward
for net in 198.51.100 203.0.113; do ip link add b$net up type bridge; ip address add $net.1/24 dev b$net; done
for address in ${addresses.join(' ')}; do
  n=\${address##*.1} net=\${address%.*}
  ip netns add n$n; ip netns add p$n
  ip link add c$n up master b$net type veth peer name eth0 netns n$n
  on n$n sh -ec "echo 1 > /proc/sys/net/ipv4/ip_forward; echo 1 > /proc/sys/net/ipv4/conf/all/rp_filter; ip link set lo up
    ip link set eth0 up; ip address add $address/24 dev eth0; ip route add default via $net.1
    ip link add cni0 up type veth peer name eth0 netns p$n; ip address add 10.244.$n.1/24 dev cni0; sh program$n up"
  on p$n sh -ec "ip link set eth0 up; ip address add 10.244.$n.2/24 dev eth0; ip route add default via 10.244.$n.1"
done
# try FROM TO: nothing listens, so a refusal has gone both ways.
try() { if LC_ALL=C on $1 timeout 5 bash -c ": < /dev/tcp/10.244.$2.2/9" 2>&1 | grep -q refused; then echo reached; else echo lost; fi; }`;

async function linesOf(script: string): Promise<readonly string[]> {
  for (const own of nodes) {
    const others = nodes.filter((one) => one !== own).map((one) => ({ ...one, tunnel: own.id === 3 || one.id === 3 }));
    const ranges = { podSubnet: '10.244.0.0/16', serviceSubnet: '10.96.0.0/12' };
    writeFileSync(join(directory, `routes${own.id}`), podRoutes(ranges, own.podCidr, others, { address: own.via, mtu: 1450 }));
    writeFileSync(join(directory, `program${own.id}`), podRoutesProgram(`routes${own.id}`, 8472));
  }
  const isolated = ['unshare', '--net', '--mount-proc', '--pid', '--kill-child'];
  const { code, stdout, stderr } = await runLocal([...isolated, 'sh', '-ec', `${network}\n${script}`, 'sh', process.execPath], {
    cwd: directory,
    env: { PATH: `${directory}:${toolPath()}`, IMAGE: image },
    timeoutSeconds: 180,
  });
  expect(code, stderr).toBe(0);
  return stdout.trim().split('\n');
}

test('pods and nodes reach all pods, and a reload keeps the tunnel', async () => {
  const lines = await linesOf(`ip -n n1 -o link show vxlan.trivet; on n1 sh program1 up; ip -n n1 -o link show vxlan.trivet
try p1 2; try p1 3; try p3 2; try n1 3; try n3 1`);
  expect(lines).toEqual([expect.stringContaining('mtu 1450'), lines[0], ...Array(5).fill('reached')]);
});

test('pods with a larger MTU send full segments through it without the help of ICMP, and keep their addresses', async () => {
  const lines =
    await linesOf(`on n3 nft 'add table ip t; add chain ip t c { type filter hook output priority 0; }; add rule ip t c ip protocol 1 drop'
on p3 "$1" -e 'net.createServer((s) => s.end(s.remoteAddress.padStart(1e6))).listen(80, "0.0.0.0", () => fs.mkdirSync("/run/ready"))' &
until [ -d /run/ready ]; do sleep 0.1; done
on p1 timeout 60 bash -c 'tail -c 10 < /dev/tcp/10.244.3.2/80'`);
  expect(lines).toEqual(['10.244.1.2']);
});

test('a node that has left is forgotten, and cannot send into the tunnel', async () => {
  const received = 'on n3 cat /sys/class/net/vxlan.trivet/statistics/rx_packets';
  const lines = await linesOf(`sed -i '/^peer 10.244.2/d' routes3; on n3 sh program3 up
${received}; try p2 3; ${received}; try p1 3
on n3 sh -c 'bridge fdb show dev vxlan.trivet; ip -4 neighbour show dev vxlan.trivet; ip route show proto 201'`);
  expect(lines).toEqual([lines[0], 'lost', lines[0], 'reached', ...Array(3).fill(expect.stringMatching(/100\.11|244\.1\.0/))]);
});

test('the tunnel goes with its last peer, and with down', async () => {
  const lines = await linesOf(`sed -i '/^peer/d; /^tunnel/d' routes1; on n1 sh program1 up; on n3 sh program3 down
ip -n n1 link show type vxlan; ip -n n3 link show type vxlan; on n3 nft list tables; try p1 2`);
  expect(lines).toEqual(['reached']);
});
