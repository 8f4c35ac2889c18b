/** Reads and changes Kubernetes objects through one control-plane node. */

import { gunzipSync } from 'node:zlib';
import type { KubeNode } from '../../model/api-objects.ts';
import { masters, reachableHosts } from '../../model/cluster.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import { Failure, isUnreachable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { fieldsOf, parseJson, recordsOf } from '../../model/json.ts';
import type { PlanInput } from '../../model/phase.ts';
import type { RequestAction } from '../../model/step.ts';
import { lastLine } from '../../model/text.ts';
import { ownApiCurl, ownApiserver } from '../kubeadm/api-curl.ts';
import { type ApiList, apiListFunction, itemsOf, listSeconds, parseList } from '../kubeadm/api-list.ts';
import { shortLists } from '../kubeadm/short-lists.ts';

/** A control-plane node whose own apiserver answers. */
export interface Api {
  readonly master: Host;
  readonly read: ReadFact;
}

/** Prefers a control-plane node that stays and is not `host`. Throws KUBERNETES_UNREACHABLE if no apiserver knows an answer about `host`. */
export async function apiFor({ cluster, host, read }: PlanInput): Promise<Api> {
  const leaving = (cluster.leaving ?? []).filter((one) => one.host.roles.includes('master'));
  const others = reachableHosts(cluster, masters(cluster)).filter(({ name }) => !leaving.some((one) => one.host.name === name));
  const last = [...others.filter((one) => one === host), ...leaving.flatMap((one) => (one.state === 'serving' ? [one.host] : []))];
  for (const master of [...others.filter((one) => one !== host), ...last]) {
    const list = await read(
      master,
      objects(master, onlyNamed('/api/v1/nodes', host.name), (node) => node),
    ).catch((error: unknown) => {
      if (!isUnreachable(error)) throw error;
    });
    if (list !== undefined && (list.kind === 'listed' || list.kind === 'busy')) return { master, read };
  }
  throw new Failure('KUBERNETES_UNREACHABLE', 'no control-plane node has an apiserver that answers', {
    remedy: 'trivet status shows them; then run the same command again: it continues from here',
  });
}

/** Throws unless the list is complete. `pick` reduces each page before the next one is parsed. */
export async function listPicked<Item, Picked>(
  { master, read }: Api,
  path: string,
  pick: (item: Item) => Picked,
): Promise<readonly Picked[]> {
  return itemsOf(await read(master, objects(master, path, pick)), `the ${path.replace(/\?.*/, '').split('/').at(-1)}`);
}

export function list<Item>(api: Api, path: string): Promise<readonly Item[]> {
  return listPicked(api, path, (item: Item) => item);
}

/** undefined: the cluster has no such node. */
export function nodeNamed(api: Api, name: string): Promise<KubeNode | undefined> {
  return objectNamed(api, '/api/v1/nodes', name);
}

/** `path`: of its kind, without a query. */
export async function objectNamed<Item>(api: Api, path: string, name: string): Promise<Item | undefined> {
  return (await list<Item>(api, onlyNamed(path, name)))[0];
}

/** As in RequestAction. */
export type Lacks = (api: Api, acts: boolean) => Promise<string | undefined>;

/** A change through the apiserver on `master`. */
export function requestAction(master: Host, lacks: Lacks, deadlineSeconds: number, hint: string): RequestAction {
  return { kind: 'request', lacks: (read, acts) => lacks({ master, read }, acts), changes: true, deadlineSeconds, hint };
}

/** A list is a JSON patch. Returns the reason of a refusal, or of no answer; undefined if the apiserver has accepted it. */
export function write({ master, read }: Api, method: 'PATCH' | 'POST' | 'DELETE', path: string, body: object): Promise<string | undefined> {
  const type = method === 'PATCH' ? `${Array.isArray(body) ? 'json' : 'merge'}-patch+json` : 'json';
  const script = `${ownApiCurl} -S --max-time 10 -X "$2" -H 'Content-Type: application/${type}' --data-binary @- -w '\\n%{http_code}' "${ownApiserver}$3"`;
  const stdin = JSON.stringify(body);
  return read(master, {
    name: `api-write ${method} ${path} ${stdin}`,
    argv: ['sh', '-c', script, 'api-write', master.internalAddress, method, path],
    stdin,
    parse: ({ stdout, stderr }) => {
      if (lastLine(stdout).startsWith('2')) return undefined;
      const { message, details } = fieldsOf(parseJson(stdout.slice(0, stdout.lastIndexOf('\n'))));
      // The cause of a refused eviction names its budget.
      return String(recordsOf(fieldsOf(details).causes).at(-1)?.message ?? message ?? (lastLine(stderr) || `status ${lastLine(stdout)}`));
    },
  });
}

function onlyNamed(path: string, name: string): string {
  return `${path}?fieldSelector=metadata.name%3D${name}`;
}

/** Each page is compressed on the host: 30,000 pods are some hundred megabytes of JSON. */
function objects<Item, Picked>({ internalAddress }: Host, path: string, pick: (item: Item) => Picked): Fact<ApiList<Picked>> {
  const script = `${apiListFunction}api_address=$2; api_list "$1" | SHELL=/bin/sh split -l 1 --filter='gzip -1 | base64 -w 0; echo'`;
  return {
    name: `cluster-objects ${path}`,
    argv: ['sh', '-c', script, 'cluster-objects', path, internalAddress],
    timeoutSeconds: listSeconds,
    slow: true,
    // Pods have passwords in their environment.
    secret: true,
    shared: shortLists(internalAddress, [path]),
    parse: ({ stdout }) => {
      const pages = stdout.split('\n').filter((line) => /^(H4sI|\{|==list)/.test(line));
      const text = (page: string) => (page.startsWith('H4sI') ? gunzipSync(Buffer.from(page, 'base64')).toString() : page);
      const last = pages.pop();
      const end = parseList<Picked>(last === undefined ? '' : text(last));
      return end.kind === 'listed'
        ? { kind: 'listed', items: pages.flatMap((page) => (JSON.parse(text(page)).items ?? []).map(pick)) }
        : end;
    },
  };
}
