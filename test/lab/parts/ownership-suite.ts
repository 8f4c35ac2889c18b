/** Proves that trivet leaves what others have put on a host, or changed in the cluster. */

import { readFile, writeFile } from 'node:fs/promises';
import { expect } from 'vitest';
import { parseDocument } from 'yaml';
import { kubectl } from '../../../src/components/kubeadm/kubectl.ts';
import { expectNothingToChange, healthyStatus, outputOf, trivet } from '../on-lab.ts';
import type { MemberSuite } from './member-suite.ts';

const files = [
  ...['/var/lib/etcd/other/member/wal/0.wal', '/etc/kubernetes/manifests/.agent.yaml', '/etc/kubernetes/pki/oidc-ca.crt'],
  ...['/etc/kubernetes/cloud.conf', '/var/lib/kubelet/seccomp/audit.json', '/var/lib/cni/networks/podman/lock'],
].join(' ');

const plant = `for file in ${files}; do mkdir -p "\${file%/*}" && echo theirs > "$file"; done
nft add table inet theirs && ip link add theirs type bridge && ip route add blackhole 198.51.100.0/24`;
const list = `cat ${files}; nft list table inet theirs; ip -o link show theirs | cut -d ' ' -f 2; ip route show 198.51.100.0/24`;
const clear = `for file in ${files}; do rm "$file"; rmdir -p --ignore-fail-on-non-empty "\${file%/*}"; done
nft delete table inet theirs; ip link delete theirs; ip route delete 198.51.100.0/24`;

/** `hosts`: those to replace, not m1. The cluster is as before afterwards. */
export function ownershipSuite({ step, cluster }: MemberSuite, hosts: readonly string[] = ['w1', 'm3']): void {
  const on = (host: string, command: string) => outputOf(cluster().lab.name, host, command);
  const k = (words: string) => on('m1', `${kubectl} -n kube-system ${words}`);
  const addons = () => k("get deployment/coredns daemonset/kube-proxy -o 'jsonpath={.items[*].spec}'");
  const strategy = (type: string) => k(`patch daemonset kube-proxy -p '{"spec":{"updateStrategy":{"type":"${type}"}}}'`);

  const upWith = async (path: readonly (string | number)[], value: unknown) => {
    const document = parseDocument(await readFile(cluster().file, 'utf8'));
    document.setIn(['spec', ...path], value);
    await writeFile(`${cluster().file}.changed`, document.toString());
    return trivet(['up', '-f', `${cluster().file}.changed`, '-y'], { env: { COLUMNS: '1000' } });
  };

  step('a change keeps the other names of a certificate, and what was edited by hand in a ConfigMap', async () => {
    await k(
      `get configmap kubelet-config -o yaml | sed '/containerLogMaxFiles/d; s/^    kind: Kubelet.*/&\\n    containerLogMaxFiles: 7/' | ${kubectl} replace -f -`,
    );
    // A lab that was kept has the names of the last run.
    const names = ['first', 'second'].map((word) => `n${Date.now()}.${word}.example.org`);
    for (const name of names) expect(await upWith(['controlPlaneEndpoint', 'extraSANs'], [name])).toMatchObject({ code: 0 });
    await on('m2', `curl -sf --cacert /etc/kubernetes/pki/ca.crt --connect-to ::192.0.2.12: https://${names[0]}:6443/livez`);
    expect(await k('get configmap kubeadm-config kubelet-config -o jsonpath={..data}')).toMatch(/second\.example.*containerLogMaxFiles: 7/);
  });

  step('a change that breaks kube-proxy goes back', async () => {
    const config = () => k('get configmap kube-proxy -o jsonpath={.data}');
    const before = await config();
    const broken = await upWith(['kubernetes', 'kubeadm', 'kubeProxyConfiguration'], { featureGates: { Nonsense: true } });
    expect(broken).toMatchObject({ code: 1, stderr: expect.stringMatching(/former settings again[\s\S]*Nonsense/) });
    expect(await config()).toBe(before);
    expect(await trivet(['up', '-f', cluster().file, '-y'])).toMatchObject({ code: 0 });
    await healthyStatus(cluster().file);
    await expectNothingToChange(cluster().file);
  });

  for (const host of hosts) {
    step(`replace ${host} keeps the files, links, routes and tables of others, and add-ons that were changed by hand`, async () => {
      const replicas = await k("get deployment coredns -o 'jsonpath={.spec.replicas}'");
      await on(host, plant);
      try {
        await k('scale deployment coredns --replicas=6');
        await strategy('OnDelete');
        const before = [await on(host, list), await addons()];
        const { code, stderr } = await trivet(['replace', host, '-f', cluster().file, '-y']);
        expect(code, stderr).toBe(0);
        expect(stderr).toMatch(new RegExp(`${host} keeps what is not trivet’s: .*/etc/kubernetes/cloud.conf`));
        expect([await on(host, list), await addons()]).toEqual(before);
        expect((await trivet(['doctor', '-f', cluster().file])).stdout).toContain('6 replicas instead of 3');
      } finally {
        await k(`scale deployment coredns --replicas=${replicas.trim()}`);
        await strategy('RollingUpdate');
        await on(host, clear);
      }
    });
  }
}
