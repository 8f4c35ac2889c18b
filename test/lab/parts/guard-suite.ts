/** The guard on a cluster that is in use: what it refuses before the first change, and what a node keeps when it joins again. */

import { expect } from 'vitest';
import type { Lab } from '../../../src/lab/lab-file.ts';
import { quote } from '../../../src/model/quote.ts';
import { healthyStatus, outputOf, trivet, until } from '../on-lab.ts';

export interface GuardSuite {
  /** Registers a test. */
  readonly step: (what: string, work: () => Promise<void>) => void;
  /** Available once the tests run: a filled cluster of m1, m2, m3, w1 and w2. */
  readonly cluster: () => { readonly lab: Lab; readonly file: string };
}

const admin = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';

export function guardSuite({ step, cluster }: GuardSuite): void {
  const on = (host: string, command: string) => outputOf(cluster().lab.name, host, command);
  const kubectl = (args: string) => on('m1', `${admin} ${args}`);
  const create = (object: object) => on('m1', `printf %s ${quote([JSON.stringify(object)])} | ${admin} apply -f -`);
  const run = (...args: readonly string[]) => trivet([...args, '-f', cluster().file], { env: { COLUMNS: '1000' } });
  const node = (name: string) => kubectl(`get node ${name} -o 'jsonpath={.metadata.uid} {.spec.unschedulable}'`);
  /** Returns the message. */
  const refused = async (...args: readonly string[]) => {
    const before = await node('w1');
    const { code, stderr } = await run(...args, '-y');
    expect([code, await node('w1')], stderr).toEqual([1, before]);
    expect(stderr).toContain('nothing was changed');
    return stderr;
  };

  step('remove refuses a worker without sshd whose kubelet runs', async () => {
    await on('w1', 'systemd-run --on-active=25 --timer-property=AccuracySec=1s systemctl start ssh && systemctl stop ssh');
    expect(await refused('remove', 'w1')).toContain('its kubelet sends heartbeats');
    await until('sshd runs again', 30, async () => (await on('w1', 'echo back')) === 'back');
  });

  step('remove, replace and reset refuse a host that has the CA of another cluster', async () => {
    const ca = '/etc/kubernetes/pki/ca.crt';
    const other = await on('m1', 'cat /etc/kubernetes/pki/front-proxy-ca.crt');
    await on('w1', `cp ${ca} /run/ca.crt && echo ${quote([other])} > ${ca}`);
    try {
      for (const command of [['remove', 'w1'], ['replace', 'w1'], ['reset']])
        expect(await refused(...command)).toContain('foreign-cluster: w1');
    } finally {
      await on('w1', `mv /run/ca.crt ${ca}`);
    }
  });

  step('replace names a webhook that is down and a finalizer, and their remedies work', async () => {
    const rules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['secrets', 'pods/eviction'] }];
    const clientConfig = { service: { namespace: 'default', name: 'absent' } };
    const hook = {
      name: 'down.example.com',
      failurePolicy: 'Fail',
      sideEffects: 'None',
      admissionReviewVersions: ['v1'],
      clientConfig,
      rules,
    };
    const kind = 'ValidatingWebhookConfiguration';
    await create({ apiVersion: 'admissionregistration.k8s.io/v1', kind, metadata: { name: 'down' }, webhooks: [hook] });
    await kubectl(`patch node w1 --type=merge -p '{"metadata":{"finalizers":["example.com/hold"]}}'`);
    try {
      const message = await refused('replace', 'w1');
      expect(message).toContain('would refuse to create a join token: the webhook down.example.com does not answer');
      expect(message).toContain('would refuse to delete the node w1: it has the finalizers ["example.com/hold"]');
      expect((await run('remove', 'w2', '--dry-run')).stderr).toContain('would refuse to evict pods: the webhook down.example.com');
      const remedies = [...message.matchAll(/kubectl (patch .*')/g)].map(([, args = '']) => args);
      expect(remedies).toHaveLength(2);
      for (const remedy of remedies) await kubectl(remedy);
      const { code, stderr } = await run('replace', 'w1', '--dry-run');
      expect(code, stderr).toBe(0);
    } finally {
      await kubectl(`delete ${kind} down`);
      await kubectl(`patch node w1 --type=merge -p '{"metadata":{"finalizers":null}}'`);
    }
  });

  step('a webhook for pods that is down: status is not healthy, and remove evicts nothing', async () => {
    const hook = {
      ...{ name: 'inject.example.com', failurePolicy: 'Fail', sideEffects: 'None', admissionReviewVersions: ['v1'] },
      clientConfig: { service: { namespace: 'default', name: 'absent' } },
      rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
      namespaceSelector: { matchExpressions: [{ key: 'kubernetes.io/metadata.name', operator: 'NotIn', values: ['kube-system'] }] },
    };
    const kind = 'ValidatingWebhookConfiguration';
    await create({ apiVersion: 'admissionregistration.k8s.io/v1', kind, metadata: { name: 'inject' }, webhooks: [hook] });
    try {
      expect(await refused('remove', 'w1')).toMatch(/start a successor of the pod \S+: the webhook inject.example.com does not answer/);
      expect(await run('status')).toMatchObject({ code: 1, stdout: expect.stringContaining('inject.example.com') });
      expect((await run('remove', 'virtual-1', '--dry-run')).stderr).toContain('kubectl delete node virtual-1');
    } finally {
      await kubectl(`delete ${kind} inject`);
    }
  });

  step('replace registers the same host with its labels and taints, and names what it destroys', async () => {
    const watch = `timeout 900 ${admin} get nodes --field-selector metadata.name=w1 --watch-only -o 'jsonpath={.metadata.uid} {.metadata.labels} {.spec.taints}{"\\n"}'`;
    const [before = ''] = (await node('w1')).split(' ');
    await kubectl('label node w1 node-role.kubernetes.io/storage=');
    await kubectl('taint node w1 example.com/kept=yes:PreferNoSchedule');
    await on('m1', `systemd-run --unit=watch-w1 --collect sh -c ${quote([`${watch} > /run/watch-w1`])}`);
    const { code, stderr } = await run('replace', 'w1', '-y');
    const seen = await on('m1', 'systemctl stop watch-w1; cat /run/watch-w1');
    expect(code, stderr).toBe(0);
    expect(stderr).toMatch(/This destroys:\n(.*\n)*.*the pod shop\/debug-w1/);
    expect(stderr).not.toContain('PersistentVolume');
    expect(stderr).toContain('virtual-1 is a node of this cluster, but not in the cluster file');
    const states = seen.split('\n').filter((line) => !line.startsWith(before));
    expect(states).not.toEqual([]);
    expect(states.filter((line) => !line.includes('node-role.kubernetes.io/storage') || !line.includes('example.com/kept'))).toEqual([]);
    await kubectl('label node w1 node-role.kubernetes.io/storage-');
    await kubectl('taint node w1 example.com/kept-');
    await healthyStatus(cluster().file);
  });
}
