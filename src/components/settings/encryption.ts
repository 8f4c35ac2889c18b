/** Check: after a change of the encryption configuration, the apiservers can still read what is in etcd. */

import { parse } from 'yaml';
import type { Check, Problem } from '../../model/check.ts';
import { type Cluster, masters } from '../../model/cluster.ts';
import { argumentOf } from '../../model/component-argument.ts';
import type { Fact } from '../../model/fact.ts';
import { fieldsOf, type JsonObject, listOf } from '../../model/json.ts';
import { reveal } from '../../model/secret.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { keysIn, keysPath } from '../kubeadm/security/key-file.ts';
import { shellFunctions } from '../shell-program.ts';
import { settingsIfReadable } from './cluster-settings.ts';

/** As the running apiserver sees the file: on the host it may have another path, or have been replaced. Empty without one. */
const inUse: Fact<{ readonly runs: boolean; readonly text: string; readonly isOurs: boolean }> = {
  name: 'encryption-in-use',
  argv: [
    'sh',
    '-c',
    `${shellFunctions('processes.sh')}pid=$(processes kube-apiserver | head -n 1)
[ -n "$pid" ] || exit 1
path=$(tr '\\0' '\\n' < /proc/$pid/cmdline | sed -n 's/^--encryption-provider-config=//p' | tail -n 1)
[ -z "$path" ] || echo "# $path"
[ -z "$path" ] || cat "/proc/$pid/root$path"`,
    'encryption-in-use',
  ],
  secret: true,
  parse: ({ code, stdout }) => ({
    runs: code === 0,
    text: stdout,
    isOurs: keysIn(stdout.replace(`# ${keysPath}\n`, ''))?.[0] !== undefined,
  }),
};

/** Of the user's own configuration. */
const pathIn = (settings: JsonObject) => [argumentOf(settings.apiServer, 'encryption-provider-config')].find((path) => path !== keysPath);

/** The text of the configuration that the cluster file asks for. '': none. undefined: the file on the hosts is the user's. */
export function wantedEncryption({ kubernetes, controlPlaneFiles = [] }: Cluster): string | undefined {
  const path = pathIn(kubernetes.kubeadm.cluster);
  const file = controlPlaneFiles.find((one) => one.path === path);
  return path === undefined ? '' : file && reveal(file.content);
}

/** An apiserver without the key starts and is ready, so no rollback would happen. Knows only files of `spec.kubernetes.files`. */
export const encryptionKeys: Check = {
  name: 'encryption',
  run: async ({ cluster, hosts, read }) => {
    const control = masters(cluster).filter((host) => hosts.includes(host));
    const master = await completedMaster({ ...cluster, hosts: control }, read);
    if (master === undefined) return [];
    const wanted = wantedEncryption(cluster);
    if (wanted === undefined) return [];
    // An argument that was added by hand stays.
    if (wanted === '' && pathIn((await settingsIfReadable(cluster, master, read))?.cluster ?? {}) === undefined) return [];
    // They differ after an interrupted change.
    const running = (await Promise.all(control.map((host) => read(host, inUse)))).filter(({ runs }) => runs);
    return [...new Map(running.map(({ text, isOurs }) => [text, isOurs]))].flatMap(([text, isOurs]) =>
      encryptionProblems(isOurs ? '' : text, wanted, control.length).map((problem) =>
        isOurs ? { ...problem, message: `trivet decrypts before it gives up its key, and then ${problem.message}` } : problem,
      ),
    );
  },
};

interface Key {
  /** For messages: `the key key1 (aescbc)`. */
  readonly label: string;
  /** Equal for keys that read the same data. Contains the secret. */
  readonly id: string;
}

const identity: Key = { label: 'the provider identity', id: 'identity' };

interface Entry {
  readonly resources: readonly string[];
  /** The first one encrypts; all decrypt. */
  readonly keys: readonly Key[];
}

/**
 * `before`, `after`: texts of an EncryptionConfiguration, '' for none. Reports nothing about a text that is not one: no apiserver starts with it.
 * Source: https://kubernetes.io/docs/tasks/administer-cluster/encrypt-data/
 */
