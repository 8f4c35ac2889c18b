/** Phases: the keys of a rotation on control-plane nodes and members of etcd, and the states through which these go. */

import { restarting } from '../../model/change.ts';
import { type Cluster, hasHostedMember, masters, reachableHosts } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { Phase } from '../../model/phase.ts';
import { Secret } from '../../model/secret.ts';
import type { CommandAction, Step } from '../../model/step.ts';
import { renewalProgram } from '../certificates/certificate-renewal.ts';
import { type CertificateSet, kubeconfigs, kubernetesPki, renewalConfigPath } from '../certificates/renewal-script.ts';
import { etcdKubeadmPath, etcdPki } from '../etcd/etcd-paths.ts';
import { maintenanceFile } from '../maintenance/maintenance-program.ts';
import { shellProgram } from '../shell-program.ts';
import { successorOf } from '../upgrade/successor.ts';

/** Which keys a host trusts, which sign there, and which has signed its apiserver's certificate. */
export type KeyState = 'old-old-old' | 'both-old-old' | 'both-new-old' | 'both-new-new' | 'new-new-new';

export const keyStates: readonly KeyState[] = ['old-old-old', 'both-old-old', 'both-new-old', 'both-new-new', 'new-new-new'];

/** The controller manager mounts it, and a reset deletes it. */
export function rotationDirectory(set: CertificateSet): string {
  return `${set === 'etcd' ? etcdPki : kubernetesPki}/keys.trivet-rotation`;
}

export function holdersOf(cluster: Cluster, set: CertificateSet): readonly Host[] {
  return set === 'etcd' ? cluster.hosts.filter((host) => hasHostedMember(cluster, host)) : masters(cluster);
}

export interface Progress {
  /** Identifies the new keys; undefined: the host has none. */
  readonly keys: string | undefined;
  /** undefined: a change was interrupted, and then another one. */
  readonly state: KeyState | undefined;
  /** The one that it has begun to change to. */
  readonly next: KeyState | undefined;
  /** Seconds since 1970 from which on pods get both CAs, and tokens of the new key. */
  readonly since: number | undefined;
}

export function progress(set: CertificateSet): Fact<Progress> {
  const script = `cd "$1" || exit 0; for name in state next since; do echo "$(cat $name)"; done; [ ! -e new ] || cat new/ca.crt new/etcd/ca.crt | sha256sum`;
  return {
    name: `key-progress ${set}`,
    argv: ['sh', '-c', script, 'key-progress', rotationDirectory(set)],
    parse: ({ stdout }) => {
      const [state = '', next, since, keys] = stdout.split('\n');
      const known = (text: string | undefined) => keyStates.find((one) => one === text);
      return { keys: keys || undefined, state: known(state || 'old-old-old'), next: known(next), since: Number(since) || undefined };
    },
  };
}

function program(cluster: Cluster, set: CertificateSet, ...args: readonly string[]): readonly string[] {
  const isStacked = cluster.etcd.name === 'stacked';
  const ofEtcd = ['etcd-server', 'etcd-peer', 'etcd-healthcheck-client', 'apiserver-etcd-client'];
  const own =
    set === 'etcd'
      ? { pki: etcdPki, authorities: 'etcd/ca', config: etcdKubeadmPath, issued: ofEtcd.join(' '), control_plane: '', member: 'hosted' }
      : {
          pki: kubernetesPki,
          authorities: `ca front-proxy-ca${isStacked ? ' etcd/ca' : ''}`,
          config: renewalConfigPath,
          issued: ['apiserver-kubelet-client', 'front-proxy-client', ...(isStacked ? ofEtcd : []), ...kubeconfigs].join(' '),
          control_plane: 'yes',
          member: isStacked ? 'stacked' : '',
        };
  const parameters = { ...own, keys: rotationDirectory(set), renewal: renewalProgram(set), maintenance: maintenanceFile };
  return ['sh', '-c', shellProgram('components/authorities/rotate-keys.sh', parameters), 'rotate-keys', ...args];
}

const hint = 'run the same command again: it continues from here. To go back: trivet certs rotate --rollback';

function step(host: Host, id: string, title: string, action: Pick<CommandAction, 'argv' | 'check' | 'stdin'>): Step {
  return { id, host: host.name, title, action: { kind: 'command', timeoutSeconds: 600, hint, ...action } };
}

const named = (name: string, set: CertificateSet): string => (set === 'etcd' ? `${name}-etcd` : name);

