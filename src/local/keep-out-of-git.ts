/** Keeps a file with a key out of the next commit. */

import { spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { Failure, messageOf } from '../model/failure.ts';
import { quote } from '../model/quote.ts';
import { makeDirectory } from './directories.ts';

/**
 * Call it before the key is written. In a git work tree, it lists the file or directory in .git/info/exclude,
 * which is not committed itself. Throws USAGE if `git add -A` would take it anyway.
 */
export function keepOutOfGit(path: string): void {
  const real = withoutLinks(resolve(path));
  const root = workTreeOf(dirname(real));
  if (root === undefined) return;
  const name = relative(root, real);
  const git = (...args: readonly string[]) => spawnSync('git', args, { cwd: root, encoding: 'utf8' });
  // Any other status: git is missing, or does not accept this repository.
  const wouldBeAdded = (): boolean => git('check-ignore', '--quiet', `./${name}`).status === 1;
  const refusal = (why: string, remedy: string): Failure =>
    new Failure('USAGE', `${path} would get a key, and git would commit it: ${why}`, {
      remedy: `name a path outside ${root}, or ${remedy}`,
    });
  if (!wouldBeAdded()) return;
  if (git('--literal-pathspecs', 'ls-files', '--error-unmatch', '--', name).status === 0)
    throw refusal('it is tracked', `run ${quote(['git', '-C', root, 'rm', '-r', '--cached', '--', name])}`);
  const exclude = resolve(root, git('rev-parse', '--git-path', 'info/exclude').stdout.trim());
  try {
    makeDirectory(dirname(exclude));
    appendFileSync(exclude, `\n# trivet: has a key\n/${name.replaceAll(/[\\*?[ ]/g, '\\$&').replaceAll(/[\r\n]/g, '?')}\n`);
  } catch (error) {
    throw refusal(messageOf(error), 'add it to .gitignore');
  }
  if (wouldBeAdded()) throw refusal('a line with ! in a .gitignore includes it', 'add it at the end of that file');
}

function withoutLinks(path: string): string {
  return existsSync(path) ? realpathSync(path) : join(withoutLinks(dirname(path)), basename(path));
}

/** Not by git itself: on a Mac without it, the command opens a dialog. */
function workTreeOf(directory: string): string | undefined {
  if (existsSync(join(directory, '.git'))) return directory;
  return dirname(directory) === directory ? undefined : workTreeOf(dirname(directory));
}
