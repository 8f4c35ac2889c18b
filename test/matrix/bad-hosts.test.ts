/**
 * Invalid hosts: each is refused with all its problems at once, and nothing is changed. Full disks and interruptions: the next run continues.
 * Swap and clocks are not tested here: hosts of the lab share those of this computer.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import { labHostId } from '../../src/lab/lab-names.ts';
import { labNetwork } from '../../src/lab/lab-plan.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { powerOff, powerOn } from '../../src/lab/power.ts';
import { enterLab, runInLab } from '../../src/lab/run-in-lab.ts';
import { runTool } from '../../src/lab/run-tool.ts';
import { defaultKubernetesVersion } from '../../src/versions/versions.ts';
import { emit, onHost, outputOf, testBundle, trivet, until } from '../lab/on-lab.ts';
import { endLabAfterAll } from '../lab/parts/end-lab.ts';
import { changed, expectRefusal, given, scratch } from '../lab/parts/refusals.ts';

const lab = 'badtest';
const masters = ['m1', 'm2', 'm3'];
const all = [...masters, 'w1'];
const labFile = labDirectories(lab).clusterFile;

describe('hosts', () => {
  let text = '';
  let oneMaster = '';

  beforeAll(async () => {
    const bundle = await testBundle();
    await labDown(lab, { emit });
    await labUp({ name: lab, shape: { masters: 3, workers: 1, etcd: 0, lb: 0 }, bundle, vip: true, emit });
    // The long tests are about dpkg.
    text = readFileSync(labFile, 'utf8').replace(/^ {2}scheme:/m, '  programs: host\n$&');
    oneMaster = given(text.replace(/^.*name: (m2|m3|w1),.*\n/gm, ''));
    for (const user of ['anna', 'ben']) await outputOf(lab, 'm1', `useradd -m -s /bin/bash ${user} && echo ${user}:right | chpasswd`);
    await outputOf(lab, 'm1', 'usermod -aG sudo anna');
  });

  endLabAfterAll(lab, labFile);

  const up = (file: string, ...more: readonly string[]) => trivet(['up', '-y', '-f', file, ...more]);

  async function expectUntouched(): Promise<void> {
    for (const machine of all) {
      const found = await onHost(
        lab,
        machine,
        'ls -d /var/lib/trivet/* /var/log/trivet /opt/trivet /etc/trivet; grep -l "BEGIN trivet" /etc/hosts',
      );
      // Ignores the file that a case created itself to simulate another cluster.
      expect(found.stdout.replace(/^\/var\/lib\/trivet\/cluster$/m, '').trim()).toBe('');
    }
  }

  /** The cluster file with another login for m1. */
  const loginAs = (user: string, password: string) =>
    given(
      changed(
        '{name: m1, address: 192.0.2.11, roles: [master]}',
        `{name: m1, address: 192.0.2.11, roles: [master], ssh: {user: ${user}, password: {file: ${JSON.stringify(password)}}}}`,
        text,
      ),
    );

  function passwordFile(password: string): string {
    const path = join(mkdtempSync(join(scratch, 'case-')), 'password');
    writeFileSync(path, `${password}\n`, { mode: 0o600 });
    return path;
  }

  test('with a wrong password are refused; the right one works, with sudo', async () => {
    expectRefusal(await up(loginAs('anna', passwordFile('wrong'))), 'PREFLIGHT', /m1: .*rejects the user, the key or the password/);
    await expectUntouched();
    const plan = await trivet(['plan', '-f', loginAs('anna', passwordFile('right'))]);
    expect(plan.code).toBe(0);
    expectRefusal(await up(loginAs('anna', join(scratch, 'nothing'))), 'PREFLIGHT', /password file .*nothing does not exist/);
  });

  test('whose user may not become root are refused', async () => {
    expectRefusal(await up(loginAs('ben', passwordFile('right'))), 'PREFLIGHT', /sudo: m1: ben cannot become root on m1/);
    await expectUntouched();
  });

  test('with a changed host key are refused, and the recorded key stays', async () => {
    const knownHosts = join(mkdtempSync(join(scratch, 'case-')), 'known_hosts');
    copyFileSync(labDirectories(lab).knownHosts, knownHosts);
    const lines = readFileSync(knownHosts, 'utf8');
    const keyOf = (address: string) => new RegExp(`^${address} (\\S+ \\S+)`, 'm').exec(lines)?.[1] ?? 'none';
    writeFileSync(knownHosts, lines.replace(keyOf('192.0.2.12'), keyOf('192.0.2.13')));
    const before = readFileSync(knownHosts, 'utf8');
    const file = given(changed(labDirectories(lab).knownHosts, knownHosts, text));
    expectRefusal(await up(file), 'PREFLIGHT', /m2.*its host key differs from the recorded one/, /ssh-keygen .*-R/);
    expect(readFileSync(knownHosts, 'utf8')).toBe(before);
    await expectUntouched();
  });

  test('in other subnets than the VIP are refused', async () => {
    expectRefusal(
      await up(given(changed('192.0.2.100', '192.0.3.100', text))),
      'PREFLIGHT',
      /the virtual IP 192\.0\.3\.100 is outside every subnet/,
    );
    await expectUntouched();
  });

  test('that belong to another cluster are refused', async () => {
    await outputOf(lab, 'm2', 'mkdir -p /var/lib/trivet && echo elsewhere > /var/lib/trivet/cluster');
    expectRefusal(await up(labFile), 'FOREIGN_CLUSTER', /m2: the host already belongs to the cluster elsewhere/, /trivet reset/);
    await expectUntouched();
    await outputOf(lab, 'm2', 'rm -r /var/lib/trivet');
  });

  test('with several problems are refused with all of them', async () => {
    // The lab's switch has the VIP, and another router uses the virtual router ID.
    await runInLab(lab, ['ip', 'address', 'add', '192.0.2.100/32', 'dev', 'br0']);
    const router = vrrpRouter(77);
    const machineId = await outputOf(lab, 'm3', 'cat /etc/machine-id');
    await outputOf(lab, 'm3', `hostname m2; echo ${await outputOf(lab, 'm2', 'cat /etc/machine-id')} > /etc/machine-id`);
    await outputOf(
      lab,
      'w1',
      'mkdir -p /etc/kubernetes/pki /etc/kubernetes/manifests; echo x > /etc/kubernetes/pki/ca.crt; echo "    server: https://198.51.100.7:6443" > /etc/kubernetes/kubelet.conf; echo x > /etc/kubernetes/manifests/etcd.yaml',
    );
    try {
      const file = given(
        changed(
          'scheme: vip-on-masters',
          'scheme: {kind: vip-on-masters, virtualRouterId: 77}',
          readFileSync(loginAs('anna', passwordFile('wrong')), 'utf8'),
        ),
      );
      expectRefusal(
        await up(file),
        'PREFLIGHT',
        /m1.*rejects the user, the key or the password/,
        /the virtual IP 192\.0\.2\.100 is in use: ([0-9a-f]{2}:){5}/,
        /192\.0\.2\.1 uses the virtual router ID 77/,
        /m2, m3 have the same host name m2/,
        /m2, m3 have the same machine id/,
        /w1: the host has files of another Kubernetes cluster.*connects to https:\/\/198\.51\.100\.7:6443/,
        /nothing was changed/,
      );
    } finally {
      router.kill('SIGKILL');
      await runInLab(lab, ['ip', 'address', 'del', '192.0.2.100/32', 'dev', 'br0']);
      await outputOf(lab, 'm3', `hostname m3; echo ${machineId} > /etc/machine-id`);
      await outputOf(lab, 'w1', 'rm -r /etc/kubernetes');
    }
    await expectUntouched();
  });

  /** The same hosts in other roles: m1 is the control-plane node, m2 and m3 are load balancers, w1 is an etcd member. */
  function withOtherRoles(scheme: string, from = text): string {
    let file = changed('scheme: vip-on-masters', `scheme: ${scheme}\n  etcd: {topology: external}`, from);
    for (const [host, role, other] of [
      ['m2, address: 192.0.2.12', 'master', 'lb'],
      ['m3, address: 192.0.2.13', 'master', 'lb'],
      ['w1, address: 192.0.2.21', 'worker', 'etcd'],
    ]) {
      file = changed(`${host}, roles: [${role}]`, `${host}, roles: [${other}]`, file);
    }
    return given(file);
  }

  /** Starts a program that listens on the port; returns a function that ends it. */
  async function listen(machine: string, port: number): Promise<() => Promise<unknown>> {
    const perl = `use IO::Socket::INET; my $s = IO::Socket::INET->new(LocalPort => ${port}, Listen => 5) or die; sleep 600`;
    const pid = await outputOf(lab, machine, `setsid perl -e '${perl}' > /dev/null 2>&1 < /dev/null & echo $!`);
    return () => outputOf(lab, machine, `kill ${pid}`);
  }

  test('without a terminal and -y nothing is changed', async () => {
    expectRefusal(await trivet(['up', '-f', oneMaster]), 'CONFIRMATION', /-y/);
    await expectUntouched();
  });

  test('of role lb or etcd with several problems are refused with all of them', async () => {
    await runInLab(lab, ['ip', 'address', 'add', '192.0.2.100/32', 'dev', 'br0']);
    const services = await Promise.all([listen('m2', 6443), listen('w1', 2379)]);
    await outputOf(
      lab,
      'm3',
      `mkdir -p /etc/keepalived; printf 'vrrp_instance OWN {\n  virtual_router_id 9\n}\n' > /etc/keepalived/keepalived.conf
printf '[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true\n' > /etc/systemd/system/keepalived.service; systemctl daemon-reload; systemctl start keepalived`,
    );
    try {
      expectRefusal(
        await up(withOtherRoles('external-pair')),
        'PREFLIGHT',
        /m2: TCP port 6443 is in use by perl: the load balancer \(haproxy\) must listen there.*spec\.controlPlaneEndpoint\.port/,
        /w1: TCP port 2379 is in use by perl: etcd must listen there/,
        /m3: a keepalived that trivet did not configure is running \(OWN\).*trivet reset restores the configuration/,
        /the virtual IP 192\.0\.2\.100 is in use: ([0-9a-f]{2}:){5}/,
        /nothing was changed/,
      );
    } finally {
      await runInLab(lab, ['ip', 'address', 'del', '192.0.2.100/32', 'dev', 'br0']);
      for (const end of services) await end();
      await outputOf(
        lab,
        'm3',
        'systemctl stop keepalived; rm -r /etc/keepalived /etc/systemd/system/keepalived.service; systemctl daemon-reload',
      );
    }
    await expectUntouched();
  });

  // Follows the previous case directly, so that m1 still has a stale ARP entry for the VIP.
  test('without IPVS or the configured interface are refused for LVS; a stale ARP entry does not count as a VIP in use', async () => {
    const result = await up(withOtherRoles('{kind: external-pair, proxy: lvs, interface: eth9}'));
    expectRefusal(
      result,
      'PREFLIGHT',
      /m2, m3: kernel \S+ has no ip_vs.*linux-image-amd64/,
      /m2, m3: no network interface eth9 \(found: eth0.*\)/,
    );
    expect(result.stderr).not.toContain('vip-taken');
    await expectUntouched();
  });

  test('with firewalls, name servers and files that Kubernetes cannot live with are refused with the commands that help', async () => {
    // m2 answers nobody but the operator, as behind a firewall.
    const silence = (verb: string) =>
      Promise.all(
        ['11', '13', '21'].map((last) => runTool(['ip', '-n', labHostId(lab, 'm2'), 'route', verb, 'blackhole', `192.0.2.${last}`])),
      );
    await silence('add');
    await outputOf(lab, 'm1', 'echo nameserver 127.0.0.1 > /etc/resolv.conf');
    await outputOf(lab, 'm3', 'echo nameserver 10.100.0.53 > /etc/resolv.conf');
    await outputOf(lab, 'w1', 'echo KUBELET_EXTRA_ARGS=--container-runtime=remote > /etc/default/kubelet');
    await outputOf(lab, 'w1', 'mount -t tmpfs -o noexec closed /opt');
    try {
      expectRefusal(
        await up(labFile),
        'PREFLIGHT',
        /firewall: .*m2: a firewall drops connections of the other hosts to TCP port 2379, 2380, 6443, 10250/,
        /m1: the name server 127\.0\.0\.1 is the host itself/,
        /m3: its name server \(10\.100\.0\.53\) is in the range of Services.*serviceSubnet: /,
        /w1: \/etc\/default\/kubelet sets --container-runtime/,
        /w1: \/opt is mounted with noexec/,
        /nothing was changed/,
      );
    } finally {
      await silence('delete');
      for (const machine of ['m1', 'm3']) await outputOf(lab, machine, 'echo nameserver 192.0.2.1 > /etc/resolv.conf');
      await outputOf(lab, 'w1', 'umount /opt; rm /etc/default/kubelet');
    }
    await expectUntouched();
  });

  test('whose root asks for another user are refused with its name', async () => {
    // Without quotes: the line passes through two shells.
    const refusal = 'command="echo Please login as the user debian rather than the user root.;sleep 10;exit 142"';
    await outputOf(
      lab,
      'm1',
      `useradd -m -s /bin/bash cloud && mkdir /home/cloud/.ssh && sed 's|^|${refusal} |' /root/.ssh/authorized_keys > /home/cloud/.ssh/authorized_keys && chown -R cloud /home/cloud/.ssh`,
    );
    const file = given(
      changed(
        '{name: m1, address: 192.0.2.11, roles: [master]}',
        '{name: m1, address: 192.0.2.11, roles: [master], ssh: {user: cloud}}',
        text,
      ),
    );
    expectRefusal(await up(file), 'PREFLIGHT', /m1: cannot connect by SSH: it asks to log in as debian/, /ssh: \{user: debian\}/);
  });

  // `up -y` would use the bundle in the cache, or create one.
  test('without a bundle are refused by plan, with the packages that the scheme needs', async () => {
    const file = withOtherRoles('external-pair', text.replace(/^ {2}bundle: .*\n/m, ''));
    expectRefusal(
      await trivet(['plan', '-f', file]),
      'BUNDLE_MISSING',
      /m2, m3: keepalived, .*haproxy.*not installed, and the cluster file names no bundle/,
      /next: .*trivet bundle create/,
    );
    await expectUntouched();
  });

  test('that are powered off are reported', async () => {
    await powerOff({ lab, machine: 'w1', emit });
    try {
      expectRefusal(await up(labFile), 'PREFLIGHT', /w1: cannot connect by SSH: .*root@192\.0\.2\.21/);
    } finally {
      await powerOn({ lab, machine: 'w1', emit });
    }
    await expectUntouched();
  });

  test('with two control-plane nodes: plan --allow-even works, with a warning', async () => {
    const two = given(text.replace(/^.*name: m3,.*\n/m, ''));
    const result = await trivet(['plan', '-f', two, '--allow-even']);
    expect(result.code).toBe(0);
    expect(result.stderr).toMatch(/warning: with 2 control-plane nodes the cluster stops/);
    await expectUntouched();
  });

  test('an unknown phase is refused, with the list of phases', async () => {
    expectRefusal(await up(labFile, '--only', 'nonsense'), 'USAGE', /no phase nonsense/, /first-master/);
    await expectUntouched();
  });

  test('a full disk is reported, and up continues once there is space', async () => {
    await outputOf(lab, 'm1', 'mount -t tmpfs -o size=8m,mode=755 full /opt');
    expectRefusal(await up(oneMaster), 'PREFLIGHT', /m1: 0\.0 GB free on \/opt/);
    // Where preflight does not look, as if the disk had filled since.
    await outputOf(lab, 'm1', `${unmount('/opt')}; mkdir /opt/trivet && mount -t tmpfs -o size=8m,mode=755 full /opt/trivet`);
    expectRefusal(await up(oneMaster, '--only', 'binaries'), 'DISK_FULL', /on m1/, /[Nn]o space left on device/, /df -h/);
    expect(await outputOf(lab, 'm1', 'find /opt -type f')).toBe('');
    await outputOf(lab, 'm1', `${unmount('/opt/trivet')}; rmdir /opt/trivet`);
    expect((await up(oneMaster, '--only', 'binaries')).code).toBe(0);
    expect(await outputOf(lab, 'm1', 'kubelet --version')).toBe(`Kubernetes ${defaultKubernetesVersion}`);
    // If the receipt cannot be written, nothing else is.
    await outputOf(lab, 'm1', 'cp -a /var/lib/trivet /root/kept && mount -t tmpfs -o size=64k,mode=755 full /var/lib/trivet');
    await onHost(lab, 'm1', 'cp -a /root/kept/. /var/lib/trivet/; cat /dev/zero > /var/lib/trivet/filler');
    expectRefusal(await up(oneMaster, '--only', 'machine'), 'DISK_FULL', /on m1/, /[Nn]o space left on device/);
    expect((await onHost(lab, 'm1', 'ls /etc/modules-load.d/trivet.conf')).code).not.toBe(0);
    await outputOf(lab, 'm1', `${unmount('/var/lib/trivet')}; rm -r /root/kept`);
    expect((await up(oneMaster, '--only', 'machine')).code).toBe(0);
  });

  test('Ctrl-C releases the lock, and the next run continues', async () => {
    let pid = 0;
    const run = trivet(['up', '-y', '-f', oneMaster], {
      started: (started) => {
        pid = started;
      },
    });
    await until(
      'the packages are being installed',
      120,
      async () => (await onHost(lab, 'm1', 'ls -d /var/tmp/trivet-packages.*')).code === 0,
      200,
    );
    process.kill(pid, 'SIGINT');
    expectRefusal(await run, 'INTERRUPTED', /goes on|continue/);
    await until('the lock is free', 30, async () => (await onHost(lab, 'm1', 'flock -n /run/trivet/operator.lock true')).code === 0, 200);
    expect((await up(oneMaster, '--only', 'packages')).code).toBe(0);
    expect(
      await outputOf(lab, 'm1', 'dpkg --audit; ls /run/trivet/*.stdin /run/trivet/*.yaml /var/lib/trivet/*.tar 2>/dev/null || true'),
    ).toBe('');
  });

  test('reset restores partly installed hosts', async () => {
    const reset = await trivet(['reset', '-y', '-f', oneMaster]);
    expect(reset.code).toBe(0);
    await expectUntouched();
    expect(await outputOf(lab, 'm1', 'ls /usr/local/bin /opt; dpkg -l containerd 2>/dev/null | grep ^ii || true')).not.toMatch(
      /kubelet|trivet|containerd/,
    );
  });

  test('with what real hosts bring along: up works, status names a lost line of /etc/hosts, reset restores everything', async () => {
    const two = given(text.replace(/^.*name: (m2|m3),.*\n/gm, ''));
    const files = 'cat /etc/environment /etc/cloud/templates/hosts.debian.tmpl /etc/hosts /etc/resolv.conf';
    for (const machine of ['m1', 'w1']) await outputOf(lab, machine, realHost);
    const before = await outputOf(lab, 'm1', files);
    await outputOf(lab, 'm1', 'mkdir -p /var/lib/etcd/lost+found /etc/kubernetes; echo mine > /etc/kubernetes/encryption.yaml');
    // As unattended-upgrades does in the first minutes of a machine.
    await outputOf(lab, 'w1', `setsid perl -e '${dpkgLock(15)}' > /dev/null 2>&1 < /dev/null & sleep 1`);
    expect((await up(two, '--only', 'packages')).code).toBe(0);
    for (const machine of ['m1', 'w1']) await outputOf(lab, machine, closedFirewall);
    expect((await up(two)).code).toBe(0);

    // Logins have the proxy, which does not answer.
    const admin = 'no_proxy=* kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system';
    expect(await outputOf(lab, 'm1', `${admin} get configmap coredns -o 'jsonpath={.data.Corefile}'`)).toMatch(/^# +forward /m);
    const dns = await outputOf(lab, 'm1', `${admin} get pods -l k8s-app=kube-dns -o 'jsonpath={.items[0].status.podIP}'`);
    // Through the chain that drops forwarded packets.
    expect((await onHost(lab, 'w1', `timeout 5 bash -c ': < /dev/tcp/${dns}/53'`)).code).toBe(0);
    expect(await outputOf(lab, 'm1', 'cat /etc/kubernetes/manifests/*.yaml')).not.toContain('_proxy');

    await outputOf(lab, 'w1', "systemctl stop trivet-kernel-state; printf '127.0.0.1 localhost\\n' > /etc/hosts");
    const status = await trivet(['status', '-f', two]);
    expect(status.stdout + status.stderr).toMatch(/missing: apiserver\.cluster\.local in \/etc\/hosts/);
    await outputOf(lab, 'w1', 'systemctl start trivet-kernel-state');
    await until('the lines are back', 20, async () => (await onHost(lab, 'w1', 'getent hosts apiserver.cluster.local')).code === 0);

    expect((await trivet(['reset', '-y', '-f', two])).code).toBe(0);
    expect(await outputOf(lab, 'm1', 'cat /etc/kubernetes/encryption.yaml')).toBe('mine');
    expect(await outputOf(lab, 'm1', files)).toBe(before);
  });
});

