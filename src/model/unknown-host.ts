/** The error for a word that is not the name of a host. */

import { Failure } from './failure.ts';

interface Named {
  readonly name: string;
  readonly address?: string;
  readonly internalAddress?: string | undefined;
}

/** USAGE. `where`: such as `the cluster file`. People who come from other tools name hosts by their addresses. */
export function unknownHost(word: string, where: string, hosts: readonly Named[], roles: readonly string[] = []): Failure {
  const owner = hosts.find(({ address, internalAddress }) => address === word || internalAddress === word);
  if (owner !== undefined) {
    return new Failure('USAGE', `${word} is the address of ${owner.name}; this command takes the names of hosts`, {
      remedy: `run it again with ${owner.name} instead of ${word}`,
    });
  }
  const names = new Set(hosts.map(({ name }) => name).filter((name) => name !== ''));
  return new Failure('USAGE', `there is no host ${word || 'with an empty name'} in ${where}`, {
    remedy: `its hosts are ${[...names].join(', ')}${roles.length === 0 ? '' : `; its roles are ${roles.join(', ')}`}`,
  });
}
