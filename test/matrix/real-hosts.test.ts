/**
 * Hosts with the real programs of `trivet lab up --with`: trivet refuses what it must, the commands that it names help, and the cluster
 * outlives reloads and a reboot. About five minutes for each case.
 */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { parseDocument } from 'yaml';
import { type Variant, variantFile } from '../../bench/parts/variant.ts';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { powerOff, powerOn } from '../../src/lab/power.ts';
import { packageRoot } from '../../src/local/package-root.ts';
import { emit, expectNothingToChange, healthyStatus, outputOf, testBundle, trivet, trivetOk, until } from '../lab/on-lab.ts';
import { endLabAfterAll, keptLab } from '../lab/parts/end-lab.ts';

interface RealHosts {
  readonly name: string;
  readonly extras: readonly string[];
  readonly variant: Variant;
  /** Each finds a command in the refusal. */
  readonly remedies: readonly RegExp[];
  /** What an administrator or a package does one day. */
  readonly reload: string;
  /** Succeeds while the programs of the host work. */
  readonly intact: string;
}

const cases: readonly RealHosts[] = [
  {
    name: 'cloud',
    extras: ['cloud-init', 'networkd', 'resolved', 'docker', 'ufw', 'unattended-upgrades'],
    variant: { scheme: 'vip-on-masters', proxy: 'none' },
    remedies: [/for source in .*ufw allow 6443\/tcp/],
    reload: 'ufw reload; systemctl restart docker systemd-networkd',
    intact: 'docker info && ufw status | grep "Status: active" && dpkg-query -W slow-update | grep 2$',
  },
  {
    name: 'server',
    extras: ['network-manager', 'dnsmasq', 'firewalld'],
    variant: { scheme: 'local-care' },
    remedies: [/firewall-cmd --permanent .*firewall-cmd --reload/, /echo nameserver ADDRESS > \S+conf/],
    reload: 'firewall-cmd --reload; systemctl restart NetworkManager; nm-online -s; nmcli connection up lab',
    intact: 'firewall-cmd --state && systemctl is-active NetworkManager dnsmasq',
  },
];

const hosts = ['m1', 'w1'];
const kubectl = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';

describe.each(cases)('$name: $extras', ({ name, extras, variant, remedies, reload, intact }) => {
  const file = join(labDirectories(name).directory, 'real.yaml');
  const onAll = (command: string) => Promise.all(hosts.map((host) => outputOf(name, host, command)));

  beforeAll(async () => {
    if ((await keptLab(name)) !== undefined) return;
    const bundle = await testBundle();
    await labDown(name, { emit });
    const { clusterFile } = await labUp({ name, shape: { masters: 1, workers: 1, etcd: 0, lb: 0 }, extras, bundle, vip: true, emit });
    await writeFile(file, variantFile(await readFile(clusterFile, 'utf8'), variant));
  });
  endLabAfterAll(name, file);

  /** From a pod on each host: the pods of both hosts, and the Services of the API and of DNS. */
  async function untilPodsConnect(usualSeconds: number): Promise<void> {
    const connect = async () => {
      const addresses = (objects: string, field: string) => outputOf(name, 'm1', `${kubectl} get ${objects} -o 'jsonpath={..${field}}'`);
      const pods = (await addresses('pods -l app=hello', 'podIP')).split(' ');
      const services = [
        `${await addresses('service kubernetes', 'clusterIP')}/443`,
        `${await addresses('-n kube-system service kube-dns', 'clusterIP')}/53`,
      ];
      const targets = [...pods.map((pod) => `${pod}/8080`), ...services].map((target) => `: < /dev/tcp/${target}`);
      await onAll(`timeout 3 nsenter --net --target "$(pidof -s hello)" bash -ec '${targets.join('; ')}'`);
      return pods.length === 3;
    };
    console.log(`pods connect after ${(await until('pods connect', usualSeconds, connect)).toFixed(1)} s`);
  }

  test('up refuses, and works after the commands that it names', async () => {
    const { code, stderr } = await trivet(['up', '-f', file, '-y']);
    expect([code, stderr]).toEqual([1, expect.stringContaining('nothing was changed')]);
    for (const remedy of remedies) {
      expect(stderr).toMatch(remedy);
      await onAll((remedy.exec(stderr)?.[0] ?? '').replace('ADDRESS', '192.0.2.1'));
    }
    const [, resolvConf] = /\{resolvConf: (\S+)\}/.exec(stderr) ?? [];
    if (resolvConf !== undefined) {
      const document = parseDocument(await readFile(file, 'utf8'));
      document.setIn(['spec', 'kubernetes', 'kubeadm', 'kubeletConfiguration', 'resolvConf'], resolvConf);
      await writeFile(file, String(document));
    }
    await trivetOk('up', '-f', file, '-y');
  });

  test('pods reach one another, DNS and the API', async () => {
    const hello = await readFile(join(packageRoot(), 'demo', 'hello.yaml'), 'utf8');
    await outputOf(name, 'm1', `${kubectl} apply -f - << 'END'\n${hello}END\n${kubectl} rollout status deployment/hello`);
    await untilPodsConnect(10);
    await onAll(intact);
    // 4: only warnings.
    const { code, stdout } = await trivet(['doctor', '-f', file]);
    expect([0, 4], stdout).toContain(code);
  });

  test('also after the firewall and the network were reloaded', async () => {
    await onAll(reload);
    await untilPodsConnect(10);
    await healthyStatus(file);
  });

  test('also after a power cut', async () => {
    await Promise.all(hosts.map((machine) => powerOff({ lab: name, machine, emit })));
    await Promise.all(hosts.map((machine) => powerOn({ lab: name, machine, emit })));
    await untilPodsConnect(60);
    await healthyStatus(file);
    await expectNothingToChange(file);
  });

  test("reset leaves the host's own programs working", async () => {
    await trivetOk('reset', '-f', file, '-y');
    await onAll(intact);
  });
});
