import { expect, test } from 'vitest';
import { runLocal } from '../../local/run-local.ts';
import { hostSettings } from './host-settings.ts';

test('hostSettings: a host with much on it', () => {
  const stdout = `
==section firewalls
docker
ufw

==section trusted
192.0.2.0/24 10.244.0.0/16

==section resolv-conf
# known
search example.org
nameserver 127.0.0.53
nameserver fe80::1%eth0

==section routes
Iface	Destination	Gateway 	Flags	RefCnt	Use	Metric	Mask		MTU	Window	IRTT
eth0	00000000	010200C0	0003	0	0	0	00000000	0	0	0
eth0	000200C0	00000000	0001	0	0	0	00FFFFFF	0	0	0
tun0	0000640A	0100080A	0003	0	0	0	0000FFFF	0	0	0

==section other-kubernetes
k3s

==section kubelet-flags
/etc/default/kubelet:--container-runtime

==section swap
/etc/fstab

==section unusable
/opt noexec
`;
  expect(hostSettings('').parse({ code: 0, stdout, stderr: '' })).toEqual({
    firewalls: ['docker', 'ufw'],
    trustedSources: ['192.0.2.0/24', '10.244.0.0/16'],
    nameServers: ['127.0.0.53', 'fe80::1'],
    gateways: ['192.0.2.1'],
    routes: [{ network: '10.100.0.0', prefixLength: 16, via: '10.8.0.1', interface: 'tun0' }],
    otherKubernetes: ['k3s'],
    kubeletFlags: [{ file: '/etc/default/kubelet', flag: 'container-runtime' }],
    swapAtBoot: ['/etc/fstab'],
    unusable: [{ path: '/opt', reason: 'noexec' }],
  });
});

test('hostSettings: this computer; an empty resolv.conf is known to have no server', async () => {
  const own = hostSettings('').parse(await runLocal(hostSettings('').argv));
  expect(own).toMatchObject({ nameServers: expect.any(Array), otherKubernetes: [], unusable: [] });
  expect(hostSettings('/dev/null').parse(await runLocal(hostSettings('/dev/null').argv)).nameServers).toEqual([]);
  expect(hostSettings('').parse({ code: 0, stdout: '', stderr: '' }).nameServers).toBeUndefined();
});

test('hostSettings: names a resolv.conf that does not exist', async () => {
  const missing = async (path: string) => hostSettings(path).parse(await runLocal(hostSettings(path).argv)).missingResolvConf;
  expect([await missing('/dev/null'), await missing('/nowhere/resolv.conf')]).toEqual([undefined, '/nowhere/resolv.conf']);
});
