/** Shell programs for shellcheck, which has no cache of its own, and needs seconds for all of them. */

import { createHash } from 'node:crypto';
import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const programs = ['src/**/*.sh', 'test/fake-host/*.sh', 'bench/*.sh', 'build/release/install.sh', 'launcher/{launch,installed}.sh'];
/** What programs read with `.`: a change there concerns all of them. */
const sourced = ['launcher/*.sh', 'bench/parts/*.sh'];

/**
 * Returns the programs that have not passed yet with their present text. `by`: the command that checks them, and its version.
 * `remember` records that they have passed.
 */
export function uncheckedPrograms(root: string, by: string): { readonly names: readonly string[]; readonly remember: () => void } {
  const passed = join(root, 'node_modules/.cache/shellcheck');
  const textOf = (name: string) => readFileSync(join(root, name), 'utf8');
  const common = [by, ...globSync(sourced, { cwd: root }).toSorted().map(textOf)];
  const unchecked = globSync(programs, { cwd: root })
    .map((name) => ({ name, record: join(passed, digest([...common, textOf(name)])) }))
    .filter(({ record }) => !existsSync(record));
  return {
    names: unchecked.map(({ name }) => name),
    remember: () => {
      mkdirSync(passed, { recursive: true });
      for (const { record } of unchecked) writeFileSync(record, '');
    },
  };
}

function digest(texts: readonly string[]): string {
  return createHash('sha256').update(JSON.stringify(texts)).digest('hex');
}
