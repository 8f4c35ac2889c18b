/** What users run in the cluster that an upgrade would break. */

import { createHash } from 'node:crypto';
import type { Fact } from '../../model/fact.ts';
import { apiCurl, apiFunction, jsonLines } from '../kubeadm/api-curl.ts';

export interface DeprecatedApi {
  /** flowcontrol.apiserver.k8s.io/v1beta3 flowschemas */
  readonly name: string;
  /** The minor that no longer has it: 1.32. */
  readonly removedIn: string;
}

/** What clients have requested since this host's apiserver has started. `address`: of that apiserver. */
export function deprecatedApis(address: string): Fact<readonly DeprecatedApi[]> {
  return {
    name: `deprecated-apis ${address}`,
    argv: [
      'sh',
      '-c',
      `${apiCurl} --max-time 20 "https://$1:6443/metrics" | grep '^apiserver_requested_deprecated_apis{'; true`,
      'deprecated-apis',
      address,
    ],
    parse: ({ stdout }) =>
      stdout.split('\n').flatMap((line) => {
        const label = (name: string) => new RegExp(`[{,]${name}="([^"]*)"`).exec(line)?.[1] ?? '';
        const [group, removedIn] = [label('group'), label('removed_release')];
        if (removedIn === '' || !/} 1$/.test(line)) return [];
        return [{ name: `${group === '' ? '' : `${group}/`}${label('version')} ${label('resource')}`, removedIn }];
      }),
  };
}

/**
 * Resources with objects that are stored in an alpha or beta API of Kubernetes itself, as `GROUP/VERSION RESOURCE`. By default no such API
 * is enabled, and this takes one request. It does not list the objects, which would count as a use of a deprecated API.
 */
export const storedPrereleases: Fact<readonly string[]> = {
  name: 'stored-prereleases',
  argv: [
    'sh',
    '-c',
    `${apiFunction}
paths=$(api '/apis/apiregistration.k8s.io/v1/apiservices?labelSelector=kube-aggregator.kubernetes.io/automanaged%3Donstart' |
  tr , '\\n' | sed -nE 's#.*"name":"(v[0-9]+(alpha|beta)[0-9]+)[.]([^"]+)".*#/apis/\\3/\\1#p')
[ -z "$paths" ] || api $paths /metrics | grep -e '^{' -e '^apiserver_resource_objects{'; true`,
    'stored-prereleases',
  ],
  parse: ({ stdout }) => {
    const counts = stdout.matchAll(/^apiserver_resource_objects\{group="(.*)",resource="(.*)"\} [1-9]/gm);
    const used = new Set([...counts].map(([, group, resource]) => `${group} ${resource}`));
    const lists: readonly ResourceList[] = jsonLines(stdout).map((list) => Object(list));
    return lists.flatMap(({ groupVersion, resources }) =>
      resources
        .filter(({ name }) => used.has(`${groupVersion.split('/')[0]} ${name}`))
        .filter(({ kind, storageVersionHash }) => storageVersionHash === storageHash(groupVersion, kind))
        .map(({ name }) => `${groupVersion} ${name}`),
    );
  },
};

interface ResourceList {
  readonly groupVersion: string;
  readonly resources: readonly { readonly name: string; readonly kind: string; readonly storageVersionHash?: string }[];
}

/** As StorageVersionHash in k8s.io/apiserver/pkg/endpoints/discovery. */
function storageHash(groupVersion: string, kind: string): string {
  return createHash('sha256').update(`${groupVersion}/${kind}`).digest().toString('base64', 0, 8);
}
