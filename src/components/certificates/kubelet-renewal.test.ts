/** Runs the phases on fake hosts, whose clocks tell whether the kubelet's certificate has expired. */

import { expect, test } from 'vitest';
import { caCertificate } from '../../../test/fake-host/fake-cluster.ts';
import { type Answer, fakeMachine } from '../../../test/fake-host/fake-machine.ts';
import { bind, clusterFile, rehearse, specOf } from '../../../test/fake-host/rehearsal.ts';
import { type Operation, parallel } from '../../model/operation.ts';
import { kubernetesState } from '../kubeadm/kubernetes-state.ts';
import { hostCertificates } from './host-certificates.ts';
import { renewKubelets, startKubelets } from './kubelet-renewal.ts';

const cluster = bind(specOf(clusterFile({ masters: 3, workers: 2 })), undefined);
const operation: Operation = {
  name: 'test',
  summary: 'test',
  needs: 'quorum',
  stages: [parallel(startKubelets), parallel(renewKubelets)],
};
const bootstrap = '/etc/kubernetes/bootstrap-kubelet.conf';
const client = '/var/lib/kubelet/pki/kubelet-client-current.pem';

/** `expired`: the hosts whose certificate has expired; `dying`: where the renewal is killed once. */
function nodes(expired: readonly string[], dying: readonly string[] = []) {
  const keys: string[] = [];
  const deaths = new Set(dying);
  const machines = cluster.hosts.map((host) => {
    const answer: Answer = (argv, machine, stdin) => {
      const line = argv.join(' ');
      if (line === hostCertificates(cluster, host).argv.join(' ')) {
        const content = machine.files.get(client)?.content ?? '';
        const now = Date.parse(content.startsWith('expired') ? '2130-01-01' : '2027-01-01');
        return { stdout: `\n==section now\n${now}\n\n==section joined\nyes\n\n==section client\n${content}` };
      }
      if (line === kubernetesState.argv.join(' ')) return { stdout: '/var/lib/trivet/completed\n' };
      if (line.startsWith('kubeadm kubeconfig user')) {
        keys.push(btoa(`private key ${keys.length}`));
        return { stdout: `  user:\n    client-certificate-data: Y2VydA==\n    client-key-data: ${keys.at(-1)}\n` };
      }
      if (line === `test -s ${bootstrap}`) return { code: machine.files.has(bootstrap) ? 0 : 1 };
      if (argv[3] !== 'renew-kubelet') return undefined;
      switch (argv[4]) {
        case 'start':
          machine.put(bootstrap, {});
          machine.files.delete(client);
          return {};
        case 'renew':
          if (stdin !== `client-certificate-data: Y2VydA==, client-key-data: ${keys.at(-1)}\n`) return { code: 1, stderr: 'not the key' };
          machine.put(bootstrap, {});
          machine.files.delete(client);
          if (deaths.delete(host.name)) return { code: 137 };
          machine.put(client, { content: caCertificate });
          machine.files.delete(bootstrap);
          return {};
        case 'renewed':
          return { code: machine.files.get(client)?.content === caCertificate ? 0 : 1 };
        case 'served':
          return {};
        default:
          return undefined;
      }
    };
    const content = `${expired.includes(host.name) ? 'expired\n' : ''}${caCertificate}`;
    return fakeMachine({ host, files: { [client]: { content, mode: 0o600 } }, answers: [answer] });
  });
  return { keys, machines, run: (mode: 'plan' | 'apply' = 'apply') => rehearse(operation, cluster, machines, { mode }) };
}

test('valid certificates: nothing changes, and no key is created', async () => {
  const { keys, machines, run } = nodes([]);
  const { error, result } = await run();
  expect([error, result?.changed, keys]).toEqual([undefined, 0, []]);
  expect(machines.flatMap(({ changes }) => changes)).toEqual([]);
});

test('expired certificates: control-plane nodes start their kubelets first; one key serves all nodes, and appears nowhere', async () => {
  const { keys, machines, run } = nodes(['m1', 'w2']);
  const planned = await run('plan');
  expect(planned.steps('planned')).toEqual(['m1 start-kubelets/start', 'm1 renew-kubelets/client', 'w2 renew-kubelets/client']);
  expect(keys).toEqual([]);
  const { error, events, steps } = await run();
  expect(error).toBeUndefined();
  expect(steps('changed').filter((step) => !step.endsWith('/clean'))).toEqual(planned.steps('planned'));
  expect(keys).toHaveLength(1);
  expect(JSON.stringify([events, machines.map(({ calls }) => calls)])).not.toContain(keys[0]);
  expect(machines.flatMap(({ host, changes }) => (changes.length > 0 ? [host.name] : []))).toEqual(['m1', 'w2']);
  expect((await run()).result?.changed).toBe(0);
});

test('an interrupted renewal: the next run completes it with another key, and leaves none behind', async () => {
  const { keys, machines, run } = nodes(['m2', 'w1'], ['m2', 'w1']);
  expect((await run()).error).toMatchObject({ remedy: expect.stringContaining('journalctl -u kubelet') });
  expect((await run()).error).toBeUndefined();
  expect(keys).toHaveLength(2);
  // Killed after the certificate had arrived.
  for (const machine of machines) machine.put(bootstrap, {});
  expect((await run()).error).toBeUndefined();
  expect([keys.length, machines.filter(({ files }) => files.has(bootstrap))]).toEqual([2, []]);
});