/** Two phases: the keys are made on one host, unless one has them, and copied to the others. */
export function newKeys(set: CertificateSet): readonly Phase[] {
  const check = ['test', '-e', `${rotationDirectory(set)}/new`];
  const phase = (name: string, title: string, plan: (input: Parameters<Phase['plan']>[0], source: Host) => Promise<Step[]>): Phase => ({
    name: named(name, set),
    summary: title,
    usualSeconds: 3,
    hosts: (cluster) => holdersOf(cluster, set),
    plan: async (input) => {
      const hosts = reachableHosts(input.cluster, holdersOf(input.cluster, set));
      const all = await Promise.all(hosts.map((host) => input.read(host, progress(set))));
      return plan(input, hosts.find((_, index) => all[index]?.keys) ?? hosts[0] ?? input.host);
    },
  });
  return [
    phase('make-keys', 'create the new keys', async ({ cluster, host }, source) =>
      host === source ? [step(host, named('make-keys', set), 'create the new keys', { argv: program(cluster, set, 'make'), check })] : [],
    ),
    phase('copy-keys', 'copy them to the other hosts', async ({ cluster, host, read }, source) => {
      if (host === source) return [];
      const stdin = await read(source, {
        name: `new-keys ${set}`,
        argv: program(cluster, set, 'pack'),
        secret: true,
        instead: new Secret('created when needed'),
        parse: ({ stdout }) => new Secret(stdout),
      });
      return [step(host, named('copy-keys', set), 'take the new keys', { argv: program(cluster, set, 'unpack'), stdin, check })];
    }),
  ];
}

const stages: Readonly<Record<KeyState, readonly [name: string, title: string]>> = {
  'old-old-old': ['drop-new', 'stop trusting the new keys'],
  'both-old-old': ['trust-both', 'trust the old and the new keys, and sign with the old ones'],
  'both-new-old': ['sign-new', 'sign with the new keys'],
  'both-new-new': ['serve-new', "serve with the new CA's certificate"],
  'new-new-new': ['drop-old', 'stop trusting the old keys'],
};

/** For a rolling stage. Hosts that have passed the state, in the direction of the run, stay as they are. */
export function keysBecome(set: CertificateSet, state: KeyState, direction: 1 | -1): Phase {
  const [name, title] = stages[state];
  const directory = rotationDirectory(set);
  return {
    name: named(name, set),
    summary: title,
    usualSeconds: set === 'etcd' || state === 'both-new-new' ? 5 : 30,
    hosts: (cluster) => holdersOf(cluster, set),
    plan: async ({ cluster, host, read }) => {
      const { state: now, next = now } = await read(host, progress(set));
      const ranks = [now, next].map((one) => direction * (keyStates.indexOf(one ?? state) - keyStates.indexOf(state)));
      if (now !== undefined && ranks.every((rank) => rank >= 0) && (now !== state || next !== state)) return [];
      const check = [
        'sh',
        '-c',
        'test ! -e "$1/next" && test "$(cat "$1/state" || echo old-old-old)" = "$2"',
        'has-keys',
        directory,
        state,
      ];
      const argv = program(cluster, set, 'become', state, await successorOf(cluster, host, read));
      const restarts = set === 'etcd' ? restarting('etcd') : restarting('kube-apiserver', 'kube-controller-manager', 'kube-scheduler');
      return [{ ...step(host, `${named(name, set)}/${host.name}`, title, { argv, check }), effects: restarts }];
    },
  };
}

/** Once all kubelets have restarted. */
export const noteTokens: Phase = {
  name: 'note-tokens',
  summary: 'note from when on pods get the new keys',
  usualSeconds: 1,
  hosts: masters,
  plan: async ({ host }) => {
    const path = `${rotationDirectory('control-plane')}/since`;
    const action = { argv: ['sh', '-c', 'date +%s > "$1" && sync "$1"', 'note-tokens', path], check: ['test', '-s', path] };
    return [{ ...step(host, 'note-tokens/since', `write ${path}`, action), bookkeeping: true }];
  },
};

/** The states stay until the record of the operation is gone: without them, it would begin again. */
export const forgetKeys: Phase = deleting('forget-keys', 'delete the keys that are no longer used', ['/old', '/new']);
export const forgetProgress: Phase = deleting('forget-progress', 'delete the notes of the rotation', ['']);

function deleting(name: string, summary: string, entries: readonly string[]): Phase {
  const paths = entries.flatMap((entry) => [rotationDirectory('control-plane') + entry, rotationDirectory('etcd') + entry]);
  const check = ['sh', '-c', 'for path; do test ! -e "$path" || exit; done', 'no-keys', ...paths];
  return {
    name,
    summary,
    usualSeconds: 1,
    hosts: (cluster) => [...new Set([...masters(cluster), ...holdersOf(cluster, 'etcd')])],
    plan: async ({ host }) => [step(host, `${name}/delete`, summary, { argv: ['rm', '-rf', '--', ...paths], check })],
  };
}
