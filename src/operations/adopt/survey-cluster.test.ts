import { expect, test } from 'vitest';
import { adopted, configMapsJson, kubeadmRecords } from '../../../test/fake-host/by-hand-cluster.ts';
import { bind, specOf } from '../../../test/fake-host/rehearsal.ts';
import { kubernetesState } from '../../components/kubeadm/kubernetes-state.ts';
import { storedSettings } from '../../components/settings/cluster-settings.ts';
import type { Connect } from '../../model/connection.ts';
import { Failure } from '../../model/failure.ts';
import type { JsonObject } from '../../model/json.ts';
import { surveyCluster } from './survey-cluster.ts';

const signal = new AbortController().signal;

/** w2 is off. */
function survey(configuration: JsonObject = {}, software = '', address?: string) {
  const records = kubeadmRecords(configuration);
  const bound = bind(specOf(adopted(kubeadmRecords({})).file), undefined);
  const none = { cluster: {}, init: {}, join: {}, kubelet: {}, kubeProxy: {} };
  const hosts = bound.hosts.map((host) => (address === undefined ? host : { ...host, internalAddress: address }));
  const cluster = { ...bound, hosts, kubernetes: { ...bound.kubernetes, kubeadm: none } };
  const connect: Connect = async (host) => {
    if (host.name === 'w2') throw new Failure('CONNECTION_TIMEOUT', 'no route to host', { host: host.name });
    const run = async (argv: readonly string[]) => {
      const is = ({ argv: other }: { readonly argv: readonly string[] }) => other.join('\n') === argv.join('\n');
      const stdout = is(kubernetesState)
        ? '/etc/kubernetes/kubelet.conf\n/etc/kubernetes/admin.conf\n'
        : is(storedSettings)
          ? configMapsJson(records)
          : host.name === 'm1' && argv.some((word) => word.includes('secure-port'))
            ? software
            : '';
      return { code: 0, stdout, stderr: '' };
    };
    const unused = async () => expect.unreachable('adopt changes nothing on the hosts');
    return { host, run, write: unused, read: unused, upload: unused, download: unused, hold: unused, close: async () => undefined };
  };
  return surveyCluster({ cluster, connect, signal }, '/home/operator');
}

test('surveyCluster: a host that is off is in the file, and is named', async () => {
  const { spec, hosts, left } = await survey();
  expect(spec.hosts.map(({ name }) => name)).toEqual(['m1', 'w1', 'w2']);
  expect(hosts.map(({ software }) => typeof software)).toEqual(['object', 'object', 'string']);
  expect(left).toEqual([]);
});

test('surveyCluster: refuses an apiserver where no command would find it', async () => {
  const flags = (port: number, address: string) =>
    survey({}, `\n==section apiserver\n--advertise-address=${address}\n--secure-port=${port}\n`);
  await expect(flags(6443, '192.0.2.11')).resolves.toBeDefined();
  await expect(flags(7443, '192.0.2.11')).rejects.toThrow('m1 listens on port 7443');
  await expect(flags(6443, '10.0.0.11')).rejects.toThrow('its apiserver and etcd use 10.0.0.11, and its kubelet reports 192.0.2.11');
});

test('surveyCluster: refuses nodes that report the same address, as those of Vagrant do', async () => {
  await expect(survey({}, '', '10.0.2.15')).rejects.toThrow('the nodes m1, w1, w2 all report the address 10.0.2.15');
});

test('surveyCluster: refuses configuration that is too old', async () => {
  await expect(survey({ apiVersion: 'kubeadm.k8s.io/v1beta3' })).rejects.toThrow('kubeadm.k8s.io/v1beta3');
});
