/** The VRRP instances of a keepalived.conf, written by trivet or by hand. */

import { type Block, blocks, inside, named, setting, withIncludes } from './config-blocks.ts';
import type { ExaminedHost } from './subject.ts';

export interface VrrpScript {
  readonly name: string;
  /** Empty for a tracked process. */
  readonly command: string;
  /** 0: a failure makes the instance FAULT, and the address leaves. Otherwise it changes the priority. */
  readonly weight: number;
}

export interface VrrpInstance {
  readonly name: string;
  readonly state: string;
  readonly interface: string;
  readonly id: number;
  readonly priority: number;
  readonly advertSeconds: string;
  readonly nopreempt: boolean;
  /** Empty with multicast. */
  readonly peers: readonly string[];
  readonly source: string | undefined;
  /** Without prefix lengths. */
  readonly addresses: readonly string[];
  /** The scripts and processes that it tracks, each with the weight that applies here. */
  readonly checks: readonly VrrpScript[];
  /** Names in track_script without a vrrp_script. */
  readonly undefinedScripts: readonly string[];
  /** Whether it tracks a file. */
  readonly tracksFile: boolean;
  /** 2 unless the file says 3. */
  readonly version: string;
}

export interface KeepalivedFile {
  readonly instances: readonly VrrpInstance[];
  /** What keeps trivet from knowing the instances; there are none then. */
  readonly unclear: string | undefined;
}

const config = `{ ${withIncludes('/etc/keepalived/keepalived.conf', 'including file')}; }`;

/**
 * For `reads`: the file with what it includes, without passwords; a digest of their first eight characters, which keepalived uses, stands
 * for them. The last line has the name that lines with @ are compared with.
 */
export const keepalivedReads = {
  keepalived: `[ -r /etc/keepalived/keepalived.conf ] && ${config} | sed 's/auth_pass.*[[:space:]]}.*/}/; s/auth_pass.*//' && echo "# host $(uname -n)"`,
  'keepalived-password': `[ -r /etc/keepalived/keepalived.conf ] && ${config} | sed -n 's/[#!].*//; s/"//g; s/.*auth_pass[[:space:]]*\\([^[:space:]]\\{1,8\\}\\).*/\\1/p' | sort -u | sha256sum`,
  'keepalived-missing-programs': `[ -r /etc/keepalived/keepalived.conf ] && ${config} | tr -d '\\042\\047\\r' | awk '$1 == "script" && $2 !~ /[$]/ { print $2 }' | while read -r program; do command -v "$program" > /dev/null || echo "$program"; done`,
};

/** True for a host with a keepalived.conf that trivet did not write. */
export function byHand({ text }: Pick<ExaminedHost, 'text'>): boolean {
  return /^\s*vrrp_instance\s/m.test(text('keepalived')) && !text('keepalived').startsWith('# Written by trivet');
}

export function parseKeepalived(text: string): KeepalivedFile {
  const { lines, unclear } = expanded(text);
  const root = unclear === undefined ? blocks(lines.join('\n')) : [];
  return { instances: named(root, 'vrrp_instance').map((instance) => instanceOf(instance, root)), unclear };
}

function instanceOf({ words: [, name = ''], inner }: Block, root: readonly Block[]): VrrpInstance {
  const value = (key: string) => setting(inner, key)[0];
  const entries = (key: string) => inside(inner, key).map(({ words: [first = ''] }) => first);
  const group = named(root, 'vrrp_sync_group').find((each) => inside(each.inner, 'group').some(({ words }) => words.includes(name)));
  const own = [...inner, ...(group?.inner ?? [])];
  const tracked = inside(own, 'track_script', 'track_process').map(({ words: [check = '', ...options] }) => {
    const defined = named(root, 'vrrp_script', 'vrrp_track_process').find(({ words }) => words[1] === check)?.inner;
    const weight = options[0] === 'weight' ? options[1] : setting(defined ?? [], 'weight')[0];
    return {
      name: check,
      command: setting(defined ?? [], 'script').join(' '),
      weight: Number(weight ?? 0),
      isDefined: defined !== undefined,
    };
  });
  // In a group of several instances, keepalived ignores the checks of an instance that have a weight.
  const isSynced = inside(group?.inner ?? [], 'group').flatMap(({ words }) => words).length > 1;
  const dropsWeights = isSynced && named(own, 'sync_group_tracking_weight').length === 0;
  const isIgnored = ({ name: check, weight }: VrrpScript) => dropsWeights && weight !== 0 && entries('track_script').includes(check);
  return {
    name,
    state: value('state') === 'MASTER' ? 'MASTER' : 'BACKUP',
    interface: value('interface') ?? '',
    id: Number(value('virtual_router_id') ?? 0),
    priority: Number(value('priority') ?? 100),
    advertSeconds: value('advert_int') ?? '1',
    nopreempt: named(inner, 'nopreempt', 'preempt').at(-1)?.words[0] === 'nopreempt',
    peers: entries('unicast_peer'),
    source: value('unicast_src_ip'),
    addresses: entries('virtual_ipaddress').map((address) => address.replace(/\/\d+$/, '')),
    checks: tracked.filter((check) => check.isDefined && !isIgnored(check)),
    undefinedScripts: tracked.filter(({ isDefined }) => !isDefined).map((check) => check.name),
    tracksFile: inside(own, 'track_file').length > 0,
    version: value('version') ?? setting(inside(root, 'global_defs'), 'vrrp_version')[0] ?? '2',
  };
}

/** Removes comments, and applies `@host` and `$NAME=value`: keepalived.conf(5), "Advanced configuration". */
function expanded(text: string): { readonly lines: readonly string[]; readonly unclear: string | undefined } {
  const host = /^# host ([^.\s]+)/m.exec(text)?.[1];
  const values = new Map<string, string>();
  const lines = text.split('\n').flatMap((raw) => {
    const line = raw.replaceAll(/("[^"]*"|'[^']*')|[#!].*/gs, '$1').trim();
    const [, not, id, rest = line] = /^@(\^?)(\S+)\s*(.*)$/.exec(line) ?? [];
    if (id !== undefined && (id === host) === (not === '^')) return [];
    const replaced = rest.replaceAll(
      /\$\{(\w+)\}|\$(\w+)(?![\w=])/g,
      (all, braced?: string, bare?: string) => values.get(braced ?? bare ?? '') ?? all,
    );
    const [, name, value = ''] = /^\$(\w+)=(.*)$/.exec(replaced) ?? [];
    if (name === undefined) return [replaced];
    values.set(name, value);
    return value.endsWith('\\') ? ['$'] : [];
  });
  const ids = Array.from(text.matchAll(/^\s*@\^?(\S+)/gm), ([, id]) => id);
  // keepalived may have been started with --config-id.
  if (ids.length > 0 && !ids.includes(host)) return { lines, unclear: 'none of its lines with @ names this host' };
  const isComputed = lines.some((line) => /^(~|[^"']*\$)/.test(line) && !/^(script|notify\w*|router_id)\s/.test(line));
  return { lines, unclear: isComputed ? 'it has sequences, or parameters that trivet cannot expand' : undefined };
}
