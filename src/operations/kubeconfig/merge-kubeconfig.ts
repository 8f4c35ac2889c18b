/** Adds a cluster to the kubeconfig of a user who has others, and removes it. */

import { type Document, isMap, isScalar, isSeq, Pair, parseDocument, stringify, type Tags, YAMLSeq } from 'yaml';
import { Failure } from '../../model/failure.ts';
import { fieldsOf, recordsOf, textOf } from '../../model/json.ts';
import { yamlStyle } from '../../model/yaml-style.ts';
import type { Kubeconfig } from './admin-kubeconfig.ts';

/**
 * The text with the cluster's entries added, or replaced where they have the same names; its context becomes the current one,
 * unless `switches` is false. Keeps comments, order, the namespaces of contexts and everything else. Throws KUBECONFIG without quoting the text if it is not a kubeconfig.
 */
export function mergeKubeconfig(text: string, own: Kubeconfig, { switches = true } = {}): string {
  const document = read(text);
  for (const key of ['clusters', 'contexts', 'users'] as const) {
    const list = listOf(document, key);
    for (const entry of own[key]) {
      const place = list.items.findIndex((item) => isMap(item) && item.get('name') === entry.name);
      if (place < 0) list.items.push(nodeOf(entry));
      else {
        const namespace = list.getIn([place, 'context', 'namespace'], true);
        list.items[place] = nodeOf(entry);
        if (namespace !== undefined) list.setIn([place, 'context', 'namespace'], namespace);
      }
    }
  }
  if (switches) pairOf(document, 'current-context').value = nodeOf(own['current-context']);
  return written(document, text);
}

/**
 * A context name that no other cluster has: `name`, else `name-2`, `name-3`, … A cluster is the same one only if it has the same CA:
 * another network may have the same addresses. `others`: the other files that kubectl reads, whose names must not be hidden.
 * `wasOurs`: whether a CA is one that the cluster has replaced.
 */
export function freeContextName(
  text: string,
  name: string,
  make: (name: string) => Kubeconfig,
  others: readonly string[] = [],
  wasOurs: (ca: string) => boolean = () => false,
): string {
  const { clusters, names, contexts: present } = kubeconfigContents([text, ...others]);
  for (let number = 1; ; number += 1) {
    const candidate = number === 1 ? name : `${name}-${number}`;
    const { clusters: own, contexts, users } = make(candidate);
    const taken = [...own, ...contexts, ...users].some(({ name: wanted }) => names.includes(wanted));
    const isOurs = (ca: string) => ca === own[0]?.cluster['certificate-authority-data'] || wasOurs(ca);
    const ours = clusters.some((known) => isOurs(known.ca) && own.some(({ name: same }) => same === known.name));
    // With several servers, the plain name is that of their forwarder.
    const isOthers =
      [...clusters, ...present].some((one) => one.name === candidate && !isOurs(one.ca)) ||
      (own.length > 1 &&
        present.some((one) => one.name === candidate && ![`${candidate}-forwarded`, `${candidate}-admin`].includes(one.user)));
    if ((!taken || ours) && !isOthers) return candidate;
  }
}

export interface Context {
  readonly name: string;
  readonly cluster: string;
  readonly user: string;
  /** Empty if it has none. */
  readonly namespace: string;
  /** Of its cluster; empty if unknown. */
  readonly server: string;
  /** Of its cluster, in base64; empty if it is not inline. */
  readonly ca: string;
  /** Of its user, likewise. */
  readonly certificate: string;
  readonly key: string;
}

export interface KubeconfigContents {
  readonly clusters: readonly Pick<Context, 'name' | 'server' | 'ca'>[];
  readonly contexts: readonly Context[];
  /** Of clusters, contexts and users. */
  readonly names: readonly unknown[];
  /** undefined: not set. */
  readonly current: string | undefined;
}

/** What kubectl sees in these files together. Throws KUBECONFIG. */
export function kubeconfigContents(texts: readonly string[]): KubeconfigContents {
  const configs = texts.map((text) => fieldsOf(read(text).toJS()));
  const entries = (kind: 'cluster' | 'context' | 'user') =>
    configs
      .flatMap((config) => recordsOf(config[`${kind}s`]))
      .map((entry) => ({ name: textOf(entry.name) ?? '', value: (key: string) => textOf(fieldsOf(entry[kind])[key]) ?? '' }));
  const [contexts, users] = [entries('context'), entries('user')];
  const clusters = entries('cluster').map(({ name, value }) => ({
    name,
    server: value('server'),
    ca: value('certificate-authority-data'),
  }));
  return {
    clusters,
    contexts: contexts.map(({ name, value }) => {
      const [cluster, user] = [value('cluster'), value('user')];
      const { server = '', ca = '' } = clusters.find((one) => one.name === cluster) ?? {};
      const data = (key: string) => users.find((one) => one.name === user)?.value(`client-${key}-data`) ?? '';
      return { name, cluster, user, namespace: value('namespace'), server, ca, certificate: data('certificate'), key: data('key') };
    }),
    names: [...clusters, ...contexts, ...users].map(({ name }) => name),
    current: configs.map((config) => textOf(config['current-context'])).find(Boolean),
  };
}

