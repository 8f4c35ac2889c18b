/** Edits the add-ons in the text of a cluster file. Everything else stays as it is, with its comments and line ends. */

import { isMap, isNode, isScalar, isSeq, type Node, stringify } from 'yaml';
import type { Addon } from '../model/addon.ts';
import { yamlStyle } from '../model/yaml-style.ts';
import { withKey } from './edit-endpoint.ts';
import { endOf } from './edit-hosts.ts';
import { clusterDocument } from './read-yaml.ts';

/** Adds it at the end of the list. undefined: the file is written in a way that a program cannot edit safely. */
export function withAddon(text: string, addon: Addon): string | undefined {
  const entry = Object.keys(addon).length === 1 ? addon.name : addon;
  const written = stringify(entry, { ...yamlStyle, collectionStyle: 'flow' }).trimEnd();
  const withEnds = (edited: string | undefined) => (text.includes('\r\n') ? edited?.replaceAll(/\r?\n/g, '\r\n') : edited);
  const { key, list, items } = addonsOf(text);
  if (key === undefined || list === undefined) return withEnds(withKey(text, 'addons', [entry]));
  const last = items.at(-1);
  if (isSeq(list) && list.flow && last !== undefined) return spliced(text, endOf(last), endOf(last), `, ${written}`);
  if (isSeq(list) && list.flow) return spliced(text, startOf(list) + 1, startOf(list) + 1, written);
  const indent = ' '.repeat(
    last === undefined ? startOf(key) - lineStart(text, startOf(key)) + 2 : startOf(list) - lineStart(text, startOf(list)),
  );
  const end = lineEnd(text, endOf(last ?? key));
  const added = spliced(text, end, end, `${text[end - 1] === '\n' ? '' : '\n'}${indent}- ${written}\n`);
  // The value may be spelled null.
  return withEnds(last === undefined ? spliced(added, startOf(list), endOf(list)) : added);
}

/** An unknown name changes nothing. */
export function withoutAddon(text: string, name: string): string {
  const { key, list, items } = addonsOf(text);
  const item = items.find((one) => (isMap(one) ? one.get('name') : isScalar(one) && one.value) === name);
  if (key === undefined || item === undefined || !isSeq(list)) return text;
  const [before, after] = [text.slice(0, startOf(item)), text.slice(endOf(item))];
  if (list.flow) return /^\s*,/.test(after) ? before + after.replace(/^\s*, ?/, '') : before.replace(/, ?$/, '') + after;
  const dash = [...before.matchAll(/^ *-\s/gm)].at(-1)?.index ?? 0;
  const head = lineStart(text, startOf(key));
  const isAlone = items.length === 1 && !text.slice(head, dash).includes('#');
  return spliced(text, isAlone ? head : dash, lineEnd(text, endOf(item)));
}

function addonsOf(text: string): { readonly key: Node | undefined; readonly list: Node | undefined; readonly items: readonly Node[] } {
  const spec = clusterDocument(text).get('spec', true);
  const { key, value } = (isMap(spec) ? spec.items : []).find((pair) => isScalar(pair.key) && pair.key.value === 'addons') ?? {};
  return {
    key: isNode(key) ? key : undefined,
    list: isNode(value) ? value : undefined,
    items: isSeq(value) ? value.items.filter(isNode) : [],
  };
}

const startOf = (node: Node): number => node.range?.[0] ?? 0;
const lineStart = (text: string, offset: number): number => text.lastIndexOf('\n', offset - 1) + 1;
const lineEnd = (text: string, offset: number): number => text.indexOf('\n', offset) + 1 || text.length;
const spliced = (text: string, start: number, end: number, inserted = ''): string => text.slice(0, start) + inserted + text.slice(end);
