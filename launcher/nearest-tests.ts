/** Chooses the unit tests for a quick check. Most files are used by most tests of operations, so the nearest come first. Pure. */

import { basename, dirname, join } from 'node:path';

export interface NearestTests {
  readonly chosen: readonly string[];
  /** The number of other files that depend on the change. */
  readonly left: number;
}

/** Of the stored times, during which five files share two cores. */
const mostSeconds = 20;

const isUnitTest = (path: string): boolean => /^(src|test\/unit)\/.*\.test\.ts$/.test(path);

/** `texts`: all TypeScript and shell programs, by path. A changed test, and that beside a changed file, run however long they take. */
export function nearestTests(
  changed: readonly string[],
  texts: ReadonlyMap<string, string>,
  secondsOf: (path: string) => number,
): NearestTests {
  const imports = [...texts].flatMap(([user, text]) =>
    Array.from(text.matchAll(/'(\.[^'\n]*\.ts)'/g), ([, path = '']) => ({ user, used: join(dirname(user), path) })),
  );
  const importsOf = Map.groupBy(imports, ({ used }) => used);
  const usersOf = (path: string): readonly string[] =>
    path.endsWith('.ts')
      ? (importsOf.get(path) ?? []).map(({ user }) => user)
      : [...texts].flatMap(([user, text]) => (text.includes(basename(path)) ? [user] : []));
  const beside = changed.map((path) => (path.endsWith('.md') ? 'test/unit/documentation.test.ts' : path.replace(/\.\w+$/, '.test.ts')));
  const own = new Set([...changed, ...beside.filter((path) => texts.has(path))]);
  // A set also visits what is added meanwhile.
  const reached = new Set(own);
  for (const path of reached) for (const user of usersOf(path)) reached.add(user);
  const tests = [...reached].filter(isUnitTest);
  let seconds = 0;
  const chosen = tests.filter((path) => {
    if (!own.has(path) && seconds + secondsOf(path) > mostSeconds) return false;
    seconds += secondsOf(path);
    return true;
  });
  return { chosen, left: tests.length - chosen.length };
}
