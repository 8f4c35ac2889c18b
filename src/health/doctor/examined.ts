/** For tests: what doctor reads from three control-plane nodes and a worker. */

import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ClusterFacts } from '../cluster-facts.ts';
import type { HostHealth } from '../host-health.ts';
import { healthySurvey } from '../preflight/healthy-survey.ts';
import { type ClusterObjects, parseObjects } from './cluster-objects.ts';
import type { Examined, ExaminedHost, Finding, Subject } from './subject.ts';

export const examinedCluster = bind(specOf(clusterFile({ masters: 3, workers: 1 })), undefined);

export interface Seen {
  /** By host and by the name of the command; `all`: on every host. */
  readonly texts?: Readonly<Record<string, Readonly<Record<string, string>>>>;
  readonly facts?: Partial<ClusterFacts>;
  readonly objects?: Partial<ClusterObjects>;
  readonly cluster?: Cluster;
  readonly survey?: Partial<Examined['survey']>;
}

const health: HostHealth = {
  containerd: 'active',
  kubelet: 'active',
  keepalived: 'active',
  apiserver: 200,
  holdsVip: false,
  endpoint: 200,
  kernel: { unit: 'by-hand', missing: [] },
};

export function examined({ texts = {}, facts = {}, objects = {}, cluster = examinedCluster, survey = {} }: Seen): Examined {
  const names = cluster.hosts.map(({ name }) => name);
  const nodes = names.map((name) => ({
    name,
    internalAddress: cluster.hosts.find((host) => host.name === name)?.internalAddress,
    podCidr: undefined,
    ready: true,
    labels: {},
    taints: [],
    annotations: {},
    kubeletVersion: 'v1.34.4',
    runtimeVersion: 'containerd://1.7.24',
    cordoned: false,
    pressures: [],
  }));
  return {
    cluster,
    hosts: cluster.hosts.map((host): ExaminedHost => {
      const text = (name: string) => (texts[host.name]?.[name] ?? texts.all?.[name] ?? '').trim();
      const lines = (name: string) =>
        text(name)
          .split('\n')
          .filter((line) => line.trim() !== '');
      return { host, isMaster: host.roles.includes('master'), isNode: true, text, lines };
    }),
    facts: {
      hosts: new Map(names.map((name) => [name, { ...health, holdsVip: name === 'm1' }])),
      nodes,
      members: [],
      leaders: [],
      balancers: new Map(),
      ...facts,
    },
    objects: { ...parseObjects(''), ...objects },
    survey: { ...healthySurvey({}, cluster), ...survey },
  };
}

/** `m1: message`, as status prints it. */
export function found({ judge }: Subject, seen: Seen): readonly string[] {
  return judge(examined(seen)).map(({ host, message }: Finding) => (host === undefined ? message : `${host}: ${message}`));
}
