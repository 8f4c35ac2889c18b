/** The groups of an Ansible inventory, in INI or YAML, with their hosts and the variables beside them. */

import { mostHosts } from '../../model/host.ts';
import { readYaml } from '../read-yaml.ts';
import { record } from '../record.ts';
import type { ParsedFile } from './foreign-cluster.ts';
import { isIni } from './parse-file.ts';

export type Variables = Readonly<Record<string, unknown>>;

export interface Group {
  /** With the variables of the host's own line. */
  readonly hosts: Map<string, Variables>;
  readonly children: Set<string>;
  variables: Variables;
}

type GroupOf = (name: string) => Group;

/** Never throws: lines that are not understood are added to the problems, without their text. */
export function readGroups(main: ParsedFile, problems: string[], implied: readonly string[] = []): Map<string, Group> {
  const groups = new Map<string, Group>();
  const group = (name: string): Group => {
    const found = groups.get(name) ?? { hosts: new Map(), children: new Set(), variables: {} };
    groups.set(name, found);
    return found;
  };
  if (isIni(main)) readIni(main, group, problems);
  else for (const document of main.documents) readYamlGroups(record(document), group, 0, problems);
  for (const [name, { children }] of groups)
    for (const child of children)
      if (!groups.has(child) && !implied.includes(child)) problems.push(`[${name}:children] names ${child}, which is not a group`);
  return groups;
}

function readIni({ path, text }: ParsedFile, group: GroupOf, problems: string[]): void {
  let [name, kind] = ['ungrouped', 'hosts'];
  for (const [index, raw] of text.split(/\r\n|\n|\r/).entries()) {
    const line = raw.trim();
    if (line === '' || /^[#;]/.test(line)) continue;
    const section = /^\[([^:\]]+)(?::(\w+))?\]\s*(?:[#;].*)?$/.exec(line);
    if (section !== null) {
      [name, kind] = [section[1] ?? '', section[2] ?? 'hosts'];
      group(name);
      continue;
    }
    if (kind === 'children') group(name).children.add(words(line)[0] ?? '');
    else if (kind === 'vars') {
      const [, key = '', value] = /^([^=\s]+)\s*=\s*(.*)$/.exec(line) ?? [];
      if (value === undefined) problems.push(`${path}:${index + 1} is not NAME=VALUE`);
      else group(name).variables = { ...group(name).variables, [key]: literal(value) };
    } else {
      const [pattern = '', ...assignments] = words(line);
      if (pattern.includes('=')) {
        problems.push(`${path}:${index + 1} is not a host: variables belong in a section such as [${name}:vars]`);
        continue;
      }
      const variables = assignments.flatMap((word): readonly (readonly [string, unknown])[] => {
        const equals = word.indexOf('=');
        if (equals > 0) return [[word.slice(0, equals), literal(word.slice(equals + 1))]];
        problems.push(`${path}:${index + 1} has something that is not NAME=VALUE`);
        return [];
      });
      addHosts(group(name), pattern, Object.fromEntries(variables), problems);
    }
  }
}

/** A map of groups, each with hosts, vars and children. */
function readYamlGroups(data: Variables, group: GroupOf, depth: number, problems: string[]): void {
  if (depth > 20) return;
  for (const [name, value] of Object.entries(data)) {
    const { hosts, vars, children } = record(value);
    const own = group(name);
    own.variables = { ...own.variables, ...record(vars) };
    for (const [pattern, variables] of Object.entries(record(hosts))) addHosts(own, pattern, record(variables), problems);
    for (const child of Object.keys(record(children))) own.children.add(child);
    readYamlGroups(record(children), group, depth + 1, problems);
  }
}

function addHosts(group: Group, pattern: string, variables: Variables, problems: string[]): void {
  const [, name = pattern, port] = /^((?:[^:[\]]|\[[^\]]*\])+):(\d+)$/.exec(pattern) ?? [];
  const names = hostRange(name);
  if (names === undefined || group.hosts.size + names.length > mostHosts) {
    problems.push(`${pattern.slice(0, 80)} names more than ${mostHosts} hosts, or is not a range`);
    return;
  }
  for (const host of names) {
    group.hosts.set(host, { ...group.hosts.get(host), ...(port === undefined ? {} : { ansible_port: port }), ...variables });
  }
}

/** `node[01:03].example` → three names. undefined if it is too large or malformed. */
function hostRange(pattern: string): readonly string[] | undefined {
  const [all, before = '', from = '', to = '', step = '1', after = ''] = /^([^[]*)\[(\w+):(\w+)(?::(\d+))?\](.*)$/.exec(pattern) ?? [];
  if (all === undefined) return /[[\]]/.test(pattern) ? undefined : [pattern];
  const letters = /^[a-z]$/i.test(from) && /^[a-z]$/i.test(to);
  if (!letters && !(/^\d{1,9}$/.test(from) && /^\d{1,9}$/.test(to))) return undefined;
  const [first, last] = letters ? [from.charCodeAt(0), to.charCodeAt(0)] : [Number(from), Number(to)];
  if (Number(step) < 1 || last < first || (last - first) / Number(step) >= mostHosts) return undefined;
  const rest = hostRange(after);
  if (rest === undefined) return undefined;
  const count = Math.floor((last - first) / Number(step)) + 1;
  if (count * rest.length > mostHosts) return undefined;
  return Array.from({ length: count }, (_, index) => first + index * Number(step)).flatMap((value) => {
    const text = letters ? String.fromCharCode(value) : String(value).padStart(from.length, '0');
    return rest.map((end) => `${before}${text}${end}`);
  });
}

/** Splits a line as a shell does, up to a comment. An unquoted {{ expression }} stays in one word. */
function words(line: string): readonly string[] {
  const found: string[] = [];
  let word: string | undefined;
  for (const [token] of line.matchAll(/\{\{[^{}]*\}\}|\\.|'[^']*'|"(?:\\.|[^"\\])*"|\s+|./gs)) {
    if (/^\s/.test(token)) {
      if (word !== undefined) found.push(word);
      word = undefined;
    } else if (token === '#' && word === undefined) break;
    else if (/^(?:'.*'|".*")$/s.test(token) && token.length > 1) word = `${word ?? ''}${token.slice(1, -1).replaceAll(/\\(["\\])/g, '$1')}`;
    else word = `${word ?? ''}${token.length === 2 && token.startsWith('\\') ? token.slice(1) : token}`;
  }
  return word === undefined ? found : [...found, word];
}

/** Ansible reads the values of INI files as Python literals, if they are any. */
function literal(text: string): unknown {
  // A comment ends a literal; after other text, it is part of the value.
  const plain = text.trim().replace(/^(\d+(?:\.\d+)?|True|False|"[^"]*"|'[^']*')\s*#.*$/, '$1');
  if (!/^["'[{]/.test(plain) || plain.startsWith('{{')) return plain;
  const { documents, problems } = readYaml(plain);
  return problems.length > 0 || documents.length !== 1 ? plain : documents[0]?.value;
}
