/** Checks: etcd has no Secret as plain text where the cluster is meant to encrypt them, and none with a key that the apiservers lack. */

import { flagsIn } from '../../components/kubeadm/manifest-flags.ts';
import { type Key, keyFile, keysIn, keysPath } from '../../components/kubeadm/security/key-file.ts';
import { askKeys, countsIn } from '../../components/kubeadm/security/key-steps.ts';
import { apiserverManifest, encryptionIn, securityIn } from '../../components/kubeadm/security/level.ts';
import type { Check, CheckInput, Problem } from '../../model/check.ts';
import { masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { plural } from '../../model/text.ts';
import { valueOrReason } from '../cluster-facts.ts';

const check = 'secrets';

/** For status. Reads etcd only while an apiserver accepts plain values. */
export const plainSecrets: Check = { name: check, run: (input) => secretProblems(input, false) };

/** For doctor. Always reads etcd. */
export const storedSecrets: Check = { name: check, run: (input) => secretProblems(input, true) };

interface Apiserver {
  readonly host: Host;
  readonly writesPlain: boolean;
  /** None unless it uses trivet's. */
  readonly keys: readonly Key[];
  readonly retired: (name: string) => boolean;
}

async function secretProblems(input: CheckInput, always: boolean): Promise<readonly Problem[]> {
  const { cluster, hosts, read } = input;
  const control = masters(cluster).filter((host) => hosts.includes(host));
  const all = (await Promise.all(control.map((host) => apiserverOn(host, input)))).flat();
  const plain = all.flatMap(({ host, writesPlain }) => (writesPlain ? host.name : []));
  if (plain.length > 0) return [error(`Secrets are stored as plain text by ${plain.join(', ')}`, 'trivet up encrypts them')];
  for (const apiserver of all.filter(({ keys }) => keys.some(({ generation }) => always || generation === 0))) {
    const counted = await valueOrReason(askKeys({ cluster, host: apiserver.host, read }, 'count'));
    if (typeof counted !== 'string' && counted.code === 0)
      return Object.entries(countsIn(counted.stdout)).flatMap(([name, count]) => keyProblem(apiserver, name, plural(count, 'Secret')));
  }
  return [];
}

/** None if the host has no apiserver, a broken manifest, or does not answer: other checks report that. */
async function apiserverOn(host: Host, { cluster, read }: CheckInput): Promise<readonly Apiserver[]> {
  const found = await valueOrReason(Promise.all([read(host, apiserverManifest), read(host, keyFile)]));
  if (typeof found === 'string' || flagsIn(found[0]).size === 0) return [];
  const [manifest, file] = found;
  const path = encryptionIn(manifest);
  const keys = (path === keysPath && keysIn(file.reveal())) || [];
  const hasLevel = (cluster.security ?? securityIn(manifest).level) !== 'none';
  const writesPlain = hasLevel && (path === undefined || keys[0]?.generation === 0);
  return [{ host, keys, writesPlain, retired: (name) => file.reveal().includes(`name: ${name},`) }];
}

function keyProblem({ keys, retired }: Apiserver, name: string, secrets: string): readonly Problem[] {
  if (keys.some((key) => key.name === name))
    return name === 'identity' ? [error(`etcd has ${secrets} as plain text`, 'trivet up encrypts them')] : [];
  const edit = name === 'identity' ? `echo '  - identity: {}' >> ${keysPath}` : `sed -i '/name: ${name},/s/^#//' ${keysPath}`;
  const remedy =
    name === 'identity' || retired(name)
      ? `on each control-plane node: ${edit}; a minute later: trivet secrets rotate`
      : `add its line from the copy of ${keysPath} that belongs to these data, on each control-plane node; or: trivet restore`;
  return [
    error(`no apiserver can read ${secrets} that etcd has ${name === 'identity' ? 'as plain text' : `with the key ${name}`}`, remedy),
  ];
}

function error(message: string, remedy: string): Problem {
  return { severity: 'error', check, message, remedy };
}
