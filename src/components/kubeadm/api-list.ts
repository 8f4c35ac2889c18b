/** Lists from the Kubernetes API, in pages, for a control-plane node. */

import { hostScript } from '../../local/host-script.ts';
import type { Fact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import { apiCurl } from './api-curl.ts';
import { shortLists } from './short-lists.ts';

/** api-list.sh describes the outcomes. */
export type ApiList<Item> =
  | { readonly kind: 'listed'; readonly items: readonly Item[] }
  | { readonly kind: 'busy' | 'silent' | 'refused'; readonly reason: string };

/** Defines the shell function `api_list`. */
export const apiListFunction = `api_curl() { ${apiCurl} "$@"; }\n${hostScript('components/kubeadm/api-list.sh')}`;

/** One call of `api_list` ends within this time. */
export const listSeconds = 150;

/** For a fact that is read together with others, which have a minute: the same function, with less time. */
export const briefListFunction = `api_seconds=25\n${apiListFunction}`;

/** `path` may have a query. `address`: of the apiserver to ask; default: the endpoint. */
export function apiList<Item>(path: string, address = ''): Fact<ApiList<Item>> {
  return {
    name: `api-list ${address} ${path}`,
    argv: ['sh', '-c', `${apiListFunction}api_address=$2; api_list "$1"`, 'api-list', path, address],
    timeoutSeconds: listSeconds,
    shared: shortLists(address, [path]),
    parse: ({ stdout }) => parseList(stdout),
  };
}

/** The result of a call of `api_list`, counted from 0, in the output of a script. Ignores lines that are not JSON objects. */
export function parseList<Item>(stdout: string, index = 0): ApiList<Item> {
  const [pages = '', end = ''] = stdout.split(/^==list (.*)$/m).slice(2 * index);
  const [kind, ...words] = end.split(' ');
  const reason = words.join(' ').trim() || 'no answer';
  if (kind !== 'listed') return { kind: kind === 'busy' || kind === 'refused' ? kind : 'silent', reason };
  const lines = pages.split('\n').filter((line) => line.startsWith('{'));
  return { kind, items: lines.flatMap((line): readonly Item[] => JSON.parse(line).items ?? []) };
}

/** Throws KUBERNETES_BUSY or KUBERNETES_UNREACHABLE unless the list is complete. `what`: for example "the nodes". */
export function itemsOf<Item>(list: ApiList<Item>, what: string): readonly Item[] {
  if (list.kind === 'listed') return list.items;
  const message = `${what} cannot be listed: ${list.reason}`;
  if (list.kind !== 'busy') throw new Failure('KUBERNETES_UNREACHABLE', message, { remedy: 'trivet status shows the apiservers and etcd' });
  throw new Failure('KUBERNETES_BUSY', message, { remedy: busyRemedy });
}

export const busyRemedy =
  'run the same command again when the load has fallen; kubectl get --raw /debug/api_priority_and_fairness/dump_priority_levels shows the queues';

export const slowEtcdRemedy =
  'an apiserver still reads from etcd, so it has its quorum and may only be slow: check the load and the disks of its hosts, then try again';