/** A proxy for logins, cloud-init's template of /etc/hosts, and no name server. */
const realHost = `echo https_proxy=http://192.0.2.1:3128 >> /etc/environment
mkdir -p /etc/cloud/templates; printf '## template:jinja\\n127.0.0.1 localhost\\n' > /etc/cloud/templates/hosts.debian.tmpl
: > /etc/resolv.conf`;

/** The chains of Docker and ufw, which drop by default. */
const closedFirewall = `nft -f - << END
table ip firewall {
  chain INPUT {
    type filter hook input priority 0; policy drop;
    iif lo accept
    ct state established,related accept
    ip saddr 192.0.2.0/24 accept
  }
  chain FORWARD { type filter hook forward priority 0; policy drop; }
}
END`;

/** perl that holds the lock of dpkg. */
function dpkgLock(seconds: number): string {
  return `use Fcntl; open F, ">>", "/var/lib/dpkg/lock-frontend"; my $l = pack("s s x4 q q i x4", F_WRLCK, 0, 0, 0, 0); fcntl(F, F_SETLK, $l) or die; sleep ${seconds}`;
}

/** The program that filled the disk may still be ending. */
function unmount(path: string): string {
  return `for i in 1 2 3 4 5 6 7 8 9; do umount ${path} && break; sleep 1; done`;
}

/** Sends VRRP adverts of priority 100 into the lab from its switch, four a second, until it is killed. */
function vrrpRouter(virtualRouterId: number): ChildProcess {
  // Version 2, one address; 32 is IP_MULTICAST_IF, 33 IP_MULTICAST_TTL. trivet does not verify the checksum.
  const perl = `use Socket; socket(my $s, AF_INET, SOCK_RAW, 112) or die $!;
setsockopt($s, 0, 32, inet_aton("${labNetwork.controller}")) or die $!; setsockopt($s, 0, 33, pack("I", 255));
while (1) { send($s, pack("CCCCCCn", 0x21, ${virtualRouterId}, 100, 1, 0, 1, 0) . inet_aton("192.0.2.99") . ("\\0" x 8), 0, sockaddr_in(0, inet_aton("224.0.0.18"))) or die $!; select(undef, undef, undef, 0.25) }`;
  const [program = '', ...rest] = enterLab(lab, ['perl', '-e', perl]);
  return spawn(program, rest, { stdio: ['ignore', 'ignore', 'inherit'] });
}
