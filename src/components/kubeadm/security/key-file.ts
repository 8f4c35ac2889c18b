/** The file with the keys of the Secrets. Each provider has one line, so that a restore can join two such files. Retired keys are comments. */

import type { Fact } from '../../../model/fact.ts';
import { Secret } from '../../../model/secret.ts';

/** In a directory that the apiserver mounts, and that kubeadm reset empties. */
export const keysPath = '/etc/kubernetes/pki/secret-keys.yaml';

/** Format 1. restore.sh knows the file by its first line. */
const head = `# Keys of trivet.
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources: [secrets]
  providers:
`;

export interface Key {
  /** key2-5f3a9c1e, or identity. */
  readonly name: string;
  readonly generation: number;
  readonly line: Secret;
}

/** No encryption. */
export const identity: Key = { name: 'identity', generation: 0, line: new Secret('  - identity: {}') };

/** The host fills in the end of its name, and its value. */
export function newKey(generation: number): Key {
  const name = `key${generation}-*`;
  return { name, generation, line: new Secret(`  - secretbox: {keys: [{name: ${name}, secret: "*"}]}`) };
}

/** The first one encrypts; all decrypt. */
export function keysText(keys: readonly Key[]): Secret {
  return new Secret(`${head}${keys.map(({ line }) => `${line.reveal()}\n`).join('')}`);
}

/** None for an empty text. undefined: someone else has written or edited it. */
export function keysIn(text: string): readonly Key[] | undefined {
  const found = text.matchAll(/^ {2}- (?:identity: \{\}|secretbox: \{keys: \[\{name: (key(\d+)-\w+), secret: "[\w+/=]+"\}\]\})$/gm);
  const keys = Array.from(found, ([line, name = 'identity', generation = 0]) => ({
    name,
    generation: Number(generation),
    line: new Secret(line),
  }));
  return text === '' || keysText(keys).reveal() === withoutRetired(text) ? keys : undefined;
}

/** The part of the file that an apiserver reads. */
export function withoutRetired(text: string): string {
  return text.replaceAll(/^# {2}- secretbox: .*\n/gm, '');
}

export const keyFile: Fact<Secret> = {
  name: 'secret-keys',
  lasting: true,
  argv: ['cat', keysPath],
  secret: true,
  parse: ({ stdout }) => new Secret(stdout),
};

export function newestOf(keys: readonly Key[]): Key {
  return keys.toSorted((one, other) => other.generation - one.generation || one.name.localeCompare(other.name))[0] ?? identity;
}