/**
 * The text without these contexts, and without their clusters and users unless other contexts use them. If one was current, none is
 * afterwards: commands that were meant for it must not reach another cluster.
 */
export function withoutContexts(text: string, names: readonly string[]): string {
  const document = read(text);
  const { contexts, current = '' } = kubeconfigContents([text]);
  const [gone, left] = [contexts.filter(({ name }) => names.includes(name)), contexts.filter(({ name }) => !names.includes(name))];
  for (const [key, part] of [
    ['clusters', 'cluster'],
    ['contexts', 'name'],
    ['users', 'user'],
  ] as const) {
    const isUnused = (name: unknown) => gone.some((context) => context[part] === name) && !left.some((context) => context[part] === name);
    const list = listOf(document, key);
    list.items = list.items.filter((item) => !(isMap(item) && isUnused(item.get('name'))));
  }
  if (names.includes(current)) pairOf(document, 'current-context').value = nodeOf('');
  return written(document, text);
}

/** Only new values get quotes: in the user's own, an unquoted `yes` is a boolean for kubectl. */
function nodeOf(value: unknown): unknown {
  return parseDocument(stringify(value, yamlStyle)).contents;
}

function written(document: Document, before: string): string {
  return `${document.toString({ lineWidth: 0 })}${splitDocuments(before).ignored}`;
}

/** kubectl reads the first document only. */
function splitDocuments(text: string): { readonly first: string; readonly ignored: string } {
  const start = /^(?!%)[^\S\n]*[^\s#]/m.exec(text)?.index ?? 0;
  const end = Array.from(text.matchAll(/^(?:---|\.\.\.)(?!\S)/gm)).find(({ index }) => index > start)?.index ?? text.length;
  return { first: text.slice(0, end), ignored: text.slice(end) };
}

/** What looks like a number keeps its text: a token such as 1234e5678 would be written back as another value. */
const withoutNumbers = (tags: Tags): Tags => tags.filter((one) => typeof one === 'string' || !/:(int|float|timestamp)$/.test(one.tag));

function read(text: string): Document {
  const document: Document = parseDocument(splitDocuments(text).first, { merge: true, uniqueKeys: false, customTags: withoutNumbers });
  const [error] = document.errors;
  if (error !== undefined) throw notAKubeconfig(`line ${error.linePos?.[0].line ?? 1} is not valid YAML`);
  if (document.contents === null || (isScalar(document.contents) && document.contents.value === null)) {
    const comments = [document.commentBefore, document.contents?.commentBefore, document.contents?.comment];
    document.commentBefore = comments.filter(Boolean).join('\n') || null;
    document.contents = document.createNode({ apiVersion: 'v1', kind: 'Config' });
  }
  if (!isMap(document.contents)) throw notAKubeconfig('it is not a YAML map');
  // With `-o cluster.yaml` instead of `-f`, the admin's key would end up in a file that people commit.
  if (!['Config', '', undefined].some((kind) => kind === document.get('kind'))) throw notAKubeconfig('its kind is not Config');
  const keys = keysOf(document);
  const isOwn = (key: string): boolean => /^(clusters|contexts|users|current-context|preferences|kind)$/.test(key);
  if (keys.some((key) => key !== 'apiVersion') && !keys.some(isOwn)) throw notAKubeconfig('it is another kind of YAML file');
  // Block style, also for a file that was JSON.
  document.contents.flow = false;
  return document;
}

function keysOf(document: Document): readonly string[] {
  try {
    return Object.keys(document.toJS());
  } catch {
    // The library's message has the name of the alias, which may be a token.
    throw notAKubeconfig('an alias (*) or a merge key (<<) refers to nothing; put a value that starts with * in quotes');
  }
}

/** Adds the key if it is missing. Of a repeated key, as `cat a b > config` leaves them, kubectl reads the last. */
function pairOf({ contents }: Document, key: string): Pair {
  const pairs = isMap(contents) ? contents.items : [];
  const pair = pairs.findLast((each) => String(each.key) === key) ?? new Pair(key);
  if (!pairs.includes(pair)) pairs.push(pair);
  return pair;
}

/** kubectl writes `clusters: null` where there are none. */
function listOf(document: Document, key: string): YAMLSeq {
  const pair = pairOf(document, key);
  const found = isScalar(pair.value) ? pair.value.value : pair.value;
  if (isSeq(found)) {
    found.flow = false;
    return found;
  }
  if (found !== undefined && found !== null) throw notAKubeconfig(`${key} is not a list`);
  const list = new YAMLSeq();
  pair.value = list;
  return list;
}

function notAKubeconfig(why: string): Failure {
  return new Failure('KUBECONFIG', `the kubeconfig cannot be changed: ${why}`, {
    remedy: 'check it with kubectl config view, or use another file: trivet kubeconfig --output FILE',
  });
}
