import { expect, test } from 'vitest';
import { fakeMachine } from '../../../test/fake-host/fake-machine.ts';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { inSandbox } from '../../../test/fake-host/sandbox.ts';
import { statusText } from '../../cli/status-text.ts';
import { clusterTraces } from '../../components/host/cluster-traces.ts';
import { Failure } from '../../model/failure.ts';
import { readStatus } from './read-status.ts';

const cluster = bind(specOf(clusterFile({ masters: 1, workers: 1 })), undefined);

/** Nothing runs on any host. `worker`: the files on w1. */
async function statusWith(worker: Readonly<Record<string, string>> | 'off', width?: number): Promise<string> {
  const status = await readStatus(cluster, async (host) => {
    const files = host.name === 'w1' ? worker : {};
    if (files === 'off') throw new Failure('CONNECTION_TIMEOUT', 'timed out');
    return fakeMachine({
      host,
      files,
      answers: [
        (argv, self, stdin) =>
          argv.join() === clusterTraces.argv.join() ? inSandbox(argv, self, stdin) : { code: 0, stdout: '', stderr: '' },
      ],
    });
  });
  return statusText(status, { width });
}

test('readStatus: suggests only up before the cluster is created', async () => {
  expect(await statusWith({})).toMatch(/is unhealthy:\n {2}Kubernetes is not set up on any host\n {4}create the cluster: trivet up\n$/);
});

test('readStatus: suggests restore while a host belongs to a cluster, or cannot be checked', async () => {
  expect(await statusWith({ '/etc/kubernetes/kubelet.conf': '' })).toContain('trivet restore');
  expect(await statusWith('off')).toContain('trivet restore');
});

test('statusText: leaves out columns that a narrow terminal would break', async () => {
  expect(await statusWith({})).toMatch(/^HOST +ROLES +ADDRESS +NODE +KUBELET +CONTAINERD +APISERVER +ETCD\n/);
  expect(await statusWith({}, 60)).toMatch(/^HOST +ROLES +ADDRESS +NODE +KUBELET +APISERVER +ETCD\n/);
});
