/** Finds the roles of the addresses of `trivet init` that have no flag of their own. */

import { Failure } from '../model/failure.ts';

const roleFlag = /^--(master|node|lb)(?==|$)/;

/**
 * `init A B C --node D E` → `init A B C --node D --node E`: E is a worker too, not a fourth control-plane node. In `init --node D A B C`, where
 * nothing else names the control plane, A, B and C are its nodes. Refuses an address that could be either.
 * `args`: begin with init. `takesValue`: whether the word after a flag is its value.
 */
export function withRoles(
  [name = '', ...args]: readonly string[],
  takesValue: (flag: string) => boolean,
): { readonly args: readonly string[]; readonly refused?: Failure } {
  const result = [name];
  /** The last flag with a role, and whether no other flag has followed it. */
  let last: { readonly flag: string; readonly isNext: boolean } | undefined;
  let hasMasters = args.some((word) => roleFlag.exec(word)?.[0] === '--master');
  for (let index = 0; index < args.length; index += 1) {
    const word = args[index] ?? '';
    if (word.startsWith('-')) {
      const [flag] = roleFlag.exec(word) ?? [];
      last = flag === undefined ? last && { ...last, isNext: false } : { flag, isNext: true };
      const value = takesValue(word) ? args.slice(index + 1, index + 2) : [];
      result.push(word, ...value);
      index += value.length;
    } else if (last === undefined || !hasMasters) {
      result.push(word);
      hasMasters ||= last === undefined;
    } else if (last.isNext || last.flag === '--master') result.push(last.flag, word);
    else {
      const remedy = `write --master before a control-plane node, and ${last.flag === '--node' ? '--worker before a worker' : '--lb before a load balancer'}`;
      return { args: [name, ...args], refused: new Failure('USAGE', `the role of ${word} is not clear`, { remedy }) };
    }
  }
  return { args: result };
}
