/** Changes the settings of a healthy cluster of three control-plane nodes and a worker, and takes the changes back. */

import { randomBytes } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { expect } from 'vitest';
import { saveVipFigure } from '../../../bench/parts/vip-faults-result.ts';
import { withSettings } from '../../../bench/parts/with-settings.ts';
import type { Lab } from '../../../src/lab/lab-file.ts';
import { expectNothingToChange, outputOf, trivet, trivetOk, until } from '../on-lab.ts';
import { longestGapMs } from './drill-troubles.ts';
import { whileProbed } from './measure-endpoint.ts';

export interface SettingsSuite {
  /** Registers a test. */
  readonly step: (what: string, work: () => Promise<void>) => void;
  /** Available once the tests run. */
  readonly cluster: () => { readonly lab: Lab; readonly file: string };
}

const masters = ['m1', 'm2', 'm3'];

/** Registers the tests. The cluster has the settings of its file before the first; after the last, its Secrets are encrypted. */
export function settingsSuite({ step, cluster }: SettingsSuite): void {
  const lab = () => cluster().lab.name;
  const variant = async (name: string, kubernetes: string, endpoint = '') => {
    const text = await readFile(cluster().file, 'utf8');
    const changed = withSettings(text, kubernetes).replace('controlPlaneEndpoint: {', `controlPlaneEndpoint: {${endpoint}`);
    expect(changed).not.toBe(text);
    const path = join(dirname(cluster().file), name);
    await writeFile(path, changed);
    return path;
  };
  const apiserver = (host: string) => outputOf(lab(), host, "tr '\\0' ' ' < /proc/$(pgrep -x kube-apiserver)/cmdline");

  step('settings: up applies them to one control-plane node after another while clients connect', async () => {
    await writeFile(
      join(dirname(cluster().file), 'audit.yaml'),
      'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{ level: Metadata }]\n',
    );
    const file = await variant('settings.yaml', changedSettings, 'extraSANs: [api.example.org], ');
    const { steps } = JSON.parse(await trivetOk('plan', '-f', file, '--verbose', '-o', 'json'));
    expect(steps.map(({ host, title }: { host: string; title: string }) => `${host} ${title}`)).toEqual(
      expect.arrayContaining([
        expect.stringMatching(/^m3 change kube-apiserver: .*--contention-profiling=false/),
        'w1 change kubelet: maxPods: 200',
      ]),
    );
    const { failures, gapMs } = await whileProbed(lab(), file, () => trivetOk('up', '-f', file, '-y'));
    // If the VIP stayed with an apiserver that restarts, it would refuse them.
    expect(failures.filter((why) => why.includes('ECONNREFUSED'))).toEqual([]);
    expect(gapMs).toBeLessThan(longestGapMs);
    await saveVipFigure('settings', gapMs / 1000);
    for (const host of masters) {
      expect(await apiserver(host)).toContain('--contention-profiling=false');
      await outputOf(
        lab(),
        host,
        'curl -sS -m 10 --cacert /etc/kubernetes/pki/ca.crt --connect-to "api.example.org:6443:$(hostname -I | cut -d " " -f 1):6443" https://api.example.org:6443/livez',
      );
    }
    // A kubelet reports its capacity some seconds after its start.
    const pods = "kubectl --kubeconfig /etc/kubernetes/admin.conf get nodes -o 'jsonpath={.items[*].status.capacity.pods}'";
    await until('all nodes accept 200 pods', 60, async () => (await outputOf(lab(), 'm1', pods)) === '200 200 200 200');
    await expectNothingToChange(file);
  });

  step(
    'settings: an argument that the apiserver refuses stops at the first node, which keeps its former ones; the file as before recovers',
    async () => {
      const file = await variant('wrong.yaml', extraArgument('no-such-flag', '1'));
      const wrong = await trivet(['up', '-f', file, '-y']);
      expect([wrong.code, wrong.stderr]).toEqual([
        1,
        expect.stringMatching(/unknown flag: --no-such-flag[\s\S]*runs with its former settings again/),
      ]);
      for (const host of masters) expect(await apiserver(host)).toContain('--contention-profiling=false');
      await trivetOk('up', '-f', cluster().file, '-y');
      for (const host of masters) expect(await apiserver(host)).not.toContain('--contention-profiling');
      await expectNothingToChange(cluster().file);
    },
  );

  step('settings: Secrets are encrypted as docs/settings.md describes it, and the key cannot be dropped', async () => {
    const file = await variant('encrypted.yaml', encryptedSecrets);
    const key = `{ secretbox: { keys: [{ name: key1, secret: "${randomBytes(32).toString('base64')}" }] } }`;
    const up = async (...providers: readonly string[]) => {
      const text = `apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\nresources: [{ resources: [secrets], providers: [${providers}] }]\n`;
      await writeFile(join(dirname(file), 'encryption.yaml'), text);
      return trivet(['up', '-f', file, '-y']);
    };
    const refused = { code: 1, stderr: expect.stringContaining('could not be read any more') };
    const kubectl = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
    await outputOf(lab(), 'm1', `${kubectl} create secret generic older --from-literal=word=visible`);
    expect(await up(key)).toMatchObject(refused);
    expect(await up('{ identity: {} }', key)).toMatchObject({ code: 0 });
    expect(await up(key, '{ identity: {} }')).toMatchObject({ code: 0 });
    await outputOf(lab(), 'm1', `${kubectl} get secrets -A -o json | ${kubectl} replace -f -`);
    const pki = '/etc/kubernetes/pki/etcd';
    const etcdctl = `etcdctl --cacert ${pki}/ca.crt --cert ${pki}/healthcheck-client.crt --key ${pki}/healthcheck-client.key`;
    await outputOf(lab(), 'm1', `${etcdctl} get /registry/secrets/default/older | grep -qa k8s:enc:secretbox:v1:key1:`);
    for (const host of masters) {
      const read = `${kubectl} --server "https://$(hostname -I | cut -d ' ' -f 1):6443" get secret older -o 'jsonpath={.data.word}' | base64 -d`;
      expect(await outputOf(lab(), host, read)).toBe('visible');
    }
    expect(await trivet(['up', '-f', cluster().file, '-y'])).toMatchObject(refused);
    expect(await trivet(['remove', 'w1', '-f', cluster().file, '--dry-run'])).toMatchObject(refused);
    await expectNothingToChange(file);
  });
}

function extraArgument(name: string, value: string): string {
  return `    kubeadm: { clusterConfiguration: { apiServer: { extraArgs: [{ name: ${name}, value: "${value}" }] } } }`;
}

const encryptedSecrets = `    files: [{ path: /etc/kubernetes/encryption.yaml, source: ./encryption.yaml }]
${extraArgument('encryption-provider-config', '/etc/kubernetes/encryption.yaml')}`;

const changedSettings = `    files: [{ path: /etc/kubernetes/audit.yaml, source: ./audit.yaml }]
    kubeadm:
      clusterConfiguration:
        apiServer:
          extraArgs:
            - { name: contention-profiling, value: "false" }
            - { name: audit-policy-file, value: /etc/kubernetes/audit.yaml }
            - { name: audit-log-path, value: "-" }
      kubeletConfiguration: { maxPods: 200 }
      kubeProxyConfiguration: { nftables: { minSyncPeriod: 2s } }`;
