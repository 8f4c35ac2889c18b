/** Preflight check: an existing cluster has the etcd topology of the file. */

import type { Judge } from '../../../model/check.ts';
import { belongs, isMaster, type Survey, type SurveyedHost } from '../survey.ts';

const stacked = '/etc/kubernetes/manifests/etcd.yaml';
const external = '/etc/trivet/etcd-client/client.key';

export const etcdTopology: Judge<Pick<Survey, 'cluster'> & { readonly hosts: readonly Pick<SurveyedHost, 'host' | 'traces'>[] }> = ({
  cluster,
  hosts,
}) => {
  const wrong = cluster.etcd.name === 'stacked' ? external : stacked;
  return hosts
    .filter(({ host, traces }) => isMaster(host) && belongs(cluster, traces) && traces?.kubernetes.includes(wrong) === true)
    .map(({ host }) => ({
      severity: 'error',
      host: host.name,
      check: 'etcd-topology',
      message: `the cluster uses ${wrong === stacked ? 'stacked' : 'external'} etcd (${wrong}), and the cluster file asks for ${cluster.etcd.name === 'stacked' ? 'stacked' : 'external'} etcd`,
      remedy: 'restore spec.etcd in the cluster file: up does not move existing etcd data',
    }));
};
