/** A cluster that refuses writes, and settings that do not reach a process: on a healthy cluster of m1, m2 and m3 with a stacked etcd. */

import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { expect } from 'vitest';
import { withSettings } from '../../../bench/parts/with-settings.ts';
import type { Lab } from '../../../src/lab/lab-file.ts';
import { healthyStatus, outputOf, trivet, trivetOk, until } from '../on-lab.ts';

export interface RunningSuite {
  /** Registers a test. */
  readonly step: (what: string, work: () => Promise<void>) => void;
  /** Available once the tests run. */
  readonly cluster: () => { readonly lab: Pick<Lab, 'name'>; readonly file: string };
}

const admin = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
const pki = '/etc/kubernetes/pki/etcd';

/** Each test leaves the cluster as it found it. */
export function runningSuite({ step, cluster }: RunningSuite): void {
  const onM1 = (command: string) => outputOf(cluster().lab.name, 'm1', command);
  const variant = async (change: (text: string) => string) => {
    const path = join(dirname(cluster().file), 'running.yaml');
    await writeFile(path, change(await readFile(cluster().file, 'utf8')));
    return path;
  };
  const status = () => trivet(['status', '-f', cluster().file]);
  const healthy = () => until('the cluster is healthy', 60, async () => (await healthyStatus(cluster().file)).healthy, 2000);

  step('status: a webhook that is down is an error, whether it blocks the cluster or only its users', async () => {
    const webhook = (namespace: string) =>
      onM1(`${admin} apply -f - << 'END'
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: down}
webhooks:
  - name: down.example.org
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig: {service: {namespace: default, name: down}}
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: ${namespace}}}
    rules: [{apiGroups: ['*'], apiVersions: ['*'], operations: [CREATE], resources: [pods, secrets]}]
END
sleep 2`);
    try {
      // Pod Security answers before any validating webhook is asked.
      await onM1(`${admin} label namespace default pod-security.kubernetes.io/enforce=restricted`);
      await webhook('default');
      expect(await status()).toMatchObject({ code: 1, stdout: expect.stringContaining('down.example.org') });
      await webhook('kube-system');
      expect(await status()).toMatchObject({ code: 1, stdout: expect.stringContaining('down.example.org') });
    } finally {
      await onM1(`${admin} label namespace default pod-security.kubernetes.io/enforce-`);
      await onM1(`${admin} delete validatingwebhookconfiguration down`);
    }
  });

  step('an apiserver restarts when its loopback certificate is due, and only then', async () => {
    const loopback = async () => {
      const { certificates } = JSON.parse((await trivet(['certs', 'status', '-f', cluster().file, '-o', 'json'])).stdout);
      return certificates.find(({ host, name }: Record<string, string>) => host === 'm1' && name === 'apiserver-loopback-client');
    };
    const renew = '/usr/local/lib/trivet/renew-control-plane-certificates restart';
    const before = await loopback();
    await onM1(renew);
    expect(await loopback()).toEqual(before);
    // The hosts of a lab share one clock, so only this program gets a later one.
    const date = `[ "$*" != +%s ] || set -- -d "+900 days" +%s; exec /bin/date "$@"`;
    const later = `mkdir -p /root/later; echo '${date}' > /root/later/date; chmod +x /root/later/date; PATH=/root/later:$PATH`;
    await onM1(`${later}; ${renew}; code=$?; rm -r /root/later; exit $code`);
    expect(Date.parse((await loopback()).until)).toBeGreaterThan(Date.parse(before.until));
    await healthy();
  });

  step('NOSPACE: status is unhealthy; up raises the quota and clears the alarm', async () => {
    await onM1(`set -- --cacert ${pki}/ca.crt --cert ${pki}/server.crt --key ${pki}/server.key
id=$(etcdctl "$@" endpoint status -w fields | sed -n 's/^"MemberID" : //p')
curl -sf "$@" https://127.0.0.1:2379/v3/maintenance/alarm -d "{\\"action\\":\\"ACTIVATE\\",\\"memberID\\":\\"$id\\",\\"alarm\\":\\"NOSPACE\\"}"`);
    expect(await status()).toMatchObject({ code: 1, stdout: expect.stringMatching(/NOSPACE.*room\s+again/s) });
    await until('the leaders have lost their leases', 30, async () => (await status()).stdout.includes('lease has expired'), 2000);
    await trivetOk('up', '-y', '-f', await variant((text) => text.replace(/^spec:$/m, 'spec:\n  etcd: {topology: stacked, quota: 3Gi}')));
    await onM1(`${admin} create configmap written && ${admin} delete configmap written`);
    const { etcd } = await healthyStatus(cluster().file);
    expect(etcd.members).toMatchObject(Array(3).fill({ quotaBytes: 3 * 1024 ** 3 }));
    await trivetOk('up', '-y', '-f', cluster().file);
  });

  step('settings: a copy of the manifest is refused; an etcd that runs without answering goes back; namesakes are left alone', async () => {
    const deaf = 'etcd: {local: {extraArgs: [{name: listen-client-urls, value: "https://127.0.0.1:12379"}]}}';
    const file = await variant((text) => withSettings(text, `kubeadm: {clusterConfiguration: {${deaf}}}`));
    const manifest = '/etc/kubernetes/manifests/etcd.yaml';
    const before = await onM1(`cat ${manifest}`);
    await onM1(`cp /bin/sleep /root/etcd; systemd-run -q --unit=namesake /root/etcd infinity; cp ${manifest} ${manifest}.bak`);
    try {
      expect((await trivet(['up', '-y', '-f', file])).stderr).toContain('etcd.yaml.bak defines etcd too');
      // The kubelet ends the pod, and waits for the apiserver beside it before it starts another.
      await onM1(`rm ${manifest}.bak`);
      const { code, stderr } = await trivet(['up', '-y', '-f', file]);
      expect([code, stderr]).toEqual([1, expect.stringContaining('etcd runs with its former settings again')]);
      expect(await onM1(`systemctl -q is-active namesake && cat ${manifest}`)).toBe(before);
    } finally {
      await onM1(`systemctl stop namesake; rm -f /root/etcd ${manifest}.bak`);
    }
    await trivetOk('up', '-y', '-f', cluster().file);
    await healthy();
  });
}