export function encryptionProblems(before: string, after: string, apiservers: number): readonly Problem[] {
  return changesOf(before, after).flatMap((change) => changeProblems(change, apiservers));
}

/** What was written with `before`, and cannot be read with `after`: `secrets stored with the key key1 (aescbc)`. */
export function lackingKeys(before: string, after: string): readonly string[] {
  return changesOf(before, after).flatMap(({ resource, former: [writes = identity], wanted }) =>
    lacks(wanted, writes) ? [`${resource} stored with ${writes.label}`] : [],
  );
}

interface Change {
  readonly resource: string;
  readonly former: readonly Key[];
  readonly wanted: readonly Key[];
}

function changesOf(before: string, after: string): readonly Change[] {
  const [former, wanted] = [entriesOf(before), entriesOf(after)];
  if (former === undefined || wanted === undefined) return [];
  const resources = new Set([...former, ...wanted].flatMap((entry) => entry.resources));
  return [...resources].map((resource) => ({ resource, former: keysOf(former, resource), wanted: keysOf(wanted, resource) }));
}

function lacks(keys: readonly Key[], key: Key): boolean {
  return !keys.some(({ id }) => id === key.id);
}

function changeProblems({ resource, former, wanted }: Change, apiservers: number): readonly Problem[] {
  const problem = (severity: Problem['severity'], message: string, remedy: string): Problem[] => [
    { severity, check: 'encryption', message, remedy: `${remedy}: docs/settings.md` },
  ];
  const [[writes = identity], [willWrite = identity]] = [former, wanted];
  if (lacks(wanted, writes)) {
    return problem(
      'error',
      `${resource} are stored with ${writes.label}, which the new encryption configuration lacks or changes: they could not be read any more`,
      'keep it in the list, after the new one, until you have rewritten all of them',
    );
  }
  const dropped = former.filter((key) => lacks(wanted, key)).map(({ label }) => label);
  return [
    ...(dropped.length === 0
      ? []
      : problem(
          'warning',
          `${resource} that are still stored with ${dropped.join(' or ')} cannot be read afterwards: rewrite all of them first`,
          'if you have not, put it back',
        )),
    ...(apiservers > 1 && lacks(former, willWrite)
      ? problem(
          'warning',
          `until all apiservers have restarted, some cannot read new ${resource}; to avoid that, first apply ${willWrite.label} as the second one`,
          'or accept it',
        )
      : []),
  ];
}

/** The first entry that covers it: `*.*` stands for all resources, `*.apps` for those of a group, and `*.` for the core group. */
function keysOf(entries: readonly Entry[], resource: string): readonly Key[] {
  const group = resource.split('.').slice(1).join('.');
  return entries.find(({ resources }) => [resource, `*.${group}`, '*.*'].some((name) => resources.includes(name)))?.keys ?? [identity];
}

function entriesOf(text: string): readonly Entry[] | undefined {
  if (text.trim() === '') return [];
  try {
    const { kind, resources } = fieldsOf(parse(text, { logLevel: 'error' }));
    if (kind !== 'EncryptionConfiguration') return undefined;
    return listOf(resources)
      .map(fieldsOf)
      .map((entry) => ({ resources: listOf(entry.resources).map(String), keys: listOf(entry.providers).flatMap(keysOfProvider) }));
  } catch {
    // The parser's message could quote a key.
    return undefined;
  }
}

function keysOfProvider(provider: unknown): readonly Key[] {
  return Object.entries(fieldsOf(provider)).flatMap(([kind, settings]): readonly Key[] => {
    const { keys, name } = fieldsOf(settings);
    if (kind === 'identity') return [identity];
    if (kind === 'kms') return [{ label: `the KMS provider ${name}`, id: `kms ${name}` }];
    return listOf(keys)
      .map(fieldsOf)
      .map((key) => ({ label: `the key ${key.name} (${kind})`, id: `${kind} ${key.name} ${key.secret}` }));
  });
}
