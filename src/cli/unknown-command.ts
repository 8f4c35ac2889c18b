/** Suggests a command in place of an unknown one. */

import { didYouMean } from '../model/did-you-mean.ts';
import { Failure } from '../model/failure.ts';
import { deletingWords, suggestions } from './other-tools.ts';

/** Never points to a command that deletes unless the word itself says so. */
export function unknownCommand(given: string, commands: readonly string[]): Failure {
  return new Failure('USAGE', `unknown command ${given}`, { remedy: remedyFor(given, commands) });
}

function remedyFor(given: string, commands: readonly string[]): string {
  if (deletingWords.includes(given)) {
    return 'trivet addon remove NAME removes an add-on; trivet remove HOST takes one host out; trivet reset deletes the whole cluster and its data. All ask first';
  }
  const safe = commands.filter((name) => !['reset', 'clean', 'remove', 'restore', 'stop', 'reboot'].includes(name));
  const near = didYouMean(given, safe);
  return new Map(Object.entries(suggestions)).get(given) ?? (near === undefined ? 'trivet --help lists the commands' : `trivet ${near}`);
}
