/** The programs whose versions trivet pins, and their advisories in the OSV database. */

import { namedAddons } from '../src/addons/named-addons.ts';
import { helmVersion } from '../src/bundle/addon-files.ts';
import { fieldsOf, recordsOf } from '../src/model/json.ts';
import { cniVersion } from '../src/versions/cni-plugins.ts';
import { containerRuntime } from '../src/versions/container-runtime.ts';
import { knownVersions, minorOf } from '../src/versions/versions.ts';

export interface Pinned {
  /** The Go module under which its advisories are filed; else the address of a page that lists them. */
  readonly source: string;
  readonly version: string;
}

/** By the last part of an image's name. */
const sources: Readonly<Record<string, string>> = {
  alertmanager: 'github.com/prometheus/alertmanager',
  busybox: 'https://security-tracker.debian.org/tracker/source-package/busybox',
  controller: 'go.universe.tf/metallb',
  headlamp: 'https://github.com/kubernetes-sigs/headlamp/security/advisories',
  'kube-router': 'github.com/cloudnativelabs/kube-router/v2',
  'local-path-provisioner': 'github.com/rancher/local-path-provisioner',
  'metrics-server': 'sigs.k8s.io/metrics-server',
  'node-exporter': 'github.com/prometheus/node_exporter',
  prometheus: 'github.com/prometheus/prometheus',
  speaker: 'go.universe.tf/metallb',
  traefik: 'github.com/traefik/traefik/v3',
};

/** Throws for the image of an add-on whose source is not known. */
export function pinnedPrograms(): readonly Pinned[] {
  const images = namedAddons
    .flatMap(({ images }) => Object.values(images))
    .map(({ reference }) => {
      const [, name = '', tag = ''] = /([^/]+):(.+)$/.exec(reference) ?? [];
      if (sources[name] === undefined) throw new Error(`build/pinned-programs.ts has no source for ${reference}`);
      // Prometheus tags its module 2.53.3 as 0.53.3, and 3.5.0 as 0.305.0.
      const [major, minor, patch] = tag.slice(1).split('.').map(Number);
      return [sources[name], name === 'prometheus' ? `0.${(major === 2 ? 0 : Number(major) * 100) + Number(minor)}.${patch}` : tag];
    });
  const all = [
    ...knownVersions.flatMap(({ kubernetes, etcd, coredns }) => [
      ['k8s.io/kubernetes', kubernetes],
      ['sigs.k8s.io/cri-tools', `${minorOf(kubernetes)}.0`],
      ['go.etcd.io/etcd/v3', etcd],
      ['go.etcd.io/etcd/server/v3', etcd],
      ['github.com/coredns/coredns', coredns],
    ]),
    ['github.com/containerd/containerd/v2', containerRuntime.containerd],
    ['github.com/opencontainers/runc', containerRuntime.runc],
    ['github.com/containernetworking/plugins', cniVersion],
    ['helm.sh/helm/v4', helmVersion],
    ['https://nodejs.org/en/blog/vulnerability', 'the version in launcher/node.sh'],
    ...images,
  ];
  return [
    ...new Map(all.map(([source = '', version = '']) => [source + version, { source, version: version.replace(/^v/, '') }])).values(),
  ];
}

/** A line for each advisory that is not among `accepted`. Throws unless the database answers for every module. */
export async function advisories(modules: readonly Pinned[], accepted: readonly string[], ask: typeof fetch): Promise<readonly string[]> {
  const queries = modules.map(({ source: name, version }) => ({ package: { name, ecosystem: 'Go' }, version }));
  const response = await ask('https://api.osv.dev/v1/querybatch', { method: 'POST', body: JSON.stringify({ queries }) });
  const results = response.ok ? recordsOf(fieldsOf(await response.json()).results) : [];
  if (results.length !== modules.length) throw new Error(`api.osv.dev has not answered for every module (status ${response.status})`);
  return modules.flatMap(({ source, version }, index) =>
    recordsOf(results[index]?.vulns).flatMap(({ id }) =>
      accepted.includes(String(id)) ? [] : `${source} ${version}: https://osv.dev/vulnerability/${id}`,
    ),
  );
}
